import { isUtf8 } from 'node:buffer';
import { groupBy, Slots } from '../../../base/index.ts';
import {
  offsetsAt,
  readRanges,
  type Client,
  type ConsumedRecord,
  type OffsetRange,
  type TopicDescription,
} from '../../../client/index.ts';
import { findLast, statesOf } from '../../readable-records/index.ts';

const TOPICS_AT_ONCE = 8;
const isolation = 'read_committed';

/** The last committed records of each topic that has any. */
export async function exportedRecords(
  client: Client,
  topics: readonly TopicDescription[],
  count: number,
  note: (text: string) => void,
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
  const slots = new Slots(TOPICS_AT_ONCE);
  const found = [...groupBy(ranges, ({ topic }) => topic)].map(([topic, ofTopic]) =>
    slots.run(
      async () => [topic, (await findLast(source, ofTopic, count, written)).newest.map(({ kept }) => kept)] as const,
    ),
  );
  return Object.fromEntries((await Promise.all(found)).filter(([, records]) => records.length > 0));
}

/** Without the timestamp, by which retention would delete the record at a later start. */
const written = ({ partition, key, value, headers }: ConsumedRecord): object => ({
  partition,
  ...(key !== null && content('key', key)),
  ...content('value', value),
  ...(headers.length > 0 && { headers: headers.map((each) => ({ key: each.key, ...content('value', each.value) })) }),
});

function content(name: 'key' | 'value', bytes: Buffer | null): object {
  const text = bytes !== null && isUtf8(bytes) ? bytes.toString() : undefined;
  if (bytes === null || (text !== undefined && !/[^\P{C}\t\n\r]/u.test(text))) return { [name]: text ?? null };
  return { [`${name}Bytes`]: bytes.toString('base64') };
}
