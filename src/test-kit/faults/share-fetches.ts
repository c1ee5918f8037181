/** Faults for the partitions of a share session, whose later requests list only changes and acknowledgements (KIP-932). */
import type { RunRequest } from '../../server/index.ts';
import { encodeRequestFrame, ErrorCode } from '../../wire/index.ts';
import { ShareFetch, type ShareFetchRequest } from '../../wire/messages/index.ts';
import type { FaultRule } from '../api/index.ts';
import { Exchange, type TopicNames } from '../../observing/index.ts';
import { errorScope } from './error-scope.ts';
import { FetchedPartitions } from './fetched-partitions.ts';
import { withPartitions, withTopicsOf, type TopicPartition } from './partitions.ts';

export interface ShareFetchExchange {
  readonly exchange: Exchange;
  readonly run: RunRequest;
  /** All partitions of the session. */
  readonly partitions: readonly TopicPartition[];
}

/** The share sessions as their clients see them. */
export class ShareFetches {
  readonly #fetched: FetchedPartitions;
  /** The connections whose session on the broker may lack partitions, because a fault has taken them out. */
  readonly #incomplete = new WeakSet<object>();

  constructor(names: TopicNames) {
    this.#fetched = new FetchedPartitions(names);
  }

  /** Undefined for other APIs. The request after a fault adds the failed partitions to the session again. */
  read(exchange: Exchange, run: RunRequest): ShareFetchExchange | undefined {
    const body = exchange.bodyOf(ShareFetch.request);
    if (body === undefined) return undefined;
    const { connection } = exchange;
    const partitions = this.#fetched.of(connection, { ...body, sessionEpoch: body.shareSessionEpoch });
    if (!this.#incomplete.delete(connection)) return { exchange, run, partitions };
    const unlisted = idsOf(partitions)
      .filter((at) => entryOf(body, at) === undefined)
      .map(({ topicId, partitionIndex }) => ({
        topicId,
        partitions: [{ partitionIndex, acknowledgementBatches: [] }],
      }));
    const whole = frameOf(exchange, { ...body, topics: [...body.topics, ...unlisted] });
    return {
      exchange: Exchange.read(whole, connection) ?? exchange,
      run: (change, frame = whole) => run(change, frame),
      partitions,
    };
  }

  /** Notes the rule that changes a request. */
  changed({ api, connection }: Exchange, rule: FaultRule): void {
    if (api.apiKey === ShareFetch.request.apiKey && errorScope(rule, api.name) === 'partitions')
      this.#incomplete.add(connection);
  }
}

/** Handles the request without the failed partitions: the session's epoch advances, and none of their records are locked. */
export function failShareFetch(
  { exchange, run, partitions }: ShareFetchExchange,
  names: TopicNames,
  errorCode: number,
  fails: (at: TopicPartition) => boolean,
): ReturnType<RunRequest> {
  const body = exchange.body as ShareFetchRequest;
  const failed = idsOf(partitions.filter(fails));
  const forgotten = failed.map(({ topicId, partitionIndex }) => ({ topicId, partitions: [partitionIndex] }));
  const frame = frameOf(exchange, {
    ...(withPartitions(body, names, (at) => !fails(at)) as ShareFetchRequest),
    forgottenTopicsData: [...body.forgottenTopicsData, ...forgotten],
    maxWaitMs: 0,
  });
  const responses = failed.map((at) => ({
    topicId: at.topicId,
    partitions: [
      {
        partitionIndex: at.partitionIndex,
        errorCode,
        acknowledgeErrorCode: entryOf(body, at)?.acknowledgementBatches.length ? errorCode : ErrorCode.NONE,
        currentLeader: { leaderId: -1, leaderEpoch: -1 },
        records: Buffer.alloc(0),
        acquiredRecords: [],
      },
    ],
  }));
  return run((reply) => withTopicsOf(reply, { responses }), frame);
}

interface PartitionId {
  readonly topicId: string;
  readonly partitionIndex: number;
}

const idsOf = (partitions: readonly TopicPartition[]): PartitionId[] =>
  partitions.flatMap(({ topicId, partition }) =>
    topicId === undefined || partition === undefined ? [] : { topicId, partitionIndex: partition },
  );

const entryOf = ({ topics }: ShareFetchRequest, at: PartitionId) =>
  topics
    .flatMap(({ topicId, partitions }) => (topicId === at.topicId ? partitions : []))
    .find(({ partitionIndex }) => partitionIndex === at.partitionIndex);

const frameOf = ({ version, correlationId, clientId }: Exchange, body: ShareFetchRequest): Buffer =>
  Buffer.concat(encodeRequestFrame(ShareFetch.request, version, { correlationId, clientId }, body)).subarray(4);
