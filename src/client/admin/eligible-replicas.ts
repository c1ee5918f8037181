import { DescribeTopicPartitions, type DescribeTopicPartitionsResponse } from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import type { TopicPartition } from '../partitions.ts';

/** The replicas outside the ISR that may become the leader (KIP-966). */
export interface EligibleReplicas extends TopicPartition {
  readonly current: readonly number[];
  readonly lastKnown: readonly number[];
}

/**
 * Leaves out missing topics. Rejects with UNSUPPORTED_VERSION if the brokers do not have DescribeTopicPartitions.
 * @param pageSize the number of partitions in a response
 */
export async function eligibleReplicas(
  client: Client,
  topics: readonly string[],
  pageSize = 2_000,
): Promise<EligibleReplicas[]> {
  const found: EligibleReplicas[] = [];
  const [names, responsePartitionLimit] = [[...new Set(topics)].sort(), Math.max(1, pageSize)];
  for (let at = 0; at < names.length; at += responsePartitionLimit) {
    const body = {
      topics: names.slice(at, at + responsePartitionLimit).map((name) => ({ name })),
      responsePartitionLimit,
    };
    let page: DescribeTopicPartitionsResponse | undefined;
    do {
      page = await client.toAny(DescribeTopicPartitions, { ...body, cursor: page?.nextCursor ?? null });
      for (const { name, partitions } of page.topics)
        for (const { partitionIndex: partition, eligibleLeaderReplicas, lastKnownElr } of partitions)
          found.push({
            topic: name ?? '',
            partition,
            current: eligibleLeaderReplicas ?? [],
            lastKnown: lastKnownElr ?? [],
          });
    } while (page.nextCursor !== null);
  }
  return found;
}
