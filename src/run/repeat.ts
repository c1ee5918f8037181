/** `ottla run --repeat` */
import { diskFileSystem, PrivateFolder, readFileIfThere } from '../base/index.ts';
import { MAX_TURBULENCE_SEED, type StartOptions } from '../settings/index.ts';
import { FurtherRuns } from './further-runs.ts';
import { commandOfCell } from './matrix.ts';

const say = (text: string): void => void process.stderr.write(`ottla: ${text}\n`);

/** Runs this command again and again, with consecutive seeds. Exits with the code of the first run that fails. */
export async function repeatRuns(
  { turbulence, cell, countsFolder }: StartOptions,
  times: number,
  words: readonly string[],
): Promise<void> {
  const runs = new FurtherRuns(words, countsFolder);
  const folder = PrivateFolder.temporary().create().path;
  const withFindings: string[] = [];
  for (let i = 0; i < times; i++) {
    const seed = turbulence === undefined ? undefined : (turbulence + i) % (MAX_TURBULENCE_SEED + 1);
    const name = `run ${i + 1} of ${times}${seed === undefined ? '' : ` with --turbulence ${seed}`}`;
    say(name);
    const kindsFile = `${folder}/${i}`;
    const ofSeed = seed === undefined ? [] : ['--turbulence', String(seed)];
    const code = await runs.run(['--repeat=1', `--finding-kinds-file=${kindsFile}`, ...ofSeed]);
    const kinds = readFileIfThere(diskFileSystem, kindsFile)?.toString();
    if (kinds) withFindings.push(`${name}: ${kinds}`);
    if (code === 0) continue;
    const { received } = runs;
    say(`${name} ${received === undefined ? `failed with the exit code ${code}` : `was ended by ${received}`}`);
    const command = cell
      ? commandOfCell(runs, cell.values, seed, ['repeat'])
      : runs.commandLine(['repeat', 'turbulence'], ofSeed);
    if (received === undefined) say(`to repeat it: ${command}`);
    process.exit(code);
  }
  if (withFindings.length === 0) say(`all ${times} runs passed`);
  else say(`all ${times} runs passed, but ${withFindings.length} had findings; --fail-on-findings stops at the first:`);
  for (const line of withFindings) say(`  ${line}`);
  process.exit(0);
}
