import { isFileError } from '../base/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { CorruptSegmentError } from '../storage/index.ts';

/** For `catch`: the error code for a failed read. Throws other errors again. */
export function storageErrorCode(error: unknown): number {
  if (error instanceof CorruptSegmentError) return ErrorCode.CORRUPT_MESSAGE;
  if (isFileError(error)) return ErrorCode.KAFKA_STORAGE_ERROR;
  throw error;
}
