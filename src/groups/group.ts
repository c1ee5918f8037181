/** What the code for all kinds of group knows about one group (Kafka's Group). */
import type { DeepReadonly } from '../coordinator/index.ts';
import type { OffsetCommitValue } from '../wire/messages/logs/index.ts';

/** The kinds whose members get their assignments from the coordinator, and whose whole state is in the log. */
export type ModernGroupType = 'consumer' | 'share' | 'streams';
export type GroupType = 'classic' | ModernGroupType;

/** The sender of OffsetCommit or TxnOffsetCommit. */
export interface Committer {
  readonly memberId: string;
  /** The member epoch, or the generation id of a classic group. */
  readonly memberEpoch: number;
  readonly instanceId: string | null;
  /** The OffsetCommit version; undefined for TxnOffsetCommit. */
  readonly version: number | undefined;
}

/** Returns an error code, or NONE if the offset of this partition may be committed. */
export type CommitCheck = (topic: { readonly name: string; readonly topicId: string }, partition: number) => number;

/** A view of a group that is valid for one step. */
export interface Group {
  readonly type: GroupType;
  readonly protocolType: string;
  /** Kafka's name of the state. */
  state(): string;
  readonly isEmpty: boolean;
  /** Returns an error code (or NONE) for the whole request, or a check for each partition. */
  checkCommit(committer: Committer): CommitCheck | number;
  /** Returns the error code for OffsetFetch. */
  checkFetch(memberId: string | null, memberEpoch: number): number;
  /** Returns the error code for OffsetDelete. */
  checkOffsetDelete(): number;
  isSubscribedTo(topic: string): boolean;
  /** When an offset's retention time starts; undefined if the offset does not expire. */
  retainedSinceMs(committed: DeepReadonly<OffsetCommitValue>): number | undefined;
  /** Whether the group is removed when it has neither members nor offsets. */
  readonly expires: boolean;
  /** Whether another coordinator has state of the group, which DeleteGroups must delete first. */
  readonly hasExternalState: boolean;
  /** Deletes the empty group except its offsets. */
  remove(): void;
}
