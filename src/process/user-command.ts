/** The command of `ottla run` or `ottla hunt`, as a child process. */
import type { ChildProcess, StdioOptions } from 'node:child_process';
import { isatty } from 'node:tty';
// On Windows, `npm` and `mvn` are batch files, which Node neither finds nor runs without a shell and its quoting.
import { spawn } from 'cross-spawn';
import { systemProcesses } from '../base/index.ts';
import { printError } from './print-error.ts';
import { signalExitCode } from './signal-exit-code.ts';

/** As in a shell. */
const EXIT = { notExecutable: 126, notFound: 127 } as const;
/** The time between the guard's SIGTERM and its SIGKILL. */
const GRACE_S = 2;

function send(signal: NodeJS.Signals, target: number | undefined): void {
  try {
    if (target !== undefined) process.kill(target, signal);
  } catch (error) {
    // All processes have ended, or belong to another user.
    if (!['ESRCH', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}

/** npm passes SIGTERM on to its script. Undefined if the process group has no npm, or the processes cannot be listed. */
async function membersBesideNpm(group: number | undefined): Promise<number[] | undefined> {
  const members = (await systemProcesses.list().catch(() => [])).filter((each) => each.group === group);
  const others = members.filter(({ words }) => !words.join(' ').startsWith('npm '));
  return others.length < members.length ? others.map(({ pid }) => pid) : undefined;
}

export interface CommandOptions {
  /** Gets the output in place of the terminal; the command then has no input. */
  readonly onOutput?: (text: string) => void;
  /** Opens a channel to a command that is Ottla itself: sends `request`, and passes on each message that comes back. */
  readonly channel?: { readonly request: object; readonly onMessage: (message: unknown) => void };
}

export class UserCommand {
  /** Resolves to the exit code. */
  readonly ended: Promise<number>;
  /** Resolves when the command has ended, and all its output and messages have arrived. */
  readonly closed: Promise<void>;
  readonly #child: ChildProcess;
  /**
   * In its own process group, the processes that the command starts can be ended with it. In a terminal it stays in our group,
   * because it would lose prompts and job control.
   */
  readonly #hasGroup: boolean;
  #isTerminated = false;

  constructor(
    [program = '', ...args]: readonly string[],
    env: NodeJS.ProcessEnv,
    { onOutput, channel }: CommandOptions = {},
  ) {
    this.#hasGroup = process.platform !== 'win32' && (onOutput !== undefined || !isatty(0));
    const stdio: StdioOptions = onOutput === undefined ? ['inherit', 'inherit', 'inherit'] : ['ignore', 'pipe', 'pipe'];
    if (channel !== undefined) stdio.push('ipc');
    this.#child = spawn(program, args, { env, stdio, detached: this.#hasGroup, serialization: 'advanced' });
    // If the command has ended before it could read the request, its exit code says why.
    if (channel !== undefined) this.#child.on('message', channel.onMessage).send(channel.request, () => {});
    if (onOutput !== undefined)
      for (const stream of [this.#child.stdout, this.#child.stderr]) stream?.setEncoding('utf8').on('data', onOutput);
    this.closed = new Promise((resolve) => this.#child.once('close', () => resolve()));
    const guard = this.#startGuard(onOutput !== undefined);
    this.ended = new Promise((resolve) => {
      this.#child.once('error', ({ code, message }: NodeJS.ErrnoException) => {
        printError(new Error(`cannot run ${program}: ${code === 'ENOENT' ? 'there is no such command' : message}`));
        resolve(code === 'ENOENT' ? EXIT.notFound : EXIT.notExecutable);
      });
      this.#child.once('exit', (code, signal) => {
        if (this.#hasGroup && !this.#isTerminated) this.signal('SIGTERM');
        guard?.kill('SIGKILL');
        resolve(signal === null ? (code ?? 1) : signalExitCode(signal));
      });
    });
  }

  /** Gives each process one SIGTERM, because many take a second one as the order to exit at once. The caller kills what remains. */
  async terminate(): Promise<void> {
    this.#isTerminated = true;
    const mentionsNpm = /\bnp[mx]\b/.test(this.#child.spawnargs.join(' '));
    const targets = (mentionsNpm && (await membersBesideNpm(this.#child.pid))) || [this.#target];
    for (const target of targets) send('SIGTERM', target);
  }

  signal(signal: NodeJS.Signals): void {
    // The terminal has sent these to the command too, and a second one would interrupt its clean-up.
    if (!this.#hasGroup && (signal === 'SIGINT' || signal === 'SIGQUIT')) return;
    send(signal, this.#target);
  }

  /** The argument of kill(2); undefined if the command did not start. */
  get #target(): number | undefined {
    const { pid } = this.#child;
    return pid !== undefined && this.#hasGroup ? -pid : pid;
  }

  /**
   * Starts a shell that ends the command if this process is killed, which closes the input of the shell.
   * @param isHidden whether the user cannot see the command, and so would not notice if its shutdown waited for the brokers for ever
   */
  #startGuard(isHidden: boolean): ChildProcess | undefined {
    if (process.platform === 'win32' || this.#target === undefined) return undefined;
    const force = isHidden ? ` && sleep ${GRACE_S} && kill -s KILL -- ${this.#target}` : '';
    const script = `read _; kill -s TERM -- ${this.#target}${force}`;
    // An image without a shell does without the guard.
    return spawn('/bin/sh', ['-c', script], { stdio: ['pipe', 'ignore', 'ignore'], detached: true }).on(
      'error',
      () => {},
    );
  }
}
