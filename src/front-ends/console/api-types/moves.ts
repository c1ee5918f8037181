/** Plans that move replicas, and their progress. */
import type { SameTopic } from './cluster.ts';
import type { RecordPlace } from './records.ts';

export type MoveGoal =
  | { readonly kind: 'balance' }
  | { readonly kind: 'drain'; readonly brokers: readonly number[] }
  | (SameTopic & {
      readonly kind: 'move';
      readonly topic: string;
      readonly partition: number;
      readonly to: readonly number[];
    })
  | (SameTopic & { readonly kind: 'replicate'; readonly topic: string; readonly factor: number });

export interface PlannedMoves {
  readonly moves: readonly (Omit<RecordPlace, 'offset'> &
    Readonly<Record<'from' | 'to', readonly number[]>> & { readonly bytes: number })[];
  readonly elections: number;
  /** `startMoves` takes it, so that the user gets what was shown. */
  readonly digest: string;
  /** What the drain of a voter means for the controllers, or that the topic will have no replica to spare. */
  readonly note?: string | undefined;
}

export interface MoveProgress {
  /** `stopMoves` takes it, so that it stops no later run. */
  readonly id: string;
  readonly goal: MoveGoal;
  readonly state: 'running' | 'done' | 'failed';
  readonly moved: number;
  readonly total: number;
  /** Why the run has failed, or waits. */
  readonly reason?: string;
}

export interface ReassignmentRow extends Omit<RecordPlace, 'offset'> {
  readonly adding: readonly number[];
  readonly removing: readonly number[];
  /** The share of the bytes that the new replicas have. */
  readonly copied: number | null;
}
