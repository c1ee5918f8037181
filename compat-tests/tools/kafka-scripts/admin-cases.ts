/** Cases for the scripts about partitions, features and transactions. */
import { cases, type Case } from './case.ts';

const json = (value: unknown): string => JSON.stringify(value);
const partitions = (...all: object[]): string => json({ version: 1, partitions: all });
const on = (topic: string, partition: number, more: object = {}): object => ({ topic, partition, ...more });
/** The original prints a stack trace after the message. */
const TRACE = /(?<=^Error: .*\n)[^]*/gm;
const REASON = /(?<=^Error: )[^]*/gm;
const FILE = '--reassignment-json-file FOLDER/file~';

/** The same line with each of these files. */
const withFiles = (line: string, files: readonly string[], ignored?: RegExp): Case[] =>
  files.map((file) => ({ line, file, ...(ignored && { ignored }) }));

const records: Case[] = [
  ...cases('topics --create --topic', 'd~ --partitions 3\ncompacted~ --config cleanup.policy=compact'),
  ...cases('console-producer', '--topic d~ --reader-property parse.key=true', { input: 'a\t1\na\t2\na\t3\nd\t4\n' }),
  ...withFiles('delete-records --offset-json-file FOLDER/file~', [
    partitions(on('d~', 1, { offset: 1 }), on('d~', 0, { offset: -1 }), on('d~', 2, { offset: 99 })),
    json({ partitions: [on('compacted~', 0, { offset: -1, comment: 'ignored' })] }),
    partitions(on('__consumer_offsets', 0, { offset: 0 }), on('d~', 0, { offset: -2 })),
    partitions(on('d~', 0, { offset: 0 }), on('d~', 0, { offset: 0 })),
    partitions(on('d~', 0, { offset: '0' })),
    partitions(on('d~', 0, { offset: 0.5 })),
    partitions(on('d~', 2 ** 31, { offset: 0 })),
    partitions(on('d~', 0)),
    partitions(),
    json({ version: 2, partitions: [] }),
    '{}',
    '[',
  ]).map((each) => ({ ...each, isUnordered: true })),
  ...cases('get-offsets', '--topic d~ --time -2'),
  ...cases(
    'log-dirs',
    `
    --describe --topic-list orders,,numbers,nothing
    --describe --broker-list +1, --topic-list payments
    --describe --broker-list 1,7
    --describe --broker-list one
    --topic-list orders`,
  ),
];

const elections: Case[] = [
  ...cases(
    'leader-election --election-type',
    `
    preferred --topic orders --partition 0
    UnClean --topic orders --partition 01 --admin.config FOLDER/file~
    preferred --topic orders --partition 99
    preferred --topic nothing --partition 0
    preferred --all-topic-partitions
    preferred --topic orders
    preferred --all-topic-partitions --partition 0
    best --all-topic-partitions`,
    { file: 'client.id=test' },
  ),
  ...withFiles('leader-election --election-type preferred --path-to-json-file FOLDER/file~', [
    partitions(on('orders', 11), on('orders', 3), on('payments', 0)),
    partitions(on('orders', 1), on('orders', 1)),
    partitions(),
    '{}',
  ]),
];

const reassignments: Case[] = [
  ...cases(
    'reassign-partitions --generate --topics-to-move-json-file FOLDER/file~ --broker-list',
    '1\n1,7 --disable-rack-aware\n1,1\n7\n1 --throttle 5',
    { file: json({ topics: [{ topic: 'payments' }, { topic: 'numbers' }] }), ignored: REASON },
  ),
  ...withFiles(
    'reassign-partitions --generate --topics-to-move-json-file FOLDER/file~ --broker-list 1',
    [json({ topics: [{ topic: 'nothing' }] }), '{}'],
    TRACE,
  ),
  ...cases(
    '',
    `
    reassign-partitions --execute ${FILE} --throttle 5000 --replica-alter-log-dirs-throttle +7000
    configs --describe --topic d~
    reassign-partitions --verify ${FILE} --preserve-throttles
    reassign-partitions --verify ${FILE}
    configs --describe --topic d~
    reassign-partitions --cancel ${FILE}
    reassign-partitions --list
    reassign-partitions --bootstrap-controller CONTROLLER --list
    reassign-partitions --list ${FILE}
    reassign-partitions --execute`,
    { file: partitions(on('d~', 1, { replicas: [1] }), on('d~', 0, { replicas: [1], log_dirs: ['any'] })) },
  ),
  ...withFiles(
    `reassign-partitions --execute ${FILE}`,
    [
      partitions(on('d~', 0, { replicas: [7] })),
      partitions(on('d~', 9, { replicas: [1] })),
      partitions(on('nothing', 0, { replicas: [1] })),
      partitions(on('d~', 0, { replicas: [] })),
      partitions(on('d~', 0, { replicas: [1], log_dirs: ['/nowhere'] })),
      partitions(),
    ],
    TRACE,
  ),
  ...withFiles(
    `reassign-partitions --execute ${FILE}`,
    [partitions(on('d~', 0, { replicas: [1, 1] })), partitions(on('d~', 0, { replicas: [1], log_dirs: [] })), 'no'],
    REASON,
  ),
  ...withFiles(`reassign-partitions --verify ${FILE} --preserve-throttles`, [
    partitions(on('d~', 0, { replicas: [1], log_dirs: ['/nowhere'] }), on('nothing', 0, { replicas: [1] })),
  ]),
];

const features = cases(
  'features',
  `
  describe
  describe --node-id 1
  describe --node-id -1
  --bootstrap-controller CONTROLLER describe
  upgrade --release-version 4.4 --dry-run
  upgrade --metadata 4.4 --feature group.version=1 --dry-run
  upgrade --feature group.version=+01
  upgrade --feature metadata.version=99 --feature group.version=1
  upgrade --feature no.such.feature=1
  upgrade --feature group.version=1 --feature group.version=1
  upgrade --feature group.version=32768
  upgrade --release-version 4.4 --metadata 4.4
  upgrade
  downgrade --release-version 3.7 --dry-run
  downgrade --feature transaction.version=1 --unsafe --dry-run
  disable --feature streams.version --dry-run
  disable --feature metadata.version
  version-mapping --release-version 4.1
  feature-dependencies --feature eligible.leader.replicas.version=1`,
  { ignored: /(?<=Epoch: )\d+/g },
);

const transactions: Case[] = [
  ...cases('transactions', 'list', { isUnordered: true }),
  ...cases(
    'transactions',
    `
    list --duration-filter 3600000
    list --transactional-id-pattern op.*n
    list --transactional-id-pattern (
    list --duration-filter 1e3
    describe --transactional-id nobody
    describe-producers --topic ledger --partition 0
    describe-prod --topic ledger --partition 1 --broker-id 1
    describe-producers --topic ledger --partition 2
    find-hanging --topic ledger
    find-hanging --broker-id 1 --max-transaction-timeout 0
    find-hanging --topic ledger --partition 1 --max-transaction-timeout 9999
    find-hanging --partition 1
    abort --topic ledger --partition 0 --start-offset 1
    abort --topic ledger --partition 0
    abort --topic ledger --partition 0 --producer-id 0 --producer-epoch 32768 --coordinator-epoch 0
    abort --topic ledger~ --partition 0 --start-offset 0
    abort --topic ledger~ --partition 0 --start-offset 0
    find-hanging --topic ledger~
    forceTerminateTransaction --transactionalId open~`,
    // The original prints hanging transactions in the order of a hash table of producer ids, which are random.
    { ignored: /(?<=\t)14\d\d *\t$/gm, isUnordered: true },
  ),
  ...cases('transactions describe --transactional-id', 'open', { ignored: /\d+ *(?=\tledger-0 *\t$)/gm }),
  ...cases('transactions describe --transactional-id', 'open~', { ignored: /(?<=open.. *\t)\d+ */g }),
];

export const adminCases: readonly Case[] = [transactions, records, elections, reassignments, features].flat();

/** For three brokers, of which the third cannot copy records. The topics `m~` are on the brokers 1 and 2. */
export const clusterCases: readonly Case[] = [
  ...cases(
    '',
    `
    reassign-partitions --execute ${FILE} --additional --disallow-replication-factor-change
    reassign-partitions --execute ${FILE} --additional --throttle 5000
    configs --describe --topic m~
    reassign-partitions --execute ${FILE}
    reassign-partitions --list
    reassign-partitions --verify ${FILE}
    reassign-partitions --cancel ${FILE}
    reassign-partitions --verify ${FILE}
    log-dirs --describe --topic-list m~`,
    { file: partitions(on('m~', 0, { replicas: [3] }), on('m~', 1, { replicas: [3, 2, 1] })) },
  ),
  ...cases(
    '',
    `reassign-partitions --execute ${FILE} --additional\nleader-election --election-type preferred --topic m~ --partition 0`,
    {
      file: partitions(on('m~', 0, { replicas: [2, 1] })),
    },
  ),
];
