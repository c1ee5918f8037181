export { appendToLeader, findLeader, type LeaderAppendOptions, type LeaderLookup } from './append-to-leader.ts';
export { readCurrentLog } from './current-log.ts';
export type { FollowerSession } from './follower-state.ts';
export { IsrChanges } from './isr-changes.ts';
export { PartitionLeader } from './leader.ts';
export { recoveredPartitions } from './recovered-partitions.ts';
export type { Assignment } from './replica-moves.ts';
export type { IsolationLevel, PlanRequest, Replica } from './replica.ts';
export type { FollowingSettings } from './following/following.ts';
export { Replicas } from './replicas.ts';
export { ReplicationThrottle, ReplicationThrottles } from './replication-throttle.ts';
export type { TopicTraffic } from './topic-traffic.ts';
export {
  REMOTE_METADATA_TOPIC,
  type Election,
  type RemoteRead,
  type RemoteRecords,
  type RemoteStart,
  type RemoteTier,
} from './remote-tier.ts';
export { mergedChecks } from './merged-checks.ts';
export { UnsyncedWrites } from './unsynced-writes.ts';
export { CRASHED_LEADER_WAIT_MS, isWithheldWithoutLeader } from './withheld-replicas.ts';
