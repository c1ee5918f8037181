import { ErrorCode } from '../../wire/index.ts';
import {
  DeleteShareGroupState,
  InitializeShareGroupState,
  ReadShareGroupState,
  ReadShareGroupStateSummary,
  WriteShareGroupState,
} from '../../wire/messages/index.ts';
import type { Failure } from '../failure.ts';
import type { StateBatch } from './state-batches.ts';

/** An offset, count or epoch that is not set. */
export const UNSET = -1;

/** What each API of the share coordinator takes for one partition. */
export interface StateArguments {
  readonly initialize: { readonly stateEpoch: number; readonly startOffset: number; readonly dataEpoch: number };
  readonly read: { readonly leaderEpoch: number };
  readonly write: {
    readonly stateEpoch: number;
    readonly stateId: number;
    readonly leaderEpoch: number;
    readonly dataEpoch: number;
    readonly startOffset: number;
    /** The number of records from the start offset on that will not be delivered again (KIP-1226). */
    readonly deliveryCompleteCount: number;
    readonly stateBatches: readonly StateBatch[];
  };
  readonly delete: object;
  readonly summary: { readonly leaderEpoch: number };
}

export type StateApi = keyof StateArguments;

export const STATE_MESSAGES = {
  initialize: InitializeShareGroupState,
  read: ReadShareGroupState,
  write: WriteShareGroupState,
  delete: DeleteShareGroupState,
  summary: ReadShareGroupStateSummary,
} as const;

/** The result of any of the APIs for one partition. Each response has some of these fields. */
export interface StateResult extends Failure {
  readonly stateEpoch: number;
  /**
   * The offset after the record that has initialized the state, because a group that is created again repeats its state epochs.
   * 0 in a state that Apache Kafka or Ottla 0.1.0 has stored, and UNSET in their messages.
   */
  readonly stateId: number;
  readonly leaderEpoch: number;
  /**
   * The leader epoch in which the offsets of the state were taken from the partition's log. Only Ottla stores it. `leaderEpoch`
   * cannot tell that: a read raises it, a reset clears it, and it stays the same while one broker leads several epochs.
   */
  readonly dataEpoch: number;
  readonly startOffset: number;
  readonly deliveryCompleteCount: number;
  readonly stateBatches: readonly StateBatch[];
  /** Whether a write has found no stored start offset. No response has this field. */
  readonly isFirstWrite?: boolean;
}

export const EMPTY_RESULT: StateResult = {
  errorCode: ErrorCode.NONE,
  errorMessage: null,
  stateEpoch: 0,
  stateId: UNSET,
  leaderEpoch: 0,
  dataEpoch: UNSET,
  startOffset: 0,
  deliveryCompleteCount: UNSET,
  stateBatches: [],
};

/** Whether the state was initialized again since a leader has loaded it. False if that is unknown. */
export const isReplaced = (loadedId: number, storedId: number): boolean =>
  loadedId !== UNSET && storedId > 0 && storedId !== loadedId;

export const failedResult = (error: Failure): StateResult => ({ ...EMPTY_RESULT, ...error });
