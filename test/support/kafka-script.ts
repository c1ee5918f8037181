/** Runs Apache Kafka's scripts in this process. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from '@jest/globals';
import { runScript } from '../../src/front-ends/kafka-scripts/index.ts';
import { onTerminal, type Ran, type Surroundings } from './client-command.ts';

export type RunScript = (line: string, surroundings?: Surroundings) => Promise<Ran>;

/** @param line the script without `kafka-` and its arguments, split at spaces */
export const script: RunScript = (line, surroundings) => {
  const [name, ...args] = line.split(' ');
  return onTerminal((terminal) => runScript(`kafka-${name}`, args, terminal), surroundings);
};

/** Like `script`, with `--bootstrap-server`. */
export const scriptsFor =
  ({ bootstrapServers }: { readonly bootstrapServers: string }): RunScript =>
  (line, surroundings) =>
    script(line.replace(/^(cluster )?\S+/, `$& --bootstrap-server ${bootstrapServers}`), surroundings);

const root = mkdtempSync(join(tmpdir(), 'ottla-scripts-'));
afterAll(() => rmSync(root, { recursive: true }));

export const newFolder = (): string => mkdtempSync(join(root, 'folder-'));

export function fileWith(content: string | Buffer): string {
  const path = join(newFolder(), 'file');
  writeFileSync(path, content);
  return path;
}

/** The ways in which editors save a text. */
export const SAVED_FORMS: [string, (text: string) => Buffer][] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a byte-order mark and CRLF', (text) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`)],
  ['UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
];
