/** Kafka's exceptions by error code (Kafka's Errors). Shell scripts search the output for their names and messages. */
import { isKafkaError } from '../../../client/index.ts';
import { ErrorCode, errorName } from '../../../wire/index.ts';
import { ScriptError } from '../failures.ts';

/** Classes whose names do not follow from the names of their codes. */
const IRREGULAR: Readonly<Record<number, string>> = {
  [ErrorCode.CORRUPT_MESSAGE]: 'CorruptRecord',
  [ErrorCode.REQUEST_TIMED_OUT]: 'Timeout',
  // Java's clients repeat a request without an answer until it times out.
  [ErrorCode.NETWORK_EXCEPTION]: 'Timeout',
  [ErrorCode.MESSAGE_TOO_LARGE]: 'RecordTooLarge',
  [ErrorCode.RECORD_LIST_TOO_LARGE]: 'RecordBatchTooLarge',
  [ErrorCode.TOPIC_ALREADY_EXISTS]: 'TopicExists',
  [ErrorCode.INVALID_CONFIG]: 'InvalidConfiguration',
  [ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER]: 'OutOfOrderSequence',
  [ErrorCode.NON_EMPTY_GROUP]: 'GroupNotEmpty',
};

/** The messages that the originals print on stdout for responses without a message. */
const MESSAGES: Readonly<Record<number, string>> = {
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]: 'This server does not host this topic-partition.',
  [ErrorCode.OFFSET_OUT_OF_RANGE]: 'The requested offset is not within the range of offsets maintained by the server.',
  [ErrorCode.POLICY_VIOLATION]: 'Request parameters do not satisfy the configured policy.',
  [ErrorCode.INVALID_TOPIC_EXCEPTION]: 'The request attempted to perform an operation on an invalid topic.',
  [ErrorCode.INVALID_GROUP_ID]: 'The group id is invalid.',
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED]: 'Topic authorization failed.',
  [ErrorCode.GROUP_AUTHORIZATION_FAILED]: 'Group authorization failed.',
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED]: 'Cluster authorization failed.',
  [ErrorCode.NON_EMPTY_GROUP]: 'The group is not empty.',
  [ErrorCode.GROUP_ID_NOT_FOUND]: 'The group id does not exist.',
  [ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC]:
    'Deleting offsets of a topic is forbidden while the consumer group is actively subscribed to it.',
};

export function exceptionClass(code: number): string {
  const words = errorName(code)
    .replace(/_(EXCEPTION|ERROR)$|(?<=TION)_FAILED$/, '')
    .split('_');
  const name = IRREGULAR[code] ?? words.map((word) => word.charAt(0) + word.slice(1).toLowerCase()).join('');
  return `org.apache.kafka.common.errors.${name}Exception`;
}

/** `Throwable.getMessage` */
export const messageOf = (error: Error): string =>
  isKafkaError(error) ? (error.detail ?? MESSAGES[error.code] ?? error.message) : error.message;

/** `Throwable.toString`, the first line of a stack trace. Only the message, for a failure without a class. */
export function exceptionText(error: Error): string {
  if (isKafkaError(error)) return `${exceptionClass(error.code)}: ${messageOf(error)}`;
  return error instanceof ScriptError && error.exception !== undefined
    ? `${error.exception}: ${error.message}`
    : error.message;
}

/** For `catch`: returns `fallback` for errors with these codes, and throws all others. */
export const onCodes =
  <T>(codes: readonly number[], fallback: T) =>
  (error: unknown): T => {
    if (isKafkaError(error) && codes.includes(error.code)) return fallback;
    throw error;
  };
