/**
 * - `absent`: the store works and has no such object. A missing bucket or folder is `unreachable`.
 * - `conflict`: the condition of a `put` does not hold.
 */
export type FailureKind = 'absent' | 'denied' | 'full' | 'unreachable' | 'slow' | 'damaged' | 'conflict';

/** After a failed write, the object has its old content or all of the new one. */
export interface StoreFailure {
  readonly ok: false;
  readonly kind: FailureKind;
  /** One sentence without a full stop, which names the store and the cause. Never contains a secret. */
  readonly message: string;
}

export type Outcome<T = undefined> = { readonly ok: true; readonly value: T } | StoreFailure;

export const success = <T>(value: T): Outcome<T> => ({ ok: true, value });
export const failure = (kind: FailureKind, message: string): StoreFailure => ({ ok: false, kind, message });
export const DONE: Outcome = { ok: true, value: undefined };

/** Content that is too large for memory. A store reads it once, in order. */
export interface ByteSource {
  readonly size: number;
  /** Fills `target`. May wait, to limit the rate. A rejection ends the upload, which rejects with the same error. */
  read(target: Buffer, position: number): Promise<void>;
}

export interface ObjectInfo {
  readonly key: string;
  readonly size: number;
  /** By the clock of the store, ms since the epoch. */
  readonly modifiedMs: number;
}

export interface StoredObject {
  readonly bytes: Buffer;
  /** Changes with the content. */
  readonly version: string;
}

/** `version` is from `get` or `put`. Conditions have no effect on some S3 servers, such as Garage, rclone and Backblaze B2. */
export type PutCondition = 'absent' | { readonly version: string };

/** Objects by key. Keys are paths with `/`. An object appears whole or not at all, and is durable when its write succeeds. */
export interface ObjectStore {
  /** For messages: `s3://bucket/prefix`, or a path. */
  readonly name: string;
  /** Returns a failure while a call is overdue. Only a store whose calls cannot time out has this method. */
  hanging?(): StoreFailure | undefined;
  /** Writes a small object. Returns its version. */
  put(key: string, bytes: Uint8Array, condition?: PutCondition): Promise<Outcome<string>>;
  /** Writes an object of any size, and checks that the store has received all of it. */
  upload(key: string, source: ByteSource): Promise<Outcome>;
  /** Reads a small object. */
  get(key: string): Promise<Outcome<StoredObject>>;
  /** Fills `targets` in order with the bytes from `position`. An object that ends before is `damaged`. */
  read(key: string, position: number, targets: readonly Buffer[]): Promise<Outcome>;
  head(key: string): Promise<Outcome<ObjectInfo>>;
  /**
   * The objects whose keys start with `prefix`, in pages, in the order of their keys. A failure is the last page.
   * @param after the key after which the listing starts
   */
  list(prefix: string, after?: string): AsyncIterable<Outcome<readonly ObjectInfo[]>>;
  /** Succeeds also if the object is absent. */
  delete(key: string): Promise<Outcome>;
  /** Removes what unfinished writes of this key have left, which `list` does not show. */
  abortUploads(key: string): Promise<Outcome>;
  /** Releases connections. Calls in progress may fail. */
  close(): void;
}

export async function listAll(store: ObjectStore, prefix: string): Promise<Outcome<ObjectInfo[]>> {
  const objects: ObjectInfo[] = [];
  for await (const page of store.list(prefix)) {
    if (!page.ok) return page;
    for (const object of page.value) objects.push(object);
  }
  return success(objects);
}

export function sourceOf(bytes: Uint8Array): ByteSource {
  return {
    size: bytes.length,
    read: async (target, position) => target.set(bytes.subarray(position, position + target.length)),
  };
}

export const totalBytes = (buffers: readonly Uint8Array[]): number =>
  buffers.reduce((sum, { length }) => sum + length, 0);

export const absent = (store: string, key: string): StoreFailure => failure('absent', `${store} has no object ${key}`);

export const conflict = (store: string, key: string): StoreFailure =>
  failure('conflict', `another writer has changed ${key} in ${store}`);

export const tooShort = (store: string, key: string, bytes: number): StoreFailure =>
  failure('damaged', `${key} in ${store} is damaged: it has fewer than ${bytes} bytes`);
