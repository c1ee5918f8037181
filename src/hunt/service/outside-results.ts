/** `--results` and `--reset`: the results of a service outside Kafka. */
import { execFile } from 'node:child_process';
import { decodeLeniently, systemClock } from '../../base/index.ts';
import { contentOf } from '../../observing/index.ts';
import { columnsOf, haveSameItems, isTime } from '../history/columns.ts';
import { isBad, KEPT_BYTES, RESULTS, type OpenHistory, type StoredRecord } from '../history/history.ts';
import { Sources } from '../history/sources.ts';

const TIMEOUT_MS = 60_000;
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;
const SHOWN_CHARACTERS = 500;
/** A query can print a value that changes by itself, such as an age. So changes count as progress only this often. */
const MAX_CHANGES = 30;

/** Resolves to its standard output. Rejects with an error that has the flag and the end of its error output. */
export function runShell(flag: string, line: string, env: NodeJS.ProcessEnv): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { env, timeout: TIMEOUT_MS, maxBuffer: MAX_OUTPUT_BYTES, encoding: 'buffer' } as const;
    execFile('/bin/sh', ['-c', line], options, (error, stdout, stderr) => {
      if (error === null) return resolve(decodeLeniently(stdout));
      const how =
        typeof error.code === 'number'
          ? `exited with ${error.code}`
          : `did not end within ${TIMEOUT_MS / 1_000} s and ${MAX_OUTPUT_BYTES} bytes of output`;
      const said = stderr.toString().replace(/\s+/g, ' ').trim().slice(-SHOWN_CHARACTERS);
      reject(new Error(`${flag} ${how}${said && `: ${said}`}`));
    }).stdin?.end();
  });
}

const withoutTimes = (line: StoredRecord): string =>
  columnsOf(line)
    .filter((word) => !isTime(word))
    .join(' ');

export class OutsideResults {
  /** Of the last attempt to read. A table can be missing or locked while the service works. */
  failure: Error | undefined;
  /** When the last attempt ended. */
  readMs = -Infinity;
  #changes = 0;
  readonly #line: string;
  readonly #variables: NodeJS.ProcessEnv;
  readonly #history: OpenHistory;

  constructor(line: string, variables: NodeJS.ProcessEnv, history: OpenHistory) {
    this.#line = line;
    this.#variables = variables;
    this.#history = history;
  }

  /** The table may not exist before the application has started. */
  async readAtStart(): Promise<void> {
    this.#history.linesAtStart = await this.#lines().catch(() => []);
  }

  async read(): Promise<void> {
    try {
      this.#keep(await this.#lines());
    } catch (error) {
      this.failure = error as Error;
    }
    this.readMs = systemClock.elapsed();
  }

  /** A service may store results when it stops. If the command asks the service itself, it now fails or prints nothing. */
  async readAfterStop(): Promise<void> {
    const lines = await this.#lines().catch(() => undefined);
    if (lines !== undefined && lines.length >= this.#history.lines.length) this.#keep(lines);
  }

  #keep(lines: readonly StoredRecord[]): void {
    const history = this.#history;
    const hasChanged = (): boolean => !haveSameItems([lines, history.lines].map((each) => each.map(withoutTimes)));
    const isProgress = lines.length > history.lines.length || (hasChanged() && this.#changes++ < MAX_CHANGES);
    if (isProgress) history.progressMs = history.workMs = systemClock.elapsed();
    history.lines = lines;
    this.failure = undefined;
  }

  /** The key of a line is a word of its input. So lines with times and serial numbers can still be compared one by one. */
  async #lines(): Promise<StoredRecord[]> {
    const output = await runShell('--results', this.#line, this.#variables);
    const sources = new Sources(this.#history.stored.filter((record) => !isBad(record)));
    // The padding of a table depends on its other rows.
    const texts = output.split(/\r\n?|\n/).map((text) => text.trim().replace(/ +/g, ' '));
    return texts.filter(Boolean).map((text, offset) => {
      const value = Buffer.from(text);
      const content = contentOf({ key: null, value });
      const line = { topicName: RESULTS, content, bytesHash: content, key: null, value };
      const key = sources.of({ ...line, value: value.subarray(0, KEPT_BYTES) })?.word ?? null;
      return { ...line, key, topic: { name: RESULTS, id: '' }, partition: 0, offset };
    });
  }
}
