/** `ottla cluster resend`: sends the saved records that their partition lacks. A second run finds them in the log. */
import { basename, resolve } from 'node:path';
import {
  allSucceeded,
  describeConfigs,
  epochEnds,
  isKafkaError,
  listOffsets,
  partitionName,
  Producer,
  producerOptions,
  readRanges,
  type Client,
  type TopicPartition,
} from '../../client/index.ts';
import { MissingRecords, parsePartitionDirectoryName, SavedRecords, type SavedRecord } from '../../storage/index.ts';
import { expiryCheck } from '../../schemas/readable-records/index.ts';
import { counted } from '../output/text.ts';
import { PREVIEW } from '../session/action.ts';
import { UsageError } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';

interface ResendOptions {
  readonly execute?: boolean;
  readonly uncertain?: boolean;
}

/** `replaced`: a compacted topic has a newer record of the key. */
type Verdict = 'present' | 'replaced' | 'uncertain' | 'expired' | 'missing';

export async function resend(
  session: Session,
  folder: string,
  { execute = false, uncertain = false }: ResendOptions,
): Promise<void> {
  const { saved, target } = openFolder(session, folder);
  const client = await session.client();
  const [described] = allSucceeded(await describeConfigs(client, [{ type: 'topic', name: target.topic }]));
  const has = (config: string, part: string): boolean =>
    described?.configs.some(({ name, value }) => name === config && value?.includes(part)) === true;
  const kind = {
    isCompacted: has('cleanup.policy', 'compact'),
    setsTimes: has('message.timestamp.type', 'LogAppendTime'),
  };
  const verdictOf = await compare(client, target, saved, kind);
  const producer = new Producer(client, { ...producerOptions(await session.properties()), onIncident: session.report });
  if (execute) await producer.open(target.topic);
  const counts: Record<Verdict, number> = { present: 0, replaced: 0, uncertain: 0, expired: 0, missing: 0 };
  const configs = new Map(described?.configs.map(({ name, value }) => [name, value]));
  const expiry = expiryCheck(target.topic, configs, client.clock.now());
  for await (const records of saved.read())
    for (const record of records) {
      const found = verdictOf(record);
      const isWanted = found === 'missing' || (found === 'uncertain' && uncertain);
      const verdict = isWanted ? (expiry(record.timestampMs) === undefined ? 'missing' : 'expired') : found;
      counts[verdict]++;
      const { key, value, headers, timestampMs } = record;
      if (execute && verdict === 'missing' && !producer.write({ ...target, key, value, headers, timestampMs }))
        await producer.drained();
    }
  await producer.flush();
  await producer.confirm();
  for (const path of saved.damaged) session.output.fail(`${path} has damaged batches, which cannot be sent`);
  if (counts.expired > 0)
    session.output.fail(
      `left out: ${counted(counts.expired, 'record')} beyond retention.ms of ${target.topic}. Raise that config, and run the command again`,
    );
  const name = partitionName(target);
  const lines = [
    `${name} has ${counted(counts.present, 'saved record')} already, and lacks ${counts.missing + counts.expired}.`,
    kind.setsTimes
      ? 'The topic has LogAppendTime, so a record with the same key, value and headers counts as the saved one.'
      : [],
    counts.replaced === 0 ? [] : `Left out: ${counted(counts.replaced, 'record')} whose key has a newer value.`,
    counts.uncertain === 0
      ? []
      : `Left out: ${counted(counts.uncertain, 'record')} of unfinished transactions, or before the start of the log. --uncertain sends them.`,
    execute ? `Sent ${counted(producer.delivered, 'record')} to ${name}.` : PREVIEW,
  ];
  await session.output.result({ ...target, executed: execute, ...counts }, lines.flat().join('\n'));
}

function openFolder(
  { environment: { fs }, terminal }: Session,
  folder: string,
): { saved: SavedRecords; target: TopicPartition } {
  const path = resolve(terminal.cwd(), folder);
  if (fs.info(path)?.isDirectory !== true)
    throw new UsageError(`${folder} is no folder on this machine: run the command on the broker's, or copy the folder`);
  const target = parsePartitionDirectoryName(basename(path).replace(/\.\w+-stray$/, ''));
  if (target === undefined)
    throw new UsageError(`the name of ${folder} does not tell its partition, as orders-0 or orders-0.ID-stray would`);
  if (target.topic.startsWith('__'))
    throw new UsageError(`${target.topic} is an internal topic, which takes no records from clients`);
  const saved = new SavedRecords(fs, path);
  if (saved.files.length === 0) throw new UsageError(`${folder} has no saved records`);
  return { saved, target };
}

/** A log that ended before the saved records has given lower offsets to those that were sent again. */
async function firstPossibleOffset(client: Client, target: TopicPartition, { start }: SavedRecords): Promise<number> {
  const [end] = await epochEnds(client, [{ ...target, leaderEpoch: start.leaderEpoch }]);
  if (isKafkaError(end)) throw end;
  return end === undefined || end.endOffset < 0 ? start.offset : Math.min(start.offset, end.endOffset);
}

/** Reads the part of the partition that can have saved records. The result must be called once for each saved record. */
async function compare(
  client: Client,
  target: TopicPartition,
  saved: SavedRecords,
  { isCompacted, setsTimes }: { readonly isCompacted: boolean; readonly setsTimes: boolean },
): Promise<(record: SavedRecord) => Verdict> {
  // With LogAppendTime, a record that is sent again gets another timestamp.
  const comparable = <R extends object>(record: R): R => (setsTimes ? { ...record, timestampMs: 0 } : record);
  const missing = new MissingRecords();
  /** For each saved key of a compacted topic, its latest timestamp in the log. */
  const latest = new Map<string | undefined, number>();
  const keyOf = ({ key }: { readonly key: Buffer | null }): string | undefined => key?.toString('latin1');
  for await (const records of saved.read())
    for (const record of records) {
      missing.add(comparable(record));
      if (isCompacted) latest.set(keyOf(record), -Infinity);
    }
  const offsetAt = async (at: 'earliest' | 'latest'): Promise<number> =>
    allSucceeded(await listOffsets(client, [target], at))[0]?.offset ?? 0;
  const [start, end] = [await offsetAt('earliest'), await offsetAt('latest')];
  const range = {
    ...target,
    offset: Math.min(Math.max(start, await firstPossibleOffset(client, target, saved)), end),
    end,
  };
  for await (const records of readRanges(client, [range]))
    for (const record of records) {
      missing.take(comparable(record));
      const known = latest.size === 0 ? undefined : latest.get(keyOf(record));
      if (known !== undefined) latest.set(keyOf(record), Math.max(known, record.timestampMs));
    }
  return (record) => {
    if (!missing.take(comparable(record))) return 'present';
    if ((latest.get(keyOf(record)) ?? -Infinity) >= record.timestampMs) return 'replaced';
    return record.isUndecided || record.offset < start ? 'uncertain' : 'missing';
  };
}
