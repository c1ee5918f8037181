import { dirname } from 'node:path';
import { isLostWrite, type FileSystem } from './file-system.ts';

/** A file or folder that can be synced, on the event loop or in the thread pool. Both methods may fail with FileError. */
export interface Syncable {
  sync(): void;
  syncLater(): Promise<void>;
}

/**
 * Changes of files. What follows a `yield` must not reach the disk before the yielded file or folder is synced. This is not an `async`
 * function, because a start, a roll or a stop must be able to complete the same steps at once. Otherwise the thread pool syncs: on the
 * event loop, a small sync delayed all clients by up to 280 ms.
 */
export type DiskSteps = Generator<Syncable, void, undefined>;

/** Runs steps on the event loop, while no client is served. @throws FileError */
export function runSteps(steps: DiskSteps): void {
  for (const step of steps) step.sync();
}

/** Runs steps with their syncs in the thread pool. They end after a sync if `isWanted` returns false. Rejects with FileError. */
export async function runStepsLater(steps: DiskSteps, isWanted = (): boolean => true): Promise<void> {
  for (const step of steps) {
    await step.syncLater();
    if (!isWanted()) return;
  }
}

/** Replaces a file: after a crash, it has the old or the new content. */
export function* replacingFile(fs: FileSystem, path: string, content: Uint8Array | string): DiskSteps {
  const temporary = `${path}.tmp`;
  const file = fs.open(temporary, { create: true });
  try {
    file.truncate(0);
    file.write([typeof content === 'string' ? Buffer.from(content) : content], 0);
    yield file;
  } finally {
    file.close();
  }
  fs.rename(temporary, path);
  yield syncableDirectory(fs, dirname(path));
}

/** Syncs files or folders, one after the other. */
export function* syncing(...all: readonly Syncable[]): DiskSteps {
  yield* all;
}

/** Syncs a file that is not open. */
export function* syncingFile(fs: FileSystem, path: string): DiskSteps {
  const file = fs.open(path);
  try {
    yield file;
  } finally {
    file.close();
  }
}

export const syncableDirectory = (fs: FileSystem, path: string): Syncable => ({
  sync: () => fs.syncDirectory(path),
  syncLater: () => fs.syncDirectoryLater(path),
});

interface Job {
  readonly steps: DiskSteps;
  readonly done: () => void;
  /** The sync that the thread pool is doing. */
  pending: { readonly step: Syncable } | undefined;
}

/** Runs the steps of several jobs in the order of their arrival, with their syncs in the thread pool. */
export class OrderedSteps {
  readonly #onFailed: (error: unknown) => void;
  readonly #jobs: Job[] = [];
  #last: Promise<void> | undefined;
  #hold: { readonly job: Job; readonly released: Promise<void> } | undefined;
  #isRunning = false;
  #isStopped = false;

  /** @param onFailed called for the first failure, after which no step runs */
  constructor(onFailed: (error: unknown) => void) {
    this.#onFailed = onFailed;
  }

  /** Resolves when all jobs so far have ended; undefined if they have. */
  get settled(): Promise<void> | undefined {
    return this.#jobs.length === 0 ? undefined : this.#last;
  }

  /** Like `settled`, for the jobs of `hold`. */
  get released(): Promise<void> | undefined {
    return this.#hold?.released;
  }

  /** Starts a job, at once if no other one is running. Resolves when it has ended, also by a failure or by `stop`. */
  add(steps: DiskSteps): Promise<void> {
    return this.#add(steps, false);
  }

  /** Like `add`, for a job that other writes to its files must wait for. */
  hold(steps: DiskSteps): Promise<void> {
    return this.#add(steps, true);
  }

  #add(steps: DiskSteps, isHolding: boolean): Promise<void> {
    if (this.#isStopped) return Promise.resolve();
    let job!: Job;
    const ended = new Promise<void>((done) => (job = { steps, done, pending: undefined }));
    this.#last = ended;
    if (isHolding) this.#hold = { job, released: ended };
    if (this.#jobs.push(job) === 1) this.#run(() => false);
    return ended;
  }

  /** Completes all jobs on the event loop. */
  finish(): void {
    if (this.#jobs.length > 0) this.#run(() => true);
  }

  /** Completes the jobs of `hold`, and those before them, on the event loop. */
  release(): void {
    if (this.#hold !== undefined) this.#run(() => this.#hold !== undefined);
  }

  /** Abandons the jobs as a crash would, and ignores later ones. */
  stop(): void {
    this.#isStopped = true;
    this.#hold = undefined;
    for (const job of this.#jobs.splice(0)) {
      job.pending = undefined;
      job.steps.return();
      job.done();
    }
  }

  #run(isBlocking: () => boolean): void {
    // A step may use a function that would wait for it.
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      for (let job = this.#jobs[0]; job !== undefined; job = this.#jobs[0]) {
        if (job.pending !== undefined && !isBlocking()) return;
        job.pending?.step.sync();
        job.pending = undefined;
        const next = job.steps.next();
        if (next.done === true) this.#end(job);
        else if (isBlocking()) next.value.sync();
        else this.#await(job, next.value);
      }
    } catch (error) {
      this.#fail(error);
    } finally {
      this.#isRunning = false;
    }
  }

  #await(job: Job, step: Syncable): void {
    const pending = (job.pending = { step });
    // `finish` and `release` repeat a pending sync and go on. Its file may be closed by the time of its own result.
    step.syncLater().then(
      () => {
        if (job.pending !== pending) return;
        job.pending = undefined;
        this.#run(() => false);
      },
      (error: unknown) => {
        if (job.pending === pending || (isLostWrite(error) && !this.#isStopped)) this.#fail(error);
      },
    );
  }

  #end(job: Job): void {
    this.#jobs.shift();
    if (this.#hold?.job === job) this.#hold = undefined;
    job.done();
  }

  #fail(error: unknown): void {
    this.stop();
    this.#onFailed(error);
  }
}
