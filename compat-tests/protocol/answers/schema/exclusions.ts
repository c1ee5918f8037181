/** Generated requests that are not sent. */
export interface Exclusion {
  /** Matches `API vN: label`. */
  readonly request: RegExp;
  readonly reason: string;
}

const neverAnswered =
  'Apache Kafka does not respond; a separate conversation sends it, and docs/reference/differences.md lists it';

const everyTopic = 'the response includes all topics, and Ottla creates some internal topics later than Apache Kafka';

export const exclusions: readonly Exclusion[] = [
  { request: /^Produce v\d+: (default values|one of each)$/, reason: 'acks 0 has no response' },
  { request: /^Produce v\d+: .*records(: size -2|: null| null)$/, reason: neverAnswered },
  { request: /^JoinGroup v\d: protocols the same twice$/, reason: neverAnswered },
  { request: /^AlterConfigs v\d: resources the same twice$/, reason: neverAnswered },
  { request: /^AddPartitionsToTxn v[45]: (default values|transactions empty)$/, reason: neverAnswered },
  {
    request: /^WriteTxnMarkers v\d: markers\[0\]\.topics( the same twice|\[0\]\.partitionIndexes the same twice)$/,
    reason: neverAnswered,
  },
  {
    request: /^TxnOffsetCommit v\d: transactionalId empty$/,
    reason:
      'all conversations share the empty id, and Apache Kafka rejects one of two concurrent requests with a retriable error',
  },
  {
    request: /^CreatePartitions v\d: topics\[0\].assignments: size -2$/,
    reason: 'the broker misreads the following bytes as a timeout of one millisecond',
  },
  {
    request: /^DeleteGroups v\d: (one of each|groupsNames\[0\] empty)$/,
    reason: 'all conversations share the group with the empty id',
  },
  {
    request: /^DescribeShareGroupOffsets v\d: groups\[0\]\.topics\[0\]\.partitions\[0\] 2147483647$/,
    reason: 'Apache Kafka asks the share coordinator for the unknown partition again and again, for half a minute',
  },
  { request: /^ElectLeaders v\d: topicPartitions( null|: size -2)$/, reason: everyTopic },
  { request: /^DescribeTopicPartitions v\d: (default values|topics empty)$/, reason: everyTopic },
];

/**
 * APIs whose responses include all entities of the broker, also those of other conversations. Their conversations run alone.
 */
export const listsAllEntities: ReadonlySet<string> = new Set([
  'ListGroups',
  'ListTransactions',
  'Metadata',
  'DescribeTopicPartitions',
  'ElectLeaders',
  'ListConfigResources',
  'DescribeClientQuotas',
  'DescribeUserScramCredentials',
]);
