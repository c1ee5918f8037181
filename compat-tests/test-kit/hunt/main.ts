/**
 * Runs `ottla hunt` on each program of subjects.ts and services.ts. A bug must be found and explained within the default five minutes, and a correct
 * program must stay clean. Those get one round of runs, and 100 runs with `--long`. An argument selects the programs with that text
 * in their name.
 */
import { deepStrictEqual, match } from 'node:assert';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Slots } from '../../../src/base/index.ts';
import { repository } from '../../support/brokers.ts';
import { Program } from '../../support/program.ts';
import { Tally } from '../../support/tally.ts';
import { SERVICE_SUBJECTS, stopDatabase } from './services.ts';
import { file, SUBJECTS, type Subject } from './subjects.ts';

const { values: options, positionals } = parseArgs({
  options: { long: { type: 'boolean', default: false } },
  allowPositionals: true,
});

/** A hunt mostly waits. */
const HUNTS_AT_ONCE = options.long ? 9 : 4;
/** Up to the long outage. The second round ends with an outage of minutes. */
const RUNS_OF_ROUND = { dependency: 16, service: 16, command: 6 };
const LIMIT_MS = 2 * 3_600_000;

async function check({ name, explanation, words, variables }: Subject): Promise<void> {
  const given = await words();
  const kind = given.includes('--dependency') ? 'dependency' : given.includes('--app') ? 'service' : 'command';
  const runs = options.long ? 100 : RUNS_OF_ROUND[kind];
  const limits = explanation === undefined && !given.includes('--only') ? ['--runs', String(runs), '--time', '2h'] : [];
  const args = [join(repository, 'dist/cli/main.js'), 'hunt', '--contents', file('topics.json'), ...limits, ...given];
  const report: string[] = [];
  const hunt = new Program(name, { command: process.execPath, args, env: { ...(await variables?.()) } }, (line) =>
    report.push(line),
  );
  const startMs = Date.now();
  hunt.start();
  const code = await hunt.ended(LIMIT_MS);
  console.log(`${name}, after ${Math.round((Date.now() - startMs) / 1_000)} s:${report.join('\n    ')}`);
  deepStrictEqual(code, explanation === undefined ? 0 : 3);
  if (explanation !== undefined) match(report.join('\n'), explanation);
}

// The hunts save their faults, and Kafka Streams its state, in the current folder.
const folder = mkdtempSync(join(tmpdir(), 'ottla-hunt-'));
process.chdir(folder);
const tally = new Tally('hunt');
const slots = new Slots(HUNTS_AT_ONCE);
await Promise.all(
  [...SUBJECTS, ...SERVICE_SUBJECTS]
    .filter(({ name }) => name.includes(positionals[0] ?? ''))
    .map((subject) => {
      const what = `${subject.name} ${subject.explanation === undefined ? 'stays clean' : 'is exposed and explained'}`;
      return slots.run(() => tally.check(what, () => check(subject), LIMIT_MS));
    }),
);
await stopDatabase();
rmSync(folder, { recursive: true });
tally.close();
