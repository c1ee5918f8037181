import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect } from '@jest/globals';
import { CommanderError } from 'commander';
import { cloneCommand } from '../../src/cli/contents/clone-command.ts';
import type { TestBroker } from '../../src/test-kit/index.ts';
import { onTerminal, type Ran, type Surroundings } from '../support/client-command.ts';

const folders: string[] = [];
afterEach(() => folders.splice(0).forEach((folder) => rmSync(folder, { recursive: true, force: true })));

/** A path that does not exist yet. */
export function newFolder(): string {
  const parent = mkdtempSync(join(tmpdir(), 'ottla-clone-'));
  folders.push(parent);
  return join(parent, 'data');
}

export interface Clone {
  readonly folder: string;
  /** @param flags split at spaces */
  readonly run: (flags?: string, surroundings?: Surroundings) => Promise<Ran>;
  /** Runs with `--execute`, which must succeed, and resolves to its output. */
  readonly execute: (flags?: string) => Promise<string>;
}

/** `ottla clone` in this process. */
export function cloneOf(source: Pick<TestBroker, 'bootstrapServers'>, folder = newFolder()): Clone {
  const run: Clone['run'] = (flags = '', surroundings) =>
    onTerminal(async (terminal) => {
      const words = ['-b', source.bootstrapServers, '-d', folder, ...flags.split(' ').filter((word) => word !== '')];
      await cloneCommand(terminal)
        .exitOverride()
        .configureOutput({ writeErr: (text) => terminal.stderr.write(text) })
        .parseAsync(words, { from: 'user' })
        .catch((error: unknown) => {
          if (!(error instanceof CommanderError)) throw error;
          terminal.exitCode = 2;
        });
    }, surroundings);
  return {
    folder,
    run,
    async execute(flags = '') {
      const { code, out, err } = await run(`--execute ${flags}`);
      expect({ code, err }).toEqual({ code: 0, err: '' });
      return out;
    },
  };
}

export const EQUAL = { code: 0, err: '', out: expect.stringContaining('The folder equals the source') };
export const failure = (message: RegExp, code = 1) => ({ code, err: expect.stringMatching(message) });
export const difference = (line: RegExp) => ({ code: 1, out: expect.stringMatching(line) });

export const numbered = (from: number, to: number): { value: string }[] =>
  Array.from({ length: to - from }, (_, index) => ({ value: `v${from + index}` }));

/** The committed records as `offset:value`. */
export const contentOf = async (broker: Pick<TestBroker, 'records'>, topic: string): Promise<string[]> =>
  (await broker.records(topic)).map(({ offset, value }) => `${offset}:${value}`);

/** The checksum of each file, by its path. */
export const filesIn = (folder: string): Record<string, string> =>
  Object.fromEntries(
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name))
      .map((path) => [path, createHash('sha256').update(readFileSync(path)).digest('hex')]),
  );
