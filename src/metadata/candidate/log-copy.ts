import { join } from 'node:path';
import * as v from 'valibot';
import {
  asError,
  assert,
  replacingFile,
  runSteps,
  runStepsLater,
  syncableDirectory,
  type DirectoryLock,
  type DiskSteps,
} from '../../base/index.ts';
import { BrokerConfig } from '../../config/index.ts';
import { checkMetaProperties } from '../../storage/index.ts';
import { CANDIDATE_FOLDER, hasCandidateFolder, storeEpochPath } from '../candidate-folder.ts';
import { MetadataDelta, type MetadataListener } from '../delta.ts';
import { emptyImage, type MetadataImage } from '../image.ts';
import { metadataEndOffset } from '../log-files.ts';
import { MetadataLogError } from '../metadata-log-error.ts';
import { MetadataStore } from '../metadata-store.ts';
import { forgettingOnlyController, wasOnlyController } from '../voter-folder.ts';
import { decodeJson, type Head } from './head.ts';
import type { CandidateOptions } from './options.ts';

const storeEpochSchema = v.object({ clusterId: v.string(), epoch: v.number(), epochId: v.string() });
type StoreEpoch = v.InferOutput<typeof storeEpochSchema>;

/** The metadata that a node has seen. A store must contain it. */
export interface Position extends Readonly<StoreEpoch> {
  /** Of the copy of the store's log, which has no batch after `epoch`. */
  readonly endOffset: number;
  /** Of the log of the node's broker, or of the controller that it was, when the node started. */
  readonly folderEndOffset: number;
}

export const hasMetadata = ({ epoch, folderEndOffset }: Position): boolean => epoch > 0 || folderEndOffset > 0;

/** A candidate's copy of the store's log. It has only committed batches, so it is never truncated. */
export class LogCopy {
  readonly #options: CandidateOptions;
  readonly #listeners = new Set<MetadataListener>();
  readonly #folderEndOffset: number;
  #epoch: StoreEpoch;
  #image = emptyImage('');
  #opened: { readonly metadata: MetadataStore; readonly lock: DirectoryLock } | undefined;
  #wasOnlyController: boolean;
  #isClosed = false;

  /** Throws FileError, and the errors of MetadataStore. */
  constructor(options: CandidateOptions) {
    const { fs, folder, nodeId, clusterId = '' } = options;
    this.#options = options;
    this.#folderEndOffset = metadataEndOffset(fs, folder);
    this.#epoch = hasCandidateFolder(fs, folder) ? this.#readEpoch() : { clusterId, epoch: 0, epochId: '' };
    this.#wasOnlyController = this.#epoch.epoch === 0 && wasOnlyController(fs, folder, nodeId);
    if (this.#epoch.epoch === 0) return;
    runSteps(forgettingOnlyController(fs, folder));
    this.#open();
  }

  get position(): Position {
    return { ...this.#epoch, endOffset: this.endOffset, folderEndOffset: this.#folderEndOffset };
  }

  get endOffset(): number {
    return this.#opened?.metadata.log.endOffset ?? 0;
  }

  /** Whether the folder has the log of the cluster's only controller, which no store has taken over yet. */
  get wasOnlyController(): boolean {
    return this.#wasOnlyController;
  }

  get metadata(): MetadataStore {
    assert(this.#opened !== undefined, 'the node has accepted a store');
    return this.#opened.metadata;
  }

  /** Empty until the node has read the store once. */
  get image(): MetadataImage {
    return this.#image;
  }

  subscribe(listener: MetadataListener): () => void {
    void listener(MetadataDelta.ofEverything(this.#image), this.#image);
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** From now on, the folder refuses to be that of an only controller. Throws FileError. */
  handOver(clusterId: string): void {
    this.#wasOnlyController = true;
    const epoch = { clusterId, epoch: 0, epochId: '' };
    runSteps(this.#writing(epoch));
    this.#epoch = epoch;
  }

  /** Must be called before batches of this head are appended. Rejects as the constructor throws. */
  async accept({ clusterId, epoch, epochId }: Head): Promise<void> {
    if (epochId === this.#epoch.epochId) return;
    const { fs, random, folder, nodeId } = this.#options;
    if (this.#opened === undefined) checkMetaProperties(fs, random, folder, { nodeId, clusterId });
    await runStepsLater(this.#writing({ clusterId, epoch, epochId }), () => !this.#isClosed);
    if (this.#isClosed) return;
    this.#epoch = { clusterId, epoch, epochId };
    this.#wasOnlyController = false;
    if (this.#opened === undefined) this.#open();
  }

  /** Appends committed batches. They are synced later, because the store has them. */
  append(batches: Buffer): void {
    const { metadata } = this;
    metadata.appendFetched(batches, this.#epoch.epoch).catch((error: unknown) => metadata.fail(asError(error)));
    metadata.log.commitTo(metadata.log.endOffset);
  }

  close(): void {
    this.#isClosed = true;
    this.#opened?.metadata.close();
    this.#opened?.lock.release();
  }

  #open(): void {
    const { fs, folder } = this.#options;
    const directory = join(folder, CANDIDATE_FOLDER);
    const lock = fs.lock(directory);
    try {
      const { clusterId } = this.#epoch;
      const options = { ...this.#options, directory, clusterId, wasStoppedCleanly: false };
      const metadata = new MetadataStore({
        ...options,
        config: BrokerConfig.from(options.properties).config,
        committedBy: 'leader',
      });
      this.#opened = { metadata, lock };
      metadata.log.commitTo(metadata.log.endOffset);
      metadata.publisher.subscribe((delta, image) => {
        this.#image = image;
        for (const listener of this.#listeners) void listener(delta, image);
      });
    } catch (error) {
      lock.release();
      throw error;
    }
  }

  #readEpoch(): StoreEpoch {
    const { fs, folder, clusterId } = this.#options;
    const path = storeEpochPath(folder);
    const stored = decodeJson(storeEpochSchema, fs.readFile(path));
    if (stored !== undefined && stored.clusterId === (clusterId ?? stored.clusterId)) return stored;
    throw new MetadataLogError(
      `${path} is damaged, or belongs to another cluster: remove ${join(folder, CANDIDATE_FOLDER)}, which the node then reads from the store again`,
    );
  }

  *#writing(epoch: StoreEpoch): DiskSteps {
    const { fs, folder } = this.#options;
    if (!hasCandidateFolder(fs, folder)) {
      fs.makeDirectory(join(folder, CANDIDATE_FOLDER));
      yield syncableDirectory(fs, folder);
    }
    yield* replacingFile(fs, storeEpochPath(folder), `${JSON.stringify(epoch)}\n`);
    if (epoch.epochId !== '' && this.#opened === undefined) yield* forgettingOnlyController(fs, folder);
  }
}
