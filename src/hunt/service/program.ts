/** A process of the user with its children, and its output. */
import { stripVTControlCharacters } from 'node:util';
import { systemClock, within } from '../../base/index.ts';
import { UserCommand } from '../../process/index.ts';
import type { Event } from '../history/history.ts';

const KEPT_LINES = 20_000;
const SHOWN_LINES = 15;
const KEPT_CHARACTERS = 1_000;
/** The shell prints `Terminated` after SIGTERM. */
const NOISE = /^\s*$|^Terminated(: 15)?$/;
/** Among the last lines, these would push the message of an error out of sight. */
const STACK_FRAME = /^\s+at \S/;
/** The time between SIGTERM and SIGKILL at the end of a run. */
const STOP_MS = 5_000;

/** What a program has done. */
export interface Life {
  readonly startMs: number;
  /** Infinity while it runs. */
  readonly endMs: number;
  /** Undefined while it runs. */
  readonly exitCode: number | undefined;
  /** From SIGSTOP to SIGCONT. */
  readonly frozen?: { readonly fromMs: number; readonly toMs: number };
  /** Its last lines, without empty ones. */
  readonly output: readonly Event[];
  /** The time of the last line that was discarded to save memory. */
  readonly discardedMs?: number | undefined;
}

/** Some loggers write colours to a pipe too. */
const withoutColours = ({ atMs, text }: Event): Event => ({ atMs, text: stripVTControlCharacters(text) });

export const lastLinesOf = (lives: readonly Life[]): string[] =>
  lives
    .flatMap(({ output }) => output.map(({ text }) => text))
    .filter((text) => !STACK_FRAME.test(text))
    .filter((text, at, all) => text !== all[at - 1])
    .slice(-SHOWN_LINES);

export class Program implements Life {
  readonly startMs = systemClock.elapsed();
  endMs = Infinity;
  exitCode: number | undefined;
  discardedMs: number | undefined;
  readonly frozen = { fromMs: Infinity, toMs: Infinity };
  readonly ended: Promise<number>;
  readonly #command: UserCommand;
  readonly #lines: Event[] = [];
  /** The line that has no line break yet. */
  #open: Event = { atMs: this.startMs, text: '' };
  #stopped: Promise<boolean> | undefined;

  constructor(words: readonly string[], variables: NodeJS.ProcessEnv) {
    // Python would keep its output for a pipe in a buffer, which hides the time of a line, and which a kill loses.
    this.#command = new UserCommand(
      words,
      { PYTHONUNBUFFERED: '1', ...variables },
      { onOutput: (text) => this.#print(text) },
    );
    this.ended = this.#command.ended.then((code) => {
      this.endMs = systemClock.elapsed();
      return (this.exitCode = code);
    });
  }

  get output(): Event[] {
    return [...this.#lines, withoutColours(this.#open)].filter(({ text }) => !NOISE.test(text));
  }

  /** When it has printed last, or has started. */
  get printedMs(): number {
    return this.#open.atMs;
  }

  #print(chunk: string): void {
    const atMs = systemClock.elapsed();
    const lines = (this.#open.text + chunk)
      .split(/\r?\n/)
      .map((text) => text.replaceAll('\t', '  '))
      .map((text) => ({ atMs, text: text.length > KEPT_CHARACTERS ? `${text.slice(0, KEPT_CHARACTERS)}...` : text }));
    this.#open = lines.pop() as Event;
    for (const line of lines.map(withoutColours)) if (!NOISE.test(line.text)) this.#lines.push(line);
    if (this.#lines.length > 2 * KEPT_LINES)
      this.discardedMs = this.#lines.splice(0, this.#lines.length - KEPT_LINES).at(-1)?.atMs;
  }

  kill(): void {
    this.#command.signal('SIGKILL');
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    const edge = signal === 'SIGSTOP' ? 'fromMs' : 'toMs';
    this.frozen[edge] = Math.min(this.frozen[edge], systemClock.elapsed());
    this.#command.signal(signal);
  }

  /** Resolves to false if SIGTERM was not enough. */
  stop(graceMs = STOP_MS): Promise<boolean> {
    return (this.#stopped ??= this.#stop(graceMs));
  }

  async #stop(graceMs: number): Promise<boolean> {
    const isRunning = this.exitCode === undefined;
    if (isRunning) await this.#command.terminate();
    // A frozen process handles SIGTERM only after this.
    if (isRunning && process.platform !== 'win32') this.signal('SIGCONT');
    const isInTime = (await within(systemClock, graceMs, this.#command.closed, false)) !== false;
    this.#command.signal('SIGKILL');
    await this.ended;
    // A launcher such as npm can end at SIGTERM, while its service still works.
    if (isRunning) this.endMs = systemClock.elapsed();
    return isInTime;
  }
}
