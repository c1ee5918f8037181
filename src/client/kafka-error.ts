import { ErrorCode, errorName } from '../wire/index.ts';

/** For responses without a message. Other codes are clear from their names. */
const MEANINGS: Readonly<Record<number, string>> = {
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]: 'the topic or partition does not exist',
  [ErrorCode.UNKNOWN_TOPIC_ID]: 'the topic was deleted, and any topic with its name is a new one',
  [ErrorCode.LEADER_NOT_AVAILABLE]: 'the partition has no leader',
  [ErrorCode.INVALID_TOPIC_EXCEPTION]: 'the name is invalid, or the topic is internal',
  [ErrorCode.MESSAGE_TOO_LARGE]: 'the record is larger than max.message.bytes of the topic',
  [ErrorCode.NOT_ENOUGH_REPLICAS]: 'fewer replicas are in sync than min.insync.replicas requires',
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED]: 'no ACL allows this operation on the topic',
  [ErrorCode.GROUP_AUTHORIZATION_FAILED]: 'no ACL allows this operation on the group',
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED]: 'no ACL allows this operation on the cluster',
  [ErrorCode.INVALID_SESSION_TIMEOUT]:
    'session.timeout.ms is not between group.min.session.timeout.ms and group.max.session.timeout.ms of the broker',
  [ErrorCode.NON_EMPTY_GROUP]: 'the group has members',
  [ErrorCode.GROUP_ID_NOT_FOUND]: 'the group does not exist',
  [ErrorCode.INCONSISTENT_GROUP_PROTOCOL]: 'the other members use another protocol or assignor',
};

/**
 * A broker refused a request, or did not answer. Without an answer, the code is NETWORK_EXCEPTION or REQUEST_TIMED_OUT; after a
 * failed TLS handshake or sign-in it is SASL_AUTHENTICATION_FAILED or UNSUPPORTED_SASL_MECHANISM.
 */
export class KafkaError extends Error {
  override readonly name = 'KafkaError';
  /** One of `ErrorCode`. */
  readonly code: number;
  /** The message of the broker, or the reason why it did not answer. */
  readonly detail: string | undefined;

  /** @param subject what the error is about, such as `topic orders` */
  constructor(code: number, subject?: string, detail?: string | null) {
    const given = detail === null || detail === '' ? undefined : detail;
    const reason = given ?? MEANINGS[code] ?? errorName(code).toLowerCase().replaceAll('_', ' ');
    super(`${subject === undefined ? '' : `${subject}: `}${reason} (${errorName(code)})`);
    this.code = code;
    this.detail = given;
  }
}

export const isKafkaError = (value: unknown): value is KafkaError => value instanceof KafkaError;

/** Whether the code says that no topic has the name or the id in the request. */
export const isMissingTopic = (code: number | undefined): boolean =>
  code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || code === ErrorCode.UNKNOWN_TOPIC_ID;

/** A response, or its part for one topic, partition or group. */
export interface WithErrorCode {
  readonly errorCode: number;
  readonly errorMessage?: string | null;
}

/** The error in a part of a response. A missing part is an error too. */
export function errorIn(part: WithErrorCode | undefined, subject?: string): KafkaError | undefined {
  if (part === undefined) return new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, subject, 'the response omits it');
  return part.errorCode === ErrorCode.NONE ? undefined : new KafkaError(part.errorCode, subject, part.errorMessage);
}

/** The part of a response, or its error. */
export const partOrError = <T extends WithErrorCode>(part: T | undefined, subject?: string): T | KafkaError =>
  errorIn(part, subject) ?? (part as T);

/** Returns the part of a response. Throws its error. */
export function checked<T extends WithErrorCode>(part: T | undefined, subject?: string): T {
  const result = partOrError(part, subject);
  if (isKafkaError(result)) throw result;
  return result;
}

/** The result for one of several items of a call. With an error, numbers are -1 and lists are empty. */
export interface Outcome {
  readonly error: KafkaError | undefined;
}

/** Returns the results. Throws the first error in them. */
export function allSucceeded<T extends readonly Outcome[]>(results: T): T {
  for (const { error } of results) if (error !== undefined) throw error;
  return results;
}

/** For `catch`: turns a KafkaError into a value, and throws all other errors. */
export function asValue(error: unknown): KafkaError {
  if (isKafkaError(error)) return error;
  throw error;
}
