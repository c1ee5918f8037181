import { expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { buildBatch, CorruptRecordError, RecordBatch, recordsOf, surveyRecords } from '../../wire/records/index.ts';
import { defaultLogConfig } from '../segments/log-config.ts';
import { checkRecords, checkRecordsInSteps } from './validate-records.ts';
import type { ValidationRules } from './validate-rules.ts';

const NOW = 1000;
const field = fc.option(
  fc.uint8Array({ maxLength: 80, size: 'max' }).map((array) => Buffer.from(array)),
  { nil: null },
);
const batches = fc
  .array(
    fc.record({
      timestampMs: fc.integer({ min: -2, max: 2 * NOW }),
      key: field,
      value: field,
      headers: fc.array(fc.record({ key: fc.string({ maxLength: 3 }), value: field }), { maxLength: 2 }),
    }),
    { minLength: 1, maxLength: 4 },
  )
  .map((records) => buildBatch({ baseOffset: 0, records }));
const limitMs = fc.constantFrom(NOW / 2, 2 * NOW);
const rules = fc
  .record({
    messageTimestampType: fc.constantFrom('CreateTime' as const, 'LogAppendTime' as const),
    messageTimestampBeforeMaxMs: limitMs,
    messageTimestampAfterMaxMs: limitMs,
    cleanupPolicy: fc.boolean().map((compact) => ({ compact, delete: !compact })),
  })
  .map((config): ValidationRules => ({
    config: { ...defaultLogConfig, ...config },
    isClient: true,
    now: NOW,
    name: 'orders-0',
  }));

function outcome(check: () => unknown): unknown {
  try {
    return check();
  } catch (error) {
    if (!(error instanceof CorruptRecordError)) throw error;
    return error.message;
  }
}

function inSteps(batch: RecordBatch, given: ValidationRules): unknown {
  const steps = checkRecordsInSteps(batch, batch.recordBytes, given);
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

test('one loop reads ordinary records, with and without headers', async () => {
  await fc.assert(
    fc.property(batches, (bytes) => {
      const batch = new RecordBatch(bytes);
      const survey = surveyRecords(batch.recordBytes, batch.recordCount);
      const records = recordsOf(batch, { maxBytes: bytes.length });
      const deltas = records.map(({ timestampMs }) => timestampMs - batch.baseTimestamp);
      expect(survey).toEqual({
        minTimestampDelta: Math.min(...deltas),
        maxTimestampDelta: Math.max(...deltas),
        hasNullKey: records.some(({ key }) => key === null),
      });
    }),
  );
});

test('the check in one step gives the result of the check of each record, whichever byte is changed', async () => {
  const ATTRIBUTES_AT = 22;
  const LOG_APPEND_TIME = 0x08;
  await fc.assert(
    fc.property(batches, rules, fc.boolean(), (bytes, given, claimsAppendTime) => {
      if (claimsAppendTime) bytes[ATTRIBUTES_AT] = LOG_APPEND_TIME;
      const batch = new RecordBatch(bytes);
      const differences = [];
      for (let at = RecordBatch.HEADER_BYTES - 1; at < bytes.length; at++) {
        const original = bytes.readUInt8(at);
        for (const byte of [0, 1, 0xff, original + 1, original + 2, original - 2, original ^ 0x80, original]) {
          bytes[at] = byte;
          const found = JSON.stringify(outcome(() => checkRecords(batch, batch.recordBytes, given)));
          if (found !== JSON.stringify(outcome(() => inSteps(batch, given)))) differences.push({ at, byte, found });
        }
      }
      expect(differences).toEqual([]);
    }),
    { numRuns: 100 },
  );
});
