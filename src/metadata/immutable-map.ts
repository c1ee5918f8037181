const BITS = 6;
const WIDTH = 1 << BITS;

type Branch<V> = (Map<string, V> | undefined)[];
type Root<V> = (Branch<V> | undefined)[];

function hash(key: string): number {
  let h = 0x811c9dc5;
  for (let i = 0; i < key.length; i++) h = Math.imul(h ^ key.charCodeAt(i), 0x01000193);
  return h ^ (h >>> 15);
}

function bucketOf<V>(root: Root<V>, key: string): ReadonlyMap<string, V> | undefined {
  const h = hash(key);
  return root[h & (WIDTH - 1)]?.[(h >>> BITS) & (WIDTH - 1)];
}

/**
 * An immutable map with string keys. A change copies only the affected bucket and the path to it, so that adding a topic to
 * 100,000 others takes microseconds. Two levels of 64 entries are enough for the size of a cluster.
 */
export class ImmutableMap<V> {
  readonly #root: Root<V>;
  readonly size: number;

  constructor(root: Root<V>, size: number) {
    this.#root = root;
    this.size = size;
  }

  static empty<V>(): ImmutableMap<V> {
    return new ImmutableMap<V>([], 0);
  }

  get(key: string): V | undefined {
    return bucketOf(this.#root, key)?.get(key);
  }

  has(key: string): boolean {
    return bucketOf(this.#root, key)?.has(key) ?? false;
  }

  *entries(): IterableIterator<[string, V]> {
    for (const branch of this.#root) for (const bucket of branch ?? []) if (bucket !== undefined) yield* bucket;
  }

  *values(): IterableIterator<V> {
    for (const [, value] of this.entries()) yield value;
  }

  draft(): MapDraft<V> {
    return new MapDraft(this.#root, this.size);
  }
}

/** Collects changes of an `ImmutableMap`, and copies each bucket at most once for all of them. */
class MapDraft<V> {
  /** The root of the last `ImmutableMap`. Its branches and buckets are copied before a change. */
  #shared: Root<V>;
  #root: Root<V>;
  #size: number;

  constructor(root: Root<V>, size: number) {
    this.#shared = this.#root = root;
    this.#size = size;
  }

  get(key: string): V | undefined {
    return bucketOf(this.#root, key)?.get(key);
  }

  /** Undefined deletes the entry. */
  set(key: string, value: V | undefined): void {
    const h = hash(key);
    const outer = h & (WIDTH - 1);
    const inner = (h >>> BITS) & (WIDTH - 1);
    if (this.#root === this.#shared) this.#root = padded(this.#root);
    let branch = this.#root[outer];
    if (branch === undefined || branch === this.#shared[outer]) this.#root[outer] = branch = padded(branch ?? []);
    let bucket = branch[inner];
    const before = bucket?.size ?? 0;
    if (bucket === this.#shared[outer]?.[inner]) bucket = copied(bucket, value === undefined ? key : undefined);
    if (value === undefined) bucket?.delete(key);
    else (bucket ??= new Map()).set(key, value);
    this.#size += (bucket?.size ?? 0) - before;
    branch[inner] = bucket?.size === 0 ? undefined : bucket;
  }

  toMap(): ImmutableMap<V> {
    this.#shared = this.#root;
    return new ImmutableMap(this.#root, this.#size);
  }
}

/** Returns undefined instead of an empty copy, because most deletions empty their bucket. */
function copied<V>(bucket: Map<string, V> | undefined, without: string | undefined): Map<string, V> | undefined {
  let copy: Map<string, V> | undefined;
  bucket?.forEach((value, key) => {
    if (key !== without) (copy ??= new Map()).set(key, value);
  });
  return copy;
}

/** Fills all elements: V8 handles an array with holes more slowly. */
function padded<T>(nodes: readonly (T | undefined)[]): (T | undefined)[] {
  return nodes.length === 0 ? new Array<T | undefined>(WIDTH).fill(undefined) : [...nodes];
}
