import type { Clock } from '../../../base/index.ts';
import { unlessUnavailable, type Peers } from '../../../adapters/network/index.ts';
import {
  appendToLeader,
  REMOTE_METADATA_TOPIC as TOPIC,
  type LeaderAppendOptions,
  type LeaderLookup,
} from '../../../replication/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { Fetch, ListOffsets } from '../../../wire/messages/index.ts';

export interface MetadataLeadersOptions extends LeaderLookup {
  readonly networkClock: Clock;
  readonly peersFor: (clientId: string) => Peers;
}

export interface FetchedMetadata {
  readonly partition: number;
  readonly errorCode: number;
  readonly records: Buffer;
}

export const REQUEST_TIMEOUT_MS = 30_000;
export const FETCH_BYTES = 256 * 1024;
/** A partition that moves to a leader is fetched from there after at most this time. */
const FETCH_WAIT_MS = 1000;
const TIMESTAMPS = { start: -2, end: -1 } as const;
const OPTIONS = { timeoutMs: REQUEST_TIMEOUT_MS };

/** Reaches the leaders of `__remote_log_metadata`. Results are undefined if a leader does not answer or returns an error. */
export class MetadataLeaders {
  readonly #options: MetadataLeadersOptions;
  readonly #requests: Peers;
  /** Fetch requests wait at the leader, so they have their own connections. */
  readonly #fetches: Peers;

  constructor(options: MetadataLeadersOptions) {
    this.#options = options;
    this.#requests = options.peersFor(`__remote_log_metadata_client_${options.nodeId}_producer`);
    this.#fetches = options.peersFor(`__remote_log_metadata_client_${options.nodeId}_consumer`);
  }

  /** The log start offset, or the offset after all events that any leader has committed. */
  async offset(partitionIndex: number, which: keyof typeof TIMESTAMPS): Promise<number | undefined> {
    const leader = this.#options.replicas.leader(TOPIC, partitionIndex);
    if (typeof leader !== 'number') {
      if (which === 'start') return leader.logStartOffset;
      return leader.isHighWatermarkStale ? undefined : leader.highWatermark;
    }
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex, timestamp: TIMESTAMPS[which] }] }];
    const response = await this.#otherLeader(partitionIndex)
      ?.send(ListOffsets, { replicaId: -1, topics }, OPTIONS)
      .catch(unlessUnavailable);
    const answer = response?.topics[0]?.partitions[0];
    return answer?.errorCode === ErrorCode.NONE ? answer.offset : undefined;
  }

  /** Resolves to the base offset of the batch when it is committed. */
  async append(partition: number, records: Buffer): Promise<number | undefined> {
    const options: LeaderAppendOptions = {
      ...this.#options,
      peers: this.#requests,
      clock: this.#options.networkClock,
      origin: 'coordinator',
      commitTimeoutMs: REQUEST_TIMEOUT_MS / 2,
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
    };
    const { errorCode, baseOffset } = await appendToLeader(options, { topic: TOPIC, partition }, records);
    return errorCode === ErrorCode.NONE ? baseOffset : undefined;
  }

  /** Waits for events of the partitions that another broker leads. @param offsets by partition */
  async fetch(
    leaderId: number,
    topicId: string,
    offsets: ReadonlyMap<number, number>,
  ): Promise<FetchedMetadata[] | undefined> {
    const partitions = [...offsets].map(([partition, fetchOffset]) => ({
      partition,
      fetchOffset,
      partitionMaxBytes: FETCH_BYTES,
    }));
    const request = {
      maxWaitMs: FETCH_WAIT_MS,
      minBytes: 1,
      maxBytes: 4 * FETCH_BYTES,
      topics: [{ topic: TOPIC, topicId, partitions }],
    };
    const response = await this.#fetches.to(leaderId)?.send(Fetch, request, OPTIONS).catch(unlessUnavailable);
    return response?.responses[0]?.partitions.map(({ partitionIndex, errorCode, records }) => ({
      partition: partitionIndex,
      errorCode,
      records: records ?? Buffer.alloc(0),
    }));
  }

  close(): void {
    this.#requests.close();
    this.#fetches.close();
  }

  #otherLeader(partition: number): ReturnType<Peers['to']> {
    const { image, nodeId } = this.#options;
    const leader = image().topics.partition(TOPIC, partition)?.leader;
    return leader === undefined || leader === nodeId ? undefined : this.#requests.to(leader);
  }
}
