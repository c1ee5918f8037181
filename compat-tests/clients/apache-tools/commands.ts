/** The commands. They run in this order against two new brokers. */
import type { OpenTransaction } from './open-transaction.ts';
import type { StreamsStep } from './streams-member.ts';

const classes = {
  topics: 'org.apache.kafka.tools.TopicCommand',
  configs: 'org.apache.kafka.tools.ConfigCommand',
  'consumer-groups': 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand',
  'share-groups': 'org.apache.kafka.tools.consumer.group.ShareGroupCommand',
  'streams-groups': 'org.apache.kafka.tools.streams.StreamsGroupCommand',
  groups: 'org.apache.kafka.tools.GroupsCommand',
  'get-offsets': 'org.apache.kafka.tools.GetOffsetShell',
  'delete-records': 'org.apache.kafka.tools.DeleteRecordsCommand',
  'log-dirs': 'org.apache.kafka.tools.LogDirsCommand',
  'reassign-partitions': 'org.apache.kafka.tools.reassign.ReassignPartitionsCommand',
  'streams-application-reset': 'org.apache.kafka.tools.StreamsResetter',
  'dump-log': 'org.apache.kafka.tools.DumpLogSegments',
  'leader-election': 'org.apache.kafka.tools.LeaderElectionCommand',
  'broker-api-versions': 'org.apache.kafka.tools.BrokerApiVersionsCommand',
  features: 'org.apache.kafka.tools.FeatureCommand',
  'metadata-quorum': 'org.apache.kafka.tools.MetadataQuorumCommand',
  'client-metrics': 'org.apache.kafka.tools.ClientMetricsCommand',
  cluster: 'org.apache.kafka.tools.ClusterTool',
  acls: 'org.apache.kafka.tools.AclCommand',
  storage: 'kafka.tools.StorageTool',
  transactions: 'org.apache.kafka.tools.TransactionsCommand',
  'producer-perf-test': 'org.apache.kafka.tools.ProducerPerformance',
  'consumer-perf-test': 'org.apache.kafka.tools.ConsumerPerformance',
  'console-producer': 'org.apache.kafka.tools.ConsoleProducer',
  'console-consumer': 'org.apache.kafka.tools.consumer.ConsoleConsumer',
  'console-share-consumer': 'org.apache.kafka.tools.consumer.ConsoleShareConsumer',
} as const;

export type Tool = keyof typeof classes;
export const classOf = (tool: Tool): string => classes[tool];

export interface Command {
  readonly tool: Tool;
  /**
   * `FILE` is replaced by the path of a file with the content `file`, `SERVER` by the broker's address (for tools that do not take
   * it first), `PRODUCER` by the producer id of the last open transaction.
   */
  readonly args: readonly string[];
  readonly file?: unknown;
  readonly input?: string;
  /** A transaction to start, and not to end, before the command. */
  readonly openTransaction?: OpenTransaction;
  /** What a member of a streams group does before the command. */
  readonly streamsMember?: StreamsStep;
  /** Whether the command changes nothing. It is repeated while the outputs differ, because Apache Kafka applies changes late. */
  readonly isReadOnly: boolean;
}

const split = (line: string): string[] => line.split(' ').filter((word) => word !== '');

const change = (tool: Tool, line: string, more: Partial<Command> = {}): Command => ({
  tool,
  args: split(line),
  isReadOnly: false,
  ...more,
});
const read = (tool: Tool, line: string, more: Partial<Command> = {}): Command =>
  change(tool, line, { isReadOnly: true, ...more });

const partitions = (topic: string, ...indexes: readonly number[]) => ({
  partitions: indexes.map((partition) => ({ topic, partition })),
});
const offsets = (topic: string, ...pairs: readonly (readonly [partition: number, offset: number])[]) => ({
  partitions: pairs.map(([partition, offset]) => ({ topic, partition, offset })),
  version: 1,
});
const reassignment = (topic: string, ...pairs: readonly (readonly [partition: number, replicas: number[]])[]) => ({
  version: 1,
  partitions: pairs.map(([partition, replicas]) => ({
    topic,
    partition,
    replicas,
    log_dirs: replicas.map(() => 'any'),
  })),
});

const topics: readonly Command[] = [
  read('topics', '--list --exclude-internal'),
  change('topics', '--create --topic orders --partitions 3 --replication-factor 1'),
  change('topics', '--create --topic orders'),
  change('topics', '--create --topic orders --if-not-exists'),
  change('topics', '--create --topic kept --config retention.ms=1000 --config cleanup.policy=compact'),
  change('topics', '--create --topic placed --replica-assignment 1,1'),
  change('topics', '--create --topic bad/name'),
  change('topics', '--create --topic many --partitions 0'),
  change('topics', '--create --topic twice --replication-factor 2'),
  change('topics', '--create --topic odd --config retention.ms=never'),
  change('topics', '--create --topic odd --config no.such.config=1'),
  change('topics', '--create --topic with.dots'),
  read('topics', '--list --exclude-internal'),
  read('topics', '--list --topic or.*'),
  read('topics', '--describe --topic orders'),
  read('topics', '--describe --topic kept|placed'),
  read('topics', '--describe --exclude-internal --topics-with-overrides'),
  read('topics', '--describe --exclude-internal --under-replicated-partitions'),
  read('topics', '--describe --exclude-internal --unavailable-partitions'),
  read('topics', '--describe --exclude-internal --at-min-isr-partitions'),
  read('topics', '--describe --topic nobody'),
  read('topics', '--describe --topic nobody --if-exists'),
  change('topics', '--alter --topic orders --partitions 4'),
  change('topics', '--alter --topic orders --partitions 2'),
  change('topics', '--alter --topic nobody --partitions 2'),
  read('topics', '--describe --topic orders'),
  change('topics', '--create --topic gone'),
  change('topics', '--delete --topic gone'),
  change('topics', '--delete --topic nobody'),
];

const records: readonly Command[] = [
  ...['a', 'b', 'c', 'd', 'e'].map((value) =>
    change(
      'console-producer',
      '--topic placed --sync --reader-property parse.key=true --reader-property key.separator=:',
      {
        input: `key:${value}\n`,
      },
    ),
  ),
  read(
    'console-consumer',
    '--topic placed --from-beginning --max-messages 5 --timeout-ms 8000 --group viewers-1 --formatter-property print.key=true --formatter-property print.partition=true',
  ),
  read(
    'console-consumer',
    '--topic placed --partition 1 --offset 2 --max-messages 3 --timeout-ms 8000 --formatter-property print.offset=true',
  ),
  read('get-offsets', '--topic placed'),
  read('get-offsets', '--topic placed --time earliest'),
  read('get-offsets', '--topic placed --time -2'),
  read('get-offsets', '--topic placed --time max-timestamp'),
  read('get-offsets', '--topic placed --time -4'),
  read('get-offsets', '--topic placed --time -5'),
  read('get-offsets', '--topic-partitions orders:0-2,placed:1'),
  read('get-offsets', '--topic placed --time 1000'),
  read('get-offsets', '--topic nobody'),
  read('get-offsets', '--exclude-internal-topics'),
  change('delete-records', '--offset-json-file FILE', { file: offsets('placed', [1, 2]) }),
  change('delete-records', '--offset-json-file FILE', { file: offsets('placed', [1, 99]) }),
  change('delete-records', '--offset-json-file FILE', { file: offsets('nobody', [0, 1]) }),
  read('get-offsets', '--topic placed --time earliest'),
  read('console-consumer', '--topic placed --from-beginning --max-messages 3 --timeout-ms 8000 --group viewers-2'),
  change('delete-records', '--offset-json-file FILE', { file: offsets('placed', [1, -1]) }),
  read('get-offsets', '--topic placed --time earliest'),
  read('log-dirs', '--describe --topic-list placed,orders'),
  read('log-dirs', '--describe --topic-list nobody'),
  read('log-dirs', '--describe --broker-list 1 --topic-list kept'),
  read('log-dirs', '--describe --broker-list 7 --topic-list kept'),
];

const configs: readonly Command[] = [
  read('configs', '--describe --entity-type topics --entity-name kept'),
  read('configs', '--describe --all --entity-type topics --entity-name kept'),
  change(
    'configs',
    '--alter --entity-type topics --entity-name orders --add-config max.message.bytes=2000,cleanup.policy=[compact,delete]',
  ),
  read('configs', '--describe --entity-type topics --entity-name orders'),
  change('configs', '--alter --entity-type topics --entity-name orders --delete-config max.message.bytes'),
  change('configs', '--alter --entity-type topics --entity-name orders --delete-config no.such.config'),
  change('configs', '--alter --entity-type topics --entity-name orders --add-config retention.ms=never'),
  change('configs', '--alter --entity-type topics --entity-name nobody --add-config retention.ms=1'),
  read('configs', '--describe --entity-type topics --entity-name orders'),
  read('configs', '--describe --entity-type topics --entity-name nobody'),
  read('configs', '--describe --entity-type brokers --entity-name 1'),
  read('configs', '--describe --all --entity-type brokers --entity-name 1'),
  read('configs', '--describe --entity-type brokers --entity-default'),
  change('configs', '--alter --entity-type brokers --entity-default --add-config log.retention.ms=123456'),
  change('configs', '--alter --entity-type brokers --entity-name 1 --add-config log.cleaner.threads=2'),
  change('configs', '--alter --entity-type brokers --entity-name 1 --add-config node.id=2'),
  change('configs', '--alter --entity-type brokers --entity-name 9 --add-config log.cleaner.threads=2'),
  read('configs', '--describe --entity-type brokers --entity-name 1'),
  read('configs', '--describe --entity-type brokers --entity-default'),
  change('configs', '--alter --entity-type brokers --entity-default --delete-config log.retention.ms'),
  change('configs', '--alter --entity-type brokers --entity-name 1 --delete-config log.cleaner.threads'),
  read('configs', '--describe --entity-type brokers --entity-name 1'),
  change(
    'configs',
    '--alter --entity-type users --entity-name alice --add-config producer_byte_rate=1000,consumer_byte_rate=2000',
  ),
  change('configs', '--alter --entity-type users --entity-default --add-config request_percentage=50'),
  change('configs', '--alter --entity-type clients --entity-name app --add-config producer_byte_rate=5'),
  change('configs', '--alter --entity-type users --entity-name alice --add-config no_such_quota=5'),
  change('configs', '--alter --entity-type ips --entity-name 127.0.0.9 --add-config connection_creation_rate=10'),
  read('configs', '--describe --entity-type users --entity-name alice'),
  read('configs', '--describe --entity-type users'),
  read('configs', '--describe --entity-type clients'),
  read('configs', '--describe --entity-type ips'),
  change(
    'configs',
    '--alter --entity-type users --entity-name bob --add-config SCRAM-SHA-256=[iterations=8192,password=secret]',
  ),
  read('configs', '--describe --entity-type users --entity-name bob'),
  change('configs', '--alter --entity-type users --entity-name bob --delete-config SCRAM-SHA-256'),
  change('configs', '--alter --entity-type users --entity-name bob --delete-config SCRAM-SHA-256'),
  change(
    'configs',
    '--alter --entity-type users --entity-name alice --delete-config producer_byte_rate,consumer_byte_rate',
  ),
  read('configs', '--describe --entity-type users --entity-name alice'),
  change('configs', '--alter --entity-type groups --entity-name g --add-config consumer.session.timeout.ms=50000'),
  read('configs', '--describe --entity-type groups --entity-name g'),
  change('configs', '--alter --entity-type groups --entity-name g --add-config consumer.session.timeout.ms=1'),
  change(
    'configs',
    '--alter --entity-type client-metrics --entity-name m --add-config interval.ms=1000,metrics=[a.b,c]',
  ),
  read('configs', '--describe --entity-type client-metrics --entity-name m'),
  change('configs', '--alter --entity-type client-metrics --entity-name m --delete-config interval.ms,metrics'),
];

const groups: readonly Command[] = [
  read('consumer-groups', '--list'),
  change('consumer-groups', '--reset-offsets --group readers --topic orders --to-earliest --execute'),
  change('consumer-groups', '--reset-offsets --group readers --topic placed:1 --to-latest --execute'),
  change('consumer-groups', '--reset-offsets --group readers --topic placed --shift-by -1 --dry-run'),
  change('consumer-groups', '--reset-offsets --group readers --topic placed --to-offset 3 --execute'),
  change('consumer-groups', '--reset-offsets --group readers --topic nobody --to-offset 3 --execute'),
  read('consumer-groups', '--list'),
  read('consumer-groups', '--list --state'),
  read('consumer-groups', '--list --type'),
  read('consumer-groups', '--list --state Stable'),
  read('groups', '--list'),
  read('consumer-groups', '--describe --group readers'),
  read('consumer-groups', '--describe --group readers --offsets --verbose'),
  read('consumer-groups', '--describe --group readers --state'),
  read('consumer-groups', '--describe --group readers --members'),
  read('consumer-groups', '--describe --all-groups'),
  read('consumer-groups', '--describe --group nobody'),
  change('console-consumer', '--topic placed --group eaters --from-beginning --timeout-ms 6000'),
  read('consumer-groups', '--describe --group eaters'),
  change('consumer-groups', '--delete-offsets --group readers --topic orders'),
  change('consumer-groups', '--delete-offsets --group readers --topic nobody'),
  change('consumer-groups', '--delete-offsets --group nobody --topic orders'),
  read('consumer-groups', '--describe --group readers'),
  change('consumer-groups', '--delete --group readers'),
  change('consumer-groups', '--delete --group nobody'),
  read('consumer-groups', '--list'),
  change(
    'console-consumer',
    '--topic placed --group modern --from-beginning --timeout-ms 8000 --consumer-property group.protocol=consumer',
  ),
  read('consumer-groups', '--list --type consumer'),
  read('consumer-groups', '--list --state empty'),
  read('groups', '--list --group-type consumer'),
  read('consumer-groups', '--describe --group modern'),
  read('consumer-groups', '--describe --group modern --state --verbose'),
  read('consumer-groups', '--describe --group modern --members --verbose'),
  change('consumer-groups', '--reset-offsets --group modern --topic placed --to-earliest --execute'),
  change('consumer-groups', '--delete-offsets --group modern --topic placed'),
  change('consumer-groups', '--delete --group modern'),
  read('consumer-groups', '--list --type consumer'),
];

const streamsGroups: readonly Command[] = [
  change('topics', '--create --topic shopping --partitions 2'),
  change(
    'configs',
    '--alter --entity-type groups --entity-name shop --add-config streams.initial.rebalance.delay.ms=0',
  ),
  read('streams-groups', '--list', { streamsMember: 'join' }),
  read('streams-groups', '--list --state'),
  read('groups', '--list --streams'),
  read('streams-groups', '--describe --group shop'),
  read('streams-groups', '--describe --group shop --state'),
  read('streams-groups', '--describe --group shop --members'),
  read('streams-groups', '--describe --group nobody'),
  change('streams-groups', '--delete --group shop'),
  change('streams-groups', '--reset-offsets --group shop --input-topic shopping --to-earliest --execute', {
    streamsMember: 'leave',
  }),
  read('streams-groups', '--describe --group shop --offsets'),
  change('streams-groups', '--delete-offsets --group shop --input-topic shopping'),
  change('streams-groups', '--delete --group shop --delete-all-internal-topics'),
  read('streams-groups', '--list'),
];

const shareGroups: readonly Command[] = [
  change('topics', '--create --topic share-jobs --partitions 1'),
  change('console-producer', '--topic share-jobs', { input: 'a\nb\nc\n' }),
  change('share-groups', '--reset-offsets --group workers --topic share-jobs --to-earliest --execute'),
  read('share-groups', '--describe --group workers --offsets --verbose'),
  change(
    'console-share-consumer',
    '--topic share-jobs --group workers --max-messages 3 --timeout-ms 60000 --formatter-property print.offset=true --formatter-property print.delivery=true',
  ),
  read('share-groups', '--list --state'),
  read('groups', '--list --share'),
  read('share-groups', '--describe --group workers'),
  read('share-groups', '--describe --group workers --state'),
  read('share-groups', '--describe --group workers --members'),
  read('share-groups', '--describe --group nobody'),
  change('share-groups', '--reset-offsets --group workers --topic share-jobs --to-latest --dry-run'),
  change('share-groups', '--delete-offsets --group workers --topic share-jobs'),
  read('share-groups', '--describe --group workers'),
  change('share-groups', '--delete --group workers'),
  read('share-groups', '--list'),
];

const cluster: readonly Command[] = [
  read('reassign-partitions', '--generate --broker-list 1 --topics-to-move-json-file FILE', {
    file: { version: 1, topics: [{ topic: 'orders' }] },
  }),
  change('reassign-partitions', '--execute --reassignment-json-file FILE', {
    file: reassignment('orders', [0, [1]], [1, [1]]),
  }),
  read('reassign-partitions', '--verify --reassignment-json-file FILE', {
    file: reassignment('orders', [0, [1]], [1, [1]]),
  }),
  change('reassign-partitions', '--execute --reassignment-json-file FILE', { file: reassignment('orders', [0, [7]]) }),
  change('reassign-partitions', '--execute --reassignment-json-file FILE', { file: reassignment('nobody', [0, [1]]) }),
  change('reassign-partitions', '--cancel --reassignment-json-file FILE', { file: reassignment('orders', [0, [1]]) }),
  read('reassign-partitions', '--list'),
  change('leader-election', '--election-type preferred --topic orders --partition 0'),
  change('leader-election', '--election-type unclean --topic orders --partition 0'),
  change('leader-election', '--election-type preferred --topic orders --partition 9'),
  change('leader-election', '--election-type preferred --path-to-json-file FILE', { file: partitions('orders', 0, 1) }),
  change('leader-election', '--election-type preferred --all-topic-partitions'),
  read('broker-api-versions', ''),
  read('features', 'describe'),
  change('features', 'upgrade --metadata 4.4-IV2 --dry-run'),
  change('features', 'upgrade --feature metadata.version=99'),
  change('features', 'upgrade --feature no.such.feature=1'),
  change('features', 'downgrade --metadata 3.7-IV0 --dry-run'),
  change('features', 'disable --feature metadata.version'),
  read('metadata-quorum', 'describe --status'),
  read('metadata-quorum', 'describe --replication'),
  read('metadata-quorum', 'describe --replication --human-readable'),
  read('client-metrics', '--list'),
  change(
    'client-metrics',
    '--alter --name watched --metrics org.apache.kafka.producer. --interval 30000 --match client_id=a.*',
  ),
  change('client-metrics', '--alter --name watched --interval never'),
  read('client-metrics', '--list'),
  read('client-metrics', '--describe'),
  read('client-metrics', '--describe --name watched'),
  read('client-metrics', '--describe --name nobody'),
  change('client-metrics', '--delete --name watched'),
  read('client-metrics', '--describe'),
  read('cluster', 'cluster-id --bootstrap-server SERVER'),
  read('cluster', 'list-endpoints --bootstrap-server SERVER'),
  read('cluster', 'list-endpoints --include-fenced-brokers --bootstrap-server SERVER'),
  change('cluster', 'unregister --id 77 --bootstrap-server SERVER'),
  read('transactions', 'describe-producers --topic placed --partition 1'),
];

const readCommitted = (topic: string, partition: number): Command =>
  read(
    'console-consumer',
    `--topic ${topic} --partition ${partition} --offset 0 --isolation-level read_committed --max-messages 1 --timeout-ms 3000 --formatter-property print.offset=true`,
  );
const verifyTransactions = (isVerified: boolean): Command =>
  change(
    'configs',
    `--alter --entity-type brokers --entity-default --add-config transaction.partition.verification.enable=${isVerified}`,
  );
/** A key for each of four partitions. */
const keys = ['nine', 'two', 'four', 'one'];
const write = (partition: number, value: string): Command =>
  change('console-producer', '--topic ledger --sync --reader-property parse.key=true', {
    input: `${keys[partition]}\t${value}\n`,
  });
const open = (
  transactionalId: string,
  partition: number,
  values: readonly string[],
  isHanging = false,
): OpenTransaction => ({
  transactionalId,
  topic: 'ledger',
  partition,
  values,
  isHanging,
});

const transactions: readonly Command[] = [
  change('topics', '--create --topic ledger --partitions 4'),
  read('transactions', 'list'),
  read('transactions', 'describe --transactional-id nobody'),
  // Open transactions that the coordinator knows: `list` prints them, `find-hanging` does not, and `abort` ends them.
  read('transactions', 'list', { openTransaction: open('debit-1', 0, ['a', 'b']) }),
  read('transactions', 'list', { openTransaction: open('credit-1', 1, ['c']) }),
  read('transactions', 'list --duration-filter 1'),
  read('transactions', 'list --duration-filter 3600000'),
  read('transactions', 'list --duration-filter never'),
  read('transactions', 'list --transactional-id-pattern deb.*'),
  read('transactions', 'list --transactional-id-pattern deb'),
  read('transactions', 'list --transactional-id-pattern credit-[1-9] --duration-filter 1'),
  read('transactions', 'list --transactional-id-pattern ('),
  read('transactions', 'describe --transactional-id debit-1'),
  read('transactions', 'describe-producers --topic ledger --partition 0'),
  read('transactions', 'describe-producers --broker-id 1 --topic ledger --partition 0'),
  read('transactions', 'find-hanging --broker-id 1'),
  read('transactions', 'find-hanging --topic ledger'),
  read('transactions', 'find-hanging --topic ledger --partition 0 --max-transaction-timeout 1'),
  write(0, 'after debit'),
  write(1, 'after credit'),
  readCommitted('ledger', 0),
  readCommitted('ledger', 1),
  change('transactions', 'abort --topic ledger --partition 0 --start-offset 1'),
  change('transactions', 'abort --topic ledger --partition 0'),
  change('transactions', 'abort --topic ledger --partition 0 --start-offset 0'),
  read('transactions', 'describe-producers --topic ledger --partition 0'),
  change('transactions', 'abort --topic ledger --partition 0 --start-offset 0'),
  // The brokers accept a producer epoch above the current one.
  change(
    'transactions',
    'abort --topic ledger --partition 1 --producer-id PRODUCER --producer-epoch 9 --coordinator-epoch 0',
  ),
  change('transactions', 'abort --topic ledger --partition 1 --producer-id PRODUCER --producer-epoch 0'),
  change(
    'transactions',
    'abort --topic ledger --partition 1 --producer-id PRODUCER --producer-epoch 0 --coordinator-epoch 0',
  ),
  read('transactions', 'describe-producers --topic ledger --partition 1'),
  readCommitted('ledger', 0),
  readCommitted('ledger', 1),
  // Hanging transactions, which the coordinator does not know: `find-hanging` prints them, and `abort` ends them.
  verifyTransactions(false),
  read('transactions', 'find-hanging --topic ledger', { openTransaction: open('debit-2', 2, ['d', 'e'], true) }),
  read('transactions', 'find-hanging --broker-id 1', { openTransaction: open('credit-2', 3, ['f'], true) }),
  verifyTransactions(true),
  read('transactions', 'find-hanging --broker-id 1 --topic ledger --partition 2'),
  read('transactions', 'find-hanging --broker-id 1 --max-transaction-timeout 2880'),
  read('transactions', 'find-hanging --partition 2'),
  read('transactions', 'describe --transactional-id debit-2'),
  read('transactions', 'describe-producers --topic ledger --partition 2'),
  read('transactions', 'list --duration-filter 1'),
  write(2, 'after old debit'),
  write(3, 'after old credit'),
  readCommitted('ledger', 2),
  readCommitted('ledger', 3),
  change('transactions', 'abort --topic ledger --partition 2 --start-offset 0'),
  change(
    'transactions',
    'abort --topic ledger --partition 3 --producer-id PRODUCER --producer-epoch 0 --coordinator-epoch 0',
  ),
  read('transactions', 'describe-producers --topic ledger --partition 2'),
  read('transactions', 'find-hanging --topic ledger'),
  readCommitted('ledger', 2),
  readCommitted('ledger', 3),
];

export const commands: readonly Command[] = [
  ...topics,
  ...records,
  ...configs,
  ...groups,
  ...cluster,
  ...transactions,
  ...streamsGroups,
  ...shareGroups,
];
