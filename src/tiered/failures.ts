/** This module is a separate bundle with its own copies of the error classes, so it tells errors of the broker by their names. */
import type { Outcome, StoreFailure } from '../object-store/index.ts';

const nameOf = (error: unknown): unknown => (error as Error | undefined)?.name;

/** For `catch`: undefined if another node did not answer. Throws other errors again. */
export function unlessUnavailable(error: unknown): undefined {
  if (nameOf(error) === 'NodeUnavailableError') return undefined;
  throw error;
}

/** Whether a local segment could not be read. */
export const isLocalFailure = (error: unknown): error is Error =>
  nameOf(error) === 'FileError' || nameOf(error) === 'CorruptSegmentError';

/** Ends an operation of several steps at the first failure of the store, or at damaged bytes. */
export class SegmentFailure extends Error {
  override name = 'SegmentFailure';
  readonly failure: StoreFailure;

  constructor(failure: StoreFailure) {
    super(failure.message);
    this.failure = failure;
  }
}

/** @throws SegmentFailure */
export function valueOf<T>(outcome: Outcome<T>): T {
  if (!outcome.ok) throw new SegmentFailure(outcome);
  return outcome.value;
}
