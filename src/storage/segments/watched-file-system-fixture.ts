import { MemoryFileSystem, type File } from '../../base/index.ts';

/** A read of a file: its position, and whether it blocked the event loop. */
export interface WatchedRead {
  readonly path: string;
  readonly position: number;
  readonly bytes: number;
  readonly isLater: boolean;
}

/** For tests: an in-memory file system that records its use and can delay asynchronous reads. */
export class WatchedFileSystem extends MemoryFileSystem {
  /** Reads since the last `forget`. */
  reads: WatchedRead[] = [];
  opened: string[] = [];
  /** Number of existence or size checks of files without opening them. */
  looks = 0;
  /** Number of files that are open. */
  openFiles = 0;
  /** Asynchronous reads wait for this promise. */
  hold: Promise<void> | undefined;
  /** Asynchronous reads in progress: current and maximum number. */
  readsUnderWay = 0;
  mostReadsUnderWay = 0;

  forget(): void {
    this.reads = [];
    this.opened = [];
    this.looks = 0;
  }

  override open(path: string, options?: { readonly create?: boolean }): File {
    const file = super.open(path, options);
    this.opened.push(path);
    this.openFiles++;
    return {
      ...file,
      read: (target, position) => {
        this.reads.push({ path, position, bytes: target.length, isLater: false });
        return file.read(target, position);
      },
      readLater: async (target, position) => {
        this.mostReadsUnderWay = Math.max(this.mostReadsUnderWay, ++this.readsUnderWay);
        this.reads.push({ path, position, bytes: target.length, isLater: true });
        await this.hold;
        this.readsUnderWay--;
        return file.readLater(target, position);
      },
      close: () => {
        this.openFiles--;
        file.close();
      },
    };
  }

  override readFile(path: string): Buffer {
    const bytes = super.readFile(path);
    this.reads.push({ path, position: 0, bytes: bytes.length, isLater: false });
    return bytes;
  }

  override info(path: string): ReturnType<MemoryFileSystem['info']> {
    this.looks++;
    return super.info(path);
  }

  /** Reads that blocked the event loop, except those of data that was already read asynchronously. */
  get blockingReads(): WatchedRead[] {
    return this.reads.filter((read, i) => !read.isLater && !isCovered(read, this.reads.slice(0, i)));
  }
}

function isCovered({ path, position, bytes }: WatchedRead, earlier: readonly WatchedRead[]): boolean {
  const loads = earlier.filter((load) => load.isLater && load.path === path).sort((a, b) => a.position - b.position);
  let covered = position;
  for (const load of loads) if (load.position <= covered) covered = Math.max(covered, load.position + load.bytes);
  return covered >= position + bytes;
}
