import { counted } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { Client } from '../client.ts';
import type { CoordinatorType } from '../cluster-view.ts';
import { KafkaError } from '../kafka-error.ts';
import { describeTopics } from './topics.ts';

export const COORDINATOR_TOPICS = { group: '__consumer_offsets', transaction: '__transaction_state' } as const;

/** Brokers list only the groups and transactions that they coordinate. Returns an error if some have no coordinator. */
export async function missingCoordinators(client: Client, type: CoordinatorType): Promise<KafkaError | undefined> {
  const [topic] = await describeTopics(client, [COORDINATOR_TOPICS[type]]);
  const count = topic?.partitions.filter(({ leader }) => leader < 0).length ?? 0;
  const detail = `${type}s can be missing, because ${COORDINATOR_TOPICS[type]} has ${counted(count, 'partition')} without a leader`;
  return count === 0 ? undefined : new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE, undefined, detail);
}
