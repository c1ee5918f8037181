import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../support/brokers.ts';
import type { Suite } from './run-suites.ts';

const GROUPS = ['protocol', 'clients', 'durability', 'tools', 'test-kit', 'platforms', 'manual'];

/** These take over half a minute, and start first, so that none runs alone at the end. */
const LONGEST = [
  'artifacts',
  'console',
  'verdicts',
  'answers',
  'turbulence',
  'apache-tools',
  'failover',
  'cluster',
  'interchange',
  'behaviours',
  'hunt',
  'guides',
  'streams',
  'first-test',
  'exactly-once',
  'package',
  'kafka-scripts',
  'clone',
  'robustness',
  'mirror-maker',
  'examples',
  'debezium',
  'operations',
  'connect',
  'security',
  'monitoring',
  'kubernetes',
  'tiered',
  'client',
  'image',
  'share',
  'between-tests',
  'recipes',
  'controller',
  'bun',
];

/** The options of the long forms. */
const LONG: Readonly<Record<string, readonly string[]>> = {
  'apache-tests': ['admin', 'requests', 'groups', 'rights'],
  answers: ['--live'],
  'apache-tools': ['--live'],
  arm64: ['--long'],
  artifacts: ['--long'],
  behaviours: ['--long', '--broker', 'both'],
  clone: ['--long'],
  cluster: ['--all'],
  compose: ['--seeds', '1-2000'],
  config: ['apache', 'ottla'],
  console: ['--long'],
  connect: ['--long'],
  crash: ['--kills', '200'],
  debezium: ['--long'],
  'exactly-once': ['--long'],
  examples: ['--long'],
  explain: ['--brokers', '1,3'],
  'kafka-scripts': ['--long'],
  failover: ['--long'],
  'first-test': ['--long'],
  hunt: ['--long'],
  interchange: ['--long'],
  kubernetes: ['--long'],
  operations: ['--long'],
  package: ['--long'],
  pitfalls: ['--broker', 'both'],
  registry: ['--long'],
  robustness: ['--frames', '2000000', '--arrays-every', '1', '--connections', '10000'],
  rules: ['--live', '--seeds', '1-12'],
  security: ['--long'],
  share: ['--rounds', '5'],
  streams: ['--long'],
  tiered: ['--long'],
  turbulence: ['--long'],
  windows: ['--long'],
};

/** The options with which a suite starts Apache Kafka, and records its results. */
const RECORD: Readonly<Record<string, readonly string[]>> = {
  answers: ['--record'],
  'apache-tools': ['--record'],
  config: ['--write'],
  'removed-versions': ['--record'],
  rules: ['--record'],
};

/** These run only with `--long`, or by name: one needs a Docker engine, and the other repeats the kills of `connect` with a database. */
export const ONLY_LONG = ['docker', 'debezium'];

/** One suite for each folder of a group, the longest first. */
export function allSuites(form: 'short' | 'long' | 'record'): Suite[] {
  const home = join(repository, 'compat-tests');
  const options = { short: undefined, long: LONG, record: RECORD }[form];
  const rank = ({ name }: Suite): number => (LONGEST.includes(name) ? LONGEST.indexOf(name) : LONGEST.length);
  return GROUPS.flatMap((group) =>
    readdirSync(join(home, group)).map((name): Suite => ({
      name,
      command: ['bash', join(home, group, name, 'run'), ...(options?.[name] ?? [])],
    })),
  )
    .filter(({ name }) => form !== 'record' || name in RECORD)
    .sort((one, other) => rank(one) - rank(other));
}
