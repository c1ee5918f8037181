/**
 * Runs the compat suites, several at a time, because most of them wait half of the time.
 *   compat-tests/run                       runs all suites but `docker` and `debezium`
 *   compat-tests/run robustness crash      runs some suites; `--list` prints the names of all
 *   compat-tests/run --long [SUITE..]      runs all suites, or some, in their long forms
 *   compat-tests/run --record [SUITE..]    records the results of Apache Kafka anew, with which some suites compare
 *   compat-tests/run --prepare             only downloads and compiles what the suites need
 * COMPAT_AT_ONCE fixes the number of suites that run at a time, COMPAT_SUITE_SECONDS the time limit for each.
 * The output of each suite is in compat-tests/.cache/logs. The last line is "N passed, N failed". The exit code is 0 if none failed.
 * No suite runs twice. races.ts lists the single checks that may; their first failure is printed as UNSTEADY.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { delimiter, join } from 'node:path';
import { parseArgs } from 'node:util';
import { repository } from '../support/brokers.ts';
import { hideExtraCertificates } from '../support/extra-certificates.ts';
import { LIGHT_JVM, lightJava } from './light-java.ts';
import { prepare } from './prepare.ts';
import { runSuites } from './run-suites.ts';
import { allSuites, ONLY_LONG } from './suites.ts';

/** More suites would need more memory than a small machine has. */
const MAX_AT_ONCE = 6;

const { values: options, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    record: { type: 'boolean', default: false },
    long: { type: 'boolean', default: false },
    list: { type: 'boolean', default: false },
    prepare: { type: 'boolean', default: false },
  },
});

const suites = allSuites(options.record ? 'record' : options.long ? 'long' : 'short');
const known = suites.map(({ name }) => name).sort();
const unknown = names.find((name) => !known.includes(name));
if (unknown !== undefined) refuse(`unknown suite ${unknown}; the suites are: ${known.join(' ')}`);
if (options.list) {
  console.log(known.join('\n'));
  process.exit();
}
const atOnce = {
  min: setting('COMPAT_AT_ONCE', Math.min(availableParallelism(), MAX_AT_ONCE)),
  max: setting('COMPAT_AT_ONCE', MAX_AT_ONCE),
};
const limitMs = setting('COMPAT_SUITE_SECONDS', options.long ? 7_200 : 1_500) * 1000;

if (isBuildOld() && spawnSync('npm', ['run', '--silent', 'build'], { stdio: 'inherit' }).status !== 0) {
  console.log('npm run build failed\n0 passed, 1 failed');
  process.exit(1);
}
process.env['MAVEN_OPTS'] ??= LIGHT_JVM.join(' ');
// The Go compiler and esbuild need less CPU time if they collect garbage less often.
process.env['GOGC'] ??= '400';
if (options.prepare || (names.length === 0 && !options.record)) await prepare(options.long);
if (options.prepare) process.exit();
hideExtraCertificates();
await lightJava().then(
  (folder) => (process.env['PATH'] = `${folder}${delimiter}${process.env['PATH']}`),
  (error: unknown) => console.log(`Java runs with its default options: ${String(error).slice(0, 300)}`),
);

const isChosen = (name: string): boolean =>
  names.length > 0 ? names.includes(name) : options.long || !ONLY_LONG.includes(name);
const { passed, failed } = await runSuites(
  suites.filter(({ name }) => isChosen(name)),
  {
    logs: join(repository, 'compat-tests/.cache/logs'),
    atOnce,
    limitMs,
    times: process.env['OTTLA_TEST_TIMES'],
    print: console.log,
  },
);
process.exit(failed === 0 && passed > 0 ? 0 : 1);

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

function setting(variable: string, usual: number): number {
  const value = Number(process.env[variable] ?? usual);
  return Number.isInteger(value) && value > 0 ? value : refuse(`${variable} must be a whole number above 0`);
}

function isBuildOld(): boolean {
  const changedMs = (path: string): number => statSync(join(repository, path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const builtMs = changedMs('dist/cli/main.js');
  const sources = readdirSync(join(repository, 'src'), { recursive: true, encoding: 'utf8' });
  return sources.some((path) => changedMs(join('src', path)) > builtMs);
}
