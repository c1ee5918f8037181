/**
 * Runs `ottla hunt` on the programs of subjects.ts and services.ts. A bug must be found and explained within the default five minutes, and a
 * correct program must stay clean. By default, only the hunts of `SHORT` run. `--all` runs a whole search on every program, with one round
 * of runs for correct ones, and `--long` gives those 100 runs. An argument selects the programs whose name matches it. Each report is checked against the logs.
 */
import { deepStrictEqual, match, ok } from 'node:assert';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { shellWord, Slots } from '../../../src/base/index.ts';
import { repository } from '../../support/brokers.ts';
import { Program } from '../../support/program.ts';
import { Tally } from '../../support/tally.ts';
import { falseLinesOf } from './report-checker.ts';
import { SERVICE_SUBJECTS, stopDatabase } from './services.ts';
import { file, SUBJECTS, type Subject } from './subjects.ts';

const { values: options, positionals } = parseArgs({
  options: { all: { type: 'boolean', default: false }, long: { type: 'boolean', default: false } },
  allowPositionals: true,
});

/** A hunt mostly waits. */
const HUNTS_AT_ONCE = options.long ? 9 : 4;
/** Up to the long outage. The second round ends with an outage of minutes. */
const RUNS_OF_ROUND = { dependency: 16, service: 16, command: 6 };
const LIMIT_MS = 2 * 3_600_000;

/**
 * The kinds of fault to try, by the start of a subject's name; none means a whole search. Kills, deployments and formats are tested in
 * test/commands/hunt*.
 */
const SHORT: Readonly<Record<string, readonly string[]>> = {
  'kafkajs 2.2.4, several partitions': [],
  'kafkajs 2.2.4, one partition': ['moving-leaders'],
  'accounts.py, logging': ['dependency-outage'],
  'bills.py, skipping': ['registry'],
};
const isShort = !options.all && !options.long && positionals.length === 0;
const kindsOf = (name: string): readonly string[] | undefined =>
  isShort ? Object.entries(SHORT).find(([start]) => name.startsWith(start))?.[1] : [];

/** Puts the witness in front of the service, or of the command if there is none. */
function witnessed(words: readonly string[]): string[] {
  const witness = [process.execPath, file('witness.mjs')];
  const at = words.indexOf('--app') + 1;
  return at > 0
    ? words.with(at, `${witness.map(shellWord).join(' ')} ${words[at]}`)
    : words.toSpliced(words.indexOf('--') + 1, 0, ...witness);
}

async function check({ name, explanation, words, variables }: Subject): Promise<void> {
  const given = [...(kindsOf(name) ?? []).map((kind) => `--only=${kind}`), ...witnessed(await words())];
  const log = join(mkdtempSync(join(folder, 'log-')), 'service.jsonl');
  const own = await variables?.();
  const results = given.includes('--results') ? given[given.indexOf('--results') + 1] : undefined;
  // The witness has the variables of the service, which lead to the relay.
  const RESULTS_COMMAND = results && `DATABASE_URL=${shellWord(own?.['DATABASE_URL'] ?? '')}; ${results}`;
  const env = { ...own, SERVICE_LOG: log, ...(RESULTS_COMMAND && { RESULTS_COMMAND }) };
  const kind = given.includes('--dependency') ? 'dependency' : given.includes('--app') ? 'service' : 'command';
  const runs = options.long ? 100 : RUNS_OF_ROUND[kind];
  const limits =
    explanation === undefined && !given.some((word) => word.startsWith('--only'))
      ? ['--runs', String(runs), '--time', '2h']
      : [];
  const args = [join(repository, 'dist/cli/main.js'), 'hunt', '--contents', file('topics.json'), ...limits, ...given];
  const report: string[] = [];
  let reportMs: number | undefined;
  const hunt = new Program(name, { command: process.execPath, args, env }, (line) => {
    reportMs ??= Date.now();
    report.push(line);
  });
  const startMs = Date.now();
  hunt.start();
  const code = await hunt.ended(LIMIT_MS);
  console.log(`${name}, after ${Math.round(((reportMs ?? Date.now()) - startMs) / 1_000)} s:${report.join('\n    ')}`);
  deepStrictEqual(code, explanation === undefined ? 0 : 3);
  if (explanation === undefined) return;
  match(report.join('\n'), explanation);
  deepStrictEqual(falseLinesOf(report.join('\n'), log), []);
  // The checker must notice other offsets.
  const forged = report.join('\n').replace(/(?<=offsets? )\d+/g, '999');
  ok(forged === report.join('\n') || falseLinesOf(forged, log).length > 0, 'the checker accepts a forged report');
}

// The hunts save their faults, and Kafka Streams its state, in the current folder.
const folder = mkdtempSync(join(tmpdir(), 'ottla-hunt-'));
process.chdir(folder);
const tally = new Tally('hunt');
const slots = new Slots(HUNTS_AT_ONCE);
await Promise.all(
  [...SUBJECTS, ...SERVICE_SUBJECTS]
    .filter(({ name }) => new RegExp(positionals[0] ?? '').test(name) && kindsOf(name) !== undefined)
    .map((subject) => {
      const what = `${subject.name} ${subject.explanation === undefined ? 'stays clean' : 'is exposed and explained'}`;
      return slots.run(() => tally.check(what, () => check(subject), LIMIT_MS));
    }),
);
await stopDatabase();
rmSync(folder, { recursive: true });
tally.close();
