import { cases, MARKS, type Case } from './case.ts';

const LONG_NAME = 'a-name-of-more-than-24-characters';
const TOPIC_ID = /(?<=TopicId: )\S+/g;
const KEYS = '--reader-property parse.key=true --reader-property key.separator=:';
const DESERIALIZER = (type: string): string => `org.apache.kafka.common.serialization.${type}Deserializer`;
const printing = (...fields: string[]): string =>
  fields.map((field) => `--formatter-property print.${field}=true`).join(' ');
const keyed = Array.from({ length: 30 }, (_, at) => `key${at}:value${at}\n`).join('');

/** The originals run these once. */
export const preparations: readonly Case[] = [
  ...cases(
    'topics --create --topic',
    `
    orders --partitions 12 --config retention.ms=86400000 --config segment.bytes=10000000 --config max.message.bytes=99999 --config cleanup.policy=delete --config flush.ms=5000 --config segment.ms=9999999
    payments --partitions 3
    numbers
    times --config retention.ms=-1
    ledger --partitions 3
    ${Object.values(MARKS)
      .map((mark) => `ledger${mark} --partitions 2`)
      .join('\n')}
    ${LONG_NAME}`,
  ),
  ...cases('console-producer', `--topic orders ${KEYS}`, { input: keyed }),
  ...cases('console-producer', `--topic numbers ${KEYS}`, {
    input: 'ABCD:ABCDEFGH\n@IJK:@\\éabcd\nbad:bad\nBBBB:AAAAAAAA\n',
  }),
  ...cases(
    'consumer-groups',
    `--reset-offsets --group idle --group ${LONG_NAME} --group a,"b --topic orders --topic ${LONG_NAME} --to-offset 1 --execute`,
  ),
];

/** Consumers that run during the cases, by group. */
export const members: Readonly<Record<string, string>> = {
  classic: 'group.instance.id=first',
  modern: 'group.protocol=consumer',
};

const listings = cases(
  '',
  `
  topics --list
  topics -list=yes ignored --exclude-internal -- --nonsense
  topics --list --topic=orders,pay.*
  topics --list --topic nothing
  topics --describe
  topics --describe --topic orders --partition-size-limit-per-response 5
  topics --describe --topics-with-overrides --exclude-internal
  topics --describe --under-replicated-partitions --unavailable-partitions --under-min-isr-partitions
  topics --describe --at-min-isr-partitions --topic payments
  topics --describe --topic nothing
  topics --describe --topic nothing --if-exists
  topics --describe --topic-id TOPIC_ID
  topics --describe --topic-id MkU3OEVBNTcwNTJENDM2Qg
  configs --describe --topic orders --all
  configs --describe --topic nothing
  configs --describe --topic nothing --all
  configs --describe --entity-type brokers
  configs --describe --broker 1 --all
  configs --describe --broker 7
  configs --describe --broker-logger 1
  get-offsets --exclude-internal-topics
  get-offsets --topic orders --partitions 1,10 --time -2
  get-offsets --topic-partitions orders:2-4,pay.*:1-,numbers:0 --time max-timestamp
  get-offsets --topic orders --time 1
  get-offsets --topic nothing
  broker-api-versions
  consumer-groups --list
  consumer-groups --list --state --type
  consumer-groups --list --state stable --type consumer
  consumer-groups --describe --all-groups
  consumer-groups --describe --all-groups --verbose
  consumer-groups --describe --all-groups --members
  consumer-groups --describe --all-groups --members --verbose
  consumer-groups --describe --group modern --state
  consumer-groups --describe --all-groups --state --verbose
  consumer-groups --describe --group nothing`,
);

const cluster: Case[] = [
  ...cases(
    'cluster',
    `
    cluster-id -b SERVER --config FOLDER/file~
    cluster-id -C CONTROLLER
    list-endpoints --bootstrap-server SERVER --include-fenced-brokers
    list-endpoints -C CONTROLLER
    api-versions -b SERVER
    api-versions -C CONTROLLER
    unregister-controller -b SERVER --id 77
    unregister -b SERVER --id 77`,
    { file: 'client.id=test' },
  ),
  ...cases('configs', '--bootstrap-controller CONTROLLER --describe --broker 1'),
  ...cases(
    'metadata-quorum',
    `
    describe --status
    --bootstrap-controller CONTROLLER describe --status
    describe --replication
    describe --re --human-readable
    remove-controller -i 5 -d MkU3OEVBNTcwNTJENDM2Qg`,
    { ignored: /(?<=HighWatermark: +|\t)\d+( ms ago)? */g },
  ),
];

const topics: Case[] = [
  ...cases(
    'topics',
    `
    --create --topic t.~ --partitions 2 --replication-factor 1 --config cleanup.policy=compact,delete
    --create --topic t.~ --if-not-exists
    --create --topic u~ --replica-assignment 1,1
    --create --topic v~ --replication-factor 3
    --create --topic no/name
    --alter --topic t.~ --partitions 3
    --alter --topic t.~ --partitions 1
    --alter --topic u~ --partitions 3 --replica-assignment 1,1,1
    --describe --topic .*~
    --delete --topic u~
    --list --topic .*~
    --delete --topic u~
    --delete --topic u~ --if-exists`,
    { ignored: TOPIC_ID },
  ),
  ...cases('topics', '--create --topic t.~', { says: 'org.apache.kafka.common.errors.TopicExistsException' }),
  ...cases('topics --create --topic w~', '--config nonsense=1\n--config a\n--replica-assignment 1:1', {
    ignored: /(?<=command : ).*/g,
  }),
];

const configs: Case[] = [
  ...cases(
    'configs',
    `
    --alter --entity-name t.~ --entity-type topics --add-config retention.ms=5,cleanup.policy=[delete,compact]
    --alter --topic t.~ --add-config-file FOLDER/file~ --delete-config retention.ms,flush.ms
    --describe --topic t.~
    --alter --broker-defaults --add-config log.retention.ms=999999999
    --alter --broker 1 --add-config log.retention.ms=888888888
    --describe --entity-type brokers
    --alter --broker-logger 1 --add-config nonsense=INFO
    --alter --group g~ --add-config consumer.session.timeout.ms=50000
    --describe --group g~
    --alter --client-metrics m~ --add-config interval.ms=5000,match=[client_id=a]
    --describe --client-metrics m~
    --alter --user u~ --add-config producer_byte_rate=10485760,consumer_byte_rate=1024,request_percentage=12.5
    --alter --user u~ --add-config SCRAM-SHA-256=[iterations=8192,password=a=b]
    --alter --user u~ --add-config SCRAM-SHA-512=[password=c]
    --describe --user u~
    --alter --user u~ --delete-config SCRAM-SHA-256
    --alter --user u~ --delete-config request_percentage
    --describe --user u~
    --alter --user u~ --delete-config request_percentage
    --alter --user u~ --add-config nonsense=1
    --describe --user nobody
    --alter --entity-type users --entity-name u~ --entity-type clients --entity-default --add-config producer_byte_rate=5
    --describe --user u~ --client-defaults
    --alter --ip 127.0.0.9 --add-config connection_creation_rate=5
    --describe --entity-type ips`,
    { file: 'segment.ms = 7777777\n' },
  ),
  ...cases('configs', '--alter --topic t.~ --add-config retention.ms=x', { says: 'InvalidConfigurationException' }),
  ...cases('configs --describe --entity-type', 'topics\nusers\ngroups\nclient-metrics', { isUnordered: true }),
];

const acls: Case[] = [
  ...cases(
    'acls',
    `
    --add --topic acl~ --allow-principal User:~ --operation describe_configs
    --add --topic acl~ --allow-principal User:~ --operation describeconfigs
    --list --topic acl~
    --add --topic acl~ --allow-principal User:~ --operation DescribeConfigs`,
  ),
  ...cases(
    'acls',
    `
    --add --topic acl~ --group acl~ --transactional-id acl~ --allow-principal User:~ --producer --consumer --idempotent
    --add --topic acl~ --resource-pattern-type Prefixed --deny-principal User:~ --deny-host 127.0.0.8 --deny-host 127.0.0.9
    --add --user-principal User:~ --allow-principal User:~ --operation CreateTokens
    --list --topic acl~ --resource-pattern-type match
    --remove --force --topic acl~ --allow-principal User:~ --operation Write
    --remove --force --group acl~
    --list --principal User:~
    --bootstrap-controller CONTROLLER --list`,
    { isUnordered: true, ignored: /^ ?(?=\t)/gm },
  ),
];

const records: Case[] = [
  ...cases(
    'console-producer --topic c~',
    '--sync\n--compression-codec\n--compression-codec zstd --producer-property acks=1',
    { input: 'one\n\ntwo é\r\nlast' },
  ),
  ...cases(
    'console-producer --topic c~',
    '--property parse.key=true --property parse.headers=true --property null.marker=N --property ignore.error=true',
    { input: 'a:1,b:N,c\tk\tv\tw\nN\tN\tN\nplain\n' },
  ),
  ...cases('console-producer --topic c~', '--reader-config FOLDER/file~', {
    file: 'parse.headers=true\nheaders.separator=[;|]',
    input: 'a:1;b:2|c:3\tv\n',
  }),
  ...cases('console-producer --topic c~', KEYS, {
    input: 'a:b\nbad\nc:d\n',
    says: "No key separator found on line number 2: 'bad'",
  }),
  ...cases('console-producer --topic orders', '--sync\n--timeout 1', {
    input: 'x'.repeat(200_000),
    says: 'RecordTooLargeException',
  }),
  ...cases(
    'console-consumer --topic c~',
    `--from-beginning --max-messages 17 ${printing('key', 'headers', 'offset', 'partition', 'epoch', 'delivery')}`,
    { says: 'Processed a total of 17 messages' },
  ),
  ...cases(
    'console-consumer',
    `
    --topic c~ --group c~ --from-beginning --max-messages 3
    --topic c~ --group c~ --max-messages 2 --consumer-property group.protocol=consumer
    --include numb.* --from-beginning --max-messages 2 ${printing('timestamp')}
    --topic c~ --partition 0 --offset 12 --max-messages 2 --property print.key=true --property key.separator=- --property null.literal=? --property line.separator=;`,
  ),
  ...cases(
    `console-consumer --topic numbers --partition 0 --from-beginning --max-messages 4 ${printing('key')}`,
    `
    --key-deserializer ${DESERIALIZER('Integer')} --value-deserializer ${DESERIALIZER('Long')}
    --key-deserializer ${DESERIALIZER('Float')} --value-deserializer ${DESERIALIZER('Double')} --skip-message-on-error
    --key-deserializer ${DESERIALIZER('String')} --value-deserializer ${DESERIALIZER('Bytes')}
    --formatter org.apache.kafka.tools.consumer.NoOpMessageFormatter`,
  ),
  ...cases('console-consumer', '--topic numbers --timeout-ms 300', {
    says: 'org.apache.kafka.common.errors.TimeoutException',
  }),
  ...cases(
    '',
    `
    consumer-groups --describe --group c~
    consumer-groups --delete --group c~
    topics --create --topic k~ --partitions 7
    console-producer --topic k~ ${KEYS}
    get-offsets --topic k~`,
    { input: keyed },
  ),
];

const offsets: Case[] = [
  ...cases(
    'consumer-groups --reset-offsets',
    `
    --group idle --all-topics --to-earliest
    --group idle --topic orders:1,2 --topic payments --to-current --dry-run
    --group idle --topic orders --shift-by -5 --export
    --group idle --topic payments --shift-by 1
    --group idle --topic orders --to-datetime 2020-01-01T00:00:00.000+02:00
    --group idle --topic payments --by-duration PT1H
    --all-groups --topic ${LONG_NAME} --to-latest --export
    --group classic --all-topics --to-latest --execute
    --group r~ --topic orders --to-offset 2 --execute
    --group r~ --from-file FOLDER/file~ --execute`,
    { file: 'orders,1,0\n"numbers",0,99\n' },
  ),
  ...cases('consumer-groups --reset-offsets', '--group idle --group a,"b --from-file FOLDER/file~', {
    file: '"a,""b",orders,1,0\n',
  }),
  ...cases(
    'consumer-groups --reset-offsets --group idle',
    '--topic nothing --to-latest\n--topic orders:99 --to-latest\n--all-topics --to-datetime today',
    { ignored: /(?<=due to ).*/g },
  ),
  ...cases(
    'consumer-groups',
    `
    --delete-offsets --group r~ --topic orders:2,10 --topic nothing
    --delete-offsets --group classic --topic payments
    --delete-offsets --group nothing --topic numbers
    --describe --group r~
    --delete --group r~ --group classic --group nothing`,
  ),
];

export const brokerCases: readonly Case[] = [listings, cluster, topics, configs, acls, offsets, records].flat();
