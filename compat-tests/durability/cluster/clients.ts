import { spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { killAtExit } from '../../support/children.ts';
import { javaCommand } from '../../support/program.ts';
import { compiledJava } from '../../support/toolchain.ts';

type Command =
  | 'create'
  | 'create-producer'
  | 'settle'
  | 'pause'
  | 'resume'
  | 'require-both-copies'
  | 'require-one-copy'
  | 'elect'
  | 'reassign'
  | 'ends'
  | 'finish'
  | 'verify';

interface PendingCommand {
  readonly lines: string[];
  readonly answer: (lines: readonly string[]) => void;
  readonly fail: (error: Error) => void;
}

/** Numbers of records: acknowledged to the producer, copied in committed transactions, and read from the copies. */
export interface Counts {
  readonly acknowledged: number;
  readonly copied: number;
  readonly read: number;
  /** Acknowledged after a later record of their partition. */
  readonly overtaken: number;
}

/** Runs the program `Clients.java` and sends it commands. */
export class Clients {
  counts: Counts = { acknowledged: 0, copied: 0, read: 0, overtaken: 0 };
  readonly #child: ChildProcess;
  #pending: PendingCommand | undefined;

  private constructor(child: ChildProcess) {
    this.#child = child;
  }

  /** @param configs of all clients, as NAME=VALUE */
  static async start(addresses: string, configs: readonly string[] = []): Promise<Clients> {
    const classPath = await compiledJava([join(import.meta.dirname, 'Clients.java')]);
    const java = javaCommand(classPath, 'Clients', [addresses, ...configs]);
    const child = killAtExit(spawn(java.command, java.args, { stdio: ['pipe', 'pipe', 'inherit'] }));
    const clients = new Clients(child);
    createInterface({ input: child.stdout }).on('line', (line) => clients.#onLine(line));
    child.once('close', () => clients.#pending?.fail(new Error('Clients.java has ended')));
    return clients;
  }

  /** Sends a command, and returns the lines that it prints. One command at a time. */
  run(command: Command): Promise<readonly string[]> {
    return new Promise((answer, fail) => {
      this.#pending = { lines: [], answer, fail };
      this.#child.stdin?.write(`${command}\n`);
    });
  }

  kill(): void {
    this.#child.kill('SIGKILL');
  }

  #onLine(line: string): void {
    const [word, ...numbers] = line.split(' ');
    if (word === 'counts') {
      const [acknowledged = 0, copied = 0, read = 0, overtaken = 0] = numbers.map(Number);
      this.counts = { acknowledged, copied, read, overtaken };
    } else if (word === 'log') console.log(`   ${line.slice(4, 400)}`);
    else if (line === 'done') this.#pending?.answer(this.#pending.lines);
    else if (word === 'failed') this.#pending?.fail(new Error(line));
    else this.#pending?.lines.push(line);
  }
}
