/**
 * Runs `ottla hunt` on the programs of subjects.ts and services.ts. A bug must be found within the default five minutes, and a
 * correct program must stay clean. By default, only the hunts of `SHORT` run. `--all` runs a whole search on every program, with one round
 * of runs for correct ones, and `--long` gives those 100 runs. An argument selects the programs whose name matches it. Each report is checked against the logs.
 * `--times` hunts each program with the default flags, a bug up to its first finding, and prints the times and their medians. `--only` chooses kinds of fault, and `--at-once` the number of hunts.
 */
import { deepStrictEqual, match, ok } from 'node:assert';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { shellWord, Slots } from '../../../src/base/index.ts';
import { repository } from '../../support/brokers.ts';
import { Program } from '../../support/program.ts';
import { Tally } from '../../support/tally.ts';
import { logRequestsTo } from './dependency-log.ts';
import { falseLinesOf } from './report-checker.ts';
import { SERVICE_SUBJECTS, stopDatabase } from './services.ts';
import { file, SUBJECTS, type Subject } from './subjects.ts';
import { readRuns } from './witnessed-run.ts';

const { values: options, positionals } = parseArgs({
  options: {
    all: { type: 'boolean', default: false },
    long: { type: 'boolean', default: false },
    times: { type: 'boolean', default: false },
    only: { type: 'string', multiple: true },
    'at-once': { type: 'string' },
  },
  allowPositionals: true,
});

/** A hunt mostly waits. */
const HUNTS_AT_ONCE = Number(options['at-once'] ?? (options.long ? 9 : 4));
/** Up to the long outage. The second round ends with an outage of minutes. */
const RUNS_OF_ROUND = { dependency: 17, service: 16, command: 6 };
const LIMIT_MS = 2 * 3_600_000;

/**
 * The kinds of fault to try, by the start of a subject's name; none means a whole search. Kills, deployments, formats and the registry are tested in
 * test/commands/hunt*.
 */
const SHORT: Readonly<Record<string, readonly string[]>> = {
  'kafkajs 2.2.4, several partitions': [],
  'kafkajs 2.2.4, one partition': ['moving-leaders'],
  'accounts.py, logging': ['dependency-outage'],
};
/** The results of these programs are never late. */
const SHORT_WAIT = ['--wait', '5s'];
const isShort = !options.all && !options.long && !options.times && !options.only && positionals.length === 0;
const kindsOf = (name: string): readonly string[] | undefined =>
  isShort ? Object.entries(SHORT).find(([start]) => name.startsWith(start))?.[1] : (options.only ?? []);

/** Puts the witness in front of the service, or of the command if there is none. */
function witnessed(words: readonly string[]): string[] {
  const witness = [process.execPath, file('witness.mjs')];
  const at = words.indexOf('--app') + 1;
  return at > 0
    ? words.with(at, `${witness.map(shellWord).join(' ')} ${words[at]}`)
    : words.toSpliced(words.indexOf('--') + 1, 0, ...witness);
}

/** Each changes a report so that the checker must refuse it. */
const FORGERIES: readonly (readonly [RegExp, string])[] = [
  [/(?<=offsets? )\d+/g, '999'],
  [/(?<=the application sends ")(?=.*gets a response)/g, 'forged '],
  [/(?<=refuses (?:new ones|connections) for )(?=[^]*works again)/g, '9'],
  [/(?<=^With them, )\d+/gm, '9'],
  [/^Timeline/gm, 'Cause: unknown\n$&'],
];

const MOMENTS = ['the first line that names the record', 'FOUND', 'a pass'] as const;
/** With the load average of the last minute of the hunt. */
const times: {
  readonly name: string;
  readonly moment: (typeof MOMENTS)[number];
  readonly seconds: number;
  readonly load: number;
}[] = [];

/**
 * The time at which the run with the finding first named a missing result. Such lines of other runs do not count, because those results
 * arrived later.
 */
function secondsToLateResult(progress: string, report: string): number | undefined {
  const plan = /^The run had \d+ faults? \((.*)\)\.$/m.exec(report)?.[1];
  const line = progress.split('\n').findLast((each) => each.includes(`, ${plan}: so far `));
  return line === undefined ? undefined : Number(/\d+/.exec(line)?.[0]);
}

async function check({ name, explanation, words, variables }: Subject): Promise<void> {
  const own = mkdtempSync(join(folder, 'hunt-'));
  const log = join(own, 'service.jsonl');
  const progressFile = join(own, 'progress.txt');
  const savedFile = join(own, 'faults.json');
  const given = [...(kindsOf(name) ?? []).map((kind) => `--only=${kind}`), ...witnessed(await words())];
  const env: Record<string, string> = { ...(await variables?.()), SERVICE_LOG: log };
  if (given.includes('--results')) env['RESULTS_COMMAND'] = given[given.indexOf('--results') + 1] as string;
  if (env['RESULTS_URL']) env['DATABASE_URL'] = await logRequestsTo(env['RESULTS_URL'], log);
  const kind = given.includes('--dependency') ? 'dependency' : given.includes('--app') ? 'service' : 'command';
  const runs = options.long ? 100 : RUNS_OF_ROUND[kind];
  const limits =
    explanation === undefined && !options.times && !given.some((word) => word.startsWith('--only'))
      ? ['--runs', String(runs), '--time', '2h']
      : [];
  const flags = ['--contents', file('topics.json'), '--save', savedFile, ...limits, ...(isShort ? SHORT_WAIT : [])];
  const command = [process.execPath, join(repository, 'dist/cli/main.js'), 'hunt', ...flags, ...given];
  const lines: string[] = [];
  /** Until the first line of the report. */
  let seconds = 0;
  const args = ['-c', 'exec "$@" 2> "$0"', progressFile, ...command];
  const hunt = new Program(name, { command: 'sh', args, env }, (line) => {
    if (lines.join('') === '') seconds = Math.round((Date.now() - startMs) / 1_000);
    if (options.times && line.startsWith('  ottla hunt')) void hunt.stop();
    lines.push(line);
  });
  const startMs = Date.now();
  hunt.start();
  const code = await hunt.ended(LIMIT_MS);
  const report = lines.join('\n');
  const progress = readFileSync(progressFile, 'utf8');
  console.log(`${name}:\n${progress}${report}`.replaceAll('\n', '\n    '));
  if (!options.times || explanation === undefined) deepStrictEqual(code, explanation === undefined ? 0 : 3);
  const load = loadavg()[0] as number;
  if (explanation === undefined) times.push({ name, moment: 'a pass', seconds, load });
  else {
    match(report, /^FOUND/m);
    times.push(
      { name, moment: MOMENTS[0], seconds: secondsToLateResult(progress, report) ?? seconds, load },
      { name, moment: 'FOUND', seconds, load },
    );
    match(report, explanation);
  }
  const saved = existsSync(savedFile) ? readFileSync(savedFile, 'utf8') : '';
  const evidence = { runs: readRuns(log), progress, saved };
  deepStrictEqual(falseLinesOf({ ...evidence, report }), []);
  for (const [pattern, replacement] of explanation === undefined ? [] : FORGERIES) {
    const forged = report.replace(pattern, replacement);
    ok(forged === report || falseLinesOf({ ...evidence, report: forged }).length > 0, `the checker accepts ${pattern}`);
  }
}

function printTimes(): void {
  const sorted = times.toSorted((one, other) => one.seconds - other.seconds);
  const groups = MOMENTS.map((moment) => sorted.filter((each) => each.moment === moment));
  for (const { name, moment, seconds, load } of groups.flat())
    console.log(`${seconds} s to ${moment} at load ${load.toFixed(1)}: ${name}`);
  for (const group of groups) {
    const median = group[group.length >> 1];
    if (median !== undefined)
      console.log(`The median of ${group.length} hunts is ${median.seconds} s to ${median.moment}.`);
  }
}

// The services keep their state in the current folder.
const folder = mkdtempSync(join(tmpdir(), 'ottla-hunt-'));
process.chdir(folder);
const tally = new Tally('hunt');
const slots = new Slots(HUNTS_AT_ONCE);
await Promise.all(
  [...SUBJECTS, ...SERVICE_SUBJECTS]
    .filter(({ name }) => new RegExp(positionals[0] ?? '').test(name) && kindsOf(name) !== undefined)
    // The formats repeat bugs, with a chosen kind of fault.
    .filter(({ name }) => !options.times || !name.startsWith('format'))
    .map((subject) => {
      const what = `${subject.name} ${subject.explanation === undefined ? 'stays clean' : 'is found, and its report is true'}`;
      return slots.run(() => tally.check(what, () => check(subject), LIMIT_MS));
    }),
);
if (options.times) printTimes();
await stopDatabase();
rmSync(folder, { recursive: true });
tally.close();
