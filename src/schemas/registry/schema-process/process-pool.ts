import type { Clock, Timer } from '../../../base/index.ts';
import type { TaskLimits } from '../limits.ts';
import { errors } from '../registry-error.ts';
import type { RunTask } from './protocol.ts';
import { SchemaProcess } from './schema-process.ts';

const PROCESSES = 2;
/** A further process starts for a task that has waited this long. */
const WAIT_MS = 1_000;
const IDLE_MS = 60_000;
/** Processes outlast the last registry by this time, because the next test usually starts another one. */
const UNUSED_MS = 1_000;

/** The access of one registry to the pool. */
export interface TaskRunner {
  readonly run: RunTask;
  readonly close: () => void;
}

/** Runs tasks in their order. Processes start on demand and end when they are idle. */
export class ProcessPool {
  readonly #clock: Clock;
  readonly #all: readonly SchemaProcess[];
  readonly #busy = new Set<SchemaProcess>();
  readonly #idleTimers = new Map<SchemaProcess, Timer>();
  readonly #waiting: ((process: SchemaProcess) => void)[] = [];
  readonly #runners = new Set<TaskRunner>();
  #unused: Timer | undefined;

  constructor(limits: TaskLimits, clock: Clock) {
    this.#clock = clock;
    this.#all = Array.from({ length: PROCESSES }, () => new SchemaProcess(limits));
  }

  open(): TaskRunner {
    const run: RunTask = async (name, ...input) => {
      const process = await this.#acquire();
      try {
        if (!this.#runners.has(runner)) throw errors.stopping();
        return (await process.run({ name, input })) as never;
      } finally {
        this.#release(process);
      }
    };
    const runner: TaskRunner = { run, close: () => this.#close(runner) };
    this.#runners.add(runner);
    this.#unused?.cancel();
    return runner;
  }

  #close(runner: TaskRunner): void {
    if (!this.#runners.delete(runner) || this.#runners.size > 0) return;
    this.#unused = this.#clock.after(UNUSED_MS, () => {
      for (const timer of this.#idleTimers.values()) timer.cancel();
      for (const process of this.#all) process.stop();
    });
  }

  async #acquire(): Promise<SchemaProcess> {
    const acquired = new Promise<SchemaProcess>((take) => this.#waiting.push(take));
    if (this.#assign(this.#busy.size === 0)) return acquired;
    const timer = this.#clock.after(WAIT_MS, () => this.#assign(true));
    return acquired.finally(() => timer.cancel());
  }

  #release(process: SchemaProcess): void {
    this.#busy.delete(process);
    this.#idleTimers.set(
      process,
      this.#clock.after(IDLE_MS, () => process.stop()),
    );
    this.#assign(true);
  }

  /** Gives a free process to the first waiting task. Returns whether it did. */
  #assign(mayStart: boolean): boolean {
    const free = this.#all.filter((each) => !this.#busy.has(each));
    const process = free.find(({ isRunning }) => isRunning) ?? (mayStart ? free[0] : undefined);
    if (process === undefined || this.#waiting.length === 0) return false;
    this.#busy.add(process);
    this.#idleTimers.get(process)?.cancel();
    this.#waiting.shift()?.(process);
    return true;
  }
}
