import { existsSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { repository } from '../support/brokers.ts';
import type { Suite } from './run-suites.ts';

const GROUPS = ['protocol', 'clients', 'durability', 'tools', 'test-kit', 'platforms', 'manual'];

/** These start first, so that no long suite runs alone at the end. Suites that mostly wait alternate with those that compute. */
const LONGEST = [
  ...['cluster', 'operations', 'behaviours-ottla', 'behaviours-apache', 'kafka-scripts', 'answers', 'streams'],
  ...['failover', 'apache-tests', 'exactly-once', 'examples', 'apache-tools', 'artifacts', 'share', 'console'],
  ...[
    'interchange',
    'tiered',
    'package',
    'first-test',
    'registry',
    'robustness',
    'clone',
    'mirror-maker',
    'debezium',
    'connect',
  ],
  ...['security', 'kubernetes', 'monitoring', 'compaction', 'storage', 'between-tests', 'image', 'controller', 'crash'],
];

/** The options of the long forms. */
const LONG: Readonly<Record<string, readonly string[]>> = {
  'apache-tests': ['admin', 'requests', 'groups', 'rights'],
  arm64: ['--long'],
  artifacts: ['--long'],
  behaviours: ['--long'],
  clone: ['--long'],
  cluster: ['--all'],
  compose: ['--seeds', '1-2000'],
  config: ['apache', 'ottla'],
  console: ['--long'],
  crash: ['--kills', '200'],
  'exactly-once': ['--long'],
  examples: ['--long'],
  'kafka-scripts': ['--long'],
  failover: ['--long'],
  'first-test': ['--long'],
  hunt: ['--long'],
  kubernetes: ['--long'],
  operations: ['--long'],
  package: ['--long'],
  pitfalls: ['--broker', 'both'],
  robustness: ['--frames', '2000000', '--arrays-every', '1', '--connections', '10000'],
  security: ['--long'],
  share: ['--rounds', '5'],
  streams: ['--long'],
  tiered: ['--long'],
  turbulence: ['--long'],
  windows: ['--long'],
};

/** These run only with `--all`, `--long`, or by name. */
export const OPTIONAL = [
  // Runs no code of Ottla.
  'behaviours-apache',
  // `kafka-scripts` runs most of these tools against Ottla too.
  'apache-tools',
  // Its default form is a sample of one test in a hundred.
  'apache-tests',
  // `connect` kills workers and the broker too.
  'debezium',
  // `package`, `artifacts` and `scenario` use the same packages.
  'examples',
  // Runs 70 applications at once, which time out on an overloaded machine.
  'turbulence',
  // Downloads another release of Apache Kafka; `npm test` has the same kinds of checks.
  'removed-versions',
  // Each hunt takes minutes.
  'hunt',
  // Needs a Docker engine.
  'docker',
];

/** One suite for each folder with a file `run`, the longest first. */
export function allSuites(isLong: boolean): Suite[] {
  const home = join(repository, 'compat-tests');
  const suite = (name: string, folder: string, args: readonly string[]): Suite => ({
    name,
    command: ['bash', join(home, folder, 'run'), ...args],
  });
  const rank = ({ name }: Suite): number => (LONGEST.includes(name) ? LONGEST.indexOf(name) : LONGEST.length);
  return GROUPS.flatMap((group) => readdirSync(join(home, group)).map((name) => join(group, name)))
    .filter((folder) => existsSync(join(home, folder, 'run')))
    .flatMap((folder) => {
      const name = basename(folder);
      const args = (isLong ? LONG[name] : undefined) ?? [];
      return name === 'behaviours'
        ? ['ottla', 'apache'].map((broker) => suite(`${name}-${broker}`, folder, ['--broker', broker, ...args]))
        : [suite(name, folder, args)];
    })
    .sort((one, other) => rank(one) - rank(other));
}
