import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { Script, type Context } from 'node:vm';
import { diskFileSystem } from './disk-file-system.ts';
import { isFileError } from './file-system.ts';

/** The file name of V8's code cache for a script. A cache is valid for one version of Node and one kind of processor. */
export const codeCacheName = (script: string): string => `${script}-${process.version}-${process.arch}.cache`;

/** Turns a CommonJS module into a script for `runAsModule`. */
export const moduleScript = (source: string): string =>
  `(function (exports, require, module, __filename, __dirname) {${source}\n})`;

/**
 * A bundle with V8's code cache, because compiling takes a third to a half of the start time. V8 rejects the cache of another
 * version, of other flags or of a source of another length, and then compiles the source.
 */
export class CachedScript {
  readonly #script: Script;
  readonly #path: string;
  readonly #cachePath: string;
  #isCacheSettled: boolean;

  constructor(source: string, path: string, cachePath: string) {
    const cachedData = ignoringFileError(() => diskFileSystem.readFile(cachePath));
    this.#script = new Script(source, { filename: path, ...(cachedData && { cachedData }) });
    this.#path = path;
    this.#cachePath = cachePath;
    this.#isCacheSettled = this.#script.cachedDataRejected === false;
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
      const file = diskFileSystem.open(fresh, { create: true });
      try {
        file.write([this.#script.createCachedData()], 0);
        // V8 does not verify the content, so a crash must not leave a part of it.
        file.sync();
      } finally {
        file.close();
      }
      diskFileSystem.rename(fresh, this.#cachePath);
    });
    ignoringFileError(() => diskFileSystem.remove(fresh));
  }
}

function ignoringFileError<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (isFileError(error)) return undefined;
    throw error;
  }
}
