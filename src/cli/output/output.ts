import { exactJson } from '../../schemas/serde/index.ts';
import { adviceForChange } from './advice.ts';
import { aligned, type Row } from '../../base/index.ts';
import type { Terminal } from '../../base/index.ts';
import { printable, printableLines } from './text.ts';

/** A paragraph of text, a table, or named values. An empty one is left out. */
export type Section = string | readonly Row[] | Row;

/** Writes results to stdout and everything else to stderr. */
export class Output {
  readonly isJson: boolean;
  readonly #terminal: Terminal;

  /** @param onClosed called when stdout accepts nothing more, as after `| head` */
  constructor(terminal: Terminal, isJson: boolean, onClosed: () => void) {
    this.#terminal = terminal;
    this.isJson = isJson;
    terminal.stderr.on('error', () => {});
    terminal.stdout.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') this.fail(`the output cannot be written: ${error.message}`);
      onClosed();
    });
  }

  /** Writes the data unchanged. Resolves when the system has taken it, or to false if stdout is closed. */
  write(data: string | Buffer): Promise<boolean> {
    return new Promise((written) => this.#terminal.stdout.write(data, (error) => written(!error)));
  }

  /** Prints `json` with --json, and the sections otherwise. */
  async result(json: unknown, ...sections: readonly Section[]): Promise<void> {
    const texts = this.isJson ? [printable(exactJson(json))] : await Promise.all(sections.map(sectionText));
    const text = texts.filter((each) => each !== '').join('\n\n');
    if (text !== '') await this.write(`${text}\n`);
  }

  /** Prints a table with a row for each item. */
  async list<T>(items: readonly T[], rowOf: (item: T) => Row, ifEmpty: string): Promise<void> {
    if (items.length === 0 && !this.isJson) this.note(ifEmpty);
    await this.result(items, items.map(rowOf));
  }

  /** Prints a sentence for each change that succeeded, and the errors of the others with their remedies. */
  changes<T extends WithError>(outcomes: readonly T[], sentenceOf: (item: Omit<T, 'error'>) => string): Promise<void> {
    const done = this.succeeded(outcomes);
    for (const advice of new Set(outcomes.flatMap(({ error }) => adviceForChange(error) ?? []))) this.fail(advice);
    return this.result(done, done.map((item) => printable(sentenceOf(item))).join('\n'));
  }

  /** Reports the errors, and returns the other items. */
  succeeded<T extends WithError>(outcomes: readonly T[]): Omit<T, 'error'>[] {
    return outcomes.flatMap(({ error, ...item }) => {
      if (error === undefined) return [item];
      this.fail(error.message);
      return [];
    });
  }

  note(text: string): void {
    this.#terminal.stderr.write(`${printableLines(text)}\n`);
  }

  fail(message: string, exitCode = 1): void {
    this.note(message.replace(/^/gm, 'ottla: '));
    this.#terminal.exitCode = exitCode;
  }
}

interface WithError {
  readonly error: Error | undefined;
}

const isTable = (section: Section): section is readonly Row[] => Array.isArray(section);

async function sectionText(section: Section): Promise<string> {
  if (typeof section === 'string') return printableLines(section);
  if (!isTable(section)) return aligned(Object.entries(section));
  const headings = Object.keys(section[0] ?? {}).map((name) => name.toUpperCase());
  return aligned([headings, ...section.map((row) => Object.values(row))]);
}
