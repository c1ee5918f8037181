/** The error codes of Confluent's REST Proxy. The first three digits of a code are its HTTP status, with one exception. */
import { messageOf } from '../../../base/index.ts';
import { isKafkaError, isMissingTopic } from '../../../client/index.ts';
import { Refusal } from '../../caller/index.ts';
import { isUndecided, RegistryRequestError } from '../../../schemas/serde/index.ts';
import { ErrorCode, errorName, isRetriable } from '../../../wire/index.ts';

export const CODE = {
  badData: 400,
  refused: 40002,
  notSignedIn: 40101,
  denied: 40301,
  noRoute: 404,
  noTopic: 40401,
  noPartition: 40402,
  /** A consumer instance, or the topic of a GET. */
  notFound: 40403,
  wrongMethod: 405,
  wrongFormat: 40601,
  undecodable: 40801,
  instanceExists: 40902,
  wrongState: 40903,
  tooLarge: 413,
  wrongMediaType: 415,
  badField: 422,
  noKeySchema: 42201,
  noValueSchema: 42202,
  badConsumerConfig: 42204,
  badSchema: 42205,
  registryRefused: 42207,
  busy: 429,
  internal: 500,
  kafka: 50002,
  retriable: 50003,
  notOffered: 501,
} as const;

export class ProxyError extends Error {
  override readonly name = 'ProxyError';
  readonly code: number;
  /** Further fields of the response. */
  readonly fields: object | undefined;

  constructor(code: number, message: string, fields?: object) {
    super(message);
    this.code = code;
    this.fields = fields;
  }
}

export interface ErrorBody {
  readonly error_code: number;
  readonly message: string;
}

/** HTTP libraries repeat a GET after the status 408 without telling their caller, who would then miss the undecodable record. */
export const statusOf = (code: number): number =>
  code === CODE.undecodable ? CODE.badField : Number(String(code).slice(0, 3));

export const errorBody = (error: unknown): ErrorBody => ({
  error_code: codeOf(error),
  message: messageOf(error),
  ...(error instanceof ProxyError && error.fields),
});

const INVALID_SCHEMA = 42201;
/** The broker refuses what the caller has sent. */
const REFUSED: readonly number[] = [
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_TOPIC_EXCEPTION,
  ErrorCode.INVALID_GROUP_ID,
  ErrorCode.OFFSET_METADATA_TOO_LARGE,
];

function codeOf(error: unknown): number {
  if (error instanceof ProxyError) return error.code;
  if (error instanceof Refusal)
    return error.kind === 'signIn' ? CODE.notSignedIn : error.kind === 'gone' ? CODE.retriable : CODE.notOffered;
  if (error instanceof RegistryRequestError) {
    if (error.status === 401 || error.status === 403) return CODE.denied;
    return error.status >= 500 ? CODE.retriable : error.code === INVALID_SCHEMA ? CODE.badSchema : CODE.registryRefused;
  }
  if (!isKafkaError(error)) return CODE.internal;
  if (errorName(error.code).endsWith('AUTHORIZATION_FAILED')) return CODE.denied;
  if (error.code === ErrorCode.SASL_AUTHENTICATION_FAILED && !error.message.startsWith('TLS')) return CODE.notSignedIn;
  if (isMissingTopic(error.code)) return CODE.noTopic;
  if (REFUSED.includes(error.code)) return CODE.refused;
  return isRetriable(error.code) ? CODE.retriable : CODE.kafka;
}

/** Runs code whose plain errors are about the caller's input. @param where names the input in the message */
export function checking<T>(where: string, run: () => T): T {
  try {
    return run();
  } catch (error) {
    if (error instanceof ProxyError) throw error;
    const code = Error.isError(error) && isUndecided(error.cause) ? CODE.retriable : CODE.badData;
    throw new ProxyError(code, `${where}: ${messageOf(error)}`);
  }
}
