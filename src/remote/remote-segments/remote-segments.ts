import { assert, sleep, TokenBucket, type Clock } from '../../base/index.ts';
import type { SegmentOptions } from '../../config/index.ts';
import {
  DONE,
  failure,
  success,
  type ObjectStore,
  type Outcome,
  type StoreFailure,
} from '../../adapters/object-store/index.ts';
import { BlockCache } from './block-cache.ts';
import { ChecksummedSource } from './checksummed-source.ts';
import { LoadingCache } from './loading-cache.ts';
import { findLostObject } from './lost-objects.ts';
import {
  BLOCK_BYTES,
  checksumOf,
  decodeManifest,
  encodeManifest,
  isIntactIndex,
  OF_NEIGHBOUR,
  type Manifest,
} from './manifest.ts';
import { keyOf, offsetInKey, parseKey } from './object-keys.ts';
import {
  INDEX_KINDS,
  type IndexKind,
  type RemoteSegment,
  type SegmentData,
  type SegmentName,
} from './remote-segment.ts';

export interface ListedSegment {
  readonly name: SegmentName;
  /** Whether it has all three objects. Otherwise a copy or a deletion has not finished. */
  readonly isComplete: boolean;
  /** Of `.log`; 0 without it. */
  readonly sizeInBytes: number;
  /** Of its newest object. */
  readonly modifiedMs: number;
}

/** For each lost object, what a repair writes after the records. */
const REWRITTEN = {
  'rsm-manifest': ['indexes', 'rsm-manifest'],
  indexes: ['rsm-manifest', 'indexes'],
  log: [],
} as const;

const MIB = 2 ** 20;
const MINUTE_MS = 60_000;

/** Kafka's RemoteStorageManager: segments in an object store, in the layout of Aiven's plug-in. */
export class RemoteSegments {
  readonly store: ObjectStore;
  readonly #chunkBytes: number;
  readonly #pace: (bytes: number) => Promise<void>;
  readonly #blocks: BlockCache;
  readonly #indexes: LoadingCache<Buffer>;
  readonly #manifests: LoadingCache<Manifest>;

  constructor(store: ObjectStore, clock: Clock, options: SegmentOptions = {}) {
    this.store = store;
    this.#chunkBytes = options.chunkBytes ?? 4 * MIB;
    const { uploadBytesPerSecond = Infinity } = options;
    const uploads = new TokenBucket(0);
    this.#pace = async (bytes) => {
      const waitMs = uploads.excessMs(uploadBytesPerSecond, clock.elapsed());
      uploads.take(bytes, uploadBytesPerSecond, clock.elapsed());
      if (waitMs > 0) await sleep(clock, waitMs);
    };
    this.#blocks = new BlockCache(
      { size: 64 * MIB, retentionMs: MINUTE_MS, ...options.blockCache },
      options.readAheadBytes ?? 56 * MIB,
      clock,
      (segment, first, targets) => this.#download(segment, first, targets),
    );
    this.#indexes = new LoadingCache(
      { size: 32 * MIB, retentionMs: 10 * MINUTE_MS, ...options.indexCache },
      clock,
      ({ length }) => length + 512,
    );
    this.#manifests = new LoadingCache(
      { size: 1000, retentionMs: 60 * MINUTE_MS, ...options.manifestCache },
      clock,
      () => 1,
    );
  }

  /**
   * Succeeds when the store has confirmed all three objects. The manifest is written last. After a failure, `delete` removes
   * what was written. Rejects if `data.log` does.
   */
  copy(segment: RemoteSegment, data: SegmentData): Promise<Outcome> {
    return this.#write(segment, data, () => Promise.resolve(success(['indexes', 'rsm-manifest'])));
  }

  /**
   * Like `copy`, for a segment that has lost objects. The indexes can differ from those of the first copy, and must fit their manifest.
   * So both stay if they exist, and otherwise a missing one is written last: an interrupted repair then still looks incomplete.
   */
  async repair(segment: RemoteSegment, data: SegmentData): Promise<Outcome> {
    const lost = await findLostObject(this.store, segment);
    if (!lost.ok) return lost;
    if (lost.value?.hasOtherFormat === true) return failure('absent', lost.value.message);
    if (lost.value === undefined) return DONE;
    return this.#write(segment, data, async () => {
      // Another replica may have repaired the segment during the upload, and deleted it from its disk.
      const left = await findLostObject(this.store, segment);
      return left.ok ? success(REWRITTEN[left.value?.kind ?? 'log']) : left;
    });
  }

  async #write(
    segment: RemoteSegment,
    data: SegmentData,
    afterLog: () => Promise<Outcome<readonly ('indexes' | 'rsm-manifest')[]>>,
  ): Promise<Outcome> {
    assert(data.log.size === segment.sizeInBytes, 'the metadata has the size of the segment');
    const log = new ChecksummedSource({
      size: data.log.size,
      read: (target, position) => this.#pace(target.length).then(() => data.log.read(target, position)),
    });
    const uploaded = await this.store.upload(keyOf(segment, 'log'), log);
    if (!uploaded.ok) return uploaded;
    const kinds = await afterLog();
    if (!kinds.ok) return kinds;
    for (const kind of kinds.value) {
      const bytes =
        kind === 'indexes'
          ? Buffer.concat(INDEX_KINDS.map((each) => data.indexes[each]))
          : encodeManifest(segment, data.indexes, log.checksums, this.#chunkBytes);
      const written = await this.store.put(keyOf(segment, kind), bytes);
      if (!written.ok) return written;
    }
    return DONE;
  }

  /**
   * Returns a new buffer with `length` bytes from `position`, or fewer at the end of the segment. What Ottla wrote is verified;
   * a segment of Aiven's plug-in has only the checksums of its batches, which the caller checks.
   * @param following the next segments of the partition, for reading ahead; only the first few are taken
   */
  async read(
    segment: RemoteSegment,
    position: number,
    length: number,
    following: Iterable<RemoteSegment> = [],
    allocate = (bytes: number): Buffer => Buffer.allocUnsafe(bytes),
  ): Promise<Outcome<Buffer>> {
    const available = Math.min(length, segment.sizeInBytes - position);
    return available <= 0
      ? success(Buffer.alloc(0))
      : this.#blocks.read(segment, position, available, following, allocate);
  }

  /** Callers share the buffer and must not change it. An absent transaction index is empty. */
  index(segment: SegmentName, kind: IndexKind): Promise<Outcome<Buffer>> {
    return this.#indexes.get(`${segment.id}/${kind}`, async () => {
      const index = await this.#readIndex(segment, kind);
      if (index.ok || index.kind !== 'damaged') return index;
      // Another broker may have repaired the segment with other indexes since its manifest was cached.
      this.#manifests.delete(segment.id);
      return this.#readIndex(segment, kind);
    });
  }

  async #readIndex(segment: SegmentName, kind: IndexKind): Promise<Outcome<Buffer>> {
    const manifest = await this.#manifest(segment);
    if (!manifest.ok) return manifest;
    const { position, size } = manifest.value.indexes[kind];
    const bytes = Buffer.allocUnsafeSlow(size);
    if (size === 0) return success(bytes);
    const key = keyOf(segment, 'indexes');
    const read = await this.store.read(key, position, [bytes]);
    if (!read.ok) return read;
    if (isIntactIndex(manifest.value, kind, bytes)) return success(bytes);
    return this.#damaged(key, `is damaged: the checksum of its ${kind} index is wrong`);
  }

  /** The metadata in a segment's manifest. Fails with `conflict` if the segment belongs to a neighbouring prefix. */
  async describe(name: SegmentName): Promise<Outcome<RemoteSegment>> {
    const manifest = await this.#manifest(name);
    return manifest.ok ? success(manifest.value.segment) : manifest;
  }

  /** Fails with `absent` if the segment needs a `repair`. */
  async checkObjects(segment: RemoteSegment): Promise<Outcome> {
    const lost = await findLostObject(this.store, segment);
    if (!lost.ok) return lost;
    return lost.value === undefined ? DONE : failure('absent', lost.value.message);
  }

  /**
   * The segments whose keys start with `prefix`, by partition and start offset. Other objects are left out.
   * @param fromOffset with the prefix of a partition, skips the segments that start before it
   */
  async list(prefix: string, fromOffset?: number): Promise<Outcome<ListedSegment[]>> {
    const found = new Map<string, Omit<ListedSegment, 'isComplete'> & { objects: number }>();
    const after = fromOffset === undefined ? undefined : prefix + offsetInKey(fromOffset);
    for await (const page of this.store.list(prefix, after)) {
      if (!page.ok) return page;
      for (const { key, size, modifiedMs } of page.value) {
        const { name, kind } = parseKey(key) ?? {};
        if (name === undefined) continue;
        const logKey = keyOf(name, 'log');
        const known = found.get(logKey);
        found.set(logKey, {
          name,
          objects: (known?.objects ?? 0) + 1,
          sizeInBytes: kind === 'log' ? size : (known?.sizeInBytes ?? 0),
          modifiedMs: Math.max(modifiedMs, known?.modifiedMs ?? 0),
        });
      }
    }
    return success([...found.values()].map(({ objects, ...rest }) => ({ ...rest, isComplete: objects === 3 })));
  }

  /** Removes the objects, the manifest first, and what an unfinished copy has left. Can be repeated. */
  async delete(segment: SegmentName | RemoteSegment): Promise<Outcome> {
    for (const kind of ['rsm-manifest', 'indexes', 'log'] as const) {
      const deleted = await this.store.delete(keyOf(segment, kind));
      if (!deleted.ok) return deleted;
    }
    if ('sizeInBytes' in segment) this.forget(segment);
    else this.#manifests.delete(segment.id);
    return this.store.abortUploads(keyOf(segment, 'log'));
  }

  /** Drops a segment from the caches. For a caller that has found damage, so that a repaired object is read again. */
  forget(segment: RemoteSegment): void {
    this.#blocks.forget(segment);
    for (const kind of INDEX_KINDS) this.#indexes.delete(`${segment.id}/${kind}`);
    this.#manifests.delete(segment.id);
  }

  /** Also closes the store. */
  close(): void {
    this.#blocks.clear();
    this.#indexes.clear();
    this.#manifests.clear();
    this.store.close();
  }

  #manifest(name: SegmentName): Promise<Outcome<Manifest>> {
    return this.#manifests.get(name.id, async () => {
      const key = keyOf(name, 'rsm-manifest');
      const object = await this.store.get(key);
      if (!object.ok) return object;
      const manifest = decodeManifest(object.value.bytes, name);
      if (manifest === OF_NEIGHBOUR) return failure('conflict', `${key} in ${this.store.name} ${manifest}`);
      return typeof manifest === 'string' ? this.#damaged(key, manifest) : success(manifest);
    });
  }

  async #download(
    segment: RemoteSegment,
    first: number,
    targets: readonly Buffer[],
  ): Promise<(StoreFailure | undefined)[]> {
    const key = keyOf(segment, 'log');
    // A reader that enters a segment needs its offset index first.
    if (first === 0) void this.index(segment, 'offset');
    const [manifest, read] = await Promise.all([
      this.#manifest(segment),
      this.store.read(key, first * BLOCK_BYTES, targets),
    ]);
    return targets.map((bytes, i) => {
      if (!manifest.ok) return manifest;
      if (!read.ok) return read;
      const { checksums } = manifest.value;
      if (checksums === undefined || checksums.blocks[first + i] === checksumOf(bytes)) return undefined;
      const start = (first + i) * BLOCK_BYTES;
      return this.#damaged(key, `is damaged: the checksum of bytes ${start} to ${start + bytes.length - 1} is wrong`);
    });
  }

  #damaged(key: string, problem: string): StoreFailure {
    return failure('damaged', `${key} in ${this.store.name} ${problem}`);
  }
}
