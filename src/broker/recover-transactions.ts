import type { Logger } from '../base/index.ts';
import type { BrokerConfig } from '../config/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import type { PartitionLeader, Replicas } from '../replication/index.ts';
import { GROUPS_TOPIC, TRANSACTIONS_TOPIC } from '../server/index.ts';
import {
  endOpenTransactions,
  type FoundTransaction,
  type MarkerChannel,
  type OpenTransactions,
  type PartitionProducer,
  type Position,
  type Transaction,
  type TransactionReply,
  type TransactionRequest,
} from '../transactions/index.ts';

interface LoadingShards {
  loading(partition: number): Promise<void> | undefined;
}

interface RecoveredBroker {
  readonly image: MetadataImage;
  readonly replicas: Replicas;
  readonly open: OpenTransactions;
  readonly groupShards: LoadingShards;
  readonly transactionShards: LoadingShards & {
    elected(partition: number, leader: PartitionLeader): void;
    request(partition: number, request: TransactionRequest): Promise<TransactionReply>;
  };
  readonly partitionOf: (transactionalId: string) => number;
  readonly markers: MarkerChannel;
  readonly hasRebootedSince: (timeMs: number) => boolean;
  readonly logger: Logger;
}

/** Loads the transaction coordinators of the only broker after a crash, and compares them with its logs. Rejects if one is unavailable. */
export async function recoverTransactions(broker: RecoveredBroker): Promise<void> {
  const { image, replicas, open, groupShards, transactionShards: shards, partitionOf, markers, logger } = broker;
  const partitions = image.topics.byName(TRANSACTIONS_TOPIC)?.partitions ?? [];
  for (const { index } of partitions) {
    const leader = replicas.leader(TRANSACTIONS_TOPIC, index);
    if (typeof leader !== 'number') shards.elected(index, leader);
  }
  const { producers } = open;
  if (producers.size === 0) return;
  const request = { producerIds: new Set(producers.keys()) };
  const found: (readonly FoundTransaction[])[] = [];
  for (const { index } of partitions) {
    await shards.loading(index);
    const reply = await shards.request(index, { api: 'findTransactions', request });
    if (reply.api === 'findTransactions') found.push(reply.response.found);
  }
  const syncsEachWrite = (topic: string, partition: number): boolean => {
    const leader = replicas.leader(topic, partition);
    return typeof leader !== 'number' && leader.log.config.flushMessages === 1;
  };
  await endOpenTransactions({
    found: found.flat(),
    open,
    isOffline: (topic, partition) =>
      image.topics.partition(topic, partition) !== undefined && typeof replicas.leader(topic, partition) === 'number',
    mayHaveLost: ({ topic, partition }, sinceMs) =>
      !(syncsEachWrite(topic, partition) && syncsEachWrite(TRANSACTIONS_TOPIC, 0)) && broker.hasRebootedSince(sinceMs),
    channel: {
      async write(marker) {
        for (const partition of marker.partitions.get(GROUPS_TOPIC) ?? []) await groupShards.loading(partition);
        return markers.write(marker);
      },
    },
    remove: (transactionalId) =>
      shards.request(partitionOf(transactionalId), { api: 'removeTransactionalId', request: { transactionalId } }),
    logger,
  });
}

export function transactionalProducers(replicas: Replicas): Map<number, PartitionProducer[]> {
  const byId = new Map<number, PartitionProducer[]>();
  for (const log of replicas.logs()) {
    const { topic, topicId, partition, producers } = log;
    for (const {
      producerId,
      producerEpoch,
      coordinatorEpoch,
      committedEpoch,
      currentTransactionFirstOffset: firstOffset,
    } of producers) {
      if (firstOffset < 0 && coordinatorEpoch < 0) continue;
      const all = byId.get(producerId) ?? [];
      all.push({
        topic,
        topicId,
        partition,
        producerId,
        producerEpoch,
        coordinatorEpoch,
        firstOffset,
        leaderEpoch: log.epochOf(firstOffset),
        committedEpoch,
      });
      byId.set(producerId, all);
    }
  }
  return byId;
}

export function positionOf(
  { replicas, config }: { readonly replicas: Replicas; readonly config: () => BrokerConfig },
  { producerId, status }: Transaction,
  topic: string,
  partition: number,
): Position | undefined {
  // Clients wait for deferred logs, but an abort by timeout does not. It could open many of them in one turn.
  if (replicas.opening !== undefined) return undefined;
  const leader = replicas.leader(topic, partition);
  if (typeof leader === 'number') return undefined;
  const { log, leaderEpoch } = leader;
  const firstOffset = log.producerChecks.entry(producerId)?.currentTransactionFirstOffset ?? -1;
  if (firstOffset < 0 && status !== 'Ongoing') {
    // A confirmed or unverified batch can still come before the marker, at an unknown offset.
    const isVerified = config().get('transaction.partition.verification.enable');
    if (!isVerified || log.producerChecks.isVerifying(producerId)) return undefined;
  }
  return { topicId: log.topicId, leaderEpoch, offset: firstOffset >= 0 ? firstOffset : log.logEndOffset };
}
