export const PLAIN = -1;
export const IDEMPOTENT = [7, 8];
export const TRANSACTIONAL = [100, 101, 102];

export interface SentBatch {
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly leaderEpoch: number;
  readonly timestampMs: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly kind: 'data' | 'COMMIT' | 'ABORT';
  /** `key=value`, or `key` for a tombstone. */
  readonly records: readonly string[];
}

/** The topic configs that can change. No crash loses a change, because the metadata is synced first. */
export interface Cleanup {
  readonly policy: 'delete' | 'compact' | 'compact,delete';
  readonly retentionMs: number;
  readonly retentionBytes: number;
}

/** The state of a log as its clients know it. */
export interface History {
  readonly sent: readonly SentBatch[];
  /** No kill may lose a batch below this offset. */
  readonly writtenEnd: number;
  /** No power failure may lose a batch below this offset. */
  readonly syncedEnd: number;
  readonly committedEnd: number;
  readonly cleanup: Cleanup;
  /** Compaction may have removed records below this offset. */
  readonly compactedEnd: number;
  /** Remote storage has the records below this offset. */
  readonly copiedEnd: number;
  /** The limits of the log start offset after a crash. */
  readonly minStart: number;
  readonly maxStart: number;
  /** The truncation that is not durable yet. */
  readonly truncation: 'none' | 'partial' | 'full';
  readonly leaderEpoch: number;
  readonly nowMs: number;
}

export const NO_HISTORY: History = {
  sent: [],
  writtenEnd: 0,
  syncedEnd: 0,
  committedEnd: 0,
  cleanup: { policy: 'delete', retentionMs: -1, retentionBytes: -1 },
  compactedEnd: 0,
  copiedEnd: 0,
  minStart: 0,
  maxStart: 0,
  truncation: 'none',
  leaderEpoch: 0,
  nowMs: 1_700_000_000_000,
};

export interface SentProducer {
  readonly epoch: number;
  readonly nextSequence: number;
  /** The first offset of its open transaction, or -1. */
  readonly openFrom: number;
}

export const NEW_PRODUCER: SentProducer = { epoch: 0, nextSequence: 0, openFrom: -1 };

export function producersOf(sent: readonly SentBatch[]): Map<number, SentProducer> {
  const producers = new Map<number, SentProducer>();
  for (const { producerId, producerEpoch: epoch, kind, records, baseOffset } of sent) {
    if (producerId === PLAIN) continue;
    const former = producers.get(producerId) ?? NEW_PRODUCER;
    const isOpen = kind === 'data' && TRANSACTIONAL.includes(producerId);
    const first = former.openFrom < 0 ? baseOffset : former.openFrom;
    const nextSequence = (epoch === former.epoch ? former.nextSequence : 0) + records.length;
    producers.set(producerId, { epoch, nextSequence, openFrom: isOpen ? first : -1 });
  }
  return producers;
}

export interface SentRecord {
  readonly offset: number;
  readonly text: string;
  readonly batch: SentBatch;
  readonly result: 'COMMIT' | 'ABORT' | 'open';
}

/** In offset order. */
export function sentRecords(sent: readonly SentBatch[]): SentRecord[] {
  const results = new Map<number, SentRecord['result']>(TRANSACTIONAL.map((id) => [id, 'open']));
  const records: SentRecord[] = [];
  for (const batch of sent.toReversed()) {
    if (batch.kind !== 'data') results.set(batch.producerId, batch.kind);
    const result = results.get(batch.producerId) ?? 'COMMIT';
    records.unshift(...batch.records.map((text, i) => ({ offset: batch.baseOffset + i, text, batch, result })));
  }
  return records;
}

/** The last committed record of each key. */
export const newestOf = (records: readonly SentRecord[]): Map<string | undefined, SentRecord> =>
  new Map(records.filter(({ result }) => result === 'COMMIT').map((record) => [record.text.split('=')[0], record]));

/** Retention must keep the records from this offset on. */
export function expiredEnd({ sent, cleanup, committedEnd, compactedEnd, maxStart, nowMs }: History): number {
  const { policy, retentionMs, retentionBytes } = cleanup;
  if (policy === 'compact' || Math.max(retentionMs, retentionBytes) < 0) return 0;
  if (retentionBytes >= 0) return committedEnd;
  const records = sentRecords(sent);
  const values = [...newestOf(records).values()].filter(({ text }) => text.includes('='));
  const young = records
    .filter((record) => record.offset >= compactedEnd || values.includes(record))
    .find(({ offset, batch }) => offset >= maxStart && nowMs - batch.timestampMs <= retentionMs);
  return Math.min(committedEnd, young?.batch.baseOffset ?? Infinity);
}
