/** Runs this `ottla run` again, each time in a process of its own, so that a run leaves nothing to the next one. */
import { constants } from 'node:os';
import { shellWord } from '../base/index.ts';
import { UserCommand } from '../process/index.ts';
import { withHiddenArguments, withHiddenSecrets } from '../settings/index.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;

export class FurtherRuns {
  /** The signal that this process has passed on. No further run may begin. */
  received: NodeJS.Signals | undefined;
  readonly #words: readonly string[];
  /** The script, and the words up to `--`. */
  readonly #own: readonly string[];
  #run: UserCommand | undefined;

  /** @param words the command of the user */
  constructor(words: readonly string[], countsFolder: string | undefined) {
    this.#words = words;
    const ofCoverage = countsFolder === undefined ? [] : [`--counts-folder=${countsFolder}`];
    this.#own = [...process.argv.slice(1, -words.length - 1), ...ofCoverage];
    for (const signal of SIGNALS) process.on(signal, () => this.#run?.signal((this.received = signal)));
    if (process.platform !== 'win32') process.on('SIGUSR2', () => this.#run?.signal('SIGUSR2'));
  }

  /** Resolves to the exit code, which is not 0 after a signal. @param flags take the place of equal ones, and include a hidden one */
  async run(flags: readonly string[]): Promise<number> {
    const words = [process.execPath, ...process.execArgv, ...this.#own, ...flags, '--', ...this.#words];
    const code = await (this.#run = new UserCommand(words, process.env)).ended;
    return code === 0 && this.received !== undefined ? 128 + constants.signals[this.received] : code;
  }

  /** The command line for a user. @param dropped names of flags with at most one value */
  commandLine(dropped: readonly string[], added: readonly string[]): string {
    const isDropped = (flag = ''): boolean =>
      [...dropped, 'cell', 'counts-folder'].includes(/^--(.*)/s.exec(flag)?.[1] ?? '');
    const given = withHiddenSecrets(this.#own.slice(1));
    const kept = given.filter((word, at) => !isDropped(word.startsWith('-') ? word.split('=')[0] : given[at - 1]));
    // A package manager has put the command on the path only for this run.
    const program = /\bottla\b/.test(process.env['npm_lifecycle_script'] ?? '')
      ? ['npx', '--no-install', 'ottla']
      : ['ottla'];
    return [...program, ...kept, ...added, '--', ...withHiddenArguments(this.#words)].map(shellWord).join(' ');
  }
}
