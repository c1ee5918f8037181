import {
  accessSync,
  closeSync,
  constants,
  fstatSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  writeFile,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { Script, type Context } from 'node:vm';

/** The file name of V8's code cache for a script. A cache is valid for one version of Node and one kind of processor. */
export const codeCacheName = (script: string): string => `${script}-${process.version}-${process.arch}.cache`;

/** V8 does not verify the content of a cache, so a crash must not leave a part of it. */
const SYNCED = { flush: true } as const;

/** Large buffers start 16 bytes into a page, and some AMD processors copy whole pages to such an address five times slower. */
const SKIPPED_BYTES = 2048;

/**
 * Returns a function that reads files into one buffer, which saves page faults. Each call overwrites the previous result.
 * It throws the system's error.
 */
function fileReader(): (path: string) => Buffer {
  let memory: Buffer | undefined;
  return (path) => {
    const file = openSync(path, 'r');
    try {
      const { size } = fstatSync(file);
      if (memory === undefined || memory.length < size)
        memory = Buffer.allocUnsafeSlow(SKIPPED_BYTES + 2 * size).subarray(SKIPPED_BYTES);
      for (let at = 0; at < size;) {
        const bytes = readSync(file, memory, at, size - at, at);
        if (!(bytes > 0)) throw new Error(`${path} ends after ${at} of ${size} bytes`);
        at += bytes;
      }
      return memory.subarray(0, size);
    } finally {
      closeSync(file);
    }
  };
}

/** Turns a CommonJS module into a script for `runAsModule`. */
export const moduleScript = (source: string): string =>
  `(function (exports, require, module, __filename, __dirname) {${source}\n})`;

/**
 * A bundle with V8's code cache, because compiling takes a third to a half of the start time. V8 rejects the cache of another
 * version, of other flags or of a source of another length, and then compiles the source.
 *
 * It does not use `diskFileSystem`, because Node would compile all of that without a cache.
 */
export class CachedScript {
  readonly #script: Script;
  readonly #path: string;
  readonly #cachePath: string;
  #isCacheSettled: boolean;

  /** @param toScript gets the text of the bundle */
  constructor(path: string, cachePath: string, toScript = (text: string): string => text) {
    const read = fileReader();
    // The bundles have only ASCII characters, and Latin-1 is the fastest decoding.
    const source = toScript(read(path).toString('latin1'));
    const cachedData = ignoringFileError(() => read(cachePath));
    this.#script = new Script(source, { filename: path, ...(cachedData && { cachedData }) });
    this.#path = path;
    this.#cachePath = cachePath;
    this.#isCacheSettled = this.#script.cachedDataRejected === false;
  }

  /** Whether `keepCache` has nothing to do. */
  get isCacheSettled(): boolean {
    return this.#isCacheSettled;
  }

  /** Returns the value of the script. Without a context, it runs in Node's main realm. */
  run(context?: Context): unknown {
    return context === undefined ? this.#script.runInThisContext() : this.#script.runInContext(context);
  }

  /** Returns the exports of a script that `moduleScript` has made. */
  runAsModule(context?: Context): unknown {
    const module = { exports: {} };
    const body = this.run(context) as (...parameters: unknown[]) => void;
    body(module.exports, createRequire(this.#path), module, this.#path, dirname(this.#path));
    return module.exports;
  }

  /** Writes a cache with the functions that have run so far, unless there is a valid one or the folder is not writable. */
  keepCache(): void {
    const fresh = this.#beginCache();
    if (fresh === undefined) return;
    const isWritten = succeeds(() => writeFileSync(fresh, this.#script.createCachedData(), SYNCED));
    this.#endCache(fresh, isWritten);
  }

  /** Like `keepCache`, with the write and its sync in the thread pool. */
  keepCacheLater(): void {
    const fresh = this.#beginCache();
    if (fresh === undefined) return;
    ignoringFileError(() =>
      writeFile(fresh, this.#script.createCachedData(), SYNCED, (error) => this.#endCache(fresh, !error)),
    );
  }

  /** Returns a temporary path; undefined if no cache is due. */
  #beginCache(): string | undefined {
    if (this.#isCacheSettled) return undefined;
    this.#isCacheSettled = true;
    if (!succeeds(() => accessSync(dirname(this.#cachePath), constants.W_OK))) return undefined;
    // Threads and containers that start at the same time can have the same process id.
    return `${this.#cachePath}.${Math.random().toString(36).slice(2)}`;
  }

  #endCache(fresh: string, isWritten: boolean): void {
    if (isWritten) ignoringFileError(() => renameSync(fresh, this.#cachePath));
    ignoringFileError(() => rmSync(fresh, { force: true }));
  }
}

/** The cache only saves time, so no failure of a file is a reason to stop. */
function ignoringFileError<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

function succeeds(work: () => void): boolean {
  try {
    work();
    return true;
  } catch {
    return false;
  }
}
