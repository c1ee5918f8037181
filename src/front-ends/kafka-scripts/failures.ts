import { PatternTimeoutError } from '../../adapters/regex/index.ts';
import { FileError } from '../../base/index.ts';
import { ClientPropertiesError, KafkaError } from '../../client/index.ts';
import { InputError } from '../../schemas/readable-records/index.ts';

/** A failure that the original reports as a Java exception. */
export class ScriptError extends Error {
  override readonly name = 'ScriptError';
  /** The class of the original's exception, for failures that programs recognise by it. */
  readonly exception: string | undefined;

  constructor(message: string, exception?: string) {
    super(message);
    this.exception = exception;
  }
}

/** Wrong flags. Every script prints the message on stderr and exits with 1. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** Throws ScriptError, also inside an expression. */
export function fail(message: string, exception?: string): never {
  throw new ScriptError(message, exception);
}

/** Throws UsageError, also inside an expression. */
export function misuse(message: string): never {
  throw new UsageError(message);
}

const FAILURES = [ScriptError, KafkaError, ClientPropertiesError, FileError, InputError, PatternTimeoutError];

/** Whether the input or the cluster caused an error. UsageError does not count. */
export const isFailure = (error: unknown): error is Error => FAILURES.some((kind) => error instanceof kind);

/** Resolves to the failure of `work`, for a script that reports it in its own way. */
export async function failureIn(work: Promise<void>): Promise<Error | undefined> {
  try {
    await work;
    return undefined;
  } catch (error) {
    if (isFailure(error)) return error;
    throw error;
  }
}
