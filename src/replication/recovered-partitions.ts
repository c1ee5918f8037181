import { RECOVERED, type MetadataImage } from '../metadata/index.ts';
import type { AlterPartitionRequest } from '../wire/messages/index.ts';

/**
 * An AlterPartition request that reports partitions whose leader has recovered after an unclean election (KIP-704). This broker's
 * log is recovered before it becomes leader. If there are no topics in the request, it need not be sent.
 */
export function recoveredPartitions(image: MetadataImage, nodeId: number, brokerEpoch: number): AlterPartitionRequest {
  const topics = [];
  for (const topic of image.topics) {
    const partitions = topic.partitions
      .filter(({ leader, leaderRecoveryState }) => leader === nodeId && leaderRecoveryState !== RECOVERED)
      .map(({ index, leaderEpoch, isr, partitionEpoch }) => ({
        partitionIndex: index,
        leaderEpoch,
        newIsr: [],
        newIsrWithEpochs: isr.map((brokerId) => ({ brokerId, brokerEpoch: brokerId === nodeId ? brokerEpoch : -1 })),
        leaderRecoveryState: RECOVERED,
        partitionEpoch,
      }));
    if (partitions.length > 0) topics.push({ topicId: topic.id, partitions });
  }
  return { brokerId: nodeId, brokerEpoch, topics };
}
