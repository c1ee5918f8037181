/** A member of a streams group: one thread of a Kafka Streams process (StreamsGroupMember). */
import type { DeepReadonly } from '../../coordinator/index.ts';
import type { StreamsGroupMemberMetadataValue } from '../../wire/messages/logs/index.ts';
import { NO_TASKS, type Assignment } from './tasks.ts';

export const JOINING_EPOCH = 0;
export const LEAVE_EPOCH = -1;
/** A static member that leaves with this epoch keeps its tasks for its replacement. */
export const STATIC_LEAVE_EPOCH = -2;

/** The values in the records; a newer broker may have written others. */
export const MemberState = {
  stable: 1,
  /** The member must revoke tasks before it gets the next epoch. */
  unrevokedTasks: 2,
  /** The member waits for tasks that others have not revoked yet. */
  unreleasedTasks: 3,
} as const;

export type MemberMetadata = DeepReadonly<StreamsGroupMemberMetadataValue>;

export interface Member {
  readonly memberId: string;
  readonly metadata: MemberMetadata;
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: number;
  readonly assigned: Assignment;
  /** Tasks that the member was told to revoke and may still run. */
  readonly revoking: Assignment;
}

const NO_METADATA: MemberMetadata = {
  instanceId: null,
  rackId: null,
  clientId: '',
  clientHost: '',
  rebalanceTimeoutMs: -1,
  topologyEpoch: -1,
  processId: '',
  userEndpoint: null,
  clientTags: [],
};

export const newMember = (memberId: string): Member => ({
  memberId,
  metadata: NO_METADATA,
  memberEpoch: 0,
  previousMemberEpoch: 0,
  state: MemberState.stable,
  assigned: NO_TASKS,
  revoking: NO_TASKS,
});

export const isReconciledTo = ({ state, memberEpoch }: Member, assignmentEpoch: number): boolean =>
  state === MemberState.stable && memberEpoch === assignmentEpoch;
