/** The processes of the user in one run. */
import { sleep, systemClock, within } from '../../base/index.ts';
import { UserCommand } from '../../launch/index.ts';

const KEPT_CHARACTERS = 4_000;
const SHOWN_LINES = 15;
/** The time between SIGTERM and SIGKILL. */
const STOP_MS = 5_000;
const RESTART_MS = 500;

/** A process with its children, and the end of its output. */
export class Program {
  /** Undefined while it runs. */
  exitCode: number | undefined;
  readonly #words: readonly string[];
  readonly #variables: NodeJS.ProcessEnv;
  #command: UserCommand | undefined;
  #output = '';
  #isStopped = false;

  constructor(words: readonly string[], variables: NodeJS.ProcessEnv) {
    this.#words = words;
    this.#variables = variables;
  }

  get lastLines(): string[] {
    return this.#output.split(/\r?\n/).filter(Boolean).slice(-SHOWN_LINES);
  }

  /** Resolves to the exit code. */
  async run(): Promise<number> {
    this.#command = new UserCommand(this.#words, this.#variables, (text) => {
      this.#output = (this.#output + text).slice(-KEPT_CHARACTERS);
    });
    this.exitCode = undefined;
    return (this.exitCode = await this.#command.ended);
  }

  /** Runs it again after each failure, as an orchestrator does, for as long as `onFailure` resolves to true. */
  async supervise(onFailure: (code: number) => Promise<boolean>): Promise<void> {
    while (!this.#isStopped) {
      const code = await this.run();
      if (code === 0 || this.#isStopped) return;
      this.kill();
      await sleep(systemClock, RESTART_MS);
      if (this.#isStopped || !(await onFailure(code))) return;
    }
  }

  kill(): void {
    this.#command?.signal('SIGKILL');
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    const command = this.#command;
    if (command === undefined) return;
    if (this.exitCode === undefined) command.signal('SIGTERM');
    await within(systemClock, STOP_MS, command.closed, undefined);
    this.kill();
    await command.ended;
  }
}
