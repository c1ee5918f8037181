/** Results of an unchanged Apache Kafka, so that a suite need not start one. `compat-tests/run --record` records them all anew. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { repository } from './brokers.ts';

const toJson = (value: unknown): string =>
  JSON.stringify(value, (_, each: unknown) =>
    typeof each === 'bigint' || (typeof each === 'number' && !Number.isFinite(each)) ? String(each) : each,
  );

/** A value as it would return from a recording, for the other side of a comparison. */
export const asRecorded = <T>(value: T): T => (JSON.parse(toJson([value])) as [T])[0];

/** The results of one suite, by the names of their checks. */
export class Recording<T> {
  readonly #suite: string;
  readonly #file: string;
  readonly #added = new Map<string, T>();
  #stored: ReadonlyMap<string, T> | undefined;

  constructor(suite: string, release = '4.4.0') {
    this.#suite = suite;
    this.#file = join(repository, `compat-tests/reference/recorded/${suite}-${release}.json.br`);
  }

  get(name: string): T {
    this.#stored ??= this.#read();
    if (!this.#stored.has(name)) throw new Error(`"${name}" is not recorded: compat-tests/run --record ${this.#suite}`);
    return this.#stored.get(name) as T;
  }

  /** Keeps a result of a running Apache Kafka for `save`, and returns it as `get` will. */
  add(name: string, result: T): T {
    const recorded = asRecorded(result);
    this.#added.set(name, recorded);
    return recorded;
  }

  /** Writes the added results. After a run of only some checks, the results of the others stay. */
  save(isCompleteRun = true): void {
    const results = new Map([...(isCompleteRun ? [] : this.#read()), ...this.#added]);
    const text = toJson([...results].sort(([one], [other]) => (one < other ? -1 : 1)));
    const params = { [constants.BROTLI_PARAM_QUALITY]: 9, [constants.BROTLI_PARAM_LGWIN]: 24 };
    mkdirSync(dirname(this.#file), { recursive: true });
    writeFileSync(this.#file, brotliCompressSync(text, { params }));
  }

  #read(): ReadonlyMap<string, T> {
    return new Map(JSON.parse(brotliDecompressSync(readFileSync(this.#file)).toString()) as [string, T][]);
  }
}
