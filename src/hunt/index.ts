/** `ottla hunt`: learns what a service writes, searches for faults under which it loses a record, reports that, and shrinks the faults. */
import { withClusterOfFiles } from './search/cluster-of-files.ts';
import { counted, messageOf, printable, systemClock, writeNamedFile } from '../base/index.ts';
import { readFaults } from '../test-kit/index.ts';
import { faultOf, type Fault } from './faults/kinds.ts';
import { SHARE_OF_SEARCH } from './report/coverage.ts';
import { describeProblem } from './report/finding.ts';
import { describeReplays, rulesOf } from './report/replays.ts';
import { EXIT_CODES, found, inconclusive, junitOf, textOf, type Result } from './report/result.ts';
import type { HuntOptions, Session } from './results/options.ts';
import type { Baseline } from './results/run.ts';
import type { Problem, Verdict } from './results/verdict.ts';
import { learn } from './search/learning.ts';
import { Search, tryPlan } from './search/search.ts';
import { shrink } from './search/shrinking.ts';
import { PARTITIONS } from './service/input-order.ts';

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
    if (options.junit !== undefined) writeNamedFile(options.junit, junitOf(result, (now() - startMs) / 1_000));
  };
  const say = (text: string): void => {
    const seconds = String(Math.round((now() - startMs) / 1_000));
    process.stderr.write(`ottla: ${seconds.padStart(3)} s  ${printable(text)}\n`);
  };
  try {
    // The report of an earlier hunt must not remain if this one is killed.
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
  /** The work that remains after a finding is printed. Resolves to the last lines of the report. */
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
  if ('needsOnePartition' in baseline) {
    session.say(`${baseline.needsOnePartition}, so the hunt starts again with --config ${PARTITIONS}=1`);
    const config = new Map(session.options.config).set(PARTITIONS, '1');
    return huntIn({ ...session, options: { ...session.options, config } });
  }
  const search = new Search(session, baseline, given);
  const verdict = await search.run();
  if ('outcome' in verdict) return { result: verdict };
  const problem = verdict.problem as Problem;
  const lines = describeProblem(problem, verdict.run, search.baseline);
  const { options } = session;
  if (file !== undefined) {
    const ofFile = [`The run had these faults of ${file}:`, ...rulesOf(verdict.run.faults)];
    return {
      result: found(problem.headline, [...lines, '', ...ofFile, 'To repeat it:', `  ${options.commandLine(file)}`]),
    };
  }
  const { plan, faults } = verdict.run;
  const ofRun = `The run had ${counted(faults.length, 'fault')} (${plan.name}).`;
  const result = found(problem.headline, [...lines, '', ofRun, ...saveFaults(options, faults)]);
  return faults.length > 1 ? { result, replay: () => replay(session, search.baseline, verdict) } : { result };
}

/** Returns the lines with the command that repeats them. If the file cannot be written, they also have its content. */
function saveFaults({ save, commandLine }: HuntOptions, faults: readonly Fault[], alwaysFail = false): string[] {
  const json = `[\n${rulesOf(faults).join(',\n')}\n]\n`;
  const command = `  ${commandLine(save)}`;
  try {
    writeNamedFile(save, json);
    return [
      `The faults are saved in ${save}. To repeat them${alwaysFail ? ', also as a regression test' : ''}:`,
      command,
    ];
  } catch (error) {
    const lines = json.trimEnd().split('\n');
    return [
      `${save} cannot be written: ${messageOf(error)}`,
      ...lines,
      'To repeat the faults, save them there, and run:',
      command,
    ];
  }
}

async function replay(search: Session, baseline: Baseline, first: Verdict): Promise<string[]> {
  const { options, say } = search;
  // The finding is printed by now, so the replays of a late one can take their whole share of the time.
  const session = { ...search, endMs: Math.max(search.endMs, now() + options.time * (1 - SHARE_OF_SEARCH)) };
  say('Replays now look for fewer faults; Ctrl-C skips that');
  const hasTimeFor = (runs: number, { run }: Verdict): boolean => now() + runs * run.durationMs < session.endMs;
  const run = async (faults: readonly Fault[]): Promise<Verdict | undefined> => {
    const verdict = await tryPlan(
      session,
      baseline,
      { name: 'replay', faults },
      `replay of ${counted(faults.length, 'rule')}`,
    );
    return verdict.run.ending === 'out of time' ? undefined : verdict;
  };
  const shrunk = await shrink(first, { run, hasTimeFor });
  const alwaysFail = shrunk.runs > 0 && shrunk.failures === shrunk.runs;
  return [...describeReplays(shrunk, first.run.faults.length), ...saveFaults(options, shrunk.faults, alwaysFail)];
}
