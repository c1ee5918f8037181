/** `ottla run --repeat` */
import { MAX_TURBULENCE_SEED } from '../settings/index.ts';
import type { ChildRuns, RunRequest, RunResult } from './child-runs.ts';
import { commandLineOf, type TypedFlag } from './command-line.ts';

/** A run that may happen several times. */
export interface RepeatedRun extends RunRequest {
  readonly times: number;
  readonly typedFlags: readonly TypedFlag[];
}

const say = (text: string): void => void process.stderr.write(`ottla: ${text}\n`);

/** Runs the command with consecutive seeds, and ends with the first run that fails. */
export async function repeatRun(
  runs: ChildRuns,
  { times, typedFlags, ...request }: RepeatedRun,
): Promise<Omit<RunResult, 'findingKinds'>> {
  if (times === 1) return runs.run(request);
  const { flags, words, cell } = request;
  const notes: string[] = [];
  const withFindings: string[] = [];
  for (let i = 0; i < times; i++) {
    const seed = flags.turbulence === undefined ? undefined : (flags.turbulence + i) % (MAX_TURBULENCE_SEED + 1);
    const name = `run ${i + 1} of ${times}${seed === undefined ? '' : ` with --turbulence ${seed}`}`;
    say(name);
    const result = await runs.run({ ...request, flags: { ...flags, ...(seed !== undefined && { turbulence: seed }) } });
    const { code, findingKinds } = result;
    notes.push(...result.notes.filter((note) => !notes.includes(note)));
    if (findingKinds.length > 0) withFindings.push(`${name}: ${findingKinds.join(', ')}`);
    if (code === 0) continue;
    const { received } = runs;
    say(`${name} ${received === undefined ? `failed with the exit code ${code}` : `was ended by ${received}`}`);
    const onceFlags = typedFlags.filter((flag) => flag.name !== 'repeat');
    if (received === undefined) say(`to repeat it: ${commandLineOf(onceFlags, { words, cell, seed })}`);
    return { code, notes };
  }
  if (withFindings.length === 0) say(`all ${times} runs passed`);
  else say(`all ${times} runs passed, but ${withFindings.length} had findings; --fail-on-findings stops at the first:`);
  for (const line of withFindings) say(`  ${line}`);
  return { code: 0, notes };
}
