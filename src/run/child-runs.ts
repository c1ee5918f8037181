/** Each run of a matrix or of `--repeat` has a process of its own, so that it leaves nothing to the next run. */
import { once } from 'node:events';
import { readStart, type TestKit } from '../launch/index.ts';
import { signalExitCode, exitOnUserError, UserCommand } from '../process/index.ts';
import type { Cell, StartFlags } from '../settings/index.ts';
import { runOnce } from './run-once.ts';

/** The hidden command of the child process. */
export const CHILD_RUN_COMMAND = 'run-once';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;

/** The message that a child process gets. */
export interface RunRequest {
  readonly flags: StartFlags;
  /** The command of the user. */
  readonly words: readonly string[];
  readonly cell?: Cell;
}

/** A child process sends each of these at once, because it can exit at any step of its start. */
type RunMessage = { readonly note: string } | { readonly findingKinds: readonly string[] };

export interface RunResult {
  /** It is not 0 after a signal. */
  readonly code: number;
  /** The things that a cell has not tested. */
  readonly notes: readonly string[];
  readonly findingKinds: readonly string[];
}

export class ChildRuns {
  /** The signal that this process has passed on. No further run may begin. */
  received: NodeJS.Signals | undefined;
  #child: UserCommand | undefined;

  constructor() {
    for (const signal of SIGNALS) process.on(signal, () => this.#child?.signal((this.received = signal)));
    if (process.platform !== 'win32') process.on('SIGUSR2', () => this.#child?.signal('SIGUSR2'));
  }

  /** The exit code for the received signal, as in a shell. */
  get signalCode(): number | undefined {
    return this.received && signalExitCode(this.received);
  }

  async run(request: RunRequest): Promise<RunResult> {
    const notes: string[] = [];
    let findingKinds: readonly string[] = [];
    const onMessage = (received: unknown): void => {
      const message = received as RunMessage;
      if ('note' in message) notes.push(message.note);
      else findingKinds = message.findingKinds;
    };
    const words = [process.execPath, ...process.execArgv, process.argv[1] ?? '', CHILD_RUN_COMMAND];
    this.#child = new UserCommand(words, process.env, { channel: { request, onMessage } });
    const [code] = await Promise.all([this.#child.ended, this.#child.closed]);
    return { code: code || (this.signalCode ?? 0), notes, findingKinds };
  }
}

/** The main function of the child process. */
export async function serveChildRun(testKit: TestKit): Promise<void> {
  // If the parent was killed, this process still has to stop its brokers and the command.
  const send = (message: RunMessage): void => void process.send?.(message, () => {});
  const [{ flags, words, cell: values }] = (await once(process, 'message')) as [RunRequest];
  const cell = values && { values, addNote: (note: string) => send({ note }) };
  await readStart({ ...flags, ...(cell && { cell }) }, 'run', testKit.readContents)
    .then((start) => runOnce(start, words, testKit, (findingKinds) => send({ findingKinds })))
    .catch(exitOnUserError);
}
