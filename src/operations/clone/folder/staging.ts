/** Holds the new batches for a complete folder until the source is no longer needed, so that a failure leaves the folder as it was. */
import { join } from 'node:path';
import type { File, FileSystem } from '../../../base/index.ts';
import { batchesOf } from '../../../wire/records/index.ts';
import { CloneError } from '../clone-error.ts';
import type { Destination } from './replica-logs.ts';

export class StagingFile {
  readonly #file: File;
  #size = 0;

  /** The open file has no name, so a kill leaves nothing behind. Throws FileError. */
  constructor(fs: FileSystem, folder: string) {
    this.#file = fs.open(join(folder, 'ottla-clone.new'), { create: true });
    fs.remove(this.#file.path);
  }

  /** Returns a function that reads the bytes again. */
  add(bytes: Buffer): () => Buffer {
    const [position, length] = [this.#size, bytes.length];
    this.#file.write([bytes], position);
    this.#size += length;
    return () => {
      const target = Buffer.allocUnsafe(length);
      return target.subarray(0, this.#file.read(target, position));
    };
  }

  close(): void {
    this.#file.close();
  }
}

/** Notes what the logs of a partition will get. */
export class StagedPartition implements Destination {
  bytes = 0;
  readonly #name: string;
  readonly #file: StagingFile;
  #begin: (logs: Destination) => boolean = () => true;
  #reads: (() => Buffer)[] = [];

  constructor(name: string, file: StagingFile) {
    this.#name = name;
    this.#file = file;
  }

  /** The plan has looked at the files. */
  resume(start: number, end: number): boolean {
    this.#begin = (logs) => logs.resume(start, end);
    return true;
  }

  startAt(offset: number): void {
    this.#begin = (logs) => (logs.startAt(offset), true);
    this.#reads = [];
    this.bytes = 0;
  }

  append(batches: Buffer): void {
    for (const batch of batchesOf(batches))
      if (!batch.isValid())
        throw new CloneError(`${this.#name}: the source sends a damaged batch at offset ${batch.baseOffset}`);
    this.#reads.push(this.#file.add(batches));
    this.bytes += batches.length;
  }

  finish(): void {}

  /** Returns false if the logs cannot be continued. */
  writeTo(logs: Destination): boolean {
    if (!this.#begin(logs)) return false;
    for (const read of this.#reads) logs.append(read());
    return true;
  }
}
