/**
 * Keys and values that several controllers share, with the guarantees of etcd: reads are linearizable, and a write is one
 * transaction with a condition. Failures are values. Each call ends within its `timeoutMs` on the clock of the store.
 */
import { assert } from '../../base/index.ts';

/** The keys and values of one write together. etcd's default limit is 1.5 MiB for the whole request. */
export const MAX_WRITE_BYTES = 1024 * 1024;
/** The puts and deletions of one write together; etcd's default limit. */
export const MAX_WRITE_OPERATIONS = 128;

export interface Version {
  /** Grows with each write to the store. All puts of a write get the same revision. */
  readonly revision: number;
  readonly value: Buffer;
}

export interface Entry extends Version {
  readonly key: string;
}

/** The keys from `from` up to, but without, `to`. Keys are ASCII, and ordered as text: pad numbers with zeros. */
export interface KeyRange {
  readonly from: string;
  readonly to: string;
}

export interface Write {
  /** The key of the condition. */
  readonly key: string;
  /**
   * What the key must hold; undefined if it must be absent. The value is compared too, because the revisions of an emptied or
   * restored store repeat.
   */
  readonly expected: Version | undefined;
  /** Different keys, none of them in a deleted range. */
  readonly puts: readonly { readonly key: string; readonly value: Buffer }[];
  readonly deletions?: readonly KeyRange[];
}

/** The call had no effect, and will have none. */
export interface Unavailable {
  readonly kind: 'unavailable';
  readonly reason: string;
}

export type KeyResult = { readonly kind: 'read'; readonly entry: Entry | undefined } | Unavailable;

export type RangeResult =
  | { readonly kind: 'read'; readonly entries: readonly Entry[]; readonly hasMore: boolean }
  | Unavailable;

export type WriteResult =
  | { readonly kind: 'written'; readonly revision: number }
  /** The condition was false. `current` is what the key held. */
  | { readonly kind: 'refused'; readonly current: Entry | undefined }
  /** The write may have happened, or may still happen, even after a later read. Only a change of its key rules that out. */
  | { readonly kind: 'unknown'; readonly reason: string }
  | Unavailable;

/** The state of etcd, as one member sees it. */
export interface StoreFigures {
  /** Undefined if the member does not list them. */
  readonly members: number | undefined;
  readonly hasLeader: boolean;
  /** With the free pages of the database, because the quota counts them. */
  readonly sizeBytes: number;
  readonly quotaBytes: number;
}

export interface QuorumStore {
  /** For messages; without a password. */
  readonly name: string;
  /** Whether its members talk through the voters' processes, so that it stalls while these are busy. */
  readonly needsVoters?: boolean;
  get(key: string, timeoutMs: number): Promise<KeyResult>;
  /** Returns the first `limit` keys of the range, in order. */
  range(range: KeyRange, limit: number, timeoutMs: number): Promise<RangeResult>;
  write(write: Write, timeoutMs: number): Promise<WriteResult>;
  /** Only etcd has them. Resolves to undefined if no member responds; the time limit is for each member. */
  figures?(timeoutMs: number): Promise<StoreFigures | undefined>;
  /** Ends pending calls. Later calls are unavailable. */
  close(): void;
}

export const unavailable = (reason: string): Unavailable => ({ kind: 'unavailable', reason });

export const isInRange = (key: string, { from, to }: KeyRange): boolean => key >= from && key < to;

/** Throws for a write that etcd would reject, so that tests on the store in memory find it too. */
export function checkWrite({ expected, puts, deletions = [] }: Write): void {
  const bytes = puts.reduce((sum, { key, value }) => sum + key.length + value.length, expected?.value.length ?? 0);
  assert(bytes <= MAX_WRITE_BYTES, 'a write to the store is too large');
  assert(puts.length > 0, 'a write to the store needs a put');
  assert(puts.length + deletions.length <= MAX_WRITE_OPERATIONS, 'a write to the store has too many operations');
  assert(new Set(puts.map(({ key }) => key)).size === puts.length, 'a write to the store puts a key twice');
  assert(
    !puts.some(({ key }) => deletions.some((range) => isInRange(key, range))),
    'a write to the store deletes a key that it puts',
  );
}
