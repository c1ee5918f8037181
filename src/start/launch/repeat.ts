/** `ottla run --repeat`: each run is a process of its own, so that it leaves nothing to the next one. */
import { constants } from 'node:os';
import { diskFileSystem, readFileIfThere, shellWord } from '../../base/index.ts';
import { MAX_TURBULENCE_SEED, type StartOptions } from '../settings/index.ts';
import { temporaryFolder, UserCommand } from '../process/index.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;

const say = (text: string): void => void process.stderr.write(`ottla: ${text}\n`);

/** @param given the words between `ottla` and `--` */
function commandOfRun(given: readonly string[], seed: number | undefined, words: readonly string[]): string {
  const kept = given.filter(
    (word, at) =>
      !/^--(repeat|turbulence)(=|$)/.test(word) &&
      (word.startsWith('-') || !/^--(repeat|turbulence)$/.test(given[at - 1] ?? '')),
  );
  const ofSeed = seed === undefined ? [] : ['--turbulence', String(seed)];
  // A package manager has put the command on the path only for this run.
  const program = /\bottla\b/.test(process.env['npm_lifecycle_script'] ?? '')
    ? ['npx', '--no-install', 'ottla']
    : ['ottla'];
  return [...program, ...kept, ...ofSeed, '--', ...words].map(shellWord).join(' ');
}

/** Runs this command again and again, with consecutive seeds. Exits with the code of the first run that fails. */
export async function repeatRuns({ turbulence }: StartOptions, times: number, words: readonly string[]): Promise<void> {
  const own = process.argv.slice(1, -words.length - 1);
  let run: UserCommand | undefined;
  let received: NodeJS.Signals | undefined;
  for (const signal of SIGNALS) process.on(signal, () => run?.signal((received = signal)));
  if (process.platform !== 'win32') process.on('SIGUSR2', () => run?.signal('SIGUSR2'));
  const folder = temporaryFolder();
  diskFileSystem.makeDirectory(folder);
  const withFindings: string[] = [];
  for (let i = 0; i < times; i++) {
    const seed = turbulence === undefined ? undefined : (turbulence + i) % (MAX_TURBULENCE_SEED + 1);
    const name = `run ${i + 1} of ${times}${seed === undefined ? '' : ` with --turbulence ${seed}`}`;
    say(name);
    // Of two equal flags, the later one counts.
    const kindsFile = `${folder}/${i}`;
    const flags = [
      '--repeat=1',
      `--finding-kinds-file=${kindsFile}`,
      ...(seed === undefined ? [] : [`--turbulence=${seed}`]),
    ];
    run = new UserCommand([process.execPath, ...process.execArgv, ...own, ...flags, '--', ...words], process.env);
    const code = await run.ended;
    const kinds = readFileIfThere(diskFileSystem, kindsFile)?.toString();
    if (kinds) withFindings.push(`${name}: ${kinds}`);
    if (code === 0 && received === undefined) continue;
    say(`${name} ${received === undefined ? `failed with the exit code ${code}` : `was ended by ${received}`}`);
    if (received === undefined) say(`to repeat it: ${commandOfRun(own.slice(1), seed, words)}`);
    process.exit(code === 0 && received !== undefined ? 128 + constants.signals[received] : code);
  }
  if (withFindings.length === 0) say(`all ${times} runs passed`);
  else say(`all ${times} runs passed, but ${withFindings.length} had findings; --fail-on-findings stops at the first:`);
  for (const line of withFindings) say(`  ${line}`);
  process.exit(0);
}
