/** `ottla hunt`: learns what a service writes, searches for faults under which it loses a record, reports that, and shrinks the faults. */
import { withClusterOfFiles } from './search/cluster-of-files.ts';
import { counted, messageOf, printable, systemClock, writeReport } from '../base/index.ts';
import { readFaults } from '../test-kit/index.ts';
import { faultOf, type Fault } from './faults/kinds.ts';
import { SHARE_OF_SEARCH } from './report/coverage.ts';
import { describeProblem } from './report/finding.ts';
import { EXIT_CODES, found, inconclusive, junitOf, textOf, type Result } from './report/result.ts';
import type { HuntOptions, Session } from './results/options.ts';
import type { Baseline } from './results/run.ts';
import { progressMsOf } from './results/standstill.ts';
import type { Problem, Verdict } from './results/verdict.ts';
import { learn } from './search/learning.ts';
import { Search, tryPlan } from './search/search.ts';
import { shrink } from './search/shrinking.ts';
import { QUIET } from './service/pauses.ts';

export { idsNamed } from './faults/kinds.ts';
export type { HuntFlags } from './results/options.ts';
export { dependencyOf } from './service/dependencies.ts';

const now = (): number => systemClock.elapsed();
const print = (text: string): Promise<unknown> =>
  new Promise((written) => process.stdout.write(`\n${text}\n`, written));

/** Resolves to the exit code. */
export async function hunt(options: HuntOptions): Promise<number> {
  const startMs = now();
  const save = (result: Result): void => {
    if (options.junit !== undefined) writeReport(options.junit, junitOf(result, (now() - startMs) / 1_000));
  };
  const say = (text: string): void => {
    const seconds = String(Math.round((now() - startMs) / 1_000));
    process.stderr.write(`ottla: ${seconds.padStart(3)} s  ${printable(text)}\n`);
  };
  try {
    // The report of an earlier hunt must not stand for one that is killed.
    save(inconclusive('The hunt has not ended.'));
  } catch (error) {
    process.stderr.write(`ottla: cannot write ${options.junit}: ${messageOf(error)}\n`);
    return EXIT_CODES.inconclusive;
  }
  const hunted = withClusterOfFiles(options, say).then((all) =>
    huntIn({ options: all, endMs: startMs + options.time, say }),
  );
  const { result, replay } = await hunted.catch((error): Hunted => ({
    result: inconclusive(`The hunt failed: ${messageOf(error)}`),
  }));
  await print(textOf(result));
  save(result);
  if (replay !== undefined) {
    const lines = await replay().catch((error) => [`The replays failed: ${messageOf(error)}`]);
    await print(lines.map(printable).join('\n'));
    save({ ...result, lines: [...result.lines, '', ...lines] });
  }
  return EXIT_CODES[result.outcome];
}

interface Hunted {
  readonly result: Result;
  /** What remains to do after a finding is printed. Resolves to the last lines of the report. */
  readonly replay?: () => Promise<string[]>;
}

/** Why the faults of a file cannot be tried. */
function refusalOf(given: readonly Fault[], { faults, app, dependencies }: HuntOptions): string | undefined {
  if (app === undefined && given.some(({ endsApplication }) => endsApplication))
    return `${faults} has a rule that kills, replaces or freezes the service, which needs --app.`;
  const names = given.flatMap(({ rule }) => ('dependency' in rule ? rule.dependency : []));
  const unknown = names.find((each) => !dependencies.some(({ name }) => name === each));
  return unknown && `${faults} has a rule for the dependency ${unknown}, which no --dependency names.`;
}

async function huntIn(session: Session): Promise<Hunted> {
  const { faults: file } = session.options;
  const given = file === undefined ? undefined : readFaults(file, faultOf).map(faultOf);
  const refusal = given && refusalOf(given, session.options);
  if (refusal !== undefined) return { result: inconclusive(refusal) };
  const baseline = await learn(session);
  if ('outcome' in baseline) return { result: baseline };
  const search = new Search(session, baseline, given);
  const verdict = await search.run();
  if ('outcome' in verdict) return { result: verdict };
  const problem = verdict.problem as Problem;
  const lines = describeProblem(problem, verdict.run, search.baseline);
  if (given !== undefined)
    return { result: found(problem.headline, [...lines, '', `The faults are those of ${file}.`]) };
  return { result: found(problem.headline, lines), replay: () => replay(session, search.baseline, verdict) };
}

/** Returns the lines that stand in for the file if it cannot be written. */
function saveFaults(path: string, faults: readonly Fault[]): string[] | undefined {
  const json = `[\n${faults.map(({ rule }) => `  ${JSON.stringify(rule)}`).join(',\n')}\n]\n`;
  try {
    return void writeReport(path, json);
  } catch (error) {
    return [`${path} cannot be written: ${messageOf(error)}`, ...json.split('\n')];
  }
}

async function replay(search: Session, baseline: Baseline, first: Verdict): Promise<string[]> {
  const { save, replay: commandLine, time } = search.options;
  // The finding is printed by now, so the replays of a late one can take their whole share of the time.
  const session = { ...search, endMs: Math.max(search.endMs, now() + time * (1 - SHARE_OF_SEARCH)) };
  const all = first.run.faults;
  if (saveFaults(save, all) === undefined)
    session.say(`the faults are in ${save}. Replays now look for fewer; Ctrl-C skips that`);
  const hasTimeFor = (runs: number, { run }: Verdict): boolean => {
    const idleMs = run.startMs + run.durationMs - Math.max(progressMsOf(run.history), run.commandStartMs);
    // A replay waits less at its end.
    return now() + runs * (run.durationMs - Math.max(idleMs - QUIET.partial, 0)) < session.endMs;
  };
  const run = async (faults: readonly Fault[]): Promise<Verdict | undefined> => {
    const verdict = await tryPlan(
      session,
      baseline,
      { name: 'replay', faults, isReplay: true },
      `replay of ${counted(faults.length, 'rule')}`,
    );
    return verdict.run.ending === 'late' ? undefined : verdict;
  };
  const { faults, isSmallest, runs, failures } = await shrink(first, { run, hasTimeFor });
  const replays =
    runs === 0 ? 'No time was left to replay them.' : `They reproduce it in ${failures} of ${counted(runs, 'replay')}.`;
  const needed = faults.length === all.length ? `${all.length}` : `${faults.length} of the ${all.length}`;
  const offer =
    failures > 0
      ? [`They are saved in ${save}. As a regression test:`, `  ${commandLine}`]
      : [`They are saved in ${save}. No replay has shown the problem again, so they are no regression test.`];
  return [
    `Faults: ${needed} in the run with ${first.run.plan.name}. ${replays}`,
    ...(faults.length < all.length ? faults.map(({ rule }) => `  ${JSON.stringify(rule)}`) : []),
    ...(isSmallest ? [] : ['Fewer may be enough; a longer --time would tell.']),
    ...(saveFaults(save, faults) ?? offer),
  ];
}
