import { isError } from '../../base/index.ts';
import type { NodeClient } from '../../network/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { ListOffsets } from '../../wire/messages/index.ts';

/** With this replica id, followers answer ListOffsets too. */
const DEBUGGING_CONSUMER = -2;
const LATEST = -1;
const EARLIEST = -2;
const MAX_TIMESTAMP = -3;
const TIMEOUT_MS = 5_000;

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

async function listOffsets(
  clients: readonly NodeClient[],
  { topic, partition, leaderEpoch }: LeaderlessPartition,
  timestamp: number,
): Promise<readonly LogEnd[] | undefined> {
  const partitions = [{ partitionIndex: partition, currentLeaderEpoch: leaderEpoch, timestamp }];
  const request = { replicaId: DEBUGGING_CONSUMER, topics: [{ name: topic, partitions }] };
  try {
    const responses = await Promise.all(
      clients.map((client) => client.send(ListOffsets, request, { timeoutMs: TIMEOUT_MS })),
    );
    const ends = responses.flatMap(({ topics }) => {
      const answer = topics[0]?.partitions[0];
      const isDamaged = answer?.errorCode === ErrorCode.KAFKA_STORAGE_ERROR && answer.offset >= 0;
      // A log in which a read has found damage stays in service, and returns its start offset with this error.
      const hasStart = answer?.errorCode === ErrorCode.CORRUPT_MESSAGE && answer.offset >= 0;
      if (!isDamaged && !hasStart && answer?.errorCode !== ErrorCode.NONE) return [];
      const hasGap = timestamp === LATEST && answer.timestamp >= 0 && answer.timestamp < answer.offset;
      return {
        offset: answer.offset,
        epoch: answer.leaderEpoch,
        isDamaged,
        hasGap,
        intactEndOffset: hasGap ? answer.timestamp : answer.offset,
      };
    });
    return ends.length === clients.length ? ends : undefined;
  } catch (error) {
    if (isError(error, 'NodeUnavailableError')) return undefined;
    throw error;
  }
}
