import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { killAtExit } from '../../support/children.ts';

export interface ClientReport {
  /** Number of acknowledged records. */
  readonly sent: number;
  /** Duration of the slowest send. */
  readonly maxMs: number;
  /** The highest CPU time of the broker during one send, ms. */
  readonly maxCpuMs: number;
  /** A failure, if there was one. */
  readonly problem?: string;
}

/** Runs the ordinary client in a separate process, so that the load of this process does not delay it. */
export class OrdinaryClient {
  private readonly child: ChildProcess;
  private readonly lines: AsyncIterator<string>;

  constructor(address: string, brokerPid: number) {
    const script = join(import.meta.dirname, 'ordinary-client-program.ts');
    const args = [script, address, String(brokerPid)];
    this.child = killAtExit(spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] }));
    this.lines = createInterface({ input: this.child.stdout as Readable })[Symbol.asyncIterator]();
  }

  /** Resolves when the client has started to produce and consume. */
  async start(): Promise<void> {
    await this.line();
  }

  /** The results since the last call. */
  takeReport(): Promise<ClientReport> {
    return this.request('report');
  }

  /** Stops the client. Returns the results of the whole run. */
  async finish(): Promise<ClientReport> {
    const exited = once(this.child, 'exit');
    const report = await this.request('finish');
    await exited;
    return report;
  }

  private async request(command: 'report' | 'finish'): Promise<ClientReport> {
    this.child.stdin?.write(`${command}\n`);
    return JSON.parse(await this.line()) as ClientReport;
  }

  private async line(): Promise<string> {
    const next = await this.lines.next();
    if (next.done === true) throw new Error('the client process has ended');
    return next.value;
  }
}
