import { spawn, type ChildProcess } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

export type BrokerKind = 'ottla' | 'apache';

export const repository = fileURLToPath(new URL('../..', import.meta.url));
/** Script that runs Apache Kafka and its tools, and finds its jars. */
export const reference = join(repository, 'compat-tests/reference/apache-kafka');

/** Placeholder for the broker's folder in configs. Log directories must be its subfolder `data` or next to that. */
export const FOLDER = '{folder}';

/** Placeholder for the broker's port, for configs with several listeners. */
export const PORT = '{port}';

/** Runs Ottla with `--control`, and prints its findings before each stop or kill. */
const WITH_FINDINGS = process.env['OTTLA_COMPAT_FINDINGS'] === '1';

const running = new Set<Broker>();
process.on('exit', () => running.forEach((broker) => broker.abandon()));
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => process.exit(1));

/** A broker process of either kind. Its data folder is kept over restarts. */
export class Broker {
  kind: BrokerKind;
  readonly port: number;
  readonly address: string;
  /** Time from the last start of the process to its first response. */
  startMs = NaN;
  private readonly folder = mkdtempSync(join(tmpdir(), 'ottla-compat-'));
  private readonly configs: readonly string[];
  private readonly isStandalone: boolean;
  private otherCommand: readonly string[] | undefined;
  private child: ChildProcess | undefined;
  private output = '';
  private controlPort: number | undefined;

  private constructor(
    kind: BrokerKind,
    port: number,
    configs: Readonly<Record<string, string>>,
    isStandalone: boolean,
  ) {
    this.kind = kind;
    this.port = port;
    this.address = `127.0.0.1:${port}`;
    this.isStandalone = isStandalone;
    this.configs = Object.entries(configs).map(([name, value]) => `${name}=${this.filledIn(value)}`);
  }

  /**
   * Starts a broker on a free port with an empty folder. Throws with the broker's output if it does not start.
   * @param isStandalone whether Apache Kafka keeps the voters in its metadata log (kraft.version 1)
   * @param prepare fills the folder before the start
   */
  static async start(
    kind: BrokerKind,
    configs: Readonly<Record<string, string>> = {},
    isStandalone = false,
    prepare?: (broker: Broker) => Promise<void>,
  ): Promise<Broker> {
    const broker = new Broker(kind, await freePort(), configs, isStandalone);
    running.add(broker);
    await prepare?.(broker);
    await broker.up();
    return broker;
  }

  /** Starts another build of Ottla, or any other broker. `PORT` and `FOLDER` in the command are replaced. */
  static startOther(command: readonly string[]): Promise<Broker> {
    return Broker.start('ottla', {}, false, async (broker) => {
      broker.otherCommand = command.map((word) => broker.filledIn(word));
    });
  }

  get pid(): number {
    if (this.child?.pid === undefined) throw new Error(`${this.kind} is not running`);
    return this.child.pid;
  }

  get isRunning(): boolean {
    return this.child !== undefined && this.child.exitCode === null && this.child.signalCode === null;
  }

  /** The end of the broker's stdout and stderr, over all restarts. */
  get lastOutput(): string {
    return this.output;
  }

  /** Folder of the partitions. Read it only while the broker is stopped. */
  get dataFolder(): string {
    return join(this.folder, 'data');
  }

  /** Resident memory in MiB. */
  get residentMiB(): number {
    const line = /VmRSS:\s+(\d+) kB/.exec(readFileSync(`/proc/${this.pid}/status`, 'utf8'));
    return Number(line?.[1] ?? NaN) / 1024;
  }

  /** Starts the broker again with the same port and folder. */
  async up(): Promise<void> {
    if (!(await this.tryUp())) throw new Error(`${this.kind} did not start:\n${this.output}`);
  }

  /** Sends SIGTERM and waits for the exit. Returns the exit code. */
  async down(): Promise<number | null> {
    return this.end('SIGTERM');
  }

  /** Sends SIGKILL. */
  async kill(): Promise<void> {
    await this.end('SIGKILL');
  }

  /** Starts Ottla or Apache Kafka with the same port and folder. */
  async upAs(kind: BrokerKind): Promise<void> {
    this.kind = kind;
    await this.up();
  }

  /** Suspends the process (SIGSTOP). Meanwhile it answers no requests and keeps its connections open. */
  async suspend(forMs: number): Promise<void> {
    signalGroup(this.pid, 'SIGSTOP');
    await sleep(forMs);
    signalGroup(this.pid, 'SIGCONT');
  }

  async restart(): Promise<void> {
    await this.down();
    await this.up();
  }

  /** Stops the broker and removes its folder. */
  async dispose(): Promise<void> {
    await this.down();
    this.abandon();
  }

  /** Kills the broker and removes its folder synchronously, for use when this process exits. */
  abandon(): void {
    if (this.isRunning) {
      signalGroup(this.pid, 'SIGKILL');
      waitUntilDead(this.pid);
    }
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
    running.delete(this);
  }

  /** Starts the process. Returns whether it responded within 90 s. */
  private async tryUp(): Promise<boolean> {
    const isControlled = WITH_FINDINGS && this.kind === 'ottla' && this.otherCommand === undefined;
    this.controlPort = isControlled ? await freePort() : undefined;
    const [command, ...args] = this.command();
    const env = { ...process.env, ...(this.kind === 'apache' && { CONTROLLER_PORT: String(await freePort()) }) };
    const startedMs = performance.now();
    const child = spawn(command, args, { env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
    this.child = child;
    const keep = (chunk: Buffer): void => {
      this.output = (this.output + chunk.toString()).slice(-20_000);
    };
    child.stdout.on('data', keep);
    child.stderr.on('data', keep);
    child.on('error', (error) => keep(Buffer.from(String(error))));
    const deadline = Date.now() + 90_000;
    while (!(await answersApiVersions(this.port))) {
      if (!this.isRunning || Date.now() > deadline) return false;
      // The error of `startMs` stays within 2 %.
      await sleep(Math.min(25, (performance.now() - startedMs) / 50));
    }
    this.startMs = performance.now() - startedMs;
    return true;
  }

  private async end(signal: NodeJS.Signals): Promise<number | null> {
    const child = this.child;
    if (child === undefined || !this.isRunning) return child?.exitCode ?? null;
    const exited = new Promise<number | null>((resolve) => child.once('exit', resolve));
    if (this.controlPort !== undefined) console.log(`FINDINGS ${await findingsAt(this.controlPort)}`);
    signalGroup(this.pid, signal);
    const killTimer = setTimeout(() => signalGroup(this.pid, 'SIGKILL'), 30_000);
    const code = await exited;
    clearTimeout(killTimer);
    return code;
  }

  private filledIn(text: string): string {
    return text.replaceAll(FOLDER, this.folder).replaceAll(PORT, String(this.port));
  }

  private command(): [string, ...string[]] {
    if (this.otherCommand !== undefined) return [...this.otherCommand] as [string, ...string[]];
    const standalone = this.isStandalone ? ['--standalone'] : [];
    if (this.kind === 'apache')
      return [reference, 'start', ...standalone, String(this.port), this.folder, ...this.configs];
    const main = join(repository, 'dist/cli/main.js');
    if (!existsSync(main)) throw new Error('dist/cli/main.js is missing: run `npm run build` first');
    const configs = this.configs.flatMap((config) => ['--config', config]);
    const data = join(this.folder, 'data');
    const where = this.configs.some((config) => config.startsWith('log.dirs=')) ? [] : ['--data-dir', data];
    const hasListeners = this.configs.some((config) => config.startsWith('listeners='));
    const at = hasListeners ? [] : ['--host', 'localhost', '--port', String(this.port)];
    const control = this.controlPort === undefined ? [] : ['--control', `127.0.0.1:${this.controlPort}`];
    return [process.execPath, main, 'start', ...at, ...where, ...configs, ...control];
  }
}

async function findingsAt(controlPort: number): Promise<string> {
  try {
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' };
    const response = await fetch(`http://127.0.0.1:${controlPort}/findings`, {
      ...request,
      signal: AbortSignal.timeout(60_000),
    });
    const { text, error } = (await response.json()) as { readonly text?: string; readonly error?: string };
    return text ?? `unknown: ${error}`;
  } catch (error) {
    return `unknown: ${String(error)}`;
  }
}

function signalGroup(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

/**
 * Waits until a killed process has ended, because until then it may write and so recreate a removed folder. Blocks, since nothing
 * asynchronous runs after the `exit` event.
 */
function waitUntilDead(pid: number): void {
  const cell = new Int32Array(new SharedArrayBuffer(4));
  for (let tries = 0; tries < 300 && !isDead(pid); tries++) Atomics.wait(cell, 0, 0, 10);
}

function isDead(pid: number): boolean {
  try {
    return /^State:\s+[ZX]/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return true;
  }
}

/** Below Linux's ephemeral ports, which any connection or listener can take while a broker starts or restarts. */
const PORTS = [24_000, 32_000] as const;

/** Returns a free port of 127.0.0.1. A UDP socket with its number keeps other suites from choosing it, until this process ends. */
export async function freePort(): Promise<number> {
  const port = randomInt(...PORTS);
  const reservation = createSocket('udp4').bind(port, '127.0.0.1').unref();
  try {
    await once(reservation, 'listening');
    const server = createServer().listen(port, '127.0.0.1');
    await once(server, 'listening');
    await once(server.close(), 'close');
    return port;
  } catch (error) {
    reservation.close();
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
    return freePort();
  }
}

/** Whether the broker responds to an ApiVersions v0 request within a second. */
export function answersApiVersions(port: number, host = '127.0.0.1'): Promise<boolean> {
  const request = Buffer.from('0000000f0012000000000007000570726f6265', 'hex');
  return new Promise((resolve) => {
    const socket = connect(port, host, () => socket.write(request));
    const settle = (answered: boolean): void => {
      resolve(answered);
      socket.destroy();
    };
    socket.setTimeout(1000, () => settle(false));
    socket.once('data', () => settle(true));
    socket.once('error', () => settle(false));
    socket.once('close', () => settle(false));
  });
}
