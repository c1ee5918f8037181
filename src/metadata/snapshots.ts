import {
  mapInSlices,
  replacingFile,
  runStepsLater,
  Slots,
  type Clock,
  type FileSystem,
  type Logger,
} from '../base/index.ts';
import { METADATA_VERSION } from './features.ts';
import type { MetadataImage } from './image.ts';
import type { QuorumVoters } from './quorum-voters.ts';
import { recordsOfImage } from './snapshot-records.ts';
import { listSnapshots, snapshotBatches, snapshotFileName, type SnapshotId } from './snapshot.ts';

export interface SnapshotsOptions {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly directory: string;
  readonly isClosed: () => boolean;
  readonly voters: () => QuorumVoters;
  readonly syncLog: () => Promise<void>;
  /** A snapshot is due when the log has grown by this many bytes since the last one. */
  readonly maxBytesBetween: number;
  /** A snapshot is also due when the last one is this old and the metadata has changed, ms; 0 disables this. */
  readonly maxAgeMs: number;
}

/** A start reads this many records in about half a second. Each restart adds two for each partition. */
const MAX_RECORDS_BETWEEN = 20_000;

/** Writes snapshots of the metadata, so that older segments of the log can be deleted. */
export class Snapshots {
  readonly #options: SnapshotsOptions;
  readonly #writes = new Slots(1);
  #bytesAtLast: number;
  #lastElapsed: number;
  /** Only the newest snapshot is kept. */
  latest: SnapshotId | undefined;

  constructor(options: SnapshotsOptions, logBytes: number, latest: SnapshotId | undefined) {
    this.#options = options;
    this.latest = latest;
    this.#bytesAtLast = logBytes;
    this.#lastElapsed = options.clock.elapsed();
  }

  isDue(image: MetadataImage, logBytes: number): boolean {
    const { clock, maxBytesBetween, maxAgeMs } = this.#options;
    if (logBytes - this.#bytesAtLast >= maxBytesBetween) return true;
    const records = image.position.offset - (this.latest?.endOffset ?? 0);
    if (records > MAX_RECORDS_BETWEEN && records > image.topics.partitionCount) return true;
    return maxAgeMs > 0 && clock.elapsed() - this.#lastElapsed >= maxAgeMs;
  }

  /** Writes the snapshot of an image without blocking the event loop. Rejects with FileError. */
  async write(image: MetadataImage, lastTimestampMs: number, logBytes: number): Promise<void> {
    const { clock, logger, voters } = this.#options;
    const id: SnapshotId = { endOffset: image.position.offset + 1, epoch: image.position.epoch };
    this.#bytesAtLast = logBytes;
    this.#lastElapsed = clock.elapsed();
    const batches = snapshotBatches(recordsOfImage(image), {
      ...{ epoch: id.epoch, lastTimestampMs, now: clock.now(), voters: voters() },
      metadataVersion: image.features.get(METADATA_VERSION),
    });
    const content = Buffer.concat(await mapInSlices(clock, batches, (batch) => batch));
    if (await this.store(id, content)) logger.info('wrote a metadata snapshot', { ...id, bytes: content.length });
  }

  /**
   * Stores a snapshot, and then deletes the older ones. Resolves to false if there is a newer one or the log was closed. Rejects with
   * FileError.
   */
  store(id: SnapshotId, content: Buffer): Promise<boolean> {
    const { fs, directory, isClosed, syncLog } = this.#options;
    return this.#writes.run(async () => {
      // Recovery trusts the log before the end of the snapshot.
      if (!isClosed()) await syncLog();
      if (isClosed() || id.endOffset < (this.latest?.endOffset ?? 0)) return false;
      await runStepsLater(replacingFile(fs, `${directory}/${snapshotFileName(id)}`, content), () => !isClosed());
      if (isClosed()) return false;
      this.latest = id;
      for (const older of listSnapshots(fs, directory))
        if (older.endOffset < id.endOffset) fs.remove(`${directory}/${snapshotFileName(older)}`);
      // A stop or a crash during an earlier write leaves its temporary file.
      for (const name of fs.list(directory)) if (name.endsWith('.checkpoint.tmp')) fs.remove(`${directory}/${name}`);
      return true;
    });
  }
}
