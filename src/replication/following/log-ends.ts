import { unlessUnavailable, type NodeClient } from '../../adapters/network/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { Fetch, ListOffsets } from '../../wire/messages/index.ts';

/** With this replica id, followers answer ListOffsets too. */
const DEBUGGING_CONSUMER = -2;
const LATEST = -1;
const EARLIEST = -2;
const MAX_TIMESTAMP = -3;
const TIMEOUT_MS = 5_000;
/** The only one with both the names of topics and the last fetched epoch. */
const FETCH_VERSION = 12;

export interface LogEnd {
  readonly offset: number;
  /** The leader epoch of the last record, or an estimate of it. */
  readonly epoch: number;
  /** Whether the log needs a repair before it can lead. */
  readonly isDamaged: boolean;
  /** Whether the log is known to lack records before its end. */
  readonly hasGap: boolean;
  /** The log has lost no record before this offset. */
  readonly intactEndOffset: number;
}

export interface LeaderlessPartition {
  readonly topic: string;
  readonly partition: number;
  readonly leaderEpoch: number;
}

export interface OwnLog extends LeaderlessPartition {
  /** The records before this offset must stay deleted. */
  readonly deletedEndOffset: number;
  readonly end: Pick<LogEnd, 'offset' | 'epoch'>;
}

/** Positive if the first log is more complete. A longer log of an earlier epoch ends with records that were never committed. */
export const compareEnds = (one: LogEnd, other: LogEnd): number => one.epoch - other.epoch || one.offset - other.offset;

/**
 * The ends of a partition's logs on these brokers, Apache Kafka's included. Undefined if a broker does not return its end.
 *
 * Ottla returns the first lost offset in the unused timestamp, and the end of a damaged log beside its error code.
 *
 * Ottla returns the epoch of the last record. Apache Kafka returns the current epoch, which has no records. Then all logs get the
 * epoch of their record with the latest timestamp instead, because an estimate must not be compared with an exact value.
 */
export async function logEndsAt(
  clients: readonly NodeClient[],
  partition: LeaderlessPartition,
): Promise<readonly LogEnd[] | undefined> {
  const ends = await listOffsets(clients, partition, LATEST);
  if (ends === undefined || ends.every(({ epoch, isDamaged }) => isDamaged || epoch < partition.leaderEpoch))
    return ends;
  const newest = await listOffsets(clients, partition, MAX_TIMESTAMP);
  return newest && ends.map((end, at) => ({ ...end, epoch: newest[at]?.epoch ?? -1 }));
}

/** Like `logEndsAt`, for the log start offsets. A damaged log tells its end instead. */
export async function logStartsAt(
  clients: readonly NodeClient[],
  partition: LeaderlessPartition,
): Promise<readonly number[] | undefined> {
  return (await listOffsets(clients, partition, EARLIEST))?.map(({ offset }) => offset);
}

/** The end of a log that has all records of the own one and more, and none that must stay deleted. */
type Continuation = LogEnd | 'not longer' | 'different';

/** Compares a broker's logs with the own ones. Leaves out the partitions for which it does not answer. */
export async function continuationsAt<L extends OwnLog>(
  client: NodeClient,
  logs: readonly L[],
): Promise<Map<L, Continuation>> {
  const found = new Map<L, Continuation>();
  const longer = new Map<L, LogEnd>();
  const [starts, ends] = await Promise.all([
    listOffsetsAt(client, logs, EARLIEST),
    listOffsetsAt(client, logs, LATEST),
  ]);
  for (const [at, log] of logs.entries()) {
    const [start, end] = [starts[at], ends[at]];
    if (start === undefined || end === undefined) continue;
    if (end.offset <= log.end.offset) found.set(log, 'not longer');
    else if (start.offset < log.deletedEndOffset || end.isDamaged || end.hasGap) found.set(log, 'different');
    // An emptied log has no last epoch. The other one has followed it to its end if it starts there or later.
    else if (log.end.epoch < 0) found.set(log, start.offset >= log.end.offset ? end : 'different');
    else longer.set(log, end);
  }
  const results = longer.size === 0 ? [] : await hasLastRecords(client, [...longer.keys()]);
  for (const [at, [log, end]] of [...longer].entries())
    if (results[at] !== undefined) found.set(log, results[at] ? end : 'different');
  return found;
}

/** Only leaders answer OffsetForLeaderEpoch, but any replica tells the end of an epoch to a fetch beyond it. */
async function hasLastRecords(client: NodeClient, logs: readonly OwnLog[]): Promise<(boolean | undefined)[]> {
  const topics = [...Map.groupBy(logs, ({ topic }) => topic)].map(([topic, all]) => ({
    topic,
    partitions: all.map(({ partition, leaderEpoch, end }) => ({
      partition,
      currentLeaderEpoch: leaderEpoch,
      fetchOffset: Number.MAX_SAFE_INTEGER,
      lastFetchedEpoch: end.epoch,
      partitionMaxBytes: 0,
    })),
  }));
  const response = await client
    .send(Fetch, { maxWaitMs: 0, minBytes: 0, topics }, { timeoutMs: TIMEOUT_MS, version: FETCH_VERSION })
    .catch(unlessUnavailable);
  const answers = new Map(response?.responses.map(({ topic, partitions }) => [topic, partitions]));
  return logs.map(({ topic, partition, end }) => {
    const answer = answers.get(topic)?.find(({ partitionIndex }) => partitionIndex === partition);
    // That log ends in an earlier epoch.
    if (answer?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) return false;
    if (answer?.errorCode !== ErrorCode.NONE) return undefined;
    return answer.divergingEpoch.epoch === end.epoch && answer.divergingEpoch.endOffset >= end.offset;
  });
}

async function listOffsets(
  clients: readonly NodeClient[],
  partition: LeaderlessPartition,
  timestamp: number,
): Promise<readonly LogEnd[] | undefined> {
  const responses = await Promise.all(clients.map((client) => listOffsetsAt(client, [partition], timestamp)));
  const ends = responses.flatMap(([end]) => end ?? []);
  return ends.length === clients.length ? ends : undefined;
}

async function listOffsetsAt(
  client: NodeClient,
  asked: readonly LeaderlessPartition[],
  timestamp: number,
): Promise<(LogEnd | undefined)[]> {
  const topics = [...Map.groupBy(asked, ({ topic }) => topic)].map(([name, all]) => ({
    name,
    partitions: all.map((each) => ({
      partitionIndex: each.partition,
      currentLeaderEpoch: each.leaderEpoch,
      timestamp,
    })),
  }));
  const response = await client
    .send(ListOffsets, { replicaId: DEBUGGING_CONSUMER, topics }, { timeoutMs: TIMEOUT_MS })
    .catch(unlessUnavailable);
  const answers = new Map(response?.topics.map(({ name, partitions }) => [name, partitions]));
  return asked.map(({ topic, partition }) => {
    const answer = answers.get(topic)?.find(({ partitionIndex }) => partitionIndex === partition);
    const isDamaged = answer?.errorCode === ErrorCode.KAFKA_STORAGE_ERROR && answer.offset >= 0;
    // A log in which a read has found damage stays in service, and returns its start offset with this error.
    const hasStart = answer?.errorCode === ErrorCode.CORRUPT_MESSAGE && answer.offset >= 0;
    if (!isDamaged && !hasStart && answer?.errorCode !== ErrorCode.NONE) return undefined;
    const hasGap = timestamp === LATEST && answer.timestamp >= 0 && answer.timestamp < answer.offset;
    return {
      offset: answer.offset,
      epoch: answer.leaderEpoch,
      isDamaged,
      hasGap,
      intactEndOffset: hasGap ? answer.timestamp : answer.offset,
    };
  });
}
