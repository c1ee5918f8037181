/** Services that get their records from `--input`. Each has a bug of a kind that was reported in public, and a correct twin. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { shellWord } from '../../../src/base/index.ts';
import { Postgres } from '../../clients/debezium/postgres.ts';
import {
  compiledGo,
  confluentRegistryPython,
  nodeFrameworks,
  postgresPrograms,
  pythonWith,
} from '../../support/toolchain.ts';
import { FORMATS, inputIn, type Format } from './orders.ts';
import { file, pythonOf, type Subject } from './subjects.ts';

/** The file, the service in it, the report on GitHub that it follows, and what the hunt must say. */
type Bug = readonly [program: string, service: string, report: string, explanation: RegExp, format?: Format];

/** The record was committed, although a fault of the database kept its row from being written. */
const DROPPED_WRITE = /lost[^]*FAULT: .*DATABASE_URL[^]*delivered once, and committed/;
const EARLY_COMMIT = /lost[^]* commits [^]*instance 1 (ends|exits)[^]*delivered once, and committed/;
const TOO_HIGH = /wrong[^]*FAULT: [^]*The actual \d+ is \d+ higher/;
const DROPPED_BATCH = /lost[^]*Batch: .*(unparsable|no value)[^]*delivered once, and committed/;

const BUGS: readonly Bug[] = [
  ['accounts.py', 'logging', 'getlago/lago/pull/499', DROPPED_WRITE],
  ['accounts.py', 'retrying', 'JasperFx/wolverine/issues/1708', DROPPED_WRITE],
  ['accounts.py', 'queueing', 'open-telemetry/opentelemetry-collector-contrib/issues/37136', EARLY_COMMIT],
  ['accounts.py', 'summing', 'JiRaska/open-bank-oss/issues/5716', TOO_HIGH],
  ['accounts.py', 'buffering', 'ClickHouse/clickhouse-kafka-connect/issues/801', TOO_HIGH],
  ['accounts.py', 'replacing', 'apache/kafka/pull/13667', /wrong[^]*expected line before the frozen instance woke up/],
  ['accounts.py', 'looping', 'odpi/egeria-connector-ibm-information-server/issues/324', DROPPED_BATCH],
  [
    'accounts.py',
    'dying',
    'confluentinc/kafka-connect-jdbc/issues/515',
    /(did not finish|made no progress)[^]*sends its last request[^]*not committed/,
  ],
  [
    'bills.py',
    'skipping',
    'platformatic/kafka/issues/344',
    /lost[^]*FAULT: the schema registry[^]*prints: skipping/,
    'JSON_SCHEMA',
  ],
  ['bills.py', 'batching', 'spring-cloud/spring-cloud-stream/issues/2355', DROPPED_BATCH, 'PROTOBUF'],
  ['bills.py', 'lingering', 'faust-streaming/faust/pull/273', EARLY_COMMIT, 'AVRO'],
  [
    'invoices.cjs',
    'caching',
    'heetch/avro/pull/143',
    /(did not finish|made no progress)[^]*works again\n.*prints: retrying/,
    'AVRO',
  ],
  ['invoices.cjs', 'remembering', 'cerner/common-kafka/pull/45', /wrong[^]*the new instance has joined[^]*lower/],
  [
    'invoices.cjs',
    'closing',
    'smallrye/smallrye-reactive-messaging/pull/1054',
    /lost[^]*SIGTERM[^]* commits [^]*instance 1 exits/,
  ],
  ['rows.py', 'marking', 'fyndiq/confluent_kafka_helpers/pull/94', /lost[^]*"insert into seen[^]*and committed/],
  ['rows.py', 'clearing', 'mre/kafka-influxdb/issues/57', DROPPED_WRITE],
  ['frameworks.py', 'raising', 'ag2ai/faststream/issues/1980', DROPPED_WRITE],
  ['frameworks.py', 'automatic', 'ag2ai/faststream/issues/467', EARLY_COMMIT],
  ['frameworks.py', 'sinking', 'deltastreaminc/flink-connector-snowflake/pull/25', DROPPED_WRITE],
  ['frameworks.cjs', 'catching', 'rob3000/nestjs-kafka/issues/8', DROPPED_WRITE],
  ['frameworks.cjs', 'resuming', 'confluentinc/kafka-connect-jdbc/issues/1009', TOO_HIGH],
  ['frameworks.cjs', 'resolving', 'tulios/kafkajs/issues/320', DROPPED_WRITE],
  ['frameworks.go', 'greedy', 'twmb/franz-go/issues/57', EARLY_COMMIT],
  ['frameworks.go', 'concurrent', 'twmb/franz-go/issues/128', EARLY_COMMIT],
  ['frameworks.go', 'handing', 'ConduitIO/conduit-connector-kafka/issues/23', EARLY_COMMIT],
];

/** These run in each format, with the kinds of fault that show their bugs, and must get the same verdicts. */
const IN_EACH_FORMAT: readonly (readonly [program: string, service: string, kind: string, explanation: RegExp])[] = [
  ['accounts.py', 'summing', 'kill-before-commit', /wrong[^]*"amount":\d+.* delivered twice[^]*higher/],
  ['accounts.py', 'looping', 'bad-record', /lost[^]*"id":"order-\d+".*\nBatch: .*unparsable/],
  ['bills.py', 'adding', 'kill-before-commit', /Actual: .*"amount": ?\d+[^]*delivered twice/],
];

const TABLES = `create table results (name text primary key, amount int, position int);
  create table seen (part int, position int, primary key (part, position))`;

let database: Promise<Postgres> | undefined;

export async function stopDatabase(): Promise<void> {
  await (await database?.catch(() => undefined))?.dispose();
}

/** Each package is in an environment of its own. */
const packagesOf = (python: string): string =>
  execFileSync(python, ['-c', 'import site; print(site.getsitepackages()[0])']).toString().trim();

let psycopg: Promise<string> | undefined;
let goProgram: Promise<string> | undefined;

const quixStreams = (): Promise<string> => pythonOf('quixstreams', '3.28.2', ['psycopg2-binary==2.9.13']);

async function commandOf(program: string, service: string): Promise<string[]> {
  if (program.endsWith('.go')) return [await (goProgram ??= compiledGo(file('go-frameworks'), 'frameworks'))];
  if (program.endsWith('.cjs')) return [process.execPath, file(program)];
  if (service === 'sinking') return [await quixStreams(), file(program)];
  if (program === 'frameworks.py') return [await pythonOf('faststream', '0.7.9', ['aiokafka']), file(program)];
  return [
    await (program === 'rows.py' ? pythonOf('kafka-python', '2.2.10') : confluentRegistryPython()),
    file(program),
  ];
}

function subjectOf(
  program: string,
  service: string,
  variant: 'bug' | 'twin',
  format: Format,
  flags: readonly string[],
): Omit<Subject, 'name'> {
  const id = `${service}_${variant}_${format}_${flags.length}`.toLowerCase();
  const hasDatabase = /^(accounts|rows|frameworks)/.test(program);
  const state = `${id}.state`;
  const resultFlags = async (): Promise<string[]> => {
    if (service === 'adding') return ['--reset', `: > ${state}`];
    if (service === 'remembering') return ['--reset', `: > ${state}`, '--results', `cut -d ' ' -f 1,2 ${state}`];
    if (!hasDatabase) return [];
    const postgres = await (database ??= Postgres.start());
    await postgres.sql('postgres', `create database ${id}`);
    await postgres.sql(id, TABLES);
    const psql = shellWord(join(await postgresPrograms(), 'psql'));
    const sql = (text: string): string => `${psql} "$RESULTS_URL" -XAtc ${shellWord(text)}`;
    return [
      '--dependency',
      'DATABASE_URL',
      '--results',
      sql('select name, amount from results'),
      '--reset',
      `${sql('truncate results, seen')} && : > ${state}`,
    ];
  };
  return {
    async words() {
      const app = [...(await commandOf(program, service)), service, variant].map(shellWord).join(' ');
      return ['--app', app, ...inputIn(format, id), ...(await resultFlags()), ...flags];
    },
    async variables() {
      const variables = { FORMAT: format, STATE: state, PYTHONDONTWRITEBYTECODE: '1' };
      if (!hasDatabase) return variables;
      const { port } = await (database ??= Postgres.start());
      // The service gets another address of it in DATABASE_URL.
      const withDatabase = { ...variables, RESULTS_URL: `postgres://ottla@127.0.0.1:${port}/${id}` };
      if (program.endsWith('.cjs'))
        return { ...withDatabase, NODE_PATH: join((await nodeFrameworks()).folder, 'node_modules') };
      if (service === 'sinking') return withDatabase;
      const PYTHONPATH = await (psycopg ??= pythonWith('psycopg2', 'psycopg2-binary', '2.9.13').then(packagesOf));
      return { ...withDatabase, PYTHONPATH };
    },
  };
}

export const SERVICE_SUBJECTS: readonly Subject[] = [
  ...BUGS.flatMap(([program, service, report, explanation, format = 'JSON']) => [
    {
      name: `${program}, ${service}, as in github.com/${report}`,
      explanation,
      ...subjectOf(program, service, 'bug', format, []),
    },
    { name: `${program}, ${service}, the correct twin`, ...subjectOf(program, service, 'twin', format, []) },
  ]),
  {
    name: 'accounts.py, postponing, a correct service whose results are 15 s late',
    ...subjectOf('accounts.py', 'postponing', 'twin', 'JSON', []),
  },
  ...IN_EACH_FORMAT.flatMap(([program, service, kind, explanation]) =>
    FORMATS.flatMap((format) => [
      {
        name: `format ${format}, ${service}, the bug`,
        explanation,
        ...subjectOf(program, service, 'bug', format, ['--only', kind]),
      },
      {
        name: `format ${format}, ${service}, the twin`,
        ...subjectOf(program, service, 'twin', format, ['--only', kind]),
      },
    ]),
  ),
];
