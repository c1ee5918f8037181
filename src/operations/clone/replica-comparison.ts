import { isDeepStrictEqual } from 'node:util';
import { CorruptRecordError, UnsupportedCompressionError, type RecordBatch } from '../../wire/records/index.ts';
import { CompactedAway } from './compacted-away.ts';
import { decoded } from './decoded.ts';

interface Replica {
  readonly batchesFrom: (offset: number) => Generator<RecordBatch, undefined>;
  readonly start: number;
  /** The offset after the last batch from the source. */
  readonly end: number;
  /** With the markers and the empty batch that the clone has added. */
  readonly logEnd: number;
  readonly mayBeCompacted: boolean;
}

/** Compares the batches of the source, in their order, with the files of one replica. */
export class ReplicaComparison {
  /** The first one. */
  difference: string | undefined;
  /** A record that is the last value of its key in the replica, and that the source lacks. */
  outdatedOffset: number | undefined;
  readonly #replica: Replica;
  readonly #compacted: CompactedAway;
  #batches: Generator<RecordBatch, undefined>;
  #own: RecordBatch | undefined;

  constructor(replica: Replica) {
    this.#replica = replica;
    this.#compacted = new CompactedAway(replica.batchesFrom);
    this.#batches = replica.batchesFrom(replica.start);
    this.#advance();
  }

  add(batch: RecordBatch): void {
    this.#checking(() => {
      this.#passAbsent(batch.baseOffset);
      const own = this.#own;
      if (own === undefined) this.difference ??= `the folder lacks offset ${batch.baseOffset}`;
      else if (!own.bytes.equals(batch.bytes) && !this.#isCompactedFrom(own, batch))
        this.difference ??= `the batch at offset ${batch.baseOffset} differs`;
      this.#advance();
    });
  }

  skipTo(offset: number): void {
    this.#batches = this.#replica.batchesFrom(offset);
    this.#advance();
  }

  finish(): void {
    this.#checking(() => {
      const { end, logEnd } = this.#replica;
      this.#passAbsent(end);
      let found = end;
      for (; this.#own?.isValid() === true; this.#advance()) found = this.#own.nextOffset;
      if (found !== logEnd) this.difference ??= `the log ends at offset ${found} instead of ${logEnd}`;
      this.outdatedOffset = this.#compacted.outdatedOffset();
    });
  }

  #checking(compare: () => void): void {
    try {
      if (this.difference === undefined) compare();
    } catch (error) {
      if (!(error instanceof CorruptRecordError || error instanceof UnsupportedCompressionError)) throw error;
      this.difference ??= `a batch cannot be read: ${error.message}`;
    }
  }

  /** Passes the batches before `offset`, which the source has not sent. */
  #passAbsent(offset: number): void {
    for (; this.#own !== undefined && this.#own.lastOffset < offset && this.difference === undefined; this.#advance())
      if (this.#replica.mayBeCompacted && this.#own.isValid()) this.#compacted.add(this.#own, decoded(this.#own));
      else this.difference = `the source lacks offset ${this.#own.lastOffset}`;
  }

  #isCompactedFrom(own: RecordBatch, batch: RecordBatch): boolean {
    const fields = ({ producerId, isTransactional, isControl }: RecordBatch): unknown => [
      producerId,
      isTransactional,
      isControl,
    ];
    if (!this.#replica.mayBeCompacted || !own.isValid() || !isDeepStrictEqual(fields(own), fields(batch))) return false;
    if (batch.magic === 2 && own.baseOffset !== batch.baseOffset) return false;
    const records = new Map(decoded(own).map((record) => [record.offset, record]));
    const isKept = decoded(batch).every(
      (record) => isDeepStrictEqual(records.get(record.offset), record) && records.delete(record.offset),
    );
    this.#compacted.add(own, [...records.values()]);
    return isKept;
  }

  #advance(): void {
    this.#own = this.#batches.next().value;
  }
}
