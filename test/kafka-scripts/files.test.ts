/** The scripts that read JSON files and segments. compat-tests/tools/kafka-scripts compares their output with the originals. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { buildBatch } from '../../src/wire/records/index.ts';
import { broker } from '../support/broker.ts';
import { fc } from '../support/fast-check.ts';
import { fileWith, newFolder, SAVED_FORMS, script, scriptsFor } from '../support/kafka-script.ts';

test.each(SAVED_FORMS)('kafka-delete-records reads a file in %s', async (_, saved) => {
  const run = scriptsFor(await broker({ records: { orders: ['a', 'b'] } }));
  const file = fileWith(saved('{"partitions":\n[{"topic":"orders","partition":0,"offset":1}]}\n'));
  expect((await run(`delete-records --offset-json-file ${file}`)).out).toContain('orders-0\tlow_watermark: 1\n');
});

test('any JSON in a reassignment gives a result or an error that names the cause', async () => {
  const run = scriptsFor(await broker({ topics: ['orders'] }));
  const field = <T>(right: T) => fc.oneof(fc.constant(right), fc.jsonValue({ maxDepth: 1 }));
  const entry = fc.record({
    topic: field('orders'),
    partition: field(0),
    replicas: field([1]),
    log_dirs: field(['any']),
  });
  const property = fc.asyncProperty(
    fc.oneof(fc.jsonValue(), fc.record({ partitions: fc.array(entry, { maxLength: 2 }) })),
    async (json) => {
      const { code, out } = await run(
        `reassign-partitions --execute --reassignment-json-file ${fileWith(JSON.stringify(json))}`,
      );
      expect(out).toMatch(code === 0 ? /Successfully started/ : /^Error: \S/m);
    },
  );
  await fc.assert(property, { numRuns: 60 });
});

const records = ['one', 'two'].map((value) => ({ timestampMs: 1, key: null, value: Buffer.from(value) }));
const BATCH = Buffer.from(buildBatch({ baseOffset: 0, records }));

function dump(content: Buffer, flags: string, suffix = 'log') {
  const folder = newFolder();
  writeFileSync(join(folder, '00000000000000000000.log'), BATCH);
  const path = join(folder, `00000000000000000000.${suffix}`);
  writeFileSync(path, content);
  return script(`dump-log --files ${path} ${flags}`);
}

test('kafka-dump-log reports the zeros at the end of an open segment, and a batch that is cut off', async () => {
  expect(await dump(Buffer.concat([BATCH, Buffer.alloc(100)]), '--print-data-log')).toEqual({
    code: 0,
    out: expect.stringMatching(/payload: one\n.*payload: two\n$/),
    err: expect.stringContaining(`zeros at position ${BATCH.length}`),
  });
  expect((await dump(Buffer.concat([BATCH, BATCH.subarray(0, 30)]), '')).out).toContain('Found 30 invalid bytes');
});

test('kafka-dump-log ends with a result or a message for any damaged file', async () => {
  const suffixes = fc.constantFrom('log', 'log', 'log', 'index', 'timeindex', 'txnindex', 'snapshot');
  const flags = fc.constantFrom('--print-data-log', '--offsets-decoder', '--cluster-metadata-decoder');
  const property = fc.asyncProperty(
    fc.nat(BATCH.length - 1),
    fc.nat(255),
    suffixes,
    flags,
    async (at, byte, suffix, flag) => {
      const { code, err } = await dump(Buffer.from(BATCH).fill(byte, at, at + 1), flag, suffix);
      expect(code === 0 || err !== '').toBe(true);
    },
  );
  await fc.assert(property, { numRuns: 300 });
});
