import { NodeUnavailableError, type NodeClient } from '../../network/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { ListOffsets } from '../../wire/messages/index.ts';

/** With this replica id, followers answer ListOffsets too. */
const DEBUGGING_CONSUMER = -2;
const LATEST = -1;
const MAX_TIMESTAMP = -3;
const TIMEOUT_MS = 5_000;

export interface LogEnd {
  readonly offset: number;
  /** The leader epoch of the record with the latest timestamp, because no request returns that of a follower's last record. */
  readonly epoch: number;
}

/** Positive if the first log is more complete. A longer log of an earlier epoch ends with records that were never committed. */
export const compareEnds = (one: LogEnd, other: LogEnd): number => one.epoch - other.epoch || one.offset - other.offset;

/** The end of a replica's log on any broker, Apache Kafka's included. Undefined if the broker does not return it. */
export async function logEndAt(client: NodeClient, topic: string, partition: number): Promise<LogEnd | undefined> {
  const list = async (timestamp: number): Promise<LogEnd | undefined> => {
    const topics = [{ name: topic, partitions: [{ partitionIndex: partition, timestamp }] }];
    const response = await client.send(
      ListOffsets,
      { replicaId: DEBUGGING_CONSUMER, topics },
      { timeoutMs: TIMEOUT_MS },
    );
    const answer = response.topics[0]?.partitions[0];
    return answer?.errorCode === ErrorCode.NONE ? { offset: answer.offset, epoch: answer.leaderEpoch } : undefined;
  };
  try {
    const [end, newest] = await Promise.all([list(LATEST), list(MAX_TIMESTAMP)]);
    return end && newest && { offset: end.offset, epoch: newest.epoch };
  } catch (error) {
    if (error instanceof NodeUnavailableError) return undefined;
    throw error;
  }
}
