import { fork, type ChildProcess } from 'node:child_process';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { TaskLimits } from '../limits.ts';
import { isBun } from '../../../base/index.ts';
import { errors, RegistryError } from '../registry-error.ts';
import type { TaskRequest, TaskResponse } from './protocol.ts';

/** How Node ends when its heap is full: by a signal, or on Windows with an exit code. */
const OUT_OF_MEMORY: readonly unknown[] = ['SIGABRT', 'SIGTRAP', 134];

/**
 * A child process that runs one task at a time. A worker thread would start faster, but one large allocation beyond its heap
 * limit aborts the whole process.
 */
export class SchemaProcess {
  readonly #limits: TaskLimits;
  #child: ChildProcess | undefined;
  #pending: { readonly done: (value: unknown) => void; readonly failed: (error: Error) => void } | undefined;

  constructor(limits: TaskLimits) {
    this.#limits = limits;
  }

  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  /** Starts the process if it is not running. Only a running task keeps the broker's process alive. */
  async run(task: Omit<TaskRequest, 'timeLimitMs'>): Promise<unknown> {
    const child = (this.#child ??= this.#start());
    child.ref();
    try {
      return await new Promise((done, failed) => {
        this.#pending = { done, failed };
        // A process that could not start has no channel, and emits an error.
        if (child.connected) child.send({ ...task, timeLimitMs: this.#limits.timeMs } satisfies TaskRequest);
      });
    } finally {
      this.#pending = undefined;
      child.unref();
      // The channel of Bun has no such method.
      if (!isBun) child.channel?.unref();
    }
  }

  /** @param reason the error of the running task */
  stop(reason: Error = errors.stopping()): void {
    this.#child?.kill('SIGKILL');
    this.#child = undefined;
    this.#pending?.failed(reason);
  }

  #start(): ChildProcess {
    const { heapMiB } = this.#limits;
    const child = forkProgram(heapMiB);
    const ended = (reason: Error): void => {
      if (child === this.#child) this.stop(reason);
    };
    child.on('message', (response: TaskResponse) => {
      if (child === this.#child) this.#settle(response);
    });
    child.on('error', ended);
    child.on('exit', (code, signal) =>
      ended(
        OUT_OF_MEMORY.includes(signal ?? code)
          ? errors.schemaTooComplex(`it needs more than ${heapMiB} MiB of memory`)
          : new Error(`the schema process ended with ${signal ?? `exit code ${code}`}`),
      ),
    );
    return child;
  }

  #settle(response: TaskResponse): void {
    switch (response.kind) {
      case 'done':
        return this.#pending?.done(response.value);
      case 'refused':
        return this.#pending?.failed(new RegistryError(response.code, response.message));
      case 'failed':
        return this.#pending?.failed(new Error(`in the schema process: ${response.stack}`));
      case 'timed out':
        return this.stop(errors.schemaTooComplex(`it needs more than ${this.#limits.timeMs} ms`));
    }
  }
}

/** Runs main.ts, or the chunk that the build makes of it. */
function forkProgram(heapMiB: number): ChildProcess {
  const here = fileURLToPath(import.meta.url);
  const isSource = here.endsWith('.ts');
  // The options of a test process can start a debugger or an agent. Only Yarn needs them, to find packages.
  const inherited = process.versions['pnp'] === undefined ? '' : (process.env['NODE_OPTIONS'] ?? '');
  return fork(`${dirname(here)}/${isSource ? 'main.ts' : 'schema-process.cjs'}`, {
    execArgv: [],
    // The single executable takes options of Node only from this variable.
    env: { ...process.env, NODE_OPTIONS: `${inherited} --max-old-space-size=${heapMiB}` },
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
}
