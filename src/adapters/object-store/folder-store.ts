import { createHash } from 'node:crypto';
import { dirname, join, resolve } from 'node:path';
import {
  assert,
  FileError,
  GIT_IGNORE,
  makeDataFolder,
  isFileError,
  nextTurn,
  readFileIfThere,
  sleep,
  type Clock,
  type DirectoryLock,
  type FileInfo,
  type FileSystem,
  type Random,
} from '../../base/index.ts';
import { holds, versionOf } from './content-version.ts';
import { FolderFiles, type OpenFile } from './folder-files.ts';
import {
  absent,
  conflict,
  DONE,
  failure,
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
  type StoreFailure,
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
/** Each write needs a turn of the event loop, and a busy broker has only about 100 turns in a second. */
const WRITE_BYTES = 2 * 2 ** 20;
/** One large sync would delay the writes of local logs on the same disk. */
const SYNC_BYTES = 16 * 2 ** 20;
const LOCK_TRIES = 100;
const LOCK_RETRY_MS = 20;
/** A file call that takes this long counts as a failure of the store. */
const HANGING_MS = 30_000;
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
  readonly #files: FolderFiles;
  readonly #clock: Clock;
  readonly #random: Random;
  /** Once the folder has been seen, its absence means a lost mount, and a new one would be on the wrong disk. */
  #hasExisted = false;
  /** The device of the folder. A lost mount leaves an empty mount point on another device. */
  #device: number | undefined;
  #hasRemovedAbandoned = false;

  constructor(root: string, { fs, clock, random }: StoreEnvironment) {
    this.#root = resolve(root);
    this.name = `the folder ${this.#root}`;
    this.#uploads = join(this.#root, UPLOADS);
    this.#fs = fs;
    this.#files = new FolderFiles(fs, clock);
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
    return this.#attempt(async () => {
      const bytes = await this.#files.reading(this.#path(key), contentOf);
      return bytes === undefined ? absent(this.name, key) : success({ bytes, version: versionOf(bytes) });
    });
  }

  read(key: string, position: number, targets: readonly Buffer[]): Promise<Outcome> {
    return this.#attempt(async () => {
      const outcome = await this.#files.reading(this.#path(key), async (file) => {
        let at = position;
        for (const target of targets) at += await file.readLater(target, at);
        const end = position + totalBytes(targets);
        return at === end ? DONE : tooShort(this.name, key, end);
      });
      return outcome ?? absent(this.name, key);
    });
  }

  head(key: string): Promise<Outcome<ObjectInfo>> {
    return this.#attempt(async () => {
      const info = await this.#info(key);
      return info === undefined ? absent(this.name, key) : success(info);
    });
  }

  async *list(prefix: string, after = ''): AsyncIterable<Outcome<readonly ObjectInfo[]>> {
    const objects = this.#walk(prefix.slice(0, prefix.lastIndexOf('/') + 1), prefix, after);
    for (let hasEnded = false; ;) {
      const page = await this.#attempt(async () => {
        const found: ObjectInfo[] = [];
        for (let steps = 0; steps < PAGE_OBJECTS && !hasEnded; steps++) {
          const { done = false, value } = await objects.next();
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
      if ((await this.#info(key)) === undefined) return DONE;
      await this.#files.remove(path);
      await this.#files.syncDirectory(dirname(path));
      return DONE;
    });
  }

  abortUploads(key: string): Promise<Outcome> {
    return this.#attempt(async () => {
      const start = uploadName(key);
      for (const name of await this.#files.names(this.#uploads))
        if (name.startsWith(start)) await this.#files.remove(join(this.#uploads, name));
      return DONE;
    });
  }

  hanging(): StoreFailure | undefined {
    return this.#files.longestWaitMs < HANGING_MS ? undefined : failure('slow', `${this.name} does not respond`);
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
        if (size === undefined) return failure('unreachable', `${this.name} was emptied or replaced during a write`);
        if (size !== source.size) return tooShort(this.name, key, source.size);
        await this.#makeDirectory(dirname(path));
        if (condition === undefined) await this.#files.rename(temporary, path);
        else if (!(await this.#renameIf(condition, temporary, path))) return conflict(this.name, key);
        await this.#files.syncDirectory(dirname(path));
        return DONE;
      } finally {
        // If this fails too, `abortUploads` removes the file.
        await this.#files.remove(temporary).catch(() => undefined);
      }
    });
  }

  /** Blocks the event loop, so that the lock is never held during other work. Only a new claim of the store has a condition. */
  async #renameIf(condition: PutCondition, from: string, to: string): Promise<boolean> {
    const lock = await this.#lock();
    try {
      if (!holds(condition, readFileIfThere(this.#fs, to))) return false;
      this.#fs.rename(from, to);
      return true;
    } finally {
      lock.release();
    }
  }

  /** Writes and syncs a file. Returns its size. */
  async #fill(path: string, source: ByteSource): Promise<number | undefined> {
    await this.#files.creating(path, async (file) => {
      const buffer = Buffer.allocUnsafe(Math.min(WRITE_BYTES, source.size));
      for (let at = 0; at < source.size; at += WRITE_BYTES) {
        const piece = buffer.subarray(0, source.size - at);
        await source.read(piece, at).catch((cause: unknown) => Promise.reject(new SourceError('', { cause })));
        await file.writeLater(piece, at);
        if ((at + WRITE_BYTES) % SYNC_BYTES === 0) await file.syncLater();
      }
      await file.syncLater();
    });
    return (await this.#files.info(path))?.size;
  }

  async #makeDirectory(path: string): Promise<void> {
    const mustExist = path === this.#root && this.#hasExisted;
    if ((await this.#files.info(path)) !== undefined) return;
    if (mustExist) throw new FileError('ENOENT', 'open', path);
    await this.#makeDirectory(dirname(path));
    // Its parent has just answered, so this call does not meet a mount that hangs.
    if (path === this.#root) makeDataFolder(this.#fs, path);
    else await this.#files.makeDirectory(path);
    this.#hasExisted ||= path === this.#root;
    await this.#files.syncDirectory(dirname(path));
  }

  async #removeAbandoned(): Promise<void> {
    if (this.#hasRemovedAbandoned) return;
    this.#hasRemovedAbandoned = true;
    for (const name of (await this.#files.names(this.#uploads)).filter((name) => !name.startsWith('.'))) {
      const path = join(this.#uploads, name);
      const modifiedMs = (await this.#files.info(path))?.modifiedMs ?? Infinity;
      if (modifiedMs < this.#clock.now() - ABANDONED_MS) await this.#files.remove(path);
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

  /** @param folder empty, or a key that ends with `/` */
  async *#walk(folder: string, prefix: string, after: string): AsyncGenerator<ObjectInfo, undefined> {
    const entries: (FileInfo & { readonly key: string })[] = [];
    for (const name of await this.#files.names(join(this.#root, folder))) {
      const key = folder + name;
      if (key === UPLOADS || key === GIT_IGNORE.name || !key.startsWith(prefix)) continue;
      // Skips earlier entries without a call. A key that is a prefix of `after` can be a folder with later keys.
      if (key < after && !after.startsWith(key)) continue;
      const info = await this.#files.info(join(this.#root, key));
      if (info !== undefined) entries.push({ key: info.isDirectory ? `${key}/` : key, ...info });
    }
    entries.sort((a, b) => (a.key < b.key ? -1 : 1));
    for (const { key, size, modifiedMs, isDirectory } of entries) {
      if (isDirectory) yield* this.#walk(key, prefix, after);
      else yield { key, size, modifiedMs };
    }
  }

  async #info(key: string): Promise<ObjectInfo | undefined> {
    const info = await this.#files.info(this.#path(key));
    return info === undefined || info.isDirectory ? undefined : { key, size: info.size, modifiedMs: info.modifiedMs };
  }

  #path(key: string): string {
    assert(!key.split(/[/\\]/).includes('..'), 'a key stays inside the folder');
    return join(this.#root, key);
  }

  async #rootFailure(): Promise<StoreFailure | undefined> {
    const hadExisted = this.#hasExisted;
    const root = await this.#files.info(this.#root);
    if (root === undefined)
      return hadExisted ? failure('unreachable', `${this.name} does not exist any more`) : undefined;
    if (!root.isDirectory) return failure('unreachable', `${this.#root} is a file instead of a folder`);
    this.#device ??= root.device;
    // A disk that is mounted again may get another device number, but it still has `UPLOADS`.
    if (root.device !== this.#device && (await this.#files.info(this.#uploads)) === undefined)
      return failure(
        'unreachable',
        `${this.name} is on another disk than before: mount that disk. If it is lost for good, restart the broker`,
      );
    this.#device = root.device;
    this.#hasExisted = true;
    return undefined;
  }

  async #attempt<T>(action: () => Promise<Outcome<T>>): Promise<Outcome<T>> {
    try {
      const outcome = (await this.#rootFailure()) ?? (await action());
      // Objects also seem absent if the mount was lost during the action.
      return (await this.#rootFailure()) ?? outcome;
    } catch (error) {
      if (error instanceof SourceError) throw error.cause;
      const code = codeOf(error);
      if (code === undefined) throw error;
      const [kind, cause] = CAUSES[code] ?? ['unreachable', 'cannot be used'];
      return failure(kind, `${this.name} ${cause} (${(error as Error).message})`);
    }
  }
}

/** Reads to the end, because the file may have been replaced since its size was read. */
async function contentOf(file: OpenFile, size: number): Promise<Buffer> {
  for (let length = size + 1; ; length *= 2) {
    const bytes = Buffer.allocUnsafe(length);
    const read = await file.readLater(bytes, 0);
    if (read < length) return bytes.subarray(0, read);
  }
}

/** The start of the names of a key's files in `UPLOADS`. */
const uploadName = (key: string): string => `${createHash('sha256').update(key).digest('hex').slice(0, 32)}-`;
