/** This module is a separate bundle with its own copies of the error classes, so it tells errors of the broker by their names. */
import { ErrorCode } from '../wire/index.ts';

const nameOf = (error: unknown): unknown => (error as Error | undefined)?.name;

/** For `catch`: undefined if another broker did not answer. Throws other errors again. */
export function unlessUnavailable(error: unknown): undefined {
  if (nameOf(error) === 'NodeUnavailableError') return undefined;
  throw error;
}

/** For `catch`: the error code for a failed read. Throws other errors again. */
export function storageErrorCode(error: unknown): number {
  if (nameOf(error) === 'CorruptSegmentError') return ErrorCode.CORRUPT_MESSAGE;
  if (nameOf(error) === 'FileError') return ErrorCode.KAFKA_STORAGE_ERROR;
  throw error;
}
