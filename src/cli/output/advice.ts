import { blamesAdvertisedAddress, HOW_TO_ENABLE_ACLS, isKafkaError } from '../../client/index.ts';
import { ErrorCode } from '../../wire/index.ts';

const LIST_TOPICS = '`ottla topics` lists the topics';

const ADVICE: Readonly<Record<number, string>> = {
  [ErrorCode.NETWORK_EXCEPTION]:
    'start a broker with `ottla start`, or name one with --bootstrap-server; TLS and SASL need --command-config',
  [ErrorCode.REQUEST_TIMED_OUT]: 'check the brokers with `ottla cluster health`, or raise --timeout',
  [ErrorCode.LEADER_NOT_AVAILABLE]: 'check the brokers with `ottla cluster health`',
  [ErrorCode.SASL_AUTHENTICATION_FAILED]: 'check the user, the password and the certificates in the client properties',
  [ErrorCode.UNSUPPORTED_SASL_MECHANISM]: 'set sasl.mechanism in the client properties',
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]: `${LIST_TOPICS}, and \`ottla topics create\` adds one`,
  [ErrorCode.GROUP_ID_NOT_FOUND]: '`ottla groups` lists the groups',
  [ErrorCode.TRANSACTIONAL_ID_NOT_FOUND]: '`ottla transactions` lists the transactional ids',
  [ErrorCode.SECURITY_DISABLED]: HOW_TO_ENABLE_ACLS,
};

/** What the user can do about an error. */
export const adviceFor = (error: unknown): string | undefined =>
  isKafkaError(error) && !blamesAdvertisedAddress(error) ? ADVICE[error.code] : undefined;

/** Like `adviceFor`, but a deletion or another change of a missing topic is no reason to create it. */
export const adviceForChange = (error: unknown): string | undefined =>
  isKafkaError(error) && error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ? LIST_TOPICS : adviceFor(error);
