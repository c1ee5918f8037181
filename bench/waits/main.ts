/** Main program of `bench/run --waits`: how long users wait for starts and requests, in alternating builds of Ottla. */
import { loadavg } from 'node:os';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { repository } from '../../compat-tests/support/brokers.ts';
import { releasedOttla } from '../../compat-tests/support/toolchain.ts';
import { median } from '../slope.ts';
import { largeRecords, stalls, steady } from './stalls.ts';
import { commandStart, crashRecovery, firstBrokerInJest, firstBrokerInNode, manyPartitions } from './starts.ts';
import { APACHE, type Figures, type Workload } from './workload.ts';

const WORKLOADS: Readonly<Record<string, Workload>> = {
  node: firstBrokerInNode,
  jest: firstBrokerInJest,
  start: commandStart,
  partitions: manyPartitions,
  recovery: crashRecovery,
  stalls,
  steady,
  large: largeRecords,
};

const { values: options } = parseArgs({
  options: {
    commit: { type: 'string', multiple: true, default: [] },
    checkout: { type: 'string', multiple: true, default: [] },
    apache: { type: 'boolean', default: false },
    rounds: { type: 'string' },
    only: { type: 'string', default: Object.keys(WORKLOADS).join() },
  },
});
// Node would read these certificates at each start, which takes longer than the start of a broker.
delete process.env['NODE_EXTRA_CA_CERTS'];

const builds = new Map([['ottla', repository]]);
for (const commit of options.commit) builds.set(commit, resolve(await releasedOttla(commit), '../../..'));
for (const checkout of options.checkout) builds.set(checkout, resolve(checkout));
if (options.apache) builds.set(APACHE, APACHE);
const others = [...builds.keys()].slice(1).map((name) => ` ${name} | ratio |`);
console.log(
  `| workload | metric | ottla |${others.join('')}\n| --- | --- | --: |${' --: | --: |'.repeat(others.length)}`,
);

for (const name of options.only.split(',')) {
  const workload = WORKLOADS[name];
  if (workload === undefined) throw new Error(`no workload ${name}; there are ${Object.keys(WORKLOADS).join(', ')}`);
  if (options.apache && workload.runsOnApache !== true) throw new Error(`${name} does not run on ${APACHE}`);
  const runs = [];
  for (const checkout of builds.values()) runs.push({ ...(await workload.prepare(checkout)), rounds: [] as Figures[] });
  for (let round = 0; round < Number(options.rounds ?? workload.rounds); round++)
    // The build that runs first tends to have the slowest request, so the order alternates.
    for (const run of round % 2 === 0 ? runs : runs.toReversed()) run.rounds.push(await run.measure());
  for (const run of runs) await run.dispose?.();
  for (const metric of Object.keys(runs[0]?.rounds[0] ?? {})) {
    const [ours = [], ...theirs] = runs.map(({ rounds }) => rounds.map((figures) => figures[metric] ?? NaN));
    const cells = theirs.map(
      (each) => ` ${spread(each)} | ${each.some(Number.isNaN) ? '' : ratio(ours, each).toFixed(2)} |`,
    );
    console.log(`| ${workload.title} | ${metric} | ${spread(ours)} |${cells.join('')}`);
  }
}
console.log(
  `\nMedians and ranges; a ratio is the median of those of the rounds. Node ${process.versions.node}, load average ${loadavg()[0]?.toFixed(1)}.`,
);
process.exit();

/** Compares within each round. The machine has fast and slow phases, and two medians can fall into different ones. */
function ratio(ours: readonly number[], theirs: readonly number[]): number {
  return median(ours.map((figure, round) => figure / (theirs[round] ?? NaN)));
}

function spread(figures: readonly number[]): string {
  if (figures.some(Number.isNaN)) return '';
  return `${median(figures).toFixed(0)} (${Math.min(...figures).toFixed(0)}–${Math.max(...figures).toFixed(0)})`;
}
