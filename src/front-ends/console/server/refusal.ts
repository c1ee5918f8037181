import { isKafkaError } from '../../../client/index.ts';
import { Refusal } from '../../caller/index.ts';
import { RegistryRequestError } from '../../../schemas/serde/index.ts';
import { ErrorCode, errorName, isRetriable } from '../../../wire/index.ts';
import type { Failure } from '../api.ts';
import { FilterError } from '../../../schemas/readable-records/index.ts';

export { Refusal };

export const STATUS: Readonly<Record<Failure['kind'], number>> = {
  invalid: 400,
  signIn: 401,
  token: 403,
  denied: 403,
  missing: 404,
  off: 409,
  failed: 500,
  gone: 503,
};

const MISSING: readonly number[] = [
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.TRANSACTIONAL_ID_NOT_FOUND,
];
const OFF: readonly number[] = [ErrorCode.SECURITY_DISABLED, ErrorCode.UNSUPPORTED_VERSION];
const GONE: readonly number[] = [ErrorCode.BROKER_NOT_AVAILABLE, ErrorCode.SASL_AUTHENTICATION_FAILED];

export function failureOf(error: Error): Failure {
  return { kind: kindOf(error), message: error.message };
}

function kindOf(error: Error): Failure['kind'] {
  if (error instanceof Refusal) return error.kind;
  if (error instanceof RegistryRequestError) {
    if (error.status === 401 || error.status === 403) return 'denied';
    return error.status === 404 ? 'missing' : error.status < 500 ? 'invalid' : 'gone';
  }
  if (error instanceof FilterError) return 'invalid';
  if (!isKafkaError(error)) return 'failed';
  if (errorName(error.code).endsWith('AUTHORIZATION_FAILED')) return 'denied';
  if (MISSING.includes(error.code)) return 'missing';
  if (OFF.includes(error.code)) return 'off';
  return isRetriable(error.code) || GONE.includes(error.code) ? 'gone' : 'invalid';
}

/** Runs code whose plain errors are about the user's input. */
export async function checking<T>(run: () => T | Promise<T>, where = (): string => ''): Promise<T> {
  try {
    return await run();
  } catch (error) {
    const { kind, message } = failureOf(error as Error);
    throw new Refusal(kind === 'failed' ? 'invalid' : kind, where() + message);
  }
}

/** For `catch`: a figure that the cluster refuses or cannot give is left out. */
export function leftOut(error: unknown): undefined {
  if (!isKafkaError(error)) throw error;
  return undefined;
}
