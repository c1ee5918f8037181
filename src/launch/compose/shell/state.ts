/** What a shell knows while it reads the script of a container. It starts no process and writes no file. */
import type { Statement } from 'unbash';
import { posix } from 'node:path';

/** Stands in a text for a part that only the container would know, such as the output of `date`. */
export const UNKNOWN = '\uffff';
export const MAX_WORDS = 10_000;
const MAX_TEXT_LENGTH = 1024 * 1024;

/** A program that the script starts. */
export interface Call {
  /** Without its folder and without `.sh`. */
  readonly name: string;
  readonly path: string;
  readonly args: readonly string[];
  readonly shell: State;
}

export interface Result {
  readonly status: number;
  readonly output?: string;
  readonly error?: string;
}

/** Hands each call to its caller, who returns undefined for a program that it does not have. */
export type Running<T = number> = Generator<Call, T, Result | undefined>;

/** Leaves the running command. `unknown` skips a statement that cannot be understood, and `limit` ends the script. */
export class Jump extends Error {
  override readonly name = 'Jump';
  readonly kind: 'exit' | 'return' | 'break' | 'continue' | 'unknown' | 'limit';
  /** The exit code, or the number of loops to leave. */
  readonly value: number;

  constructor(kind: Jump['kind'], value = 0) {
    super(kind);
    this.kind = kind;
    this.value = value;
  }
}

export function notUnderstood(): never {
  throw new Jump('unknown');
}

export const known = (text: string): string => (text.includes(UNKNOWN) ? notUnderstood() : text);

export function bounded(text: string): string {
  if (text.length > MAX_TEXT_LENGTH) throw new Jump('limit');
  return text;
}

export interface Stream {
  text: string;
}

/** The part that a subshell gets a copy of. */
export interface Scope {
  /** As in bash, a plain value is the element `0` of an array. Arrays are replaced instead of changed. */
  variables: Map<string, ReadonlyMap<string, string>>;
  exported: Set<string>;
  functions: Map<string, { readonly body: Statement['command']; readonly source: string }>;
  /** From `$0` on. */
  args: readonly string[];
  folder: string;
  /** The letters of `set`, with `p` for pipefail. */
  options: string;
}

export abstract class State {
  scope: Scope;
  streams: [input: Stream, output: Stream, error: Stream] = [{ text: '' }, { text: '' }, { text: '' }];
  status = 0;
  /** Counts the changes of variables, by which a loop that will end differs from one that waits. */
  changes = 0;
  /** Whether the running command is in a loop that sleeps, and so waits for something. */
  isWaiting = false;
  /** The files that the script has written. */
  readonly written = new Map<string, string>();
  readonly #readMounted: (path: string) => string | undefined;

  constructor(
    environment: Readonly<Record<string, string | undefined>>,
    folder: string,
    readMounted: (path: string) => string | undefined,
  ) {
    const exported = new Set(Object.keys(environment));
    this.scope = { variables: new Map(), exported, functions: new Map(), args: ['sh'], folder, options: '' };
    for (const [name, value = ''] of Object.entries(environment)) this.set(name, value);
    this.#readMounted = readMounted;
  }

  /** The output of these statements in a subshell, without the line ends at its end. */
  abstract outputOf(statements: readonly Statement[]): Running<string>;

  get(name: string): string | undefined {
    return this.scope.variables.get(name)?.get('0');
  }

  set(name: string, value: string, key = '0'): void {
    const before = this.scope.variables.get(name);
    if (before?.get(key) !== value) this.changes++;
    this.setAll(name, new Map(before).set(key, bounded(value)));
  }

  setAll(name: string, elements: ReadonlyMap<string, string>): void {
    if (elements.size > MAX_WORDS) throw new Jump('limit');
    this.scope.variables.set(name, elements);
  }

  get environment(): Record<string, string> {
    return Object.fromEntries([...this.scope.exported].map((name) => [name, this.get(name) ?? '']));
  }

  pathOf(path: string): string {
    return posix.resolve(this.scope.folder, known(path));
  }

  /** Undefined for a file that is neither written nor mounted. */
  read(path: string): string | undefined {
    return path === '/dev/null' ? '' : (this.written.get(this.pathOf(path)) ?? this.#readMounted(this.pathOf(path)));
  }
}
