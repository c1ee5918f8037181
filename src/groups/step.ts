import type { Moment, DeepReadonly, RequestId } from '../coordinator/index.ts';
import { ClassicGroup, type ClassicGroupDue } from './classic/classic-group.ts';
import type { Group as ConsumerGroup } from './consumer/consumer-group.ts';
import { deadline, Deadlines, type Deadline } from './deadlines.ts';
import { Departures } from './departures.ts';
import type { GroupChangeReason, GroupEvent } from './group-events.ts';
import type { GroupRecord } from './group-records.ts';
import type { GroupApi, GroupApis, GroupReply, GroupsConfig, GroupsEnvironment } from './group-requests.ts';
import type { Groups } from './group-state.ts';
import type { Group, GroupType } from './group.ts';
import type { ModernDue, ModernGroup, ModernSoftState } from './modern/modern-group.ts';
import { CommitHistory } from './offsets/commit-history.ts';

/** The deadlines of the group coordinator. */
export type Due = ClassicGroupDue | ModernDue | { readonly kind: 'expiry' };

/** The in-memory (soft) state of the group coordinator. */
export interface GroupsSoftState {
  /** All classic groups with members, and others that requests have used. All other stored classic groups are empty. */
  readonly classic: Map<string, ClassicGroup>;
  /** The timers of the other kinds, by group id. */
  readonly modern: Map<string, ModernSoftState>;
  readonly deadlines: Deadlines<Due>;
  /** The next check for expired offsets. */
  readonly expiry: Deadline<Due>;
  /** Unpublished events of classic groups; loading a group can also add events. */
  readonly events: GroupEvent[];
  readonly departures: Departures;
  readonly commits: CommitHistory;
}

export function emptySoft(): GroupsSoftState {
  return {
    classic: new Map(),
    modern: new Map(),
    deadlines: new Deadlines(),
    expiry: deadline({ kind: 'expiry' }),
    events: [],
    departures: new Departures(),
    commits: new CommitHistory(),
  };
}

type KindOf = (type: GroupType) => { find(step: Step, groupId: string): Group | undefined };

/** The context of one handled input: state, clocks, and the resulting records and responses. */
export class Step {
  readonly config: GroupsConfig;
  /** Has the metadata of the start of the step, which can last several turns of the event loop. */
  readonly environment: GroupsEnvironment;
  readonly hard: DeepReadonly<Groups>;
  readonly soft: GroupsSoftState;
  /** Wall clock, for timestamps. */
  readonly now: number;
  /** Monotonic clock, for new deadlines. A member cannot send its next heartbeat while this one is queued. */
  readonly elapsed: number;
  /** The arrival of the input on that clock. Later deadlines are not due, because a queued heartbeat may renew them. */
  readonly arrivedAt: number;
  readonly records: GroupRecord[] = [];
  readonly replies: (readonly [RequestId, GroupReply])[] = [];
  /** Reasons for state changes of modern groups in this step, by group id. */
  readonly reasons = new Map<string, GroupChangeReason>();
  readonly #kindOf: KindOf;

  constructor(
    from: Pick<Step, 'config' | 'environment' | 'hard' | 'soft'> & { readonly moment: Moment },
    kindOf: KindOf,
  ) {
    this.#kindOf = kindOf;
    this.config = from.config;
    const { environment } = from;
    const image = environment.image();
    const newestTopicAt = environment.newestTopicAt();
    this.environment = { random: environment.random, image: () => image, newestTopicAt: () => newestTopicAt };
    this.hard = from.hard;
    this.soft = from.soft;
    this.now = from.moment.now;
    this.arrivedAt = from.moment.elapsed;
    this.elapsed = this.arrivedAt + (from.moment.queuedMs ?? 0);
  }

  answer<A extends GroupApi>(requestId: RequestId, api: A, response: GroupApis[A]['response']): void {
    this.replies.push([requestId, { api, response } as GroupReply]);
  }

  /** The group of any kind. */
  find(groupId: string): Group | undefined {
    return this.#kindOf(this.modernGroup(groupId)?.type ?? 'classic').find(this, groupId);
  }

  /** The classic group, for reading only; undefined if it does not exist or is of another kind. */
  group(groupId: string): ClassicGroup | undefined {
    const known = this.soft.classic.get(groupId);
    if (known !== undefined) return known;
    const written = this.hard.groups.get(groupId);
    if (written === undefined || written.modern !== undefined) return undefined;
    return ClassicGroup.restored(groupId, written.metadata);
  }

  /** The stored group, unless it is a classic one. */
  modernGroup(groupId: string): Readonly<ModernGroup> | undefined {
    return this.hard.groups.get(groupId)?.modern;
  }

  /** The stored consumer group, in which the requests of classic groups are valid too. */
  consumerGroup(groupId: string): ConsumerGroup | undefined {
    const group = this.modernGroup(groupId);
    return group?.type === 'consumer' ? (group as ConsumerGroup) : undefined;
  }

  /** Keeps the group in memory; required before changing it. */
  keepInMemory(group: ClassicGroup): void {
    this.soft.classic.set(group.groupId, group);
  }

  /** Adds an event for a classic group's state change, by default its last transition. */
  report(group: ClassicGroup, reason: GroupChangeReason, from = group.previousState): void {
    const { groupId, state: to, generationId: generation } = group;
    this.soft.events.push({ type: 'classic', groupId, from, to, generation, reason });
  }

  writeGroup(group: ClassicGroup): void {
    this.records.push({ type: 'groupMetadata', groupId: group.groupId, value: group.metadata() });
  }

  /** Deletes a classic group including its pending members. */
  dropGroup(groupId: string): void {
    this.records.push({ type: 'groupMetadata', groupId, value: null });
    this.forgetClassicGroup(groupId);
  }

  /** Removes a classic group's in-memory state. */
  forgetClassicGroup(groupId: string): void {
    const group = this.soft.classic.get(groupId);
    if (group === undefined) return;
    for (const pending of group.pendingMembers.values()) this.soft.deadlines.cancel(pending);
    this.soft.classic.delete(groupId);
  }
}
