/** Groups and transactions. */
import type { Judged, RecordCount, ShownLag } from './cluster.ts';
import type { Plan } from './plans.ts';
import type { RecordPlace, RecordRow } from './records.ts';

export interface Member {
  readonly id: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly host: string;
  /** Partitions by topic; in a streams group, tasks by role and subtopology. */
  readonly assignment: readonly { readonly name: string; readonly partitions: readonly number[] }[];
}

export interface Progress extends ShownLag {
  readonly topic: string;
  readonly partition: number;
  /** The committed offset; in a share group, the start offset. */
  readonly offset: number | null;
  readonly end: number | null;
  /** Whether it has records, and neither a commit nor a member. */
  readonly isNotBegun: boolean;
  readonly clientIds: readonly string[];
}

export interface Group {
  readonly id: string;
  readonly kind: string;
  readonly state: string;
  readonly assignor: string;
  readonly members: readonly Member[];
  readonly partitions: readonly Progress[];
}

export interface Diagnosis extends Judged {
  /** The age of the oldest record that the group has not committed. */
  readonly behindMs: number | null;
  readonly doneInMs: number | null;
  readonly summary: string;
  readonly causes: readonly { readonly kind: string; readonly text: string; readonly record?: RecordPlace }[];
  readonly unchecked: readonly string[];
  readonly partitions: readonly (Omit<RecordPlace, 'offset'> & { readonly behindMs: number | null })[];
}

export interface GroupChange {
  readonly atMs: number;
  readonly from: string;
  readonly to: string;
  readonly generation: number;
  readonly reason: string;
}

export interface Reset {
  readonly group: string;
  readonly to: 'earliest' | 'latest' | 'offset' | 'time' | 'shift';
  /** The offset, the time in ms, or the distance. */
  readonly value?: number | undefined;
  /** By default all topics in which the group has offsets. */
  readonly topic?: string | undefined;
  /** Of `topic`; by default all. */
  readonly partitions?: readonly number[] | undefined;
}

export interface ResetPlan extends Plan {
  readonly offsets: readonly (RecordPlace & {
    readonly current: number | null;
    readonly passed: RecordCount;
    readonly unread: RecordCount;
  })[];
}

/** Moves a group past the record at `offset`. The plan fills in what is missing, as far as that is certain. */
export interface Skip {
  readonly group: string;
  readonly topic?: string | undefined;
  readonly partition?: number | undefined;
  /** Where a group without a commit has begun. */
  readonly first?: number | undefined;
  readonly offset?: number | undefined;
  /** The topic that first gets a copy of each skipped record; empty for `TOPIC.DLT`. */
  readonly copyTo?: string | undefined;
}

export interface SkipPlan extends Plan {
  /** The partitions with uncommitted records. */
  readonly waiting: readonly (Omit<RecordPlace, 'offset'> & { readonly records: string })[];
  readonly place?: Omit<RecordPlace, 'offset'> | undefined;
  /** Whether the group has no commit in that partition. */
  readonly needsFirst: boolean;
  /** The first and the last offset that are skipped. */
  readonly first?: number | undefined;
  readonly offset?: number | undefined;
  /** The first uncommitted records. */
  readonly rows: readonly RecordRow[];
}

export interface Transaction {
  readonly id: string;
  readonly state: string;
  readonly producerId: number;
  readonly epoch: number;
  readonly startMs: number | null;
  readonly timeoutMs: number;
  /** From `offset` on, `records` offsets are hidden from read_committed consumers. */
  readonly blocks: readonly (RecordPlace & { readonly records: number | null; readonly groups: readonly string[] })[];
}
