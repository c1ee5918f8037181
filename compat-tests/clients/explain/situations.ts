export interface Situation {
  readonly role: 'produce' | 'consume';
  /** What differs from the defaults of the client. Without `latest`, a consumer without an offset begins at the start. */
  readonly option?: 'large' | 'transaction' | 'latest' | 'committed' | 'session' | 'consumer';
  /** The line that `ottla explain` must print. A healthy twin has no line with a cause. */
  readonly cause?: RegExp;
  /** Whether there is a finding `refused-write`. */
  readonly isLost?: true;
  /** The operation that an ACL denies, and the resource with the name of the user. */
  readonly denied?: readonly [operation: 'Read' | 'Write' | 'All', resource: 'Topic' | 'Group' | 'TransactionalId'];
  readonly hasWrongPassword?: true;
  readonly isMisspelt?: true;
  readonly configs?: Readonly<Record<string, string>>;
  readonly members?: number;
  readonly partitions?: number;
  /** The topic of a consumer has two records in each partition, except with `none`. `later` adds one each second. */
  readonly records?: 'none' | 'later' | 'open transaction' | 'transactions';
  readonly committed?: number;
}

const SMALL = { 'max.message.bytes': '2000' };
const WRONG_PASSWORD = /^refused SASL_AUTHENTICATION_FAILED .*password/;
const MISSING = /^refused .*UNKNOWN_TOPIC_OR_PARTITION .*NAMEx does not exist\. The topic NAME has a similar name/;
const SURPLUS = /^waits A member got no partition, because the group NAME has 2 members, and NAME has 1 partition/;

/** `NAME` stands for the name of the user, its topic, its group and its transactional id. */
export const SITUATIONS: Readonly<Record<string, Situation>> = {
  writes: { role: 'produce', configs: SMALL },
  'too-large': {
    role: 'produce',
    option: 'large',
    configs: SMALL,
    cause:
      /^refused Produce for NAME: MESSAGE_TOO_LARGE .*max.message.bytes is 2000, and the batch for NAME-0 has 50\d\d/,
    isLost: true,
  },
  'no-key': {
    role: 'produce',
    configs: { 'cleanup.policy': 'compact' },
    cause: /^refused Produce for NAME: INVALID_RECORD .*without key/,
    isLost: true,
  },
  'write-denied': {
    role: 'produce',
    denied: ['Write', 'Topic'],
    cause:
      /^refused Produce for NAME: TOPIC_AUTHORIZATION_FAILED .*an ACL denies Write on the topic NAME for User:NAME/,
    isLost: true,
  },
  'hidden-topic': {
    role: 'produce',
    denied: ['All', 'Topic'],
    cause: /^refused Metadata for NAME: TOPIC_AUTHORIZATION_FAILED .*denies Describe on the topic NAME/,
    isLost: true,
  },
  'writes-misspelt': { role: 'produce', isMisspelt: true, cause: MISSING, isLost: true },
  'producer-password': { role: 'produce', hasWrongPassword: true, cause: WRONG_PASSWORD },
  transaction: { role: 'produce', option: 'transaction' },
  'transaction-denied': {
    role: 'produce',
    option: 'transaction',
    denied: ['All', 'TransactionalId'],
    cause: /^refused .*TRANSACTIONAL_ID_AUTHORIZATION_FAILED .*on the transactional id NAME/,
    isLost: true,
  },
  reads: { role: 'consume' },
  'reads-misspelt': { role: 'consume', isMisspelt: true, cause: MISSING },
  'read-denied': {
    role: 'consume',
    denied: ['Read', 'Topic'],
    cause: /^refused Fetch for NAME: TOPIC_AUTHORIZATION_FAILED .*denies Read on the topic NAME/,
  },
  'group-denied': {
    role: 'consume',
    denied: ['All', 'Group'],
    cause: /^refused FindCoordinator for NAME: GROUP_AUTHORIZATION_FAILED .*on the group NAME/,
  },
  'consumer-password': { role: 'consume', hasWrongPassword: true, cause: WRONG_PASSWORD },
  'short-session': {
    role: 'consume',
    option: 'session',
    cause: /^refused JoinGroup for NAME: INVALID_SESSION_TIMEOUT .*is 6000, .*the client asks for 4000/,
  },
  'empty-topic': { role: 'consume', records: 'none', cause: /^waits Its partitions of NAME have no records/ },
  'at-the-end': { role: 'consume', option: 'latest', partitions: 3, cause: /^waits It began at the end of NAME/ },
  'new-records': { role: 'consume', option: 'latest', partitions: 3, records: 'later' },
  'read-all': {
    role: 'consume',
    partitions: 3,
    committed: 2,
    cause: /^waits Its group NAME has already read everything/,
  },
  'read-half': { role: 'consume', partitions: 3, committed: 1 },
  surplus: { role: 'consume', members: 2, cause: SURPLUS },
  // Only Java's client takes this option.
  'new-protocol': { role: 'consume', option: 'consumer', members: 2, cause: SURPLUS },
  'two-members': { role: 'consume', members: 2, partitions: 2, records: 'later' },
  'held-back': {
    role: 'consume',
    option: 'committed',
    records: 'open transaction',
    cause: /^waits The open transaction open holds it back at offset 2 of NAME-0/,
  },
  'short-transactions': { role: 'consume', option: 'committed', records: 'transactions' },
};
