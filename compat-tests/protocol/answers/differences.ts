/** An intended difference from Apache Kafka. */
export interface Difference {
  /** Matches the conversations and requests in which it appears: `API vN title: request`. */
  readonly where: RegExp;
  /** Matches the paths of the different fields. An empty path means the whole response. */
  readonly path: RegExp;
  readonly what: string;
  readonly apache: string;
  readonly ottla: string;
  readonly reason: string;
}

/**
 * All intended differences. The suite fails for a difference that is not listed, and for a listed one that does not appear.
 */
export const differences: readonly Difference[] = [
  {
    where: /^ApiVersions v\d (client names|generated (requests|invalid frames))/,
    path: /^(apiKeys\.\d+|(supported|finalized)Features\.[a-z.]+)$/,
    what: 'ApiVersions: the listed APIs and features',
    apache: 'all',
    ottla: 'the supported ones',
    reason: 'clients do not use what is not listed',
  },
  {
    where: /^StreamsGroupHeartbeat v\d topologies that cannot run: (an index|the same id|a negative)/,
    path: /^errorMessage$/,
    what: 'StreamsGroupHeartbeat: a malformed topology',
    apache: 'UNKNOWN_SERVER_ERROR without a message',
    ottla: 'UNKNOWN_SERVER_ERROR with the reason',
    reason: "the reason is otherwise only in the broker's log",
  },
  {
    where: /^Metadata v\d+ (automatic creation of a topic: the first time|generated requests: .* nobody)/,
    path: /^topics/,
    what: 'Metadata: automatic creation of a topic',
    apache: 'UNKNOWN_TOPIC_OR_PARTITION; a later request finds it',
    ottla: 'the topic, ready for use, or the reason why it cannot be created',
    reason: 'some clients do not retry, others do so forever',
  },
  {
    where: /^Produce v\d+ batches with a wrong header: a wrong record length, (gzip|snappy|lz4|zstd)/,
    path: /errorCode$|baseOffset$/,
    what: 'Produce: a compressed batch with a wrong record length',
    apache: 'stored; consumers can neither read nor skip it',
    ottla: 'INVALID_RECORD',
    reason: 'the producer should get an error, as for an uncompressed batch',
  },
  {
    where: /^Produce v\d+ batches with a wrong header: stored records/,
    path: /body$/,
    what: 'Produce: an uncompressed batch whose offset deltas are not consecutive',
    apache: 'stored unchanged',
    ottla: 'stored with the offset deltas 0, 1, 2 and so on',
    reason: 'consumers would see offsets twice or out of order',
  },
  {
    where: /^Produce v\d+ null as records/,
    path: /^$/,
    what: 'Produce: null as records',
    apache: 'no response',
    ottla: 'INVALID_RECORD',
    reason: 'without a response, the client would wait forever',
  },
  {
    where:
      /^Produce v\d+ (idempotent producers: the sixth last batch again|.*: idempotent, with a gap and a duplicate)/,
    path: /errorCode$|baseOffset$|logAppendTimeMs$/,
    what: 'Produce: the retry of a stored batch before the last five of its producer',
    apache: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
    ottla:
      'the original offset, or DUPLICATE_SEQUENCE_NUMBER if the batch was deleted; REQUEST_TIMED_OUT if the broker cannot tell whether it was stored',
    reason: 'after a leader was frozen, Java’s producer would write the records twice or report them as failed',
  },
  {
    where: /^JoinGroup v\d requests that Apache Kafka fails to handle/,
    path: /^$/,
    what: 'JoinGroup: a consumer’s subscription that cannot be decoded, or a duplicate protocol',
    apache: 'no response',
    ottla: 'the member joins',
    reason: 'without a response, the client and its group would wait forever',
  },
  {
    where: /^AlterConfigs v\d topics: the same resource twice/,
    path: /^$/,
    what: 'AlterConfigs: a duplicate resource',
    apache: 'no response',
    ottla: 'INVALID_REQUEST for each, as in IncrementalAlterConfigs',
    reason: 'without a response, the client would wait forever',
  },
  {
    where: /^AddPartitionsToTxn v[45] requests without a response from Apache Kafka/,
    path: /^$/,
    what: 'AddPartitionsToTxn: no transactions',
    apache: 'no response',
    ottla: 'no results',
    reason: 'without a response, the client would wait forever',
  },
  {
    where: /^WriteTxnMarkers v\d requests without a response from Apache Kafka/,
    path: /^$/,
    what: 'WriteTxnMarkers: a duplicate partition in a marker',
    apache: 'no response',
    ottla: 'one result for the partition',
    reason: 'without a response, the client would wait forever',
  },
  {
    where: /^Fetch v\d+ aborted transactions: read at isolation level 1/,
    path: /abortedTransactions/,
    what: 'Fetch: the order of aborted transactions',
    apache: 'by the offset of their markers',
    ottla: 'by their first offset',
    reason: 'some clients rely on this order, and otherwise return aborted records',
  },
  {
    where: /^ShareFetch v\d deleted records: from the log start offset/,
    path: /^firstOffset$/,
    what: 'ShareFetch: a batch of which DeleteRecords has deleted a part',
    apache: 'all its records are acquired',
    ottla: 'its records from the log start offset on are acquired',
    reason: 'deleted records should not be delivered',
  },
  {
    where: /^DescribeShareGroupOffsets v\d latest before the first delivery: after the fetch/,
    path: /(startOffset|lag)$/,
    what: 'DescribeShareGroupOffsets: a partition that a group with `latest` or `by_duration` has fetched, but not acknowledged',
    apache: 'no start offset',
    ottla: 'the start offset that the first fetch has found',
    reason: 'it is stored at once, so that a failover skips no records',
  },
  {
    where: /^(ShareFetch|ShareAcknowledge|AlterShareGroupOffsets) v\d .*: state/,
    path: /\.dataEpoch$/,
    what: 'ReadShareGroupState: tagged fields',
    apache: 'none',
    ottla: 'the leader epoch of the offsets, which Apache Kafka ignores',
    reason: 'a group should get new records at the offsets of lost ones',
  },
  {
    where: /Share/,
    path: /\.stateId$/,
    what: 'ReadShareGroupState: tagged fields',
    apache: 'none',
    ottla: 'the id of the state, which Apache Kafka ignores',
    reason: 'a group that is created again should not get the position of the deleted one',
  },
  {
    where: /^DescribeConfigs v\d other resources: this broker/,
    path: /configs\.(advertised\.listeners|listeners|listener\.security\.protocol\.map|controller\.[a-z.]+|log\.dirs?|node\.id|broker\.id|process\.roles)\.(value|configSource|synonyms)/,
    what: 'DescribeConfigs: listeners, log directories and controllers of a broker',
    apache: 'the values of a properties file',
    ottla: 'the values of command-line options',
    reason: 'the test starts both brokers differently',
  },
  {
    where: /^DescribeTopicPartitions v0 generated requests: cursor.partitionIndex 2147483647/,
    path: /^nextCursor/,
    what: 'DescribeTopicPartitions: a page that begins after the greatest possible partition number',
    apache: 'a cursor that points to a negative partition',
    ottla: 'no cursor',
    reason: 'the number overflows, and Apache Kafka itself rejects that cursor',
  },
  {
    where: /^DescribeQuorum v2 one voter: listeners/,
    path: /^names/,
    what: 'DescribeQuorum v2: listeners of the voter',
    apache: 'its CONTROLLER listener',
    ottla: 'none, unless controller.quorum.voters contains this node',
    reason: 'the controller of a single node runs in the same process and has no listener',
  },
];

/** Returns the content of docs/reference/differences.md. */
export function differencesPage(): string {
  const rows = differences.map(({ what, apache, ottla, reason }) => `| ${what} | ${apache} | ${ottla} | ${reason} |`);
  return [
    '# Differences between the responses of Ottla and Apache Kafka',
    '',
    'Ottla responds like Apache Kafka 4.4.0, field by field, in every version of every API that it supports. The differences below',
    'are intended; any other is a bug.',
    '',
    '| What | Apache Kafka 4.4 | Ottla | Why |',
    '| --- | --- | --- | --- |',
    ...rows,
    '',
    'With `ottla start --strict` or `ottla.strict=true`, Ottla behaves like Apache Kafka in Metadata, JoinGroup, AlterConfigs,',
    'AddPartitionsToTxn, WriteTxnMarkers, the order of aborted transactions, old retries, batches behind a refused one, and null as records.',
    'The first request for a group or transaction coordinator then returns COORDINATOR_NOT_AVAILABLE too. Batches with wrong record lengths or',
    'offset deltas are still refused or corrected, because Ottla could not read them back. Groups and the members of consumer groups',
    'are listed in the order of Apache Kafka’s hash tables, unless two ids collide there. A killed broker is [fenced](failures.md#when-a-broker-is-fenced)',
    'only when its session expires.',
    '',
    'One more difference needs a `group.initial.rebalance.delay.ms` above 0: during that delay, a KIP-848 consumer can',
    'join a new classic group of Ottla. Apache Kafka returns UNKNOWN_SERVER_ERROR.',
    '',
    'Produce requests of one connection run concurrently. Each partition keeps their order, and so do the responses. With a slow disk or `flush.messages`,',
    'a later request to another partition can become readable first, or survive a crash that loses the unacknowledged earlier one.',
    '',
    'If a follower stalls under load, up to 64 requests of a producer are stored before it times out, not one. Without idempotence, each becomes a duplicate.',
    'And Node cannot limit the receive buffer of a socket, so megabytes of a throttled producer wait there: at a quota of 100 kB/s, longer than',
    "librdkafka's timeout. Set `enable.idempotence=true`.",
    '',
    'The producer ids of a new cluster begin at a random number instead of 0, so that a producer of an earlier cluster shares its id with no other.',
    '',
    'A Fetch does not wait for `fetch.min.bytes` if a partition has more records than it may return, or after DeleteRecords has passed its offset.',
    'Apache Kafka does not wait if the offset is in an older segment.',
    '',
    'The first ShareFetch of a group has the records of all its partitions. Apache Kafka loads their states one by one, and responds as soon as',
    'the first has records. With `--strict`, that response has the records of one partition too.',
    '',
    'Two differences need a failure. If a coordinator cannot load its log, ListGroups and ListTransactions return COORDINATOR_NOT_AVAILABLE',
    'with an incomplete list. If it has missed the deletion of a topic, no version of OffsetFetch returns that topic’s offsets.',
    '',
    'Some values differ between any two brokers: generated ids (topics, members, producers, fetch sessions,',
    'the cluster), ports, current timestamps, the order of unordered lists, and the text of error messages.',
    '',
  ].join('\n');
}
