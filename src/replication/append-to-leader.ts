import type { Clock } from '../base/index.ts';
import { NO_LEADER, type MetadataImage } from '../metadata/index.ts';
import { unlessUnavailable, type Peers } from '../adapters/network/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { Produce } from '../wire/messages/index.ts';
import type { PartitionLeader } from './leader.ts';
import type { Replicas } from './replicas.ts';

export interface LeaderLookup {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  readonly replicas: Pick<Replicas, 'leader'>;
}

export interface LeaderAppendOptions extends LeaderLookup {
  readonly peers: Pick<Peers, 'to'>;
  readonly clock: Clock;
  /** How a leader on this broker validates the batch. Another broker treats it as a client's. */
  readonly origin: 'client' | 'coordinator';
  /** The time that the leader waits for its followers. */
  readonly commitTimeoutMs: number;
  /** The time for the response of another broker. */
  readonly requestTimeoutMs: number;
}

export interface LeaderAppendResult {
  readonly errorCode: number;
  /** Valid only without an error. */
  readonly baseOffset: number;
}

const ALL_REPLICAS = -1;
const ANY_EPOCH = -1;

const failed = (errorCode: number): LeaderAppendResult => ({ errorCode, baseOffset: -1 });

/** The leader of a partition if it is on this broker, otherwise the id of its broker, or an error code. */
export function findLeader(
  { nodeId, image, replicas }: LeaderLookup,
  topic: string,
  partition: number,
): PartitionLeader | { readonly brokerId: number } | number {
  const brokerId = image().topics.partition(topic, partition)?.leader;
  if (brokerId === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (brokerId === NO_LEADER) return ErrorCode.LEADER_NOT_AVAILABLE;
  return brokerId === nodeId ? replicas.leader(topic, partition) : { brokerId };
}

/**
 * Appends a batch of the broker itself with acks=all, on this broker or on another. It makes one attempt. After a timeout or a
 * network error, the batch may still be committed.
 */
export async function appendToLeader(
  options: LeaderAppendOptions,
  { topic, partition }: { readonly topic: string; readonly partition: number },
  records: Buffer,
): Promise<LeaderAppendResult> {
  const leader = findLeader(options, topic, partition);
  if (typeof leader === 'number') return failed(leader);
  if (!('brokerId' in leader)) return appendHere(options, leader, records);
  const topicId = options.image().topics.byName(topic)?.id ?? '';
  const topicData = [{ name: topic, topicId, partitionData: [{ index: partition, records }] }];
  const request = { transactionalId: null, acks: ALL_REPLICAS, timeoutMs: options.commitTimeoutMs, topicData };
  const response = await options.peers
    .to(leader.brokerId)
    ?.send(Produce, request, { timeoutMs: options.requestTimeoutMs })
    .catch(unlessUnavailable);
  return response?.responses[0]?.partitionResponses[0] ?? failed(ErrorCode.NETWORK_EXCEPTION);
}

async function appendHere(
  { clock, origin, commitTimeoutMs }: LeaderAppendOptions,
  leader: PartitionLeader,
  records: Buffer,
): Promise<LeaderAppendResult> {
  const preparation = leader.preparationFor(records);
  if (preparation !== undefined) await preparation;
  const ended = leader.checkEpoch(ANY_EPOCH);
  if (ended !== ErrorCode.NONE) return failed(ended);
  const outcome = leader.appendForAll(records, origin);
  if (outcome.kind === 'refused') return failed(outcome.errorCode);
  return new Promise((resolve) => {
    const timer = clock.after(commitTimeoutMs, () => {
      leader.stopWaiting(notify);
      resolve(failed(ErrorCode.REQUEST_TIMED_OUT));
    });
    const notify = (errorCode: number): void => {
      timer.cancel();
      resolve({ errorCode, baseOffset: outcome.baseOffset });
    };
    leader.whenCommitted(outcome.lastOffset + 1, notify);
  });
}
