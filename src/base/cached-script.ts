import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { Script, type Context } from 'node:vm';

/** The file name of V8's code cache for a script. A cache is valid for one version of Node and one kind of processor. */
export const codeCacheName = (script: string): string => `${script}-${process.version}-${process.arch}.cache`;

/** The bundles have only ASCII characters, and Latin-1 is the fastest decoding. Throws the system's error. */
export const readBundle = (path: string): string => readFileSync(path, 'latin1');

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

  constructor(source: string, path: string, cachePath: string) {
    const cachedData = ignoringFileError(() => readFileSync(cachePath));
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
    if (this.#isCacheSettled) return;
    this.#isCacheSettled = true;
    // Threads and containers that start at the same time can have the same process id.
    const fresh = `${this.#cachePath}.${Math.random().toString(36).slice(2)}`;
    ignoringFileError(() => {
      // V8 does not verify the content, so a crash must not leave a part of it.
      writeFileSync(fresh, this.#script.createCachedData(), { flush: true });
      renameSync(fresh, this.#cachePath);
    });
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
