import { closeSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { FileError } from './file-system.ts';
import { processStatus } from './process-status.ts';

export interface RunningProcess {
  readonly pid: number;
  readonly parent: number;
  /** The id of its process group. */
  readonly group: number;
  /** The program and its arguments. Outside Linux they are split at spaces. */
  readonly words: readonly string[];
  /** A path to its working directory; only on Linux. */
  readonly folder?: string;
}

/** The other processes of this machine. Failures are FileErrors. */
export interface Processes {
  list(): Promise<RunningProcess[]>;
  /** Returns false without the right to it. A process that has ended is no failure. */
  signal(pid: number, signal: number): boolean;
  /** Starts Node in the background, with its output in a new file. */
  startNode(args: readonly string[], outputPath: string): Promise<void>;
}

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? 'EIO';

function inProc(pid: number): RunningProcess | [] {
  try {
    const words = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0').slice(0, -1);
    const { parent = 0, group = 0 } = processStatus(pid) ?? {};
    return { pid, parent, group, words, folder: `/proc/${pid}/cwd` };
  } catch {
    // It has ended.
    return [];
  }
}

export const systemProcesses: Processes = {
  async list() {
    // Small container images have no ps.
    if (process.platform === 'linux') return readdirSync('/proc').map(Number).filter(Number.isInteger).flatMap(inProc);
    const { spawnSync } = await import('node:child_process');
    const { error, stdout } = spawnSync('ps', ['-Aww', '-o', 'pid=,ppid=,pgid=,args='], {
      encoding: 'utf8',
      maxBuffer: Infinity,
    });
    if (error !== undefined) throw new FileError(codeOf(error), 'run', 'ps', error);
    return stdout
      .trim()
      .split('\n')
      .map((line) => {
        const [pid, parent, group, ...words] = line.trim().split(/ +/);
        return { pid: Number(pid), parent: Number(parent), group: Number(group), words };
      });
  },

  signal(pid, signal) {
    try {
      return process.kill(pid, signal);
    } catch (error) {
      return codeOf(error) === 'ESRCH';
    }
  },

  async startNode(args, outputPath) {
    const { spawn } = await import('node:child_process');
    let output: number;
    try {
      output = openSync(outputPath, 'w');
    } catch (error) {
      throw new FileError(codeOf(error), 'create', outputPath, error);
    }
    spawn(process.execPath, [...process.execArgv, ...args], {
      detached: true,
      stdio: ['ignore', output, output],
    }).unref();
    closeSync(output);
  },
};
