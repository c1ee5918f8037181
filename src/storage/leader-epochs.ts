import { countBefore } from '../base/index.ts';
import type { EpochEnd } from './segments/log-types.ts';

export interface EpochStart {
  readonly epoch: number;
  readonly startOffset: number;
}

/**
 * The start offset of each leader epoch in a log (Kafka's LeaderEpochFileCache); epochs and offsets are ascending. Kept in
 * memory. The log writes changed `entries` to `leader-epoch-checkpoint` before its recovery point advances.
 */
export class LeaderEpochs {
  #entries: EpochStart[];
  #isDirty = false;
  /** Start offset of the first epoch that was added since the file was written. */
  #addedFrom = Infinity;

  /** Entries in the wrong order come from a damaged file: all entries from the first wrong one on are dropped. */
  constructor(entries: readonly EpochStart[] = []) {
    this.#entries = [];
    for (const entry of entries) {
      const last = this.#entries.at(-1);
      if (last !== undefined && (entry.epoch <= last.epoch || entry.startOffset < last.startOffset)) {
        this.#isDirty = true;
        break;
      }
      this.#entries.push(entry);
    }
  }

  get entries(): readonly EpochStart[] {
    return this.#entries;
  }

  /**
   * Whether the file must be written, for a log that ends at `logEndOffset`. An epoch without records does not need to be stored:
   * the next leader starts a later epoch at the same offset.
   */
  isDirtyBelow(logEndOffset: number): boolean {
    return this.#isDirty || this.#addedFrom < logEndOffset;
  }

  /** Called after all entries were written to the file. */
  written(): void {
    this.#isDirty = false;
    this.#addedFrom = Infinity;
  }

  /** The latest epoch; -1 if there is none. */
  get latest(): number {
    return this.#entries.at(-1)?.epoch ?? -1;
  }

  /** Records the start offset of `epoch`, unless the epoch is known. */
  assign(epoch: number, startOffset: number): void {
    const last = this.#entries.at(-1);
    if (last?.epoch === epoch) return;
    // Replaces a later epoch without records, and entries that a truncation should have removed.
    while ((this.#entries.at(-1)?.epoch ?? -1) >= epoch || (this.#entries.at(-1)?.startOffset ?? -1) >= startOffset) {
      this.#entries.pop();
    }
    this.#entries.push({ epoch, startOffset });
    this.#addedFrom = Math.min(this.#addedFrom, startOffset);
  }

  /** The end of `epoch`: the start of the next one, or the log end offset for the latest. */
  endOf(epoch: number, logEndOffset: number): EpochEnd {
    if (epoch === -1 || epoch > this.latest || this.#entries.length === 0) return { leaderEpoch: -1, endOffset: -1 };
    if (epoch === this.latest) return { leaderEpoch: epoch, endOffset: logEndOffset };
    const next = this.#entries.findIndex((entry) => entry.epoch > epoch);
    const { startOffset } = this.#entries[next] as EpochStart;
    return { leaderEpoch: this.#entries[next - 1]?.epoch ?? epoch, endOffset: startOffset };
  }

  /** The leader epoch of the record at `offset`, or -1 if unknown. */
  epochOf(offset: number): number {
    return this.#entries[countBefore(this.#entries, (entry) => entry.startOffset <= offset) - 1]?.epoch ?? -1;
  }

  /** Removes epochs that start at or after `offset`, after the log was truncated. */
  truncateFromEnd(offset: number): void {
    const kept = this.#entries.filter((entry) => entry.startOffset < offset);
    if (kept.length === this.#entries.length) return;
    this.#entries = kept;
    this.#isDirty = true;
  }

  /** Removes epochs that end at or before `offset`, after the log start offset moved. The epoch of `offset` then starts there. */
  truncateFromStart(offset: number): void {
    const later = this.#entries.filter((entry) => entry.startOffset > offset);
    const current = this.#entries[this.#entries.length - later.length - 1];
    if (current === undefined || (later.length + 1 === this.#entries.length && current.startOffset === offset)) return;
    this.#entries = [{ epoch: current.epoch, startOffset: offset }, ...later];
    this.#isDirty = true;
  }

  clear(): void {
    if (this.#entries.length === 0) return;
    this.#entries = [];
    this.#isDirty = true;
  }
}
