/** A process of the user with its children, and the end of its output. */
import { systemClock, within } from '../../base/index.ts';
import { UserCommand } from '../../launch/index.ts';

const KEPT_CHARACTERS = 64_000;
const SHOWN_LINES = 15;
const SHOWN_CHARACTERS = 500;
/** The frames of a stack trace would push its message out of the lines that are shown. */
const FRAME = /^\s+at \S/;
/** The time between SIGTERM and SIGKILL at the end of a run. */
const STOP_MS = 5_000;

export class Program {
  /** Undefined while it runs. */
  exitCode: number | undefined;
  readonly ended: Promise<number>;
  /** When it has printed last, or has started. */
  printedMs = systemClock.elapsed();
  readonly #command: UserCommand;
  #output = '';
  #stopped: Promise<boolean> | undefined;

  constructor(words: readonly string[], variables: NodeJS.ProcessEnv) {
    this.#command = new UserCommand(words, variables, (text) => {
      this.#output = (this.#output + text).slice(-KEPT_CHARACTERS);
      this.printedMs = systemClock.elapsed();
    });
    this.ended = this.#command.ended.then((code) => (this.exitCode = code));
  }

  static lastLinesOf(programs: readonly Program[]): string[] {
    return programs
      .flatMap((program) => program.#output.split(/\r?\n/).filter((line) => line !== '' && !FRAME.test(line)))
      .slice(-SHOWN_LINES)
      .map((line) => line.slice(0, SHOWN_CHARACTERS));
  }

  kill(): void {
    this.#command.signal('SIGKILL');
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#command.signal(signal);
  }

  /** Resolves to false if SIGTERM was not enough. */
  stop(graceMs = STOP_MS): Promise<boolean> {
    return (this.#stopped ??= this.#stop(graceMs));
  }

  async #stop(graceMs: number): Promise<boolean> {
    if (this.exitCode === undefined) this.#command.signal('SIGTERM');
    // A frozen process handles SIGTERM only after this.
    if (this.exitCode === undefined && process.platform !== 'win32') this.signal('SIGCONT');
    const isInTime = (await within(systemClock, graceMs, this.#command.closed, false)) !== false;
    this.#command.signal('SIGKILL');
    await this.ended;
    return isInTime;
  }
}
