import { promises } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from './clock.ts';

/**
 * This many paths get a worker thread. In the thread pool, each needs a turn of the event loop, and a busy broker can create files
 * faster than that.
 */
const PATHS_FOR_THREAD = 500;
/** Fewer paths get it after this time in the queue, because each can be a folder, ms. */
const WAIT_FOR_THREAD_MS = 1_000;

/** A text, because the build has no file for it. */
const PROGRAM = `
const { rmSync } = require('node:fs');
for (const path of require('node:worker_threads').workerData) rmSync(path, { force: true, recursive: true });`;

interface Removal {
  readonly path: string;
  readonly queuedMs: number;
  readonly done: () => void;
  readonly failed: (cause: unknown) => void;
}

/** Removes one file at a time: freeing 1 GB takes a fraction of a second, and reads and syncs need threads of the same pool. */
export class Removals {
  readonly #queued: Removal[] = [];
  readonly #clock: Pick<Clock, 'elapsed'>;
  #isRunning = false;

  constructor(clock: Pick<Clock, 'elapsed'>) {
    this.#clock = clock;
  }

  /** Removes a file or a directory with its content, if it exists. Rejects with Node's error. */
  remove(path: string): Promise<void> {
    return new Promise((done, failed) => {
      this.#queued.push({ path, queuedMs: this.#clock.elapsed(), done, failed });
      if (!this.#isRunning) void this.#run();
    });
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    for (let first = this.#queued[0]; first !== undefined; first = this.#queued[0]) {
      const isLate = this.#queued.length > 1 && this.#clock.elapsed() - first.queuedMs >= WAIT_FOR_THREAD_MS;
      const needsThread = isLate || this.#queued.length >= PATHS_FOR_THREAD;
      const removals = this.#queued.splice(0, needsThread ? Infinity : 1);
      if (needsThread && (await removeInThread(removals.map(({ path }) => path))))
        for (const { done } of removals) done();
      else for (const { path, done, failed } of removals) await removeInPool(path).then(done, failed);
    }
    this.#isRunning = false;
  }
}

async function removeInPool(path: string): Promise<void> {
  try {
    await promises.unlink(path);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return;
    if ((await promises.lstat(path).catch(() => undefined))?.isDirectory() === true) {
      const paths = (await promises.readdir(path)).map((name) => join(path, name));
      if (paths.length < PATHS_FOR_THREAD || !(await removeInThread(paths)))
        for (const each of paths) await removeInPool(each);
    }
    await promises.rm(path, { force: true, recursive: true });
  }
}

/** Resolves to false after an error, or if no thread can run, as under Node's permission model. */
function removeInThread(paths: readonly string[]): Promise<boolean> {
  return new Promise<boolean>((resolve, reject) => {
    // The flags and preloaded modules of a test runner must not apply.
    const worker = new (process.getBuiltinModule('node:worker_threads').Worker)(PROGRAM, {
      eval: true,
      workerData: paths,
      execArgv: [],
      env: {},
    });
    worker.on('error', reject).on('exit', (code) => resolve(code === 0));
  }).catch(() => false);
}
