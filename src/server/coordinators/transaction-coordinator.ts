import type { ShardSet } from '../../coordinator/index.ts';
import type {
  ProducerAnswer,
  TransactionApi,
  TransactionApis,
  TransactionReply,
  TransactionRequest,
} from '../../transactions/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { requestFromAllShards, requestFromShard, type ListingOptions } from './shard-requests.ts';
import { coordinatorTopic, type CoordinatorTopic, type CoordinatorTopicOptions } from './coordinator-topic.ts';
import type { ProducerIdSource } from './producer-ids.ts';

/** Sends requests to this broker's transaction coordinators. Resolves to an error code if one is unavailable. */
export interface TransactionCoordinator extends CoordinatorTopic {
  request<A extends TransactionApi>(
    api: A,
    transactionalId: string,
    request: TransactionApis[A]['request'],
  ): Promise<TransactionApis[A]['response'] | number>;
  /** Like `request`, for requests that may need a new producer id. With an error, producer id and epoch are -1. */
  requestForProducer<A extends 'initProducerId' | 'endTxn'>(
    api: A,
    request: Omit<TransactionApis[A]['request'], 'freshProducerId'> & { readonly transactionalId: string },
  ): Promise<ProducerAnswer>;
  /** Resolves to false if the committed state of the transactional id needs a sync, and that fails. */
  makeDurable(transactionalId: string, producerId: number): Promise<boolean>;
  /** Sends the request to every shard on this broker. */
  requestFromAll<A extends TransactionApi>(
    api: A,
    request: TransactionApis[A]['request'],
  ): Promise<(TransactionApis[A]['response'] | number)[]>;
}

type TransactionShards = Pick<
  ShardSet<unknown, unknown, TransactionRequest, TransactionReply, unknown>,
  'topic' | 'request' | 'partitions' | 'loading' | 'canCommit' | 'canAnswer'
>;

/** Requests that write to the log. */
const WRITING: ReadonlySet<TransactionApi> = new Set(['initProducerId', 'addPartitions', 'endTxn']);
/** Requests whose replies wait for no commit. */
const DESCRIBING: ReadonlySet<TransactionApi> = new Set(['listTransactions', 'describeTransaction']);

interface TransactionCoordinatorOptions extends CoordinatorTopicOptions, ListingOptions {
  /** Resolves when the start has opened all logs and recovered the transactions; undefined if it has. */
  readonly paused: () => Promise<void> | undefined;
  readonly makeDurable: (partition: number, producerId: number) => Promise<boolean>;
}

export function transactionCoordinator(
  shards: TransactionShards,
  options: TransactionCoordinatorOptions,
  producerIds: ProducerIdSource,
): TransactionCoordinator {
  const topic = coordinatorTopic(shards, options);
  const requestFromPartition = <A extends TransactionApi>(
    partition: number,
    api: A,
    request: TransactionApis[A]['request'],
  ): Promise<TransactionApis[A]['response'] | number> => {
    if (options.paused() !== undefined) return Promise.resolve(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    const isPossible = WRITING.has(api) ? shards.canCommit(partition) : shards.canAnswer(partition);
    if (!isPossible && !DESCRIBING.has(api)) return Promise.resolve(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    return requestFromShard(shards, partition, { api, request } as TransactionRequest);
  };
  const coordinator: TransactionCoordinator = {
    ...topic,
    loading: (id) => options.paused()?.then(() => topic.loading(id)) ?? topic.loading(id),
    request: (api, transactionalId, request) => requestFromPartition(topic.partitionOf(transactionalId), api, request),
    async requestForProducer(api, request) {
      const requestWith = async (freshProducerId: number | undefined): Promise<ProducerAnswer> => {
        const answer = await coordinator.request(api, request.transactionalId, {
          ...request,
          freshProducerId,
        } as never);
        return typeof answer === 'number' ? failed(answer) : answer;
      };
      const answer = await requestWith(undefined);
      if (answer.needsProducerId !== true) return answer;
      const fresh = await producerIds.next();
      return fresh === undefined ? failed(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) : requestWith(fresh);
    },
    makeDurable: (transactionalId, producerId) => options.makeDurable(topic.partitionOf(transactionalId), producerId),
    requestFromAll: (api, request) =>
      requestFromAllShards(shards, options, (partition) => requestFromPartition(partition, api, request)),
  };
  return coordinator;
}

const failed = (errorCode: number): ProducerAnswer => ({ errorCode, producerId: -1, producerEpoch: -1 });
