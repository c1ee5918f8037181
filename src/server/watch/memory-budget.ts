import type { MetadataImage } from '../../metadata/index.ts';

/** The memory of an entry besides its key: a few small objects. */
const ENTRY_BYTES = 600;
/** A full budget frees this share, so that it sorts its entries rarely. */
const FREED_SHARE = 0.25;

/** The owner of an entry, and the bytes of its texts and lists. */
interface About {
  readonly topic?: string | undefined;
  readonly group?: string | undefined;
  readonly bytes?: number;
}

interface Entry<Value = unknown> {
  readonly key: string;
  readonly value: Value;
  readonly home: Map<string, Entry>;
  readonly bytes: number;
  /** Undefined if the topic did not exist when the entry was set. */
  readonly topicId: string | undefined;
  readonly group: string | undefined;
  lastUse: number;
}

/** A map whose entries a budget can drop. Set a value again when it has grown. */
export interface RecentMap<Value> {
  readonly size: number;
  get(key: string): Value | undefined;
  set(key: string, value: Value): Value;
  ensure(key: string, create: () => Value): Value;
  delete(key: string): void;
  clear(): void;
  entries(): [string, Value][];
  values(): Value[];
}

/** One limit for many maps. It drops the entries of deleted topics and groups, and then those that were unused for longest. */
export class MemoryBudget {
  readonly #maxBytes: number;
  readonly #image: () => MetadataImage | undefined;
  /** The entries of each map, with the function to call when one is dropped for lack of room. */
  readonly #maps = new Map<Map<string, Entry>, (() => void) | undefined>();
  #bytes = 0;
  #uses = 0;

  /** @param image without it, the entries of deleted topics stay */
  constructor(maxBytes: number, image: () => MetadataImage | undefined = () => undefined) {
    this.#maxBytes = maxBytes;
    this.#image = image;
  }

  map<Value>(about: (value: Value) => About = () => ({}), onDropped?: () => void): RecentMap<Value> {
    const home = new Map<string, Entry<Value>>();
    this.#maps.set(home, onDropped);
    const get = (key: string): Value | undefined => {
      const entry = home.get(key);
      if (entry === undefined || this.#removeIfDeleted(entry)) return undefined;
      entry.lastUse = ++this.#uses;
      return entry.value;
    };
    const set = (key: string, value: Value): Value => {
      const { topic, group, bytes: ownBytes = 0 } = about(value);
      const topicId = topic === undefined ? undefined : this.#image()?.topics.byName(topic)?.id;
      // The value usually has the texts of its key again.
      const bytes = ENTRY_BYTES + 4 * key.length + ownBytes;
      this.#bytes += bytes - (home.get(key)?.bytes ?? 0);
      home.set(key, { key, value, home, bytes, topicId, group, lastUse: ++this.#uses });
      if (this.#bytes > this.#maxBytes) this.#makeRoom();
      return value;
    };
    const current = (): Entry<Value>[] => [...home.values()].filter((entry) => !this.#removeIfDeleted(entry));
    return {
      get size() {
        return home.size;
      },
      get,
      set,
      ensure: (key, create) => get(key) ?? set(key, create()),
      delete: (key) => this.#remove(home.get(key)),
      clear: () => home.forEach((entry) => this.#remove(entry)),
      entries: () => current().map(({ key, value }) => [key, value]),
      values: () => current().map(({ value }) => value),
    };
  }

  forgetGroups(groups: ReadonlySet<string | undefined>): void {
    for (const entry of this.#entries()) if (groups.has(entry.group)) this.#remove(entry);
  }

  #entries(): Entry[] {
    return [...this.#maps.keys()].flatMap((home) => [...home.values()]);
  }

  #remove(entry: Entry | undefined): void {
    if (entry?.home.delete(entry.key) === true) this.#bytes -= entry.bytes;
  }

  #removeIfDeleted(entry: Entry): boolean {
    if (entry.topicId === undefined) return false;
    const topics = this.#image()?.topics;
    const isDeleted = topics !== undefined && topics.byId(entry.topicId) === undefined;
    if (isDeleted) this.#remove(entry);
    return isDeleted;
  }

  #makeRoom(): void {
    const entries = this.#entries().filter((entry) => !this.#removeIfDeleted(entry));
    const reduced = new Set<Entry['home']>();
    for (const entry of entries.sort((one, other) => one.lastUse - other.lastUse)) {
      if (this.#bytes <= (1 - FREED_SHARE) * this.#maxBytes) break;
      this.#remove(entry);
      reduced.add(entry.home);
    }
    for (const home of reduced) this.#maps.get(home)?.();
  }
}
