import { join, resolve } from 'node:path';
import { isFileError, replacingFile, runStepsLater, Slots, type FileSystem } from '../../../base/index.ts';

const FILE = 'remote-storage-origin';
/** A broker writes this file once, so its identity is that of the folder. */
const MARK = 'meta.properties';
/** Addresses, and the names that Docker and a Deployment of Kubernetes give, change when a container is replaced. */
const CHANGING_HOST = /^[\d.]+$|:|^[0-9a-f]{12}$|-[0-9a-z]{6,10}-[0-9a-z]{5}$/;
const BESIDE_ORIGINAL = 'a copy that has run beside its original';

/**
 * Tells a copied data folder from its original. A file has the identity and the path that the folder had when it last used the store.
 * The files on a snapshot of a whole disk keep their identities, so the names of the host count too. If those are the same
 * as well, only the boot of the machine and the device differ, as they may for the original.
 */
export class FolderOrigin {
  /** When the folder was created or copied, ms since the epoch; 0 if that is unknown. */
  readonly createdMs: number;
  readonly #fs: FileSystem;
  readonly #path: string;
  /** The content of the file in an original; undefined in memory. */
  readonly #own: string | undefined;
  readonly #writes = new Slots(1);
  readonly #storeFolder: string;
  #recorded: string | undefined;
  #isCopy = false;
  #hasMoved = false;
  #isClosed = false;

  /**
   * @param storeFolder the name of the store if that is a folder
   * @throws FileError
   */
  constructor(fs: FileSystem, folder: string, hosts: readonly string[], bootId: string, storeFolder = '') {
    this.#fs = fs;
    this.#storeFolder = storeFolder;
    this.#path = join(folder, FILE);
    const { identity: ofFile, createdMs = 0, device } = fs.info(join(folder, MARK)) ?? {};
    this.createdMs = createdMs;
    if (ofFile === undefined) return;
    const identity = [ofFile, ...new Set(hosts.filter((host) => !CHANGING_HOST.test(host)).sort())].join(' ');
    const place = `${bootId} ${device}`;
    this.#own = `${identity}\n${resolve(folder)}\n${place}\n${storeFolder}\n`;
    if (fs.info(this.#path) === undefined) {
      // The folder is new, or release 0.1.0 has used it in an unknown place.
      this.#hasMoved = true;
      this.#recorded = `${identity}\n${resolve(folder)}\n`;
      fs.replaceFile(this.#path, this.#recorded);
      return;
    }
    this.#recorded = fs.readFile(this.#path).toString();
    const [earlier, path = '', earlierPlace] = this.#recorded.split('\n');
    this.#isCopy = earlier !== identity || (path !== resolve(folder) && fs.info(join(path, FILE)) !== undefined);
    this.#hasMoved = earlierPlace !== place;
  }

  /** Whether the folder last used the store in another boot of the machine, or on another device. */
  get hasMoved(): boolean {
    return this.#hasMoved;
  }

  /** Whether the store is a folder that had the cluster's claim at its last use. If it is empty now, its disk may not be mounted. */
  get hasUsedStoreFolder(): boolean {
    return this.#storeFolder !== '' && this.#recorded?.split('\n')[3] === this.#storeFolder;
  }

  /** False for a renamed folder. */
  get isCopy(): boolean {
    return this.#isCopy;
  }

  /** Whether this is a copy that has run beside its original. */
  get isRehearsal(): boolean {
    return this.#recorded === BESIDE_ORIGINAL;
  }

  sawOriginal(): Promise<void> {
    return this.#record(BESIDE_ORIGINAL);
  }

  /** Makes this folder the original. A crash before that is stored only makes the next start check again. */
  adopt(): void {
    this.#isCopy = this.#hasMoved = false;
    if (this.#own !== undefined) void this.#record(this.#own);
  }

  /** Ends all writes, because another process may get the folder. */
  close(): void {
    this.#isClosed = true;
  }

  async #record(text: string): Promise<void> {
    if (text === this.#recorded) return;
    this.#recorded = text;
    const isOpen = (): boolean => !this.#isClosed;
    try {
      await this.#writes.run(async () => {
        if (isOpen()) await runStepsLater(replacingFile(this.#fs, this.#path, text), isOpen);
      });
    } catch (error) {
      // The log directory reports a failing disk.
      if (!isFileError(error)) throw error;
    }
  }
}
