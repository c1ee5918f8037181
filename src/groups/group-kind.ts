/** The interface that each kind of group implements. `kinds.ts` lists the kinds. */
import type { Work } from '../base/index.ts';
import type { DeepReadonly, RequestId, WrittenRecord } from '../coordinator/index.ts';
import type { DeletedTopics, GroupApi, GroupRequest } from './group-requests.ts';
import type { Group } from './group.ts';
import type { ModernDue, ModernGroup, ModernRecord } from './modern/modern-group.ts';
import type { Step } from './step.ts';

export interface RequestHandler<A extends GroupApi> {
  /** Returns its work if that can be long, as an assignment can. */
  handle(step: Step, requestId: RequestId, request: GroupRequest<A>): Work | void;
  /**
   * Which uncommitted records delay the reply: those of the group's `members`, or `nothing`. By default all earlier
   * records do.
   */
  readonly reads?: 'members' | 'nothing';
}

export type RequestHandlers = { readonly [A in GroupApi]?: RequestHandler<A> };

export interface GroupKind {
  /** The requests that only this kind has. */
  readonly requests: RequestHandlers;
  /** Undefined if the group does not exist. Not called for groups of other kinds. */
  find(step: Step, groupId: string): Group | undefined;
  /** Starts the deadlines of a group that was read from the log. */
  load(step: Step, groupId: string): void;
  topicsDeleted?(step: Step, deleted: DeletedTopics): void;
}

/** The state and group epoch before and after the records of a step. */
export interface Transition {
  readonly from: string;
  readonly to: string;
  readonly generation: number;
}

/**
 * A kind whose groups are stored completely. Its record types start with `<type>Group`, and the tombstone of the type
 * `<type>Group` itself ends the group.
 */
export interface ModernGroupKind<
  Stored extends ModernGroup = ModernGroup,
  Rec extends ModernRecord = ModernRecord,
> extends GroupKind {
  create(): Stored;
  /** The only function that changes a stored group. */
  replay(group: Stored, record: Rec): void;
  write(record: Rec): WrittenRecord;
  /** Undefined for an unknown record type. Throws WireError if the bytes do not match the record's type. */
  read(key: Buffer, value: Buffer | null): Rec | undefined;
  /** Called in a step that has no other records of the group, so the stored group is up to date. */
  deadlineReached(step: Step, due: ModernDue): Work | void;
  /** @param before undefined if the records create the group */
  transition(
    step: Step,
    groupId: string,
    before: DeepReadonly<Stored> | undefined,
    records: readonly Rec[],
  ): Transition;
}
