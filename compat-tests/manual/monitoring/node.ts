import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { until } from '../../../test/support/until.ts';
import { WireClient } from '../../../test/support/wire-client.ts';
import { repository } from '../../support/brokers.ts';
import { killAtExit } from '../../support/children.ts';

const COMMAND = [
  process.execPath,
  join(repository, 'dist/cli/main.js'),
  'start',
  '--no-schema-registry',
  '--no-console',
];

/** A process of `ottla start` that keeps its ports and folders over restarts. */
export class Node {
  readonly port: number;
  readonly #command: readonly string[];
  #child: ChildProcess | undefined;

  /** @param prefix a command that runs the one after it */
  constructor(port: number, configs: Readonly<Record<string, string | number>>, prefix: readonly string[] = []) {
    this.port = port;
    const flags = Object.entries(configs).flatMap(([name, value]) => ['--config', `${name}=${value}`]);
    this.#command = [...prefix, ...COMMAND, ...flags];
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  async start(): Promise<void> {
    const [program = '', ...args] = this.#command;
    const child = killAtExit(spawn(program, args));
    this.#child = child;
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text: Buffer) => (output = (output + text.toString()).slice(-4_000)));
    await until(() => output.includes(' is ready') || child.exitCode !== null, `the start of port ${this.port}`);
    if (child.exitCode !== null) throw new Error(`the node did not start: ${output}`);
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const child = this.#child;
    if (child?.exitCode !== null || child.signalCode !== null) return;
    child.kill(signal);
    await once(child, 'exit');
  }

  /** Runs `work` on a new connection. */
  async with<T>(work: (wire: WireClient) => Promise<T>): Promise<T> {
    const wire = await WireClient.connect(this.port);
    try {
      return await work(wire);
    } finally {
      wire.close();
    }
  }
}
