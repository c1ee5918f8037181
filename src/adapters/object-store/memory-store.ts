import { sleep, type Clock } from '../../base/index.ts';
import { holds, versionOf } from './content-version.ts';
import {
  absent,
  conflict,
  DONE,
  failure,
  success,
  tooShort,
  totalBytes,
  type ByteSource,
  type FailureKind,
  type ObjectInfo,
  type ObjectStore,
  type Outcome,
  type PutCondition,
  type StoredObject,
} from './object-store.ts';

const PIECE_BYTES = 256 * 1024;

export interface StoreOperation {
  readonly name: 'put' | 'upload' | 'get' | 'read' | 'head' | 'list' | 'delete' | 'abortUploads';
  /** The prefix, for `list`. */
  readonly key: string;
}

export interface StoreFault {
  /** The operation waits this long before anything else happens. */
  readonly delayMs?: number;
  /** The operation fails. A failed `upload` leaves an unfinished upload. */
  readonly fail?: FailureKind;
  /** The operation has its effect although it fails, as when the response is lost. */
  readonly hasEffect?: boolean;
}

const CAUSES: Readonly<Record<FailureKind, string>> = {
  absent: 'has no such object',
  denied: 'denies access',
  full: 'is full',
  unreachable: 'cannot be reached',
  slow: 'does not answer in time',
  damaged: 'returns damaged data',
  conflict: 'has another writer',
};

const PAGE_OBJECTS = 1000;

/** A store in memory, with faults. Several brokers may share one, and it keeps its objects after `close`. */
export class MemoryStore implements ObjectStore {
  readonly name = 'the remote storage in memory';
  /** A test may change or remove objects. */
  readonly objects = new Map<string, { bytes: Buffer; modifiedMs: number }>();
  /** Keys of uploads that were started, and neither completed nor aborted. */
  readonly unfinishedUploads = new Set<string>();
  /** Called before each operation. */
  fault: ((operation: StoreOperation) => StoreFault | undefined) | undefined;
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  put(key: string, bytes: Uint8Array, condition?: PutCondition): Promise<Outcome<string>> {
    return this.#run({ name: 'put', key }, () => {
      if (condition !== undefined && !holds(condition, this.objects.get(key)?.bytes)) return conflict(this.name, key);
      this.objects.set(key, { bytes: Buffer.from(bytes), modifiedMs: this.#clock.now() });
      return success(versionOf(bytes));
    });
  }

  async upload(key: string, source: ByteSource): Promise<Outcome> {
    const bytes = Buffer.alloc(source.size);
    for (let at = 0; at < bytes.length; at += PIECE_BYTES) await source.read(bytes.subarray(at, at + PIECE_BYTES), at);
    this.unfinishedUploads.add(key);
    return this.#run({ name: 'upload', key }, () => {
      this.unfinishedUploads.delete(key);
      this.objects.set(key, { bytes, modifiedMs: this.#clock.now() });
      return DONE;
    });
  }

  get(key: string): Promise<Outcome<StoredObject>> {
    return this.#run({ name: 'get', key }, () => {
      const bytes = this.objects.get(key)?.bytes;
      if (bytes === undefined) return absent(this.name, key);
      return success({ bytes: Buffer.from(bytes), version: versionOf(bytes) });
    });
  }

  read(key: string, position: number, targets: readonly Buffer[]): Promise<Outcome> {
    return this.#run({ name: 'read', key }, () => {
      const bytes = this.objects.get(key)?.bytes;
      if (bytes === undefined) return absent(this.name, key);
      const end = position + totalBytes(targets);
      if (end > bytes.length) return tooShort(this.name, key, end);
      let at = position;
      for (const target of targets) at += bytes.copy(target, 0, at, at + target.length);
      return DONE;
    });
  }

  head(key: string): Promise<Outcome<ObjectInfo>> {
    return this.#run({ name: 'head', key }, () => {
      const [info] = this.#infos([key]);
      return info === undefined ? absent(this.name, key) : success(info);
    });
  }

  async *list(prefix: string, after = ''): AsyncIterable<Outcome<readonly ObjectInfo[]>> {
    const keys = [...this.objects.keys()].filter((key) => key.startsWith(prefix) && key > after).sort();
    for (let at = 0; at === 0 || at < keys.length; at += PAGE_OBJECTS) {
      const page = await this.#run({ name: 'list', key: prefix }, () =>
        success(this.#infos(keys.slice(at, at + PAGE_OBJECTS))),
      );
      yield page;
      if (!page.ok) return;
    }
  }

  delete(key: string): Promise<Outcome> {
    return this.#run({ name: 'delete', key }, () => {
      this.objects.delete(key);
      return DONE;
    });
  }

  abortUploads(key: string): Promise<Outcome> {
    return this.#run({ name: 'abortUploads', key }, () => {
      this.unfinishedUploads.delete(key);
      return DONE;
    });
  }

  close(): void {}

  #infos(keys: readonly string[]): ObjectInfo[] {
    return keys.flatMap((key) => {
      const object = this.objects.get(key);
      return object === undefined ? [] : [{ key, size: object.bytes.length, modifiedMs: object.modifiedMs }];
    });
  }

  async #run<T>(operation: StoreOperation, effect: () => Outcome<T>): Promise<Outcome<T>> {
    const { delayMs, fail, hasEffect } = this.fault?.(operation) ?? {};
    if (delayMs !== undefined) await sleep(this.#clock, delayMs);
    if (fail === undefined) return effect();
    if (hasEffect === true) effect();
    return failure(fail, `${this.name} ${CAUSES[fail]}`);
  }
}
