import { Content } from './memory-content.ts';
import type { SeededRandom } from './random.ts';

/** One write or truncation since the last sync of a file. */
type Unsynced =
  | { readonly kind: 'write'; readonly position: number; readonly bytes: Buffer }
  | { readonly kind: 'truncate'; readonly size: number };

/** A file, independent of its names. */
export class FileNode {
  readonly live: Content;
  /** The synced content and the later changes; set only if crashes are simulated. */
  readonly #synced: Content | undefined;
  #unsynced: Unsynced[] = [];
  modifiedMs: number;
  /** Number of writes in progress. */
  writing = 0;

  constructor(modifiedMs: number, simulateCrashes: boolean, content = new Content()) {
    this.modifiedMs = modifiedMs;
    this.live = content;
    if (simulateCrashes) this.#synced = content.copy();
  }

  write(bytes: Uint8Array, position: number): void {
    this.live.write(bytes, position);
    if (this.#synced !== undefined) this.#unsynced.push({ kind: 'write', position, bytes: Buffer.from(bytes) });
  }

  truncate(size: number): void {
    this.live.truncate(size);
    if (this.#synced !== undefined) this.#unsynced.push({ kind: 'truncate', size });
  }

  /** Returns a function that makes the changes up to now durable. */
  startSync(): () => void {
    const last = this.#unsynced.at(-1);
    return () => {
      for (const change of takeUpTo(this.#unsynced, last)) apply(change, this.#synced as Content);
    };
  }

  /** Returns a synced copy for another file system. The content is copied only before it changes. */
  share(): FileNode {
    return new FileNode(this.modifiedMs, this.#synced !== undefined, this.live.share());
  }

  /** Returns a copy in which the same changes are unsynced. */
  clone(): FileNode {
    if (this.#synced === undefined) return this.share();
    const copy = new FileNode(this.modifiedMs, true, this.#synced.copy());
    for (const change of this.#unsynced) apply(change, copy.live);
    copy.#unsynced = [...this.#unsynced];
    return copy;
  }

  /** The file after a power failure: each unsynced change is kept, torn or lost. */
  survivor(random: SeededRandom): FileNode {
    if (this.#synced === undefined) throw new Error('a power failure requires { simulateCrashes: true }');
    const after = this.#synced.copy();
    for (const change of this.#unsynced) {
      if (random.chance(50)) continue;
      const isTorn = change.kind === 'write' && !random.chance(70);
      apply(
        isTorn ? { ...change, bytes: change.bytes.subarray(0, random.below(change.bytes.length + 1)) } : change,
        after,
      );
    }
    return new FileNode(this.modifiedMs, true, after);
  }
}

/** Another sync may have taken `last` already. */
const takeUpTo = <T>(changes: T[], last: T | undefined): T[] => changes.splice(0, changes.lastIndexOf(last as T) + 1);

function apply(change: Unsynced, content: Content): void {
  if (change.kind === 'truncate') content.truncate(change.size);
  else content.write(change.bytes, change.position);
}

export type MemoryNode = FileNode | DirectoryNode;

/** Entries that change together: a rename removes one name and adds another. */
type EntryChange = readonly (readonly [name: string, node: MemoryNode | undefined])[];

/** A directory: nodes by name. */
export class DirectoryNode {
  readonly entries = new Map<string, MemoryNode>();
  /** The synced entries and the later changes; set only if crashes are simulated. */
  readonly #synced: Map<string, MemoryNode> | undefined;
  #unsynced: EntryChange[] = [];

  constructor(simulateCrashes: boolean) {
    if (simulateCrashes) this.#synced = new Map();
  }

  change(change: EntryChange): void {
    applyEntries(change, this.entries);
    if (this.#synced !== undefined) this.#unsynced.push(change);
  }

  /** Returns a function that makes the changes up to now durable. */
  startSync(): () => void {
    const last = this.#unsynced.at(-1);
    return () => {
      for (const change of takeUpTo(this.#unsynced, last))
        applyEntries(change, this.#synced as Map<string, MemoryNode>);
    };
  }

  /** Returns a synced copy for another file system. The content of files is copied only before it changes. */
  share(): DirectoryNode {
    const copy = new DirectoryNode(this.#synced !== undefined);
    for (const [name, node] of this.entries) copy.change([[name, node.share()]]);
    copy.startSync()();
    return copy;
  }

  /** Returns a copy in which the same changes are unsynced. */
  clone(copies = new Map<MemoryNode, MemoryNode>()): DirectoryNode {
    if (this.#synced === undefined) return this.share();
    const copyOf = (node: MemoryNode): MemoryNode => {
      const copy = copies.get(node) ?? node.clone(copies);
      copies.set(node, copy);
      return copy;
    };
    const copy = new DirectoryNode(true);
    for (const [name, node] of this.#synced) copy.change([[name, copyOf(node)]]);
    copy.startSync()();
    for (const change of this.#unsynced) copy.change(change.map(([name, node]) => [name, node && copyOf(node)]));
    return copy;
  }

  /**
   * The directory after a power failure. Keeps the unsynced changes up to a random one, as file systems with a journal
   * do, or any subset, as POSIX allows.
   */
  survivor(random: SeededRandom): DirectoryNode {
    if (this.#synced === undefined) throw new Error('a power failure requires { simulateCrashes: true }');
    const entries = new Map(this.#synced);
    const isJournaled = random.chance(50);
    const journaled = random.below(this.#unsynced.length + 1);
    for (const [i, change] of this.#unsynced.entries())
      if (isJournaled ? i < journaled : random.chance(50)) applyEntries(change, entries);
    const survivor = new DirectoryNode(true);
    for (const [name, node] of entries) survivor.change([[name, node.survivor(random)]]);
    survivor.startSync()();
    return survivor;
  }
}

function applyEntries(change: EntryChange, entries: Map<string, MemoryNode>): void {
  for (const [name, node] of change) {
    if (node === undefined) entries.delete(name);
    else {
      // A file has only one name. If an earlier rename is lost and a later one is kept, remove the old name.
      for (const [other, same] of entries) if (same === node) entries.delete(other);
      entries.set(name, node);
    }
  }
}
