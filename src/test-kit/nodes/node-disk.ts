import {
  copyTree,
  makeDataFolder,
  diskFileSystem,
  inside,
  MemoryFileSystem,
  type Clock,
  type FileSystem,
  type Place,
} from '../../base/index.ts';
import type { NodeSettings } from '../../broker/index.ts';
import type { Plan } from '../../launch/index.ts';
import { ownNamesIn } from '../../storage/index.ts';

export interface SavedDisk {
  /** Never modified: nodes get copies. */
  readonly files: MemoryFileSystem;
  readonly folders: readonly string[];
}

/** The log directories of a node, in memory or on disk. Files of others in them are neither saved nor removed. */
export class NodeDisk {
  readonly #folders: readonly string[];
  readonly #clock: Pick<Clock, 'now'>;
  #memory: MemoryFileSystem | undefined;

  constructor(
    { config }: Pick<NodeSettings, 'config'>,
    { isInMemory, isPreloaded }: Pick<Plan, 'isInMemory' | 'isPreloaded'>,
    clock: Pick<Clock, 'now'>,
  ) {
    this.#folders = [...new Set([...config.get('log.dirs'), config.get('metadata.log.dir')])];
    this.#clock = clock;
    this.#memory = isInMemory ? new MemoryFileSystem({ clock }) : undefined;
    if (isPreloaded === true)
      for (const path of this.#folders) copyLogDirectory({ files: diskFileSystem, path }, { files: this.files, path });
  }

  get files(): FileSystem {
    return this.#memory ?? diskFileSystem;
  }

  /** Undefined if the data is on disk. */
  get memory(): MemoryFileSystem | undefined {
    return this.#memory;
  }

  /** In memory, everything that the running node writes from now on is lost. */
  detach(): void {
    this.#memory = this.#memory?.copy();
  }

  /** Copies the files as a crash of the process would leave them. */
  save(): SavedDisk {
    const folders = this.#folders;
    if (this.#memory !== undefined) return { files: this.#memory.copy(), folders };
    const files = new MemoryFileSystem();
    for (const path of folders) copyLogDirectory({ files: diskFileSystem, path }, { files, path });
    return { files, folders };
  }

  restore(saved: SavedDisk): void {
    if (this.#memory !== undefined) {
      const hasSamePaths = saved.folders.join() === this.#folders.join();
      this.#memory = hasSamePaths ? saved.files.copy(this.#clock) : new MemoryFileSystem({ clock: this.#clock });
      if (hasSamePaths) return;
    }
    const { files } = this;
    for (const [index, path] of this.#folders.entries()) {
      for (const name of savedNamesIn({ files, path })) files.removeTree(`${path}/${name}`);
      copyLogDirectory({ files: saved.files, path: saved.folders[index] ?? path }, { files, path });
    }
  }
}

/** With `remote-storage-origin`, a fork would count as a copied cluster, which must not write to its remote storage. */
const savedNamesIn = ({ files, path }: Place): string[] =>
  ownNamesIn(files, path).filter((name) => name !== 'remote-storage-origin');

function copyLogDirectory(from: Place, to: Place): void {
  makeDataFolder(to.files, to.path);
  for (const name of savedNamesIn(from)) copyTree(inside(from, name), inside(to, name));
}
