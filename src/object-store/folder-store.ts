import { createHash } from 'node:crypto';
import { dirname, join, resolve } from 'node:path';
import {
  assert,
  isError,
  isFileError,
  nextTurn,
  sleep,
  type Clock,
  type DirectoryLock,
  type FileInfo,
  type FileSystem,
  type Random,
} from '../base/index.ts';
import { holds, versionOf } from './content-version.ts';
import {
  absent,
  conflict,
  DONE,
  failure,
  PIECE_BYTES,
  sourceOf,
  success,
  tooShort,
  totalBytes,
  type ByteSource,
  type FailureKind,
  type ObjectInfo,
  type ObjectStore,
  type Outcome,
  type PutCondition,
  type StoredObject,
} from './object-store.ts';

export interface StoreEnvironment {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
}

/** Holds the files that are being written, and the lock for conditional writes. */
const UPLOADS = '.uploads';
/** A file in `UPLOADS` that has not changed for this long was left by a crash. */
const ABANDONED_MS = 24 * 3600_000;
/** One large sync would delay the writes of local logs on the same disk. */
const SYNC_BYTES = 16 * 2 ** 20;
const LOCK_TRIES = 100;
const LOCK_RETRY_MS = 20;
const PAGE_OBJECTS = 1000;

const CAUSES: Readonly<Record<string, readonly [FailureKind, string]>> = {
  ENOSPC: ['full', 'is full'],
  EDQUOT: ['full', 'is full'],
  EACCES: ['denied', 'denies access'],
  EPERM: ['denied', 'denies access'],
  EROFS: ['denied', 'is read-only'],
  ELOCKED: ['slow', 'stays locked by another process'],
};

const codeOf = (error: unknown): string | undefined => (isFileError(error) ? error.code : undefined);

/** Wraps the error of a source, which is no failure of the store. */
class SourceError extends Error {
  override name = 'SourceError';
}

/** Objects as files below a folder, which several processes may share. The first write creates the folder. */
export class FolderStore implements ObjectStore {
  readonly name: string;
  readonly #root: string;
  readonly #uploads: string;
  readonly #fs: FileSystem;
  readonly #clock: Clock;
  readonly #random: Random;
  /** Once the folder has been seen, its absence means a lost mount, and a new one would be on the wrong disk. */
  #hasExisted = false;
  #hasRemovedAbandoned = false;

  constructor(root: string, { fs, clock, random }: StoreEnvironment) {
    this.#root = resolve(root);
    this.name = `the folder ${this.#root}`;
    this.#uploads = join(this.#root, UPLOADS);
    this.#fs = fs;
    this.#clock = clock;
    this.#random = random;
  }

  async put(key: string, bytes: Uint8Array, condition?: PutCondition): Promise<Outcome<string>> {
    const written = await this.#write(key, sourceOf(bytes), condition);
    return written.ok ? success(versionOf(bytes)) : written;
  }

  upload(key: string, source: ByteSource): Promise<Outcome> {
    return this.#write(key, source, undefined);
  }

  get(key: string): Promise<Outcome<StoredObject>> {
    return this.#attempt(() => {
      const bytes = this.#content(key);
      return bytes === undefined ? absent(this.name, key) : success({ bytes, version: versionOf(bytes) });
    });
  }

  read(key: string, position: number, targets: readonly Buffer[]): Promise<Outcome> {
    return this.#attempt(async () => {
      if (this.#info(key) === undefined) return absent(this.name, key);
      const file = this.#fs.open(this.#path(key));
      try {
        let at = position;
        for (const target of targets) at += await file.readLater(target, at);
        const end = position + totalBytes(targets);
        return at === end ? DONE : tooShort(this.name, key, end);
      } finally {
        file.close();
      }
    });
  }

  head(key: string): Promise<Outcome<ObjectInfo>> {
    return this.#attempt(() => {
      const info = this.#info(key);
      return info === undefined ? absent(this.name, key) : success(info);
    });
  }

  async *list(prefix: string, after = ''): AsyncIterable<Outcome<readonly ObjectInfo[]>> {
    const objects = this.#walk(prefix.slice(0, prefix.lastIndexOf('/') + 1), prefix);
    for (let hasEnded = false; ;) {
      const page = await this.#attempt(() => {
        const found: ObjectInfo[] = [];
        for (let steps = 0; steps < PAGE_OBJECTS && !hasEnded; steps++) {
          const { done = false, value } = objects.next();
          if (value !== undefined && value.key > after) found.push(value);
          hasEnded = done;
        }
        return success(found);
      });
      yield page;
      if (!page.ok || hasEnded) return;
      await nextTurn(this.#clock);
    }
  }

  delete(key: string): Promise<Outcome> {
    return this.#attempt(async () => {
      const path = this.#path(key);
      if (this.#info(key) === undefined) return DONE;
      await this.#fs.removeLater(path);
      await this.#fs.syncDirectoryLater(dirname(path));
      return DONE;
    });
  }

  abortUploads(key: string): Promise<Outcome> {
    return this.#attempt(async () => {
      const start = uploadName(key);
      for (const name of this.#names(this.#uploads))
        if (name.startsWith(start)) await this.#fs.removeLater(join(this.#uploads, name));
      return DONE;
    });
  }

  close(): void {}

  #write(key: string, source: ByteSource, condition: PutCondition | undefined): Promise<Outcome> {
    return this.#attempt(async () => {
      const path = this.#path(key);
      await this.#makeDirectory(this.#uploads);
      await this.#removeAbandoned();
      const temporary = join(this.#uploads, uploadName(key) + this.#random.bytes(8).toString('hex'));
      try {
        const size = await this.#fill(temporary, source);
        if (size !== source.size) return tooShort(this.name, key, source.size);
        await this.#makeDirectory(dirname(path));
        const lock = condition === undefined ? undefined : await this.#lock();
        try {
          if (condition !== undefined && !holds(condition, this.#content(key))) return conflict(this.name, key);
          this.#fs.rename(temporary, path);
        } finally {
          lock?.release();
        }
        await this.#fs.syncDirectoryLater(dirname(path));
        return DONE;
      } finally {
        // If this fails too, `abortUploads` removes the file. Removals wait behind those of segments, so only a leftover starts one.
        if (this.#fs.info(temporary) !== undefined) await this.#fs.removeLater(temporary).catch(() => undefined);
      }
    });
  }

  /** Writes and syncs a file. Returns its size. */
  async #fill(path: string, source: ByteSource): Promise<number> {
    const file = this.#fs.open(path, { create: true });
    try {
      const buffer = Buffer.allocUnsafe(Math.min(PIECE_BYTES, source.size));
      for (let at = 0; at < source.size; at += PIECE_BYTES) {
        const piece = buffer.subarray(0, source.size - at);
        await source.read(piece, at).catch((cause: unknown) => Promise.reject(new SourceError('', { cause })));
        await file.writeLater(piece, at);
        if ((at + PIECE_BYTES) % SYNC_BYTES === 0) await file.syncLater();
      }
      await file.syncLater();
      return file.size();
    } finally {
      file.close();
    }
  }

  async #makeDirectory(path: string): Promise<void> {
    if (this.#fs.info(path) !== undefined) return;
    await this.#makeDirectory(dirname(path));
    this.#fs.makeDirectory(path);
    this.#hasExisted = true;
    await this.#fs.syncDirectoryLater(dirname(path));
  }

  async #removeAbandoned(): Promise<void> {
    if (this.#hasRemovedAbandoned) return;
    this.#hasRemovedAbandoned = true;
    for (const name of this.#names(this.#uploads).filter((name) => !name.startsWith('.'))) {
      const path = join(this.#uploads, name);
      const modifiedMs = this.#fs.info(path)?.modifiedMs ?? Infinity;
      if (modifiedMs < this.#clock.now() - ABANDONED_MS) await this.#fs.removeLater(path);
    }
  }

  async #lock(): Promise<DirectoryLock> {
    for (let tries = 1; ; tries++) {
      try {
        return this.#fs.lock(this.#uploads);
      } catch (error) {
        if (codeOf(error) !== 'ELOCKED' || tries === LOCK_TRIES) throw error;
        await sleep(this.#clock, LOCK_RETRY_MS);
      }
    }
  }

  /**
   * Yields undefined after each look at a file, so that a large folder does not block the event loop.
   * @param folder empty, or a key that ends with `/`
   */
  *#walk(folder: string, prefix: string): Generator<ObjectInfo | undefined, undefined> {
    const entries: (FileInfo & { readonly key: string })[] = [];
    for (const name of this.#names(join(this.#root, folder))) {
      const key = folder + name;
      if (key === UPLOADS || !key.startsWith(prefix)) continue;
      const info = this.#fs.info(join(this.#root, key));
      if (info !== undefined) entries.push({ key: info.isDirectory ? `${key}/` : key, ...info });
      yield;
    }
    entries.sort((a, b) => (a.key < b.key ? -1 : 1));
    for (const { key, size, modifiedMs, isDirectory } of entries) {
      if (isDirectory) yield* this.#walk(key, prefix);
      else yield { key, size, modifiedMs };
    }
  }

  #names(directory: string): string[] {
    return this.#fs.info(directory)?.isDirectory === true ? this.#fs.list(directory) : [];
  }

  #info(key: string): ObjectInfo | undefined {
    const info = this.#fs.info(this.#path(key));
    return info === undefined || info.isDirectory ? undefined : { key, size: info.size, modifiedMs: info.modifiedMs };
  }

  #content(key: string): Buffer | undefined {
    return this.#info(key) === undefined ? undefined : this.#fs.readFile(this.#path(key));
  }

  #path(key: string): string {
    assert(!key.split(/[/\\]/).includes('..'), 'a key stays inside the folder');
    return join(this.#root, key);
  }

  async #attempt<T>(action: () => Outcome<T> | Promise<Outcome<T>>): Promise<Outcome<T>> {
    try {
      const root = this.#fs.info(this.#root);
      if (root === undefined && this.#hasExisted) return failure('unreachable', `${this.name} does not exist any more`);
      if (root?.isDirectory === false) return failure('unreachable', `${this.#root} is a file instead of a folder`);
      this.#hasExisted ||= root !== undefined;
      return await action();
    } catch (error) {
      if (isError(error, 'SourceError')) throw error.cause;
      const code = codeOf(error);
      if (code === undefined) throw error;
      const [kind, cause] = CAUSES[code] ?? ['unreachable', 'cannot be used'];
      return failure(kind, `${this.name} ${cause} (${(error as Error).message})`);
    }
  }
}

/** The start of the names of a key's files in `UPLOADS`. */
const uploadName = (key: string): string => `${createHash('sha256').update(key).digest('hex').slice(0, 32)}-`;
