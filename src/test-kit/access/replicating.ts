import { partitionName, type TopicPartition } from '../../client/index.ts';
import type { PartitionLeader } from '../../replication/index.ts';
import type { Target } from '../../tools/target/index.ts';
import { partitionsOfTopic } from './reading.ts';

export type Unreplicated = (among?: ReadonlySet<string>) => string | undefined;

/**
 * A leader confirms a record with `acks=1` before its followers have it, and until then no reader sees it. Notes the ends of these logs,
 * and returns a function that names those which are not yet readable up to there, if asked only among some topics.
 */
export function noteLogEnds(target: Target, topics: readonly string[]): Unreplicated {
  const logOf = ({ topic, partition }: TopicPartition): PartitionLeader['log'] | undefined => {
    const elected = target.image().topics.partition(topic, partition)?.leader;
    const broker = target.brokers().find(({ nodeId }) => nodeId === elected);
    const leader = broker?.replicas.leader(topic, partition);
    return typeof leader === 'object' ? leader.log : undefined;
  };
  let open = topics
    .flatMap((topic) => partitionsOfTopic(target, topic))
    .map((each) => ({ ...each, end: logOf(each)?.logEndOffset ?? Infinity }));
  return (among) => {
    open = open.filter((each) => {
      const log = logOf(each);
      // A new leader may lack the records for good. Without a leader, the read itself waits or fails.
      return log !== undefined && log.highWatermark < Math.min(each.end, log.logEndOffset);
    });
    const names = open
      .filter(({ topic }) => among?.has(topic) ?? true)
      .map(partitionName)
      .join(', ');
    return names === ''
      ? undefined
      : `the last records of ${names} are not replicated, so no consumer can read them yet`;
  };
}
