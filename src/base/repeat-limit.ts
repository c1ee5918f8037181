import type { Clock, Timer } from './clock.ts';
import type { LogFields, Logger, LogLevel } from './logger.ts';

const WINDOW_MS = 60_000;
/** Limits for each window: lines with the same message and fields, lines of one kind, and kinds. */
const MAX = { equal: 5, ofKind: 200, kinds: 500 } as const;
/** Lines are of one kind if this many words at their start are equal, apart from numbers. */
const WORDS_OF_KIND = 4;
/** Lines are compared by this many characters, because clients choose parts of them. */
const MAX_KEY_LENGTH = 1_000;

interface Kind {
  readonly counts: Map<string, number>;
  logged: number;
  leftOut: number;
  lastLeftOut?: { readonly level: LogLevel; readonly message: string; readonly fields: LogFields | undefined };
}

/** Keeps clients and retries from filling the log. Counts the lines that it leaves out, and logs their number. */
export class RepeatLimit {
  readonly #sink: Logger;
  readonly #clock: Clock;
  readonly #kinds = new Map<string, Kind>();
  #windowEndMs = -Infinity;
  #timer: Timer | undefined;

  constructor(sink: Logger, clock: Clock) {
    this.#sink = sink;
    this.#clock = clock;
  }

  log(level: LogLevel, message: string, fields: LogFields | undefined): void {
    const now = this.#clock.elapsed();
    if (now >= this.#windowEndMs) {
      this.flush();
      this.#windowEndMs = now + WINDOW_MS;
    }
    const kind = this.#kindOf(level, message);
    if (kind.logged < MAX.ofKind && count(kind.counts, keyOf(message, fields)) <= MAX.equal) {
      kind.logged++;
      return this.#sink[level](message, fields);
    }
    kind.leftOut++;
    kind.lastLeftOut = { level, message, fields };
    this.#timer ??= this.#clock.after(this.#windowEndMs - now, () => this.flush());
  }

  /** Ends the window: logs the last line of each kind that was left out, with the number of such lines. */
  flush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#windowEndMs = -Infinity;
    for (const { lastLeftOut: last, leftOut } of this.#kinds.values())
      if (last !== undefined) this.#sink[last.level](last.message, { ...last.fields, similarLines: leftOut });
    this.#kinds.clear();
  }

  #kindOf(level: LogLevel, message: string): Kind {
    const start = message.slice(0, MAX_KEY_LENGTH).split(' ', WORDS_OF_KIND).join(' ');
    const own = `${level} ${start.replace(/\d+/g, '')}`;
    const name = this.#kinds.has(own) || this.#kinds.size < MAX.kinds ? own : level;
    const kind = this.#kinds.get(name) ?? { counts: new Map(), logged: 0, leftOut: 0 };
    this.#kinds.set(name, kind);
    return kind;
  }
}

function count(counts: Map<string, number>, key: string): number {
  const after = (counts.get(key) ?? 0) + 1;
  counts.set(key, after);
  return after;
}

const keyOf = (message: string, fields: LogFields = {}): string =>
  [message, ...Object.values(fields).flat().map(textOf)].join(' ').slice(0, MAX_KEY_LENGTH);

function textOf(value: unknown): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  return Error.isError(value) ? value.message : '';
}
