/** A record that cannot be parsed, or a tombstone, between the good records of `--input`. */
import { partitionOfKey } from '../../client/index.ts';
import { check, closedObject, text, whole } from '../../input/index.ts';
import { hasSchemaId, PREFIX_BYTES } from '../../schemas/serde/index.ts';
import type { RecordToAppend } from '../../operations/target/index.ts';
import { BAD_VALUE } from '../history/history.ts';
import { NEEDS, readInput, type Aim } from './aim.ts';
import { type FaultKind, type FaultOf, type Stage } from './fault.ts';

type Form = 'badRecord' | 'tombstone';

/** The number is that of the input record in `topic` that follows, from 1. */
type Rule = { readonly topic: string } & Partial<Readonly<Record<Form, number>>>;

export type BadRecord = FaultOf<'bad record', Rule>;

/** A byte is replaced by another one of its class, so that a number, a UUID or a key with a schema stays valid. */
const BYTE_CLASSES = ['0123456789', 'abcdef', 'ABCDEF', 'ghijklmnopqrstuvwxyz', 'GHIJKLMNOPQRSTUVWXYZ'].map((each) =>
  Buffer.from(each),
);
/** Even bytes below 128 are the end of a positive number, in Avro's encoding as in Kafka's. */
const NUMBER_ENDS = Array.from({ length: 64 }, (_, at) => 126 - 2 * at);

/** A key that has the form of the input's keys, but equals none of them. A tombstone for a key in use would rightly delete results. */
export function unusedKey(keys: readonly Buffer[]): Buffer {
  const used = new Set(keys.map((key) => key.toString('latin1')));
  const model = keys.reduce((longest, key) => (key.length > longest.length ? key : longest));
  const isBinary = hasSchemaId(model) || model[0] === 0;
  for (let at = model.length - 1; at >= (hasSchemaId(model) ? PREFIX_BYTES : 0); at--) {
    const ofNumber = isBinary && at === model.length - 1 ? NUMBER_ENDS : [];
    for (const byte of BYTE_CLASSES.find((each) => each.includes(model[at] as number)) ?? ofNumber) {
      const key = Buffer.from(model).fill(byte, at, at + 1);
      if (!used.has(key.toString('latin1'))) return key;
    }
  }
  return Buffer.concat([model, Buffer.from('0')]);
}

function tombstoneBefore(next: RecordToAppend, topic: string, { input, nodes }: Stage): RecordToAppend {
  if (next.key === null) return { ...next, value: null };
  const keys = input
    .flatMap(([name, records]) => (name === topic ? records : []))
    .flatMap(({ key }) => (key === null ? [] : [key]));
  const partitions = nodes.image().topics.byName(topic)?.partitions.length ?? 1;
  const partition = next.partition ?? partitionOfKey(next.key, partitions);
  return { ...next, key: unusedKey(keys), value: null, partition };
}

const badRecord = (rule: Rule): BadRecord => ({
  kind: 'bad record',
  rule,
  isBadInput: true,
  arm: (stage) => ({
    outgoing: (topic, number, planned) => {
      const next = planned.at(-1)?.record;
      if (topic !== rule.topic || number !== (rule.badRecord ?? rule.tombstone) || !next)
        return Promise.resolve(planned);
      // With the key of the next record, a bad value goes to the same partition, and that record replaces it in a table.
      const [record, name] =
        rule.tombstone === undefined
          ? [{ ...next, value: Buffer.from(BAD_VALUE) }, `a record with the value ${BAD_VALUE}`]
          : [tombstoneBefore(next, topic, stage), 'a tombstone, a record without a value,'];
      return Promise.resolve([
        { record, onWritten: (place, atMs) => stage.tell(`${name} is written to ${place}`, { atMs }) },
        ...planned,
      ]);
    },
  }),
});

/** One bad record follows a good record in the same step of the input. Another precedes the last record, so that no later update can hide its loss. */
const planOf =
  (form: Form) =>
  (aim: Aim): BadRecord[] => {
    const read = readInput(aim);
    if (read.length === 0) return [];
    const [topic, { length }] = aim.random.pick(read);
    const first = Math.min(2 * (1 + aim.random.below(Math.ceil(length / 3))), length);
    return [...new Set([first, length])].map((number) => badRecord({ topic, [form]: number }));
  };

// Turbulence can delay a service, which would look like a stop at the record.
const SCENARIO = { needs: NEEDS.input, turbulence: 'never' } as const;

export const BAD_RECORD: FaultKind<BadRecord> = {
  read(saved) {
    const form = (['badRecord', 'tombstone'] as const).find((each) => each in saved);
    if (form === undefined) return undefined;
    check(closedObject({}, { topic: text, [form]: whole }), saved, 'a bad record');
    const rule = saved as Rule;
    if (!('topic' in saved) || !rule[form]) throw new Error(`${form} needs a number from 1, and topic`);
    return badRecord(rule);
  },
  scenarios: [
    { ...SCENARIO, id: 'bad-record', name: 'a record that cannot be parsed', plan: planOf('badRecord') },
    { ...SCENARIO, id: 'tombstone', name: 'a tombstone', plan: planOf('tombstone') },
  ],
};
