/** Main program of bench/run. */
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { format } from 'oxfmt';
import { Broker, FOLDER } from '../../compat-tests/support/brokers.ts';
import { hideExtraCertificates } from '../../compat-tests/support/extra-certificates.ts';
import { compiledGo, releasedOttla } from '../../compat-tests/support/toolchain.ts';
import { MeasuredBroker } from '../measured-broker.ts';
import { worse, type Table } from './noise.ts';
import { measureRounds, type System } from './rounds.ts';
import { figuresTable, worseTable } from './tables.ts';
import { WORKLOADS } from './workloads.ts';

const BASELINE = 'bench/baseline.json';
const OURS = 'ottla';
const REFERENCE = 'apache-kafka';
/** Measuring the delay of the event loop uses about 1 % of a core, so that broker gives no other results. */
const WATCHED = 'ottla-watched';

hideExtraCertificates();
const { values: options } = parseArgs({
  options: {
    system: { type: 'string', multiple: true, default: [] },
    commit: { type: 'string', multiple: true, default: [] },
    kfake: { type: 'boolean', default: false },
    'loop-delay': { type: 'boolean', default: false },
    rounds: { type: 'string', default: '3' },
    only: { type: 'string', default: '' },
    save: { type: 'boolean', default: false },
    smoke: { type: 'boolean', default: false },
  },
});
const rounds = options.smoke ? 1 : Number(options.rounds);
const only = new RegExp(options.smoke ? 'end-to-end' : options.only.replaceAll(',', '|'));

const byCommand = (name: string, ...command: readonly string[]): System => ({
  name,
  start: () => Broker.startOther(command.map((word) => word.replaceAll('{dir}', FOLDER))),
});
const WHERE = ['--port', '{port}', '--data-dir', '{dir}/data'];
const ottla = (name: string, node: string, main = resolve('dist/cli/main.js')): System =>
  byCommand(name, node, main, 'start', '--host', 'localhost', ...WHERE);

const compared: System[] = [ottla(OURS, process.execPath)];
if (!options.smoke) compared.unshift({ name: REFERENCE, start: () => Broker.start('apache') });
if (options.kfake) compared.push(byCommand('kfake', await compiledGo(resolve('bench/go'), 'kfake'), '{port}'));
for (const commit of options.commit) compared.push(ottla(commit, process.execPath, await releasedOttla(commit)));
for (const system of options.system) {
  const at = system.indexOf('=');
  compared.push(byCommand(system.slice(0, at), ...system.slice(at + 1).split(/ +/)));
}
const watched =
  options['loop-delay'] || options.smoke ? [{ name: WATCHED, start: () => MeasuredBroker.start({}) }] : [];

const loadBefore = loadavg()[0] ?? NaN;
const workloads = WORKLOADS.filter(({ name }) => only.test(name));
const passes = options.smoke ? (['fresh'] as const) : (['fresh', 'warm'] as const);
const results = await measureRounds([...compared, ...watched], workloads, passes, rounds);
const table: Table = {
  date: new Date().toISOString().slice(0, 10),
  node: process.versions.node,
  cores: availableParallelism(),
  rounds,
  load: [loadBefore, loadavg()[0] ?? NaN],
  results,
};
console.log(
  `${table.date}, Node ${table.node}, ${table.cores} cores, medians and ranges of ${rounds} rounds, load average ` +
    `${table.load.map((each) => each.toFixed(1)).join(' before and ')} after:\n`,
);
console.log(
  figuresTable(
    results,
    compared.map(({ name }) => name),
  ),
);
const delays = results.filter(({ metric }) => metric.startsWith('loop delay'));
if (delays.length > 0) console.log(`\nUpper bounds of the event loop's delay:\n\n${figuresTable(delays, [WATCHED])}`);
if (!options.smoke) console.log(`\n${comparisonWithBaseline()}`);
if (options.save) writeFileSync(BASELINE, (await format(BASELINE, JSON.stringify(table), { printWidth: 120 })).code);
process.exit();

function comparisonWithBaseline(): string {
  const before = JSON.parse(readFileSync(BASELINE, 'utf8')) as Table;
  if (before.rounds < 2 || table.rounds < 2)
    return `No comparison with ${BASELINE}: it needs more than one round to estimate the noise.`;
  const found = worse(before.results, results, { ours: OURS, reference: REFERENCE });
  const baseline = `the table of ${before.date} (Node ${before.node}, ${before.rounds} rounds)`;
  if (found.length === 0) return `No metric is worse than in ${baseline} by more than the noise.`;
  return `Worse than in ${baseline}, as ratios to ${REFERENCE}:\n\n${worseTable(found)}`;
}
