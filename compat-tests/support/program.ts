import { spawn, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import { killAtExit } from './children.ts';

export interface Command {
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** User id for the process. Default: the current user. */
  readonly uid?: number;
}

/** Command for a Java program with a small heap. Its log4j2 messages of `level` and above go to its output. */
export function javaCommand(classPath: string, main: string, args: readonly string[], level = 'ERROR'): Command {
  const small = ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', `-Dlog4j2.level=${level}`];
  return { command: 'java', args: [...small, '-cp', classPath, main, ...args] };
}

/** A client process that can be killed and restarted with the same command. */
export class Program {
  readonly name: string;
  private readonly command: Command;
  private readonly onLine: (line: string) => void;
  private child: ChildProcess | undefined;
  private closed: Promise<void> = Promise.resolve();
  private output = '';

  /** @param onLine receives each line of stdout, also after restarts */
  constructor(name: string, command: Command, onLine: (line: string) => void = () => undefined) {
    this.name = name;
    this.command = command;
    this.onLine = onLine;
  }

  get isRunning(): boolean {
    return this.child !== undefined && this.child.exitCode === null && this.child.signalCode === null;
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  /** The end of its stdout and stderr, over all restarts. */
  get lastOutput(): string {
    return this.output;
  }

  start(): void {
    if (this.isRunning) throw new Error(`${this.name} is running already`);
    const { command, args, env, uid } = this.command;
    const options = { env: { ...process.env, ...env }, ...(uid === undefined ? {} : { uid, gid: uid }) };
    const child = killAtExit(spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'], ...options }));
    this.child = child;
    createInterface({ input: child.stdout }).on('line', (line) => {
      this.keep(`${line}\n`);
      this.onLine(line);
    });
    child.stderr.on('data', (chunk: Buffer) => this.keep(chunk.toString()));
    this.closed = new Promise((resolve) => {
      child.once('error', (error) => {
        this.keep(String(error));
        resolve();
      });
      child.once('close', () => resolve());
    });
  }

  /** Suspends, resumes or notifies the process. */
  signal(signal: 'SIGSTOP' | 'SIGCONT' | 'SIGHUP'): void {
    this.child?.kill(signal);
  }

  /** Sends SIGKILL. */
  kill(): Promise<void> {
    return this.end('SIGKILL');
  }

  /** Sends SIGTERM, and SIGKILL if the process does not end within the limit. */
  async stop(limitMs = 20_000): Promise<void> {
    const killTimer = setTimeout(() => this.child?.kill('SIGKILL'), limitMs);
    await this.end('SIGTERM');
    clearTimeout(killTimer);
  }

  /** Waits until the program ends, and kills it after `limitMs`. Returns its exit code; null if it was killed. */
  async ended(limitMs: number): Promise<number | null> {
    const limit = setTimeout(() => this.child?.kill('SIGKILL'), limitMs);
    await this.closed;
    clearTimeout(limit);
    return this.child?.exitCode ?? null;
  }

  private keep(text: string): void {
    this.output = (this.output + text).slice(-20_000);
  }

  private async end(signal: NodeJS.Signals): Promise<void> {
    if (this.isRunning) this.child?.kill(signal);
    await this.closed;
  }
}
