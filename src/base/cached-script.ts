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
  type Stats,
} from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { Script, type Context } from 'node:vm';
import { isBun } from './runtime.ts';

/** The file name of V8's code cache for a script. A cache is valid for one version of Node and one kind of processor. */
export const codeCacheName = (script: string): string => `${script}-${process.version}-${process.arch}.cache`;

const COMPARED_BYTES = 64 * 1024;
/** A copy of the folder can write the cache a little earlier than the bundle. */
const COPY_MS = 2_000;

function withFile<T>(path: string, use: (file: number, stats: Stats) => T): T {
  const file = openSync(path, 'r');
  try {
    return use(file, fstatSync(file));
  } finally {
    closeSync(file);
  }
}

function readExactly(file: number, position: number, size: number, memory: Buffer): Buffer {
  for (let at = 0; at < size;) {
    const bytes = readSync(file, memory, at, size - at, position + at);
    if (!(bytes > 0)) throw new Error(`the file ends after ${position + at} bytes`);
    at += bytes;
  }
  return memory.subarray(0, size);
}

/**
 * V8 does not verify a cache, and crashes if it is damaged. A checksum would need `zlib` or `crypto`, which take milliseconds to
 * load, so the file has two copies.
 */
const toCacheFile = (cache: Buffer): Buffer => Buffer.concat([cache, cache]);

/**
 * Undefined if the copies differ, or if the bundle was changed later: V8 would accept a patch that keeps its length. Reuses `memory`
 * if it is large enough, which saves page faults.
 */
function readCacheFile(path: string, bundleModifiedMs: number, memory: Buffer): Buffer | undefined {
  return withFile(path, (file, { size, mtimeMs }) => {
    if (bundleModifiedMs > mtimeMs + COPY_MS) return undefined;
    const half = Math.floor(size / 2);
    const cache = readExactly(file, 0, half, half <= memory.length ? memory : Buffer.allocUnsafeSlow(half));
    const copy = Buffer.allocUnsafeSlow(COMPARED_BYTES);
    for (let at = 0; at < half; at += COMPARED_BYTES) {
      const part = cache.subarray(at, at + COMPARED_BYTES);
      if (!part.equals(readExactly(file, half + at, part.length, copy))) return undefined;
    }
    return cache;
  });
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
    const { source, memory, modifiedMs } = withFile(path, (file, { size, mtimeMs, ctimeMs }) => {
      // An archive can set a modification time in the future.
      const modifiedMs = Math.min(mtimeMs, ctimeMs);
      const memory = Buffer.allocUnsafeSlow(2 * size);
      // The build checks that the code has only ASCII characters. Latin-1 is the fastest decoding.
      return { source: toScript(readExactly(file, 0, size, memory).toString('latin1')), memory, modifiedMs };
    });
    const cachedData = isBun ? undefined : ignoringFileError(() => readCacheFile(cachePath, modifiedMs, memory));
    this.#script = new Script(source, { filename: path, ...(cachedData && { cachedData }) });
    this.#path = path;
    this.#cachePath = cachePath;
    this.#isCacheSettled = isBun || this.#script.cachedDataRejected === false;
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
    const isWritten = succeeds(() => writeFileSync(fresh, toCacheFile(this.#script.createCachedData())));
    this.#endCache(fresh, isWritten);
  }

  /** Like `keepCache`, with the write in the thread pool. */
  keepCacheLater(): void {
    const fresh = this.#beginCache();
    if (fresh === undefined) return;
    ignoringFileError(() =>
      writeFile(fresh, toCacheFile(this.#script.createCachedData()), (error) => this.#endCache(fresh, !error)),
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
