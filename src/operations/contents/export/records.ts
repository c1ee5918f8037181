import { isUtf8 } from 'node:buffer';
import { counted, Slots } from '../../../base/index.ts';
import {
  offsetsAt,
  readRanges,
  type Client,
  type ConsumedRecord,
  type OffsetRange,
  type TopicDescription,
} from '../../../client/index.ts';
import { topicConfigs } from '../../../config/index.ts';
import { exactJson } from '../../../schemas/serde/index.ts';
import { buildBatch } from '../../../wire/records/index.ts';
import { findLast, statesOf } from '../../../schemas/readable-records/index.ts';
import type { Configs, SchemaForms } from './schema-forms.ts';

const TOPICS_AT_ONCE = 8;
const isolation = 'read_committed';

export interface RecordsExport {
  /** For each topic. */
  readonly count: number;
  /** The exported configs of each topic. */
  readonly configs: ReadonlyMap<string, Configs>;
  readonly forms: SchemaForms;
  /** Throws if the file cannot have this many bytes. */
  readonly checkSize: (bytes: number) => void;
  readonly note: (text: string) => void;
}

/** The last committed records of each topic that has any, without those that a start would refuse. */
export async function exportedRecords(
  client: Client,
  topics: readonly TopicDescription[],
  { count, configs, forms, checkSize, note }: RecordsExport,
): Promise<Record<string, object[]>> {
  if (count === 0) return {};
  const states = await statesOf(
    client,
    topics.map(({ name }) => name),
  );
  const partitions = topics.flatMap(({ name, partitions }, at) => {
    const { contents, doubt } = states[at] ?? {};
    if (doubt !== undefined) throw new Error(doubt);
    // The configs of connectors have passwords.
    if (contents !== undefined) note(`Left out: the records of ${name}, which has ${contents}.`);
    return contents === undefined ? partitions : [];
  });
  const starts = await offsetsAt(client, partitions, 'earliest', isolation);
  const ends = await offsetsAt(client, partitions, 'latest', isolation);
  const ranges = partitions
    .map(({ topic, partition }, at) => ({ topic, partition, offset: starts[at] ?? 0, end: ends[at] ?? 0 }))
    .filter(({ offset, end }) => offset < end);
  const source = {
    read: (some: readonly OffsetRange[]) => readRanges(client, some, { isolation }),
    select: (records: readonly ConsumedRecord[]) => Promise.resolve(records),
    stop: { aborted: false },
  };
  const [slots, byTopic] = [new Slots(TOPICS_AT_ONCE), [...Map.groupBy(ranges, ({ topic }) => topic)]];
  // The sizes come first, because the records may not fit into memory.
  const sizes = await Promise.all(byTopic.map(([, own]) => slots.run(() => findLast(source, own, count, bytesOf))));
  checkSize(sizes.flatMap(({ newest }) => newest).reduce((sum, { kept }) => sum + kept, 0));
  const exported: [string, object[]][] = [];
  let bytes = 0;
  for (const [topic, own] of byTopic) {
    const [records, reasons] = [[] as object[], [] as string[]];
    for (const { kept: record } of (await findLast(source, own, count, (each) => each)).newest) {
      const reason = await refusalOf(record, configs.get(topic) ?? {}, forms);
      if (reason !== undefined) reasons.push(reason);
      else records.push(await written(record, forms));
      if (reason === undefined) checkSize((bytes += exactJson(records.at(-1)).length));
    }
    for (const [reason, { length }] of Map.groupBy(reasons, String))
      note(`Left out: ${counted(length, 'record')} of ${topic} that a start would refuse, because ${reason}.`);
    if (records.length > 0) exported.push([topic, records]);
  }
  return Object.fromEntries(exported);
}

const bytesOf = ({ key, value, headers }: ConsumedRecord): number =>
  [key, value, ...headers.map((each) => each.value)].reduce((sum, each) => sum + (each?.length ?? 0), 0);

/** A config can be younger than a record, or differ from the default of the broker. A start compresses nothing. */
async function refusalOf(record: ConsumedRecord, configs: Configs, forms: SchemaForms): Promise<string | undefined> {
  const limit = Number(configs['max.message.bytes'] ?? topicConfigs.get('max.message.bytes')?.defaultValue);
  if (buildBatch({ baseOffset: 0, records: [record] }).length > limit)
    return `max.message.bytes is ${limit}, and a start does not compress`;
  if (record.key === null && String(configs['cleanup.policy']).includes('compact'))
    return 'a compacted topic needs keys';
  for (const part of ['key', 'value'] as const)
    if (!(await forms.passesValidation(record, part, configs))) return `the topic validates the schemas of ${part}s`;
  return undefined;
}

/** Without the timestamp, by which retention would delete the record at a later start. */
async function written(record: ConsumedRecord, forms: SchemaForms): Promise<object> {
  const { partition, key, value, headers } = record;
  return {
    partition,
    ...(key !== null && ((await forms.readable(record, 'key')) ?? content('key', key))),
    ...((await forms.readable(record, 'value')) ?? content('value', value)),
    ...(headers.length > 0 && { headers: headers.map((each) => ({ key: each.key, ...content('value', each.value) })) }),
  };
}

function content(name: 'key' | 'value', bytes: Buffer | null): object {
  const text = bytes !== null && isUtf8(bytes) ? bytes.toString() : undefined;
  if (bytes === null || (text !== undefined && !/[^\P{C}\t\n\r]/u.test(text))) return { [name]: text ?? null };
  return { [`${name}Bytes`]: bytes.toString('base64') };
}
