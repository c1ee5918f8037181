/**
 * One process that runs any number of applications at once. A line of its input starts one:
 * `NAME APPLICATION mistake|correct SERVERS GROUP_PROTOCOL`. NAME is its client id and group, and the prefix of its topics. At its end
 * the process prints `NAME ended ORDERS_IN_THE_DATABASE` or `NAME failed REASON`.
 */
import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { killAtExit } from '../../support/children.ts';
import type { Command } from '../../support/program.ts';

export type Ending = { readonly database: readonly number[] } | { readonly failure: string };

export class Worker {
  readonly #child: ChildProcessByStdio<Writable, Readable, null>;
  readonly #waiting = new Map<string, (ending: Ending) => void>();

  constructor({ command, args, env }: Command) {
    this.#child = killAtExit(
      spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'], env: { ...process.env, ...env } }),
    );
    createInterface({ input: this.#child.stdout }).on('line', (line) => {
      const [, name = '', result, rest = ''] = /^(\S+) (ended|failed) (.*)/.exec(line) ?? [];
      const database = rest.split(',').filter(Boolean).map(Number);
      this.#waiting.get(name)?.(result === 'ended' ? { database } : { failure: rest });
    });
  }

  run(name: string, words: readonly string[]): Promise<Ending> {
    this.#child.stdin.write(`${[name, ...words].join(' ')}\n`);
    return new Promise((done) => this.#waiting.set(name, done));
  }

  /** Resolves when the process has ended. */
  async stop(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    await new Promise((ended) => this.#child.once('exit', ended).stdin?.end());
  }
}
