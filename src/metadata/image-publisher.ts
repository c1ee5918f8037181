import type { Logger } from '../base/index.ts';
import { MetadataDelta, type MetadataListener } from './delta.ts';
import { recordsBetween } from './image-difference.ts';
import type { MetadataImage } from './image.ts';
import type { MetadataBatch } from './metadata-batch.ts';
import { TransactionFilter } from './transaction-filter.ts';

export interface ImagePublisherOptions {
  /** The metadata before the first batch. */
  readonly image: MetadataImage;
  readonly logger: Logger;
  /** Called with each image that has become current, and the timestamp of its last batch in ms. */
  readonly onPublished?: (image: MetadataImage, lastTimestampMs: number) => void;
}

/**
 * Makes images from the batches of the metadata log and passes them to listeners. Batches may be appended before they are
 * committed. Records of a metadata transaction are published together when it ends.
 */
export class ImagePublisher {
  readonly #logger: Logger;
  readonly #onPublished: (image: MetadataImage, lastTimestampMs: number) => void;
  readonly #listeners = new Set<MetadataListener>();
  #filter = new TransactionFilter();
  #image: MetadataImage;
  /** Batches that are not committed, or not handled because listeners are busy. Oldest first. */
  #pending: MetadataBatch[] = [];
  #committedOffset: number;
  /** Changes since the current image that wait for the end of a metadata transaction. */
  #draft: MetadataDelta | undefined;
  /** A snapshot to publish before the pending batches. */
  #snapshot: { readonly image: MetadataImage; readonly lastTimestampMs: number } | undefined;
  /** Whether listeners are still handling the last change. */
  #isNotifying = false;
  #isClosed = false;
  #waiting: { readonly offset: number; readonly resolve: () => void }[] = [];

  constructor({ image, logger, onPublished = () => {} }: ImagePublisherOptions) {
    this.#image = image;
    this.#logger = logger;
    this.#onPublished = onPublished;
    this.#committedOffset = image.position.offset + 1;
  }

  /** The latest metadata that all listeners have handled. */
  get image(): MetadataImage {
    return this.#image;
  }

  /** Whether the batches so far end within a metadata transaction. */
  get isWithinTransaction(): boolean {
    return this.#filter.isOpen;
  }

  /** Applies batches that were committed before the start. Needs less memory than `append` with `commit`. */
  load(batches: Iterable<MetadataBatch>): void {
    const delta = new MetadataDelta(this.#image);
    let { position } = this.#image;
    for (const { records, lastOffset: offset, epoch } of batches) {
      for (const record of this.#filter.pass(records)) delta.add(record);
      this.#committedOffset = offset + 1;
      if (!this.#filter.isOpen) position = { offset, epoch };
    }
    this.#image = delta.apply(position);
  }

  /** Adds a batch of the log, which takes effect when it is committed. */
  append(batch: MetadataBatch): void {
    this.#pending.push(batch);
  }

  /** Removes the batches from `endOffset` on, which were never committed. */
  truncate(endOffset: number): void {
    this.#pending = this.#pending.filter(({ lastOffset }) => lastOffset < endOffset);
  }

  /** Applies the batches below this offset, which are committed now. */
  commit(committedOffset: number): void {
    this.#committedOffset = Math.max(this.#committedOffset, committedOffset);
    this.#publish();
  }

  /** Continues from a snapshot, which is committed and covers all batches so far. */
  replaceBySnapshot(image: MetadataImage, lastTimestampMs: number): void {
    this.#snapshot = { image, lastTimestampMs };
    this.#pending = [];
    this.#committedOffset = image.position.offset + 1;
    this.#publish();
  }

  /**
   * Resolves when the listeners have handled everything below `offset`, which must be committed. Returns undefined if
   * they already have.
   */
  published(offset: number): Promise<void> | undefined {
    if (this.#isClosed || this.#publishedOffset >= offset) return undefined;
    return new Promise((resolve) => this.#waiting.push({ offset, resolve }));
  }

  /** Calls `listener` with the current metadata, then with each change. Returns a function that removes it. */
  subscribe(listener: MetadataListener): () => void {
    void this.#notify(listener, MetadataDelta.ofEverything(this.#image), this.#image);
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  close(): void {
    this.#isClosed = true;
    this.#listeners.clear();
    for (const { resolve } of this.#waiting.splice(0)) resolve();
  }

  get #publishedOffset(): number {
    return this.#image.position.offset + 1;
  }

  /** Builds the next image, which becomes current when all listeners have handled it. */
  #publish(): void {
    if (this.#isNotifying || this.#isClosed) return;
    const snapshot = this.#snapshot;
    if (snapshot !== undefined) {
      this.#snapshot = undefined;
      this.#draft = undefined;
      this.#filter = new TransactionFilter();
      const delta = new MetadataDelta(this.#image);
      for (const record of recordsBetween(this.#image, snapshot.image)) delta.add(record);
      return this.#notifyAll(delta, snapshot.image, snapshot.lastTimestampMs);
    }
    const rest = this.#pending.findIndex(({ lastOffset }) => lastOffset >= this.#committedOffset);
    const committed = this.#pending.splice(0, rest === -1 ? this.#pending.length : rest);
    if (committed.length === 0) return;
    const delta = (this.#draft ??= new MetadataDelta(this.#image));
    // Changes before an open transaction do not wait for it: during a backlog of large changes, each commit can end within one.
    let last: MetadataBatch | undefined;
    for (const batch of committed) {
      const records = [...this.#filter.pass(batch.records)];
      for (const record of records) delta.add(record);
      if (!this.#filter.isOpen) last = batch;
      else if (records.length > 0) last = undefined;
    }
    if (last === undefined) return;
    this.#draft = undefined;
    this.#notifyAll(delta, delta.apply({ offset: last.lastOffset, epoch: last.epoch }), last.timestampMs);
  }

  #notifyAll(delta: MetadataDelta, image: MetadataImage, lastTimestampMs: number): void {
    const busy = [...this.#listeners].flatMap((listener) => this.#notify(listener, delta, image) ?? []);
    const published = (): void => {
      this.#image = image;
      this.#onPublished(image, lastTimestampMs);
      const offset = this.#publishedOffset;
      if (this.#waiting.length === 0) return;
      const done = this.#waiting.filter((each) => each.offset <= offset);
      this.#waiting = this.#waiting.filter((each) => each.offset > offset);
      for (const { resolve } of done) resolve();
    };
    if (busy.length === 0) return published();
    this.#isNotifying = true;
    void Promise.all(busy).then(() => {
      this.#isNotifying = false;
      if (this.#isClosed) return;
      published();
      this.#publish();
    });
  }

  /** Calls a listener. Returns a promise if it is asynchronous, which resolves also if the listener fails. */
  #notify(listener: MetadataListener, delta: MetadataDelta, image: MetadataImage): Promise<void> | undefined {
    const failed = (error: unknown): void => this.#logger.error('a metadata listener failed', { error });
    try {
      return listener(delta, image)?.catch(failed);
    } catch (error) {
      failed(error);
      return undefined;
    }
  }
}
