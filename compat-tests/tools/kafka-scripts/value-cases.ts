/** Odd spellings for each flag whose value a script parses. They run with --long. Spellings that only Ottla accepts are left out. */
import type { Case, Details } from './case.ts';

const ID = 'MkU3OEVBNTcwNTJENDM2Qg';
const NUMBERS = ['+01', '', '1\t', '0x1', '1.0', '-1', '2147483648', '１'];
/** Only the exit code is compared: the output has times, rates or a stack trace. */
const CODE_ONLY = { ignored: /^[^]*$/g };
const REASONS = { ignored: /(?<=^Error|command :)[^]*/gm };
const UNORDERED = { ...REASONS, isUnordered: true };

/** Each value replaces the `%` of each line. */
const each = (lines: string, values: readonly string[], details: Details = REASONS): Case[] =>
  lines
    .trim()
    .split(/\n\s*/)
    .flatMap((line) => values.map((value) => ({ line: line.replace('%', value), ...details })));

const PRODUCE = 'producer-perf-test --topic odd~ --throughput -1';
const CONSUME = 'consumer-perf-test --topic numbers --timeout 30000';
const CONSOLE = 'console-consumer --topic numbers';
const ABORT = 'transactions abort --topic nothing --partition 0';
const FORMAT = `storage format -c FOLDER/file~ -t ${ID} --ignore-formatted`;
const NODE = {
  ...CODE_ONLY,
  file: 'process.roles=controller\nnode.id=1\nlisteners=C://localhost:9093\ncontroller.listener.names=C\nlistener.security.protocol.map=C:PLAINTEXT\ncontroller.quorum.bootstrap.servers=localhost:9093\nlog.dirs=FOLDER/odd~',
};

const numbers: Case[] = [
  ...each(
    `
    consumer-groups --reset-offsets --group idle --topic times --shift-by=%
    topics --create --if-not-exists --topic times --partitions=%
    topics --create --if-not-exists --topic times --replication-factor=%
    topics --create --if-not-exists --topic times --replica-assignment=%
    log-dirs --describe --topic-list times --broker-list=%
    leader-election --election-type preferred --topic orders --partition=%
    transactions describe-producers --topic payments --partition=%
    transactions describe-producers --topic payments --partition 0 --broker-id=%
    transactions find-hanging --topic payments --max-transaction-timeout=%
    features upgrade --dry-run --feature group.version=%
    storage feature-dependencies -f group.version=%`,
    NUMBERS,
  ),
  ...each(
    `
    features describe --node-id=%
    configs --describe --entity-type brokers --entity-name=%
    transactions list --duration-filter=%
    dump-log --files FOLDER/0.timeindex.unknown --max-message-size=%
    ${PRODUCE} --num-records 2 --record-size 1 --random-seed=%
    ${PRODUCE} --num-records 2 --record-size 1 --warmup-records=%
    ${PRODUCE} --num-records 2 --record-size 1 --reporting-interval=%
    ${PRODUCE} --num-records 2 --record-size 1 --key-distribution range --record-key-range=%
    ${PRODUCE} --num-records 2 --record-size 1 --transaction-duration-ms=%
    ${PRODUCE} --num-records 2 --record-size=%
    ${CONSUME} --num-records 1 --fetch-size=%
    ${CONSUME} --num-records 1 --reporting-interval=%
    ${CONSUME} --num-records 1 --socket-buffer-size=%`,
    NUMBERS,
    CODE_ONLY,
  ),
  ...each(
    `
    ${PRODUCE} --record-size 1 --num-records=%
    ${CONSUME} --num-records=%
    ${ABORT} --start-offset=%
    consumer-groups --list --timeout=%0000
    share-groups --list --timeout=%0000
    streams-groups --list --timeout=%0000
    metadata-quorum remove-controller -d ${ID} --controller-id=%7`,
    ['+01', '0x1', '1.0', '1\t'],
    CODE_ONLY,
  ),
  ...each(
    `producer-perf-test --topic odd~ --num-records 1 --record-size 1 --throughput=%`,
    ['+9', '9.', '.9e2', '9d', '0x9', '9\t', '', 'Infinity', '-0.5'],
    CODE_ONLY,
  ),
  ...each(
    `
    ${CONSOLE} --partition 0 --offset 0 --timeout-ms 1000 --max-messages=%
    ${CONSOLE} --partition 0 --max-messages 1 --timeout-ms 1000 --offset=%
    console-consumer --topic orders --offset 0 --max-messages 1 --timeout-ms 1000 --partition=%
    ${CONSOLE} --partition 0 --offset 0 --max-messages 1 --timeout-ms=%0000`,
    ['+01', '0x1', '1.0', '-2', '１'],
  ),
  ...each(
    ['timeout', 'batch-size', 'request-timeout-ms', 'max-block-ms', 'max-memory-bytes', 'retry-backoff-ms']
      .map((flag) => `console-producer --topic odd~ --${flag}=%`)
      .join('\n'),
    ['+0100000', '100000L', ''],
    { input: '' },
  ),
];

// For a wrong number, the original would end the JVM of all originals.
const unregistering = each('cluster unregister -b SERVER --id=%', ['+077'], CODE_ONLY);

const words: Case[] = [
  ...each(
    'consumer-groups --list --state=%',
    ['STABLE', 'stable,', 'stable,\tempty', ',', 'PreparingRebalance', 'preparing_rebalance'],
    UNORDERED,
  ),
  ...each('consumer-groups --list --type=%', ['CONSUMER', 'classic,', '\tclassic', 'share', 'unknown'], UNORDERED),
  ...each('share-groups --list --state=%', ['STABLE', 'stable,', 'assigning']),
  ...each('groups --list --group-type=%', ['SHARE', 'share\t', '', 'unknown']),
  ...each('leader-election --topic orders --partition 0 --election-type=%', ['PREFERRED', 'preferred\t', '']),
  ...each(
    'acls --list --topic none --resource-pattern-type=%',
    ['LITERAL', 'Match', 'any\t', 'unknown', ''],
    CODE_ONLY,
  ),
  ...each(
    'acls --remove --force --topic none --allow-principal User:a --operation=%',
    ['READ', 'describeconfigs', 'DESCRIBE_CONFIGS', 'read\t', 'any'],
    CODE_ONLY,
  ),
  ...each('acls --remove --force --topic none --operation read --allow-principal=%', [
    'User:a:b',
    'a',
    'User:',
    ':a',
    '\tUser:a',
  ]),
  ...each('topics --describe --topic-id=%', [`${ID}==`, `${ID}=`, ID.slice(1), 'AAAAAAAAAAAAAAAAAAAAAA'], CODE_ONLY),
  ...each('topics --list --topic=%', ['"times"', "'times'", 'times,', '\ttimes', '(?i)TIMES', '[', '\\Qtimes\\E']),
  ...each('topics --create --if-not-exists --topic times --config=%', [
    'retention.ms=1=',
    'retention.ms\t=\t1',
    'retention.ms=',
  ]),
  ...each('configs --alter --client odd~ --add-config=%', [
    'producer_byte_rate=1e3',
    'producer_byte_rate=+1000d',
    'producer_byte_rate=0x10',
    'producer_byte_rate=[1000],',
    'producer_byte_rate=',
    'producer_byte_rate=1=2',
    'producer_byte_rate=NaN',
  ]),
  ...each('configs --alter --user odd~ --add-config SCRAM-SHA-256=[%]', [
    'iterations=+4096,password=a',
    'iterations=04096,password=a',
    'password=a,iterations=4096',
    'iterations=-1,password=a',
    'PASSWORD=a',
    'password=',
  ]),
  ...each('configs --describe --ip=%', ['127.0.0.1', '::1']),
  ...each('storage version-mapping -r=%', ['4', '04.1', '4.1-iv1', '4.1.0-IV1', '4.1\t']),
  ...each(
    `${FORMAT} --initial-controllers=%`,
    [
      `+1@localhost:9093:${ID}`,
      `1@[::1]:9093:${ID},`,
      `1@localhost:+9093:${ID}`,
      `1@localhost:65536:${ID}`,
      `1@localhost:9093`,
    ],
    NODE,
  ),
  ...each(
    `${FORMAT} --standalone -S=%`,
    [
      'SCRAM-SHA-256=[name="a",password="b",iterations=+4096]',
      'scram-sha-256=[name=a,password=b]',
      'SCRAM-SHA-256=[name=a,password=b,]',
      'SCRAM-SHA-256=[name=a]',
    ],
    NODE,
  ),
  ...each(`${CONSOLE} --partition 0 --max-messages 1 --timeout-ms 1000 --offset=%`, ['EARLIEST', 'earliest\t']),
  ...each(`${CONSOLE} --partition 0 --offset 0 --max-messages 1 --isolation-level=%`, [
    'read_committed\t',
    'committed',
  ]),
  ...each(`${CONSOLE} --partition 0 --offset 0 --max-messages 1 --formatter-property print.key%`, [
    '=TRUE',
    '=true\t',
    '=1',
    '',
  ]),
  ...each('console-producer --topic odd~ --request-required-acks=%', ['-1', '+1', '2'], { input: '' }),
  ...each('console-producer --topic odd~ --compression-codec=%', ['', 'zip'], { input: '' }),
];

export const valueCases: readonly Case[] = [...numbers, ...unregistering, ...words];
