import * as v from 'valibot';
import { mapInSlices, systemClock } from '../../base/index.ts';
import type { ReceivedRecord, RecordToProduce } from '../api/index.ts';
import { MAIN_BROKER } from './ids.ts';
import { operation, type Operations } from './operation.ts';
import { startWait, type Step } from './predicates.ts';
import {
  about,
  anyJson,
  boolean,
  closedObject,
  duration,
  integer,
  listOf,
  mapOf,
  named,
  object,
  orNull,
  text,
  whole,
  type TypeOf,
} from '../../input/index.ts';
import { decodedProperties, recordBytes, recordProperties } from '../../operations/target/index.ts';

const recordToProduce = named(
  'RecordToProduce',
  v.union([text, about('Needs `value` or `valueBytes`', object({}, recordProperties))]),
);
const where = about('The text that stands for a predicate of the kind `record`', text);
const match = named(
  'RecordMatch',
  about(
    'The value, or the properties that a record must have',
    v.union([text, closedObject({}, { ...recordProperties, where })]),
  ),
);

const receivedRecord = named(
  'ReceivedRecord',
  object(
    {
      topic: text,
      partition: whole,
      offset: whole,
      timestamp: integer,
      key: orNull(text),
      value: orNull(text),
      headers: about('The last value of each header', mapOf(text)),
      headerList: listOf(named('ReceivedHeader', object({ key: text, value: orNull(text), valueBytes: recordBytes }))),
      keyBytes: recordBytes,
      valueBytes: recordBytes,
    },
    decodedProperties,
  ),
);

const inBase64 = (given: Uint8Array | null): string | null => given && Buffer.from(given).toString('base64');

const inJson = (record: ReceivedRecord): TypeOf<typeof receivedRecord> => ({
  ...record,
  keyBytes: inBase64(record.keyBytes),
  valueBytes: inBase64(record.valueBytes),
  headerList: record.headerList.map((each) => ({ ...each, valueBytes: inBase64(each.valueBytes) })),
});

const predicates = about(
  'Conditions that the caller evaluates, by the text that stands for each in `match`',
  mapOf(
    named(
      'Predicate',
      closedObject({ kind: v.picklist(['pattern', 'value', 'record', 'zero', 'unset', 'empty']), description: text }),
    ),
  ),
);

const question = named(
  'Question',
  object({ predicate: text }, { value: anyJson('For the kinds `pattern` and `value`'), record: receivedRecord }),
);

const results = {
  gives: { records: listOf(receivedRecord) },
  mayGive: {
    questions: about(
      'If present, there are no records yet: send one answer for each to /wait/answer',
      listOf(question),
    ),
    wait: text,
  },
} as const;

async function stepInJson(step: Step): Promise<{ records: TypeOf<typeof receivedRecord>[] }> {
  if ('records' in step) return { records: await mapInSlices(systemClock, step.records, inJson) };
  const questions = await mapInSlices(systemClock, step.questions, (each) =>
    'record' in each ? { ...each, record: inJson(each.record) } : each,
  );
  return Object.assign({ records: [] }, { wait: step.wait, questions });
}

const reading = {
  ...results,
  needs: { topic: text },
} as const;

export const recordOperations: Operations = {
  produce: operation({
    does: 'Appends records',
    needs: { topic: text, records: listOf(recordToProduce) },
    gives: { records: listOf(named('ProducedRecord', object({ partition: whole, offset: whole }))) },
    run: async (broker, { topic, records }) => ({
      records: await broker.produce(topic, records as readonly RecordToProduce[]),
    }),
  }),
  records: operation({
    ...reading,
    does: 'Reads all records of a topic, or those that match',
    takes: { match, predicates },
    run: async (broker, { topic, match: wanted, ...rest }, { waits }) =>
      wanted === undefined
        ? stepInJson({ records: await broker.records(topic) })
        : stepInJson(await startWait(broker, waits, { topic, match: wanted, count: 0, exact: false, ...rest })),
  }),
  checkReads: operation({
    does: 'For the end of a test: fails if a read has overlooked the records of a similar topic, or those in another encoding; includes all forks',
    run(broker, _, { brokers }) {
      const errors: unknown[] = [];
      // All are checked, so that no mistake remains for the next test.
      for (const each of broker === brokers.get(MAIN_BROKER) ? brokers.values() : [broker])
        try {
          each.checkReads();
        } catch (error) {
          errors.push(error);
        }
      if (errors.length > 0) throw errors[0];
    },
  }),
  waitForRecords: operation({
    ...reading,
    does: 'Waits for matching records, or for one record for each match of a list',
    takes: {
      match: v.union([match, listOf(match)]),
      count: whole,
      exact: about('Fails if more than `count` records match; for a list, if the topic has other records', boolean),
      ordered: about('Whether the records must be in the order of the list; the default is true', boolean),
      timeout: duration,
      during: duration,
      predicates,
    },
    run: async (broker, wait, { waits }) => stepInJson(await startWait(broker, waits, wait)),
  }),
  'wait/answer': operation({
    ...results,
    does: 'Continues `records` or `waitForRecords` with the answers to its questions',
    needs: { wait: text, answers: listOf(boolean) },
    run: async (_, { wait, answers }, { waits }) => stepInJson(await waits.find(wait)(answers)),
  }),
};
