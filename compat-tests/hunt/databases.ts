/** Services with PostgreSQL as a dependency. Each has a bug of a kind that was reported in public, and a correct twin. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../src/base/index.ts';
import { Postgres } from '../debezium/postgres.ts';
import { confluentPython, postgresPrograms, pythonWith } from '../toolchain.ts';
import { file, type Subject } from './subjects.ts';

/** The service in accounts.py, the report that it follows, and what the hunt must say. */
const BUGS: readonly (readonly [service: string, report: string, explanation: RegExp])[] = [
  ['logging', 'getlago/lago/pull/499', /lost[^]*went on without storing/],
  ['retrying', 'JasperFx/wolverine/issues/1708', /lost[^]*went on without storing/],
  ['queueing', 'open-telemetry/opentelemetry-collector-contrib/issues/37136', /lost[^]*only in its memory/],
  ['summing', 'JiRaska/open-bank-oss/issues/5716', /wrong[^]*applied them a second time/],
  ['buffering', 'ClickHouse/clickhouse-kafka-connect/issues/801', /wrong[^]*applied a record more than once/],
  ['replacing', 'apache/kafka/pull/13667', /older value[^]*frozen instance woke up/],
  ['looping', 'odpi/egeria-connector-ibm-information-server/issues/324', /lost[^]*could not parse/],
  ['dying', 'confluentinc/kafka-connect-jdbc/issues/515', /no more progress after the dependency had failed/],
];
const ACCOUNTS = ['tea', 'cake', 'soup'];
const ORDERS = 20;
const TABLES = `create table results (name text primary key, amount int, position int);
  create table seen (position int primary key)`;

interface Tools {
  readonly postgres: Postgres;
  readonly psql: string;
  readonly python: string;
  /** The folder of psycopg2, which is in an environment of its own. */
  readonly packages: string;
}

let tools: Promise<Tools> | undefined;

async function prepare(): Promise<Tools> {
  const orders = Array.from({ length: ORDERS }, (_, at) => {
    const account = ACCOUNTS[at % ACCOUNTS.length];
    return JSON.stringify({
      key: account,
      value: { id: `order-${at + 1}`, account, amount: 10 + ((at * 7) % ORDERS) },
    });
  });
  writeFileSync('orders.jsonl', orders.join('\n'));
  const other = await pythonWith('psycopg2', 'psycopg2-binary', '2.9.11');
  const packages = execFileSync(other, ['-c', 'import site; print(site.getsitepackages()[0])']).toString().trim();
  const psql = join(await postgresPrograms(), 'psql');
  return { postgres: await Postgres.start(), psql, python: (await confluentPython()).python, packages };
}

export async function stopDatabase(): Promise<void> {
  await (await tools?.catch(() => undefined))?.postgres.dispose();
}

function subjectOf(service: string, variant: 'bug' | 'twin'): Omit<Subject, 'name'> {
  const database = `${service}_${variant}`;
  return {
    async words() {
      const { postgres, psql, python } = await (tools ??= prepare());
      await postgres.sql('postgres', `create database ${database}`);
      await postgres.sql(database, TABLES);
      const sql = (text: string): string => `${shellWord(psql)} "$DATABASE_URL" -XAtc ${shellWord(text)}`;
      return [
        ...['--app', [python, file('accounts.py'), service, variant].map(shellWord).join(' ')],
        ...['--input', 'orders=orders.jsonl', '--dependency', 'DATABASE_URL', '--save', `${database}.json`],
        ...['--results', sql('select name, amount from results'), '--reset', sql('truncate results, seen')],
      ];
    },
    async variables() {
      const { postgres, packages } = await (tools ??= prepare());
      return { DATABASE_URL: `postgres://ottla@127.0.0.1:${postgres.port}/${database}`, PYTHONPATH: packages };
    },
  };
}

export const DATABASE_SUBJECTS: readonly Subject[] = BUGS.flatMap(([service, report, explanation]) => [
  { name: `PostgreSQL, ${service}, as in github.com/${report}`, explanation, ...subjectOf(service, 'bug') },
  { name: `PostgreSQL, ${service}, the correct twin`, ...subjectOf(service, 'twin') },
]);
