import { partitionName, type TopicPartition } from '../../client/index.ts';
import type { PartitionLeader } from '../../replication/index.ts';
import type { ClusterAccess } from '../../operations/target/index.ts';
import { partitionsOfTopic } from './reading.ts';

export type Unreplicated = (among?: ReadonlySet<string>) => string | undefined;

/**
 * A leader confirms a record with `acks=1` before its followers have it, and until then no reader sees it. Notes the ends of such records,
 * and returns a function that names the partitions which are not yet readable up to there, if asked only among some topics.
 */
export function noteLogEnds(target: ClusterAccess, topics: readonly string[]): Unreplicated {
  const leaderOf = ({ topic, partition }: TopicPartition): PartitionLeader | undefined => {
    const elected = target.image().topics.partition(topic, partition)?.leader;
    const broker = target.brokers().find(({ nodeId }) => nodeId === elected);
    const leader = broker?.replicas.leader(topic, partition);
    return typeof leader === 'object' ? leader : undefined;
  };
  let open = topics
    .flatMap((topic) => partitionsOfTopic(target, topic))
    .map((each) => ({ ...each, end: leaderOf(each)?.confirmedEndOffset ?? Infinity }));
  return (among) => {
    open = open.filter((each) => {
      const leader = leaderOf(each);
      // A new leader may lack the records for good. Without a leader, the read itself waits or fails.
      return leader !== undefined && leader.highWatermark < Math.min(each.end, leader.confirmedEndOffset);
    });
    const names = open
      .filter(({ topic }) => among?.has(topic) ?? true)
      .map(partitionName)
      .join(', ');
    return names === ''
      ? undefined
      : `acknowledged records of ${names} are not replicated, so no consumer can read them yet`;
  };
}
