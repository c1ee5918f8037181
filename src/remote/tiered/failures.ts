import { FileError } from '../../base/index.ts';
import type { Outcome, StoreFailure } from '../../adapters/object-store/index.ts';
import { CorruptSegmentError } from '../../storage/index.ts';

/** Whether a local segment could not be read. */
export const isLocalFailure = (error: unknown): error is Error =>
  error instanceof FileError || error instanceof CorruptSegmentError;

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
