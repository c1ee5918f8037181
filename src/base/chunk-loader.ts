import {
  accessSync,
  closeSync,
  constants,
  fstatSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  writeFileSync,
  type Stats,
} from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join } from 'node:path';
import { Script, type Context } from 'node:vm';

/** A copy of the folder can write a cache a little earlier than its chunk. */
const COPY_MS = 2_000;
const COMPARED_BYTES = 64 * 1024;
const BEFORE = '(function (exports, require, module, __filename, __dirname) {';
const AFTER = '\n})';

// A test can replace the functions of `fs` later, while a broker still loads parts.
const fs = { closeSync, fstatSync, openSync, readSync };

/**
 * Loads the CommonJS chunks of dist/ with V8's code cache, because compiling takes a third to a half of a start. Unlike Node's compile
 * cache, it also has the functions that are compiled at their first call, and works in Jest's sandbox. V8 rejects the cache of
 * another version, of other flags or of a source of another length, and then compiles the source.
 *
 * It does not use `diskFileSystem`, which is in a chunk itself.
 */
export class ChunkLoader {
  readonly #folder: string;
  readonly #use: string;
  readonly #context: Context | undefined;
  readonly #requireOther: NodeJS.Require;
  readonly #modules = new Map<string, { exports: unknown }>();
  /** By the path of the cache that they lack. */
  readonly #uncached = new Map<string, Script>();
  /** Reused for all files, which saves page faults. */
  #memory = Buffer.alloc(0);

  /**
   * @param use names the caches. Each use of a chunk calls other functions
   * @param context by default Node's main realm
   */
  constructor(folder: string, use: string, context?: Context) {
    this.#folder = folder;
    this.#use = use;
    this.#context = context;
    this.#requireOther = createRequire(join(folder, 'chunk.cjs'));
  }

  /** The `require` of the chunks, which name each other as `./NAME.cjs`. */
  readonly require = (name: string): unknown => {
    if (!name.startsWith('./')) return this.#requireOther(name);
    const known = this.#modules.get(name);
    if (known !== undefined) return known.exports;
    const path = join(this.#folder, name);
    const script = this.#compile(path);
    const body = (this.#context ? script.runInContext(this.#context) : script.runInThisContext()) as (
      ...parameters: unknown[]
    ) => void;
    const module = { exports: {} };
    this.#modules.set(name, module);
    try {
      body(module.exports, this.require, module, path, this.#folder);
    } catch (error) {
      this.#modules.delete(name);
      throw error;
    }
    return module.exports;
  };

  /** False if a test has replaced `fs`. */
  canRead(name: string): boolean {
    const start = ignoringFileError(() =>
      withFile(join(this.#folder, name), (file) => read(file, 0, Buffer.alloc(12))),
    );
    return start?.toString() === '"use strict"';
  }

  /** Writes a cache for each loaded chunk that has none, with the functions that have run so far. */
  keepCaches(): void {
    for (const [path, script] of this.#uncached) {
      // Threads and containers that start at the same time can have the same process id.
      const fresh = `${path}.${Math.random().toString(36).slice(2)}`;
      ignoringFileError(() => {
        accessSync(this.#folder, constants.W_OK);
        // V8 does not verify a cache, and crashes if it is damaged. A checksum would need `zlib` or `crypto`, which take
        // milliseconds to load, so the file has two copies.
        const cache = script.createCachedData();
        writeFileSync(fresh, Buffer.concat([cache, cache]));
        renameSync(fresh, path);
      });
      ignoringFileError(() => rmSync(fresh, { force: true }));
    }
    this.#uncached.clear();
    // Frees the memory at once, because an idle process collects no garbage.
    this.#memory = Buffer.from(this.#memory.buffer.transfer(0));
  }

  #compile(path: string): Script {
    const { source, modifiedMs } = withFile(path, (file, { size, mtimeMs, ctimeMs }) => {
      // Joining strings would copy the text once more.
      const bytes = this.#room(BEFORE.length + size + AFTER.length);
      bytes.write(BEFORE);
      read(file, 0, bytes.subarray(BEFORE.length, -AFTER.length));
      bytes.write(AFTER, BEFORE.length + size);
      // The build checks that the code has only ASCII characters. An archive can set a modification time in the future.
      return { source: bytes.toString('latin1'), modifiedMs: Math.min(mtimeMs, ctimeMs) };
    });
    const cacheName = `${basename(path, '.cjs')}.${this.#use}-${process.version}-${process.arch}.cache`;
    const cachePath = join(this.#folder, cacheName);
    const cachedData = ignoringFileError(() => this.#readCache(cachePath, modifiedMs));
    const script = new Script(source, { filename: path, ...(cachedData && { cachedData }) });
    if (script.cachedDataRejected !== false) this.#uncached.set(cachePath, script);
    return script;
  }

  /** Undefined if the copies differ, or if the chunk was changed later: V8 would accept a patch that keeps its length. */
  #readCache(path: string, chunkModifiedMs: number): Buffer | undefined {
    return withFile(path, (file, { size, mtimeMs }) => {
      if (chunkModifiedMs > mtimeMs + COPY_MS) return undefined;
      const half = Math.floor(size / 2);
      const room = this.#room(half + COMPARED_BYTES);
      const cache = read(file, 0, room.subarray(0, half));
      for (let at = 0; at < half; at += COMPARED_BYTES) {
        const part = cache.subarray(at, at + COMPARED_BYTES);
        if (!part.equals(read(file, half + at, room.subarray(half, half + part.length)))) return undefined;
      }
      return cache;
    });
  }

  #room(bytes: number): Buffer {
    if (this.#memory.length < bytes) this.#memory = Buffer.allocUnsafeSlow(Math.max(bytes, 2 ** 21));
    return this.#memory.subarray(0, bytes);
  }
}

function withFile<T>(path: string, use: (file: number, stats: Stats) => T): T {
  const file = fs.openSync(path, 'r');
  try {
    return use(file, fs.fstatSync(file));
  } finally {
    fs.closeSync(file);
  }
}

/** Fills `target`. */
function read(file: number, position: number, target: Buffer): Buffer {
  for (let at = 0; at < target.length;) {
    const bytes = fs.readSync(file, target, at, target.length - at, position + at);
    if (!(bytes > 0)) throw new Error(`the file ends after ${position + at} bytes`);
    at += bytes;
  }
  return target;
}

/** A cache only saves time, so no failure of a file is a reason to stop. */
function ignoringFileError<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
