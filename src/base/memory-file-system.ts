import { basename, dirname, normalize, parse } from 'node:path';
import {
  FileError,
  type DirectoryLock,
  type File,
  type FileInfo,
  type FileSystem,
  type OpenOptions,
} from './file-system.ts';
import { systemClock, type Clock } from './clock.ts';
import { DirectoryNode, FileNode, type MemoryNode } from './memory-nodes.ts';
import type { SeededRandom } from './random.ts';

/** Operations that a test can observe or make fail. */
export type FileOperation =
  | 'open'
  | 'create'
  | 'read'
  | 'write'
  | 'truncate'
  | 'sync'
  | 'rename'
  | 'remove'
  | 'make directory'
  | 'sync directory';

/** Called before each operation. If it throws, the operation fails. */
export type FaultHook = (operation: FileOperation, path: string) => void;

interface MemoryFileSystemOptions {
  readonly clock?: Pick<Clock, 'now'>;
  readonly simulateCrashes?: boolean;
}

/**
 * A file system in memory, for test brokers and simulations. With `simulateCrashes`, it tracks which changes are synced: `crash`
 * loses a random part of the unsynced ones, determined by the seed. Each unsynced write is kept, torn or lost. Creations, renames
 * and removals can be lost until the directory is synced, even if the file is synced.
 */
export class MemoryFileSystem implements FileSystem {
  #root: DirectoryNode;
  readonly #locks = new Set<string>();
  readonly #clock: Pick<Clock, 'now'>;
  readonly #simulateCrashes: boolean;
  /** Set this to make operations fail. */
  fault: FaultHook | undefined;
  /** Set this to simulate a busy disk: asynchronous writes wait for the promise. */
  busy: (() => Promise<void>) | undefined;
  /** The same for asynchronous reads. */
  slowRead: (() => Promise<void>) | undefined;
  /** Set this to observe the writes that would block the event loop. */
  onBlockingWrite: ((path: string) => void) | undefined;
  /** Set this to simulate slow syncs. An asynchronous sync waits for the promise; a blocking one only calls the function. */
  slowSync: ((path: string, isBlocking: boolean) => Promise<void> | undefined) | undefined;

  constructor(options: MemoryFileSystemOptions = {}) {
    this.#clock = options.clock ?? systemClock;
    this.#simulateCrashes = options.simulateCrashes ?? false;
    this.#root = new DirectoryNode(this.#simulateCrashes);
  }

  isWritingBack(): boolean {
    return false;
  }

  isKnownSlow(): boolean {
    return this.busy !== undefined;
  }

  #find(path: string): MemoryNode | undefined {
    let node: MemoryNode | undefined = this.#root;
    const normal = normalize(path);
    // All drives of Windows share the root.
    for (const name of normal.slice(parse(normal).root.length).split(/[\\/]/)) {
      if (name === '' || name === '.') continue;
      node = node instanceof DirectoryNode ? node.entries.get(name) : undefined;
    }
    return node;
  }

  #directory(path: string): DirectoryNode | undefined {
    const node = this.#find(path);
    return node instanceof DirectoryNode ? node : undefined;
  }

  #file(path: string): FileNode | undefined {
    const node = this.#find(path);
    return node instanceof FileNode ? node : undefined;
  }

  open(path: string, options: OpenOptions = {}): File {
    this.fault?.('open', path);
    let node = this.#file(path);
    if (node === undefined) {
      const parent = this.#directory(dirname(path));
      if (options.create !== true || parent === undefined) throw new FileError('ENOENT', 'open', path);
      this.fault?.('create', path);
      node = new FileNode(this.#clock.now(), this.#simulateCrashes);
      parent.change([[basename(path), node]]);
    }
    return this.#handle(path, node);
  }

  async openLater(path: string, options?: OpenOptions): Promise<File> {
    return this.open(path, options);
  }

  #handle(path: string, node: FileNode): File {
    let closed = false;
    const use = (): FileNode => {
      if (closed) throw new FileError('EBADF', 'use', path);
      return node;
    };
    const close = (): void => void (closed = true);
    const read = (target: Uint8Array, position: number): number => {
      use();
      this.fault?.('read', path);
      return node.live.read(target, position);
    };
    const write = (buffers: readonly Uint8Array[], position: number): void => {
      use();
      this.fault?.('write', path);
      let at = position;
      for (const buffer of buffers) {
        node.write(buffer, at);
        at += buffer.length;
      }
      node.modifiedMs = this.#clock.now();
    };
    return {
      path,
      size: () => use().live.size,
      write: (buffers, position) => {
        this.onBlockingWrite?.(path);
        write(buffers, position);
      },
      writeLater: async (source, position) => {
        node.writing++;
        try {
          // As on a disk, code after the call runs before the write completes.
          await this.busy?.();
          write([source], position);
        } finally {
          node.writing--;
        }
      },
      isBeingWritten: () => node.writing > 0,
      read: (target, position) => read(target, position),
      readLater: async (target, position) => {
        if (this.slowRead !== undefined) await this.slowRead();
        return read(target, position);
      },
      truncate: (size) => {
        use();
        this.fault?.('truncate', path);
        node.truncate(size);
        node.modifiedMs = this.#clock.now();
      },
      sync: () => void this.#sync(use(), path, true),
      syncLater: async () => this.#sync(use(), path, false),
      close,
      closeLater: async () => close(),
    };
  }

  readFile(path: string): Buffer {
    const node = this.#file(path);
    if (node === undefined) throw new FileError('ENOENT', 'read', path);
    this.fault?.('read', path);
    const out = Buffer.alloc(node.live.size);
    node.live.read(out, 0);
    return out;
  }

  replaceFile(path: string, content: Uint8Array | string): void {
    const temporary = this.open(`${path}.tmp`, { create: true });
    temporary.truncate(0);
    temporary.write([Buffer.from(content)], 0);
    temporary.sync();
    temporary.close();
    this.rename(`${path}.tmp`, path);
    this.syncDirectory(dirname(path));
  }

  list(path: string): string[] {
    const directory = this.#directory(path);
    if (directory === undefined) throw new FileError('ENOENT', 'list', path);
    return [...directory.entries.keys()].sort();
  }

  async listLater(path: string): Promise<string[]> {
    return this.list(path);
  }

  info(path: string): FileInfo | undefined {
    const node = this.#find(path);
    if (node instanceof DirectoryNode) return { size: 0, modifiedMs: this.#clock.now(), isDirectory: true };
    return node && { size: node.live.size, modifiedMs: node.modifiedMs, isDirectory: false };
  }

  async infoLater(path: string): Promise<FileInfo | undefined> {
    return this.info(path);
  }

  setModified(path: string, modifiedMs: number): void {
    const node = this.#file(path);
    if (node === undefined) throw new FileError('ENOENT', 'set time of', path);
    node.modifiedMs = modifiedMs;
  }

  makeDirectory(path: string): void {
    const node = this.#find(path);
    if (node instanceof DirectoryNode) return;
    if (node instanceof FileNode) throw new FileError('EEXIST', 'make directory', path);
    this.makeDirectory(dirname(path));
    this.fault?.('make directory', path);
    this.#directory(dirname(path))?.change([[basename(path), new DirectoryNode(this.#simulateCrashes)]]);
  }

  makeDataDirectory(path: string): void {
    if (this.info(path) === undefined) this.makeDirectory(path);
  }

  async makeDirectoryLater(path: string): Promise<void> {
    if (this.#directory(dirname(path)) === undefined) throw new FileError('ENOENT', 'make directory', path);
    this.makeDirectory(path);
  }

  rename(from: string, to: string): void {
    this.fault?.('rename', from);
    const node = this.#find(from);
    const [source, target] = [this.#directory(dirname(from)), this.#directory(dirname(to))];
    if (node === undefined || source === undefined || target === undefined)
      throw new FileError('ENOENT', 'rename', from);
    if (source === target)
      source.change([
        [basename(from), undefined],
        [basename(to), node],
      ]);
    else {
      source.change([[basename(from), undefined]]);
      target.change([[basename(to), node]]);
    }
  }

  async renameLater(from: string, to: string): Promise<void> {
    this.rename(from, to);
  }

  remove(path: string): void {
    if (this.#file(path) !== undefined) this.#removeEntry(path);
  }

  removeTree(path: string): void {
    const node = this.#find(path);
    if (node === undefined) return;
    if (node instanceof DirectoryNode) for (const name of this.list(path)) this.removeTree(`${path}/${name}`);
    this.#removeEntry(path);
  }

  removeFileLater(path: string): Promise<void> {
    return this.removeLater(path);
  }

  async removeLater(path: string): Promise<void> {
    this.removeTree(path);
  }

  #removeEntry(path: string): void {
    this.fault?.('remove', path);
    this.#directory(dirname(path))?.change([[basename(path), undefined]]);
  }

  syncDirectory(path: string): void {
    void this.#sync(this.#directory(path), path, true);
  }

  async syncDirectoryLater(path: string): Promise<void> {
    return this.#sync(this.#directory(path), path, false);
  }

  #sync(node: MemoryNode | undefined, path: string, isBlocking: boolean): Promise<void> | undefined {
    if (node === undefined) throw new FileError('ENOENT', 'sync', path);
    const makeDurable = node.startSync();
    const complete = (): undefined => {
      this.fault?.(node instanceof FileNode ? 'sync' : 'sync directory', path);
      makeDurable();
    };
    const delay = this.slowSync?.(path, isBlocking);
    return isBlocking || delay === undefined ? complete() : delay.then(complete);
  }

  lock(directory: string): DirectoryLock {
    const key = normalize(directory);
    if (this.#locks.has(key)) throw new FileError('ELOCKED', 'lock', directory);
    this.#locks.add(key);
    return { release: () => void this.#locks.delete(key) };
  }

  space(): { readonly freeBytes: number; readonly totalBytes: number } {
    const used = bytesIn(this.#root);
    return { freeBytes: Number.MAX_SAFE_INTEGER - used, totalBytes: Number.MAX_SAFE_INTEGER };
  }

  /**
   * Returns a synced copy without locks. The content of a file is copied only before it changes, or at once with
   * `simulateCrashes`.
   */
  copy(clock: Pick<Clock, 'now'> = this.#clock): MemoryFileSystem {
    const copy = new MemoryFileSystem({ clock, simulateCrashes: this.#simulateCrashes });
    copy.#root = this.#root.share();
    return copy;
  }

  /**
   * Simulates a power failure: loses all locks and a random part of the unsynced data. Files opened before must not be
   * used again.
   */
  crash(random: SeededRandom): void {
    this.#locks.clear();
    this.#root = this.#root.survivor(random);
  }

  /** Returns the file system as it would be after the death of the process: without locks, and not synced. */
  afterKill(): MemoryFileSystem {
    const left = new MemoryFileSystem({ clock: this.#clock, simulateCrashes: this.#simulateCrashes });
    left.#root = this.#root.clone();
    return left;
  }

  /** Returns the file system as it would be after a power failure. This one does not change. */
  afterPowerLoss(random: SeededRandom, clock: Pick<Clock, 'now'> = this.#clock): MemoryFileSystem {
    const left = new MemoryFileSystem({ clock, simulateCrashes: true });
    left.#root = this.#root.survivor(random);
    return left;
  }
}

function bytesIn(node: MemoryNode): number {
  if (node instanceof FileNode) return node.live.size;
  let bytes = 0;
  for (const entry of node.entries.values()) bytes += bytesIn(entry);
  return bytes;
}
