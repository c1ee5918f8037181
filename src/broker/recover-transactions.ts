import { inSlices, type Clock, type Logger } from '../base/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import type { Replicas } from '../replication/index.ts';
import { GROUPS_TOPIC, TRANSACTIONS_TOPIC } from '../server/index.ts';
import {
  recoveringTransactions,
  type FoundTransaction,
  type MarkerChannel,
  type PartitionProducer,
  type TransactionReply,
  type TransactionRequest,
} from '../transactions/index.ts';

interface LoadingShards {
  loading(partition: number): Promise<void> | undefined;
}

interface RecoveredBroker {
  readonly image: MetadataImage;
  readonly replicas: Replicas;
  readonly groupShards: LoadingShards;
  readonly transactionShards: LoadingShards & {
    request(partition: number, request: TransactionRequest): Promise<TransactionReply>;
  };
  readonly partitionOf: (transactionalId: string) => number;
  readonly markers: MarkerChannel;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Compares the logs of the only broker with its transaction coordinators after a crash. Rejects if a coordinator is unavailable. */
export async function recoverTransactions(broker: RecoveredBroker): Promise<void> {
  const { image, replicas, groupShards, transactionShards: shards, partitionOf, markers, clock, logger } = broker;
  const producers = transactionalProducers(replicas);
  if (producers.size === 0) return;
  const request = { producerIds: new Set(producers.keys()) };
  const found: (readonly FoundTransaction[])[] = [];
  for (const { index } of image.topics.byName(TRANSACTIONS_TOPIC)?.partitions ?? []) {
    await shards.loading(index);
    const reply = await shards.request(index, { api: 'findTransactions', request });
    if (reply.api === 'findTransactions') found.push(reply.response.found);
  }
  const recovering = recoveringTransactions({
    producers,
    found: found.flat(),
    isOffline: (topic, partition) =>
      image.topics.partition(topic, partition) !== undefined && typeof replicas.leader(topic, partition) === 'number',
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
  await inSlices(clock, recovering);
}

function transactionalProducers(replicas: Replicas): Map<number, PartitionProducer[]> {
  const byId = new Map<number, PartitionProducer[]>();
  for (const { topic, partition, producers } of replicas.logs()) {
    for (const {
      producerId,
      producerEpoch,
      coordinatorEpoch,
      currentTransactionFirstOffset: firstOffset,
    } of producers) {
      if (firstOffset < 0 && coordinatorEpoch < 0) continue;
      const all = byId.get(producerId) ?? [];
      all.push({ topic, partition, producerId, producerEpoch, coordinatorEpoch, firstOffset });
      byId.set(producerId, all);
    }
  }
  return byId;
}
