import type { PartitionLeader } from '../../replication/index.ts';
import type { VerificationGuard } from '../../storage/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { RecordBatch } from '../../wire/records/index.ts';
import type { Membership, TransactionMembership } from './transaction-membership.ts';

/** A partition's batch in a Produce request. */
export interface BatchToWrite {
  readonly topic: string;
  readonly partition: number;
  readonly records: Buffer;
  readonly leader: PartitionLeader;
}

/** The coordinator's result for the partitions of a Produce request. */
export interface WritePermit {
  /** The error code if the transaction must not write to the partition, otherwise NONE. */
  refusal(topic: string, partition: number): number;
  /** The guard to append with; undefined if verification is disabled. */
  verification(topic: string, partition: number): { readonly guard: VerificationGuard | undefined } | undefined;
}

const UNVERIFIED: WritePermit = { refusal: () => ErrorCode.NONE, verification: () => undefined };

export function isTransactional(records: Buffer): boolean {
  if (records.length < RecordBatch.HEADER_BYTES) return false;
  const batch = new RecordBatch(records);
  // Older formats have a timestamp or a key where the attributes are.
  return batch.magic >= 2 && batch.isTransactional;
}

/**
 * Verifies with the coordinator that the transaction includes each partition to which it writes for the first time
 * (KIP-890). Otherwise the partition would never get a marker, and the transaction would hang there.
 */
export function permitToWrite(
  coordinator: TransactionMembership,
  transactionalId: string,
  batches: readonly BatchToWrite[],
  membership: Membership,
): WritePermit | Promise<WritePermit> {
  if (!coordinator.isNeeded(membership)) return UNVERIFIED;
  const guards = new Map<string, Map<number, VerificationGuard>>();
  const refusals = new Map<string, Map<number, number>>();
  let producer: { readonly producerId: number; readonly producerEpoch: number } | undefined;
  for (const { topic, partition, records, leader } of batches) {
    if (!isTransactional(records)) continue;
    const { producerId, producerEpoch, baseSequence } = new RecordBatch(records);
    if (producerId < 0) continue;
    if (producer !== undefined && (producer.producerId !== producerId || producer.producerEpoch !== producerEpoch))
      return { ...UNVERIFIED, refusal: () => ErrorCode.INVALID_PRODUCER_ID_MAPPING };
    producer = { producerId, producerEpoch };
    const batch = { producerId, producerEpoch, baseSequence, raisesEpochs: membership === 'add' };
    const { producerChecks } = leader.log;
    const refusal = producerChecks.checkProducer(producerId, producerEpoch);
    if (refusal !== ErrorCode.NONE) put(refusals, topic, partition, refusal);
    const guard = producerChecks.startVerification(batch);
    if (guard !== undefined) put(guards, topic, partition, guard);
  }
  const verification = (topic: string, partition: number) => ({ guard: guards.get(topic)?.get(partition) });
  const refused = (topic: string, partition: number): number => refusals.get(topic)?.get(partition) ?? ErrorCode.NONE;
  if (producer === undefined || guards.size === 0) return { refusal: refused, verification };
  const partitions = new Map([...guards].map(([topic, ofTopic]) => [topic, new Set(ofTopic.keys())]));
  return coordinator.check({ transactionalId, ...producer }, partitions, membership).then((errors) => ({
    refusal: (topic, partition) => errors.get(topic)?.get(partition) ?? refused(topic, partition),
    verification,
  }));
}

function put<T>(map: Map<string, Map<number, T>>, topic: string, partition: number, value: T): void {
  map.set(topic, (map.get(topic) ?? new Map<number, T>()).set(partition, value));
}
