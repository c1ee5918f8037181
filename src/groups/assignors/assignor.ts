import type { Work } from '../../base/index.ts';
import type { DeepReadonly } from '../../coordinator/index.ts';
import type { TopicPartitions } from '../partitions.ts';

/** A member as an assignor's input. */
export interface AssignedMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  /** Ids of the subscribed topics that exist. */
  readonly topicIds: readonly string[];
  /** The member's previous target assignment. */
  readonly assignment: DeepReadonly<TopicPartitions>;
}

export interface AssignorInput {
  /** In the iteration order of Kafka's HashMap, which determines the members that get one more partition. */
  readonly members: readonly AssignedMember[];
  /** Whether all members subscribe to the same topics. */
  readonly isHomogeneous: boolean;
  readonly partitionCount: (topicId: string) => number;
}

/** Target assignment by member id; members without partitions may be missing. */
export type Assignment = Map<string, TopicPartitions>;

/** A pure function: the same input gives the same assignment. */
export type Assignor = (input: AssignorInput) => Work<Assignment>;
