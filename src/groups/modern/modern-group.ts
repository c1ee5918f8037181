/** What consumer, share and streams groups have in common: epochs, records and timers. */
import type { Topics } from '../../metadata/index.ts';
import type { Deadline } from '../deadlines.ts';
import type { ModernGroupType } from '../group.ts';

/** The part of a stored group that does not depend on its kind. */
export interface ModernGroup {
  readonly type: ModernGroupType;
  /** Increases with every change that requires a new assignment. */
  groupEpoch: number;
  /** Hash of the topics' metadata when the group epoch was written. */
  metadataHash: bigint;
  /** The group epoch of the target assignment; -1 while the group is being deleted. */
  assignmentEpoch: number;
  /** When the target assignment was computed, in ms; 0 if unknown. */
  assignmentTimestampMs: number;
}

export interface ModernRecord {
  readonly type: `${ModernGroupType}Group${string}`;
  readonly groupId: string;
  readonly memberId?: string;
  /** Null for a tombstone. */
  readonly value: object | null;
}

/** Configs that each kind has under its own prefix. Read at each use, because they can change while the broker runs. */
export interface ModernGroupsConfig {
  /** `group.<type>.max.size`: maximum number of members in a group. */
  readonly maxSize: number;
  /** `<type>.session.timeout.ms` of the group, or `group.<type>.session.timeout.ms`. */
  sessionTimeoutMs(groupId: string): number;
  /** `<type>.heartbeat.interval.ms` of the group, or the broker's. */
  heartbeatIntervalMs(groupId: string): number;
  /** `<type>.assignment.interval.ms` of the group, or the broker's: the minimum time between two assignments. */
  assignmentIntervalMs(groupId: string): number;
}

/** The timeout that expired: for heartbeats, for revoking partitions, for JoinGroup, or for SyncGroup. */
export type MemberTimeout = 'session' | 'rebalance' | 'join' | 'sync';

/** Names a timer of a member, or the one timer that a group has for its own work. */
export type TimerKey = { readonly type: ModernGroupType; readonly groupId: string } & (
  | { readonly timer: MemberTimeout; readonly memberId: string }
  | { readonly timer: 'group' }
);

/** `memberEpoch` is the one with which the timer was last started. */
export type ModernDue = TimerKey & { readonly kind: 'modern'; memberEpoch: number };

export type Timers = Partial<Record<TimerKey['timer'], Deadline<ModernDue>>>;

/** The in-memory (soft) state of a group. */
export interface ModernSoftState {
  /** Timers by member id. */
  readonly members: Map<string, Timers>;
  readonly timers: Timers;
  /** The topics from which the metadata hash was last computed. If the current ones differ, the hash may have changed. */
  topics: Topics | undefined;
  /** Belongs to the group's kind. */
  own: unknown;
}

/** Whether the assignment interval has passed since the last target assignment. */
export function mayAssign({ assignmentTimestampMs }: Readonly<ModernGroup>, intervalMs: number, now: number): boolean {
  // A timestamp in the future means that the wall clock was set back. The group must not wait until it has caught up.
  return assignmentTimestampMs === 0 || now < assignmentTimestampMs || now >= assignmentTimestampMs + intervalMs;
}
