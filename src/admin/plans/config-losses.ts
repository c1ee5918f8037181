/** The records that topics lose by new configs. No API tells where a segment ends, so the loss of a part of a log is an upper limit. */
import { counted, isoTime } from '../../base/index.ts';
import { batchesOf } from '../../wire/records/index.ts';
import {
  allSucceeded,
  asValue,
  byPartition,
  configValue,
  describeLogDirs,
  fetchRanges,
  isKafkaError,
  listOffsets,
  offsetsAt,
  partitionName,
  type Client,
  type OffsetRange,
  type Outcome,
  type PartitionDescription,
} from '../../client/index.ts';
import { durationText } from '../lag/lag-causes.ts';
import {
  RecordCounter,
  recordsText,
  sumOfCounts,
  THOROUGH_COUNT,
  type RecordCount,
} from '../counting/record-counter.ts';
import { logRanges } from '../counting/stored-records.ts';

/** The error says why its configs are unknown. */
export interface ChangedTopic extends Outcome {
  readonly name: string;
  readonly partitions: readonly PartitionDescription[];
  readonly before: ReadonlyMap<string, string>;
  /** Only the values that can delete records. */
  readonly changed: ReadonlyMap<string, string>;
}

export interface Losses {
  /** Those about the losing topics come first. */
  readonly sentences: readonly string[];
  /** The topics that lose records, or may lose them. */
  readonly losing: readonly string[];
  /** The sum of the offsets before which all records have expired. */
  readonly expired: number;
}

interface Effect {
  readonly text: string;
  readonly isLoss: boolean;
  readonly expired?: number;
}

interface Examination {
  readonly client: Client;
  readonly topic: string;
  /** Those that are not empty. */
  readonly ranges: readonly OffsetRange[];
  readonly valueOf: (config: string) => string;
  readonly counter: () => RecordCounter;
}

const CHECK_INTERVAL = 'log.retention.check.interval.ms';
const DEFAULT_CHECK_MS = 300_000;
/** Records are read for this number of topics. The others get the distances of their offsets. */
const MAX_COUNTED = 8;
/** The range of JavaScript's dates, ms. */
const MAX_TIME_MS = 8.64e15;
const NO_COUNT = { ...THOROUGH_COUNT, offsets: 0 };

export async function lossesOf(client: Client, topics: readonly ChangedTopic[], nowMs: number): Promise<Losses> {
  const all = await logRanges(
    client,
    topics.flatMap(({ partitions }) => partitions),
  );
  const rangesOf = Map.groupBy(all, ({ topic }) => topic);
  const checkMs = await checkIntervalMs(client);
  const effects: (Effect & { readonly topic: string })[] = [];
  for (const { name: topic, before, changed, error } of topics) {
    const known = rangesOf.get(topic) ?? [];
    const ranges = known.filter(({ offset, end }) => offset < end);
    const valueOf = (config: string): string => (changed.get(config) ?? before.get(config) ?? '').trim().toLowerCase();
    const limits = effects.filter(({ isLoss }) => isLoss).length < MAX_COUNTED ? THOROUGH_COUNT : NO_COUNT;
    const examination = { client, topic, ranges, valueOf, counter: () => new RecordCounter(client, limits) };
    const isStricter = (policy: string, ...configs: readonly string[]): boolean =>
      valueOf('cleanup.policy').includes(policy) &&
      (before.get('cleanup.policy')?.includes(policy) !== true || configs.some((config) => changed.has(config)));
    const examine = async (): Promise<(Effect | false)[]> => {
      allSucceeded(known);
      if (ranges.length === 0) return [];
      if (error !== undefined) throw error;
      const dropsRemote = [...changed.keys()].some((config) => config.startsWith('remote.'));
      return [
        isStricter('delete', 'retention.ms', 'retention.bytes') && (await retention(examination, nowMs, checkMs)),
        isStricter('compact', 'min.compaction.lag.ms')
          ? await compaction(examination)
          : isStricter('compact', 'delete.retention.ms') && (await tombstones(examination)),
        dropsRemote && valueOf('remote.storage.enable') === 'false' && (await remoteRecords(examination)),
      ];
    };
    const found = await examine().catch(asValue);
    const unknown = `The brokers can then delete an unknown number of records of ${topic} for good`;
    for (const effect of isKafkaError(found) ? [{ text: `${unknown}: ${found.message}.`, isLoss: true }] : found)
      if (effect !== false) effects.push({ ...effect, topic });
  }
  const lost = effects.filter(({ isLoss }) => isLoss);
  return {
    sentences: [...lost, ...effects.filter(({ isLoss }) => !isLoss)].map(({ text }) => text),
    losing: lost.map(({ topic }) => topic),
    expired: effects.reduce((sum, { expired = 0 }) => sum + expired, 0),
  };
}

/** Undefined if the user may not describe the configs of a broker. */
async function checkIntervalMs(client: Client): Promise<number | undefined> {
  const name = String((await client.metadata([])).brokers[0]?.nodeId);
  return Number(await configValue(client, { type: 'broker', name }, CHECK_INTERVAL)) || undefined;
}

const hasRecords = ({ records, aborted }: RecordCount): boolean => records + aborted > 0;
const lossOf = (count: RecordCount, text: (records: string) => string): Effect | false =>
  hasRecords(count) && { text: text(recordsText(count)), isLoss: true };

/** What the next check deletes, which can come at any moment of its interval, and when the other records expire. */
async function retention(examination: Examination, nowMs: number, checkMs: number | undefined): Promise<Effect> {
  const { client, topic, ranges, valueOf, counter } = examination;
  const retentionMs = Number(valueOf('retention.ms'));
  const retentionBytes = Number(valueOf('retention.bytes'));
  const keptAt = async (atMs: number): Promise<number[]> =>
    retentionMs < 0 ? [] : offsetsAt(client, ranges, { timestampMs: atMs - retentionMs }, undefined);
  const now = await keptAt(nowMs);
  const byCheck = await keptAt(nowMs + (checkMs ?? DEFAULT_CHECK_MS));
  const bySize = retentionBytes < 0 ? [] : await keptBySize(examination, retentionBytes);
  const lost = ranges.map((range, at) => ({
    ...range,
    end: Math.min(range.end, Math.max(range.offset, byCheck[at] ?? 0, bySize[at] ?? 0)),
  }));
  const count = sumOfCounts(await counter().count(lost));
  // Only a log that has expired as a whole is sure to lose all these segments.
  const isCertain = lost.every(({ offset, end }, at) => offset === end || (now[at] ?? 0) >= (ranges[at]?.end ?? 0));
  const check = `The next retention check, ${checkMs === undefined ? 'by default ' : ''}within ${durationText(checkMs ?? DEFAULT_CHECK_MS)},`;
  const isLoss = hasRecords(count);
  const first = isLoss
    ? `${check} deletes ${recordsText({ ...count, isExact: count.isExact && isCertain })} of ${topic} for good.`
    : `${check} deletes none of the records of ${topic}.`;
  const rest = ranges.filter(({ end }, at) => (lost[at]?.end ?? 0) < end);
  const newestMs = retentionMs < 0 ? [] : await listOffsets(client, rest, 'max-timestamp');
  const lastMs = newestMs.reduce((most, { timestamp }) => Math.max(most, timestamp), -1);
  const limits = [
    lastMs >= 0 && lastMs + retentionMs < MAX_TIME_MS ? `by ${isoTime(lastMs + retentionMs)}` : [],
    retentionBytes >= 0 ? `once newer segments of their partition hold ${counted(retentionBytes, 'byte')}` : [],
  ].flat();
  const later =
    rest.length > 0 && limits.length > 0 ? ` ${isLoss ? 'The others' : 'They'} expire ${limits.join(', or ')}.` : '';
  const segments = isLoss && !isCertain ? ' Brokers delete whole segments, so some records can stay longer.' : '';
  return { text: first + later + segments, isLoss, expired: now.reduce((sum, offset) => sum + offset, 0) };
}

/** For each range, an offset from which `retention.bytes` keeps all records. Brokers delete no more bytes than a log has too many. */
async function keptBySize({ client, ranges, valueOf }: Examination, retentionBytes: number): Promise<number[]> {
  // The size of a log directory lacks the remote segments.
  const directories =
    valueOf('remote.storage.enable') === 'true' ? [] : await describeLogDirs(client, ranges).catch(asValue);
  const replicas = isKafkaError(directories) ? [] : directories.flatMap((each) => each.replicas);
  const largestOf = byPartition(replicas.sort((one, other) => one.bytes - other.bytes));
  const lane = client.lane();
  let budget = THOROUGH_COUNT.bytes;
  const keptIn = async (range: OffsetRange): Promise<number> => {
    let { offset } = range;
    let excess = (largestOf(range)?.bytes ?? Infinity) - retentionBytes;
    if (excess > budget) return range.end;
    budget -= Math.max(0, excess);
    while (excess > 0 && offset < range.end) {
      const [records] = await client.toLeaders([{ ...range, offset }], async (send, share) =>
        (await fetchRanges(send, share, { maxWaitMs: 0 }, lane)).parts.map((part) => part.records),
      );
      if (isKafkaError(records) || !records?.length) return range.end;
      for (const batch of batchesOf(records)) if ((excess -= batch.sizeInBytes) >= 0) offset = batch.nextOffset;
    }
    return offset;
  };
  const kept: number[] = [];
  try {
    for (const range of ranges) kept.push(await keptIn(range));
  } finally {
    lane.close();
  }
  return kept;
}

async function compaction({ topic, ranges, counter }: Examination): Promise<Effect | false> {
  const keys = new Set<string>();
  const all = await counter().count(ranges, (records) => {
    for (const { key, value, ...place } of records)
      if (key !== null) keys[value === null ? 'delete' : 'add'](`${partitionName(place)} ${key.toString('latin1')}`);
  });
  const { records, aborted, isExact } = sumOfCounts(all);
  return lossOf(
    { records: isExact ? records - keys.size : records, aborted, isExact },
    (text) =>
      `Compaction will delete ${text} of ${topic} for good, as their segments are closed: those with a newer record of their key, without a key, or without a value.`,
  );
}

async function tombstones({ topic, ranges, counter }: Examination): Promise<Effect | false> {
  let others = 0;
  const all = await counter().count(
    ranges,
    (records) => (others += records.filter(({ value }) => value !== null).length),
  );
  const { records, isExact } = sumOfCounts(all);
  return lossOf(
    { records: records - others, aborted: 0, isExact },
    (text) => `Compaction will delete the tombstones of ${topic} sooner: ${text}.`,
  );
}

async function remoteRecords({ client, topic, ranges, counter }: Examination): Promise<Effect | false> {
  const localStarts = allSucceeded(await listOffsets(client, ranges, 'earliest-local'));
  const remote = ranges.map((range, at) => ({ ...range, end: localStarts[at]?.offset ?? range.end }));
  return lossOf(
    sumOfCounts(await counter().count(remote)),
    (text) => `The brokers will delete ${text} of ${topic} for good, which only remote storage has.`,
  );
}
