import { Slots, within } from '../base/index.ts';
import type { StoreFailure } from '../object-store/index.ts';
import type { RemoteSegment } from '../remote-segments/index.ts';
import type { PartitionLog } from '../storage/index.ts';
import type { TieredContext } from './context.ts';
import type { Span } from './coverage.ts';

const SEGMENTS_AT_ONCE = 8;
const TIMEOUT_MS = 5_000;
/** In an outage of the store, the recorded copies count without a check for this time, ms. Otherwise the disk would fill sooner. */
const PAUSE_MS = 30_000;

export interface MissingCopy {
  readonly log: PartitionLog;
  readonly segment: RemoteSegment;
  readonly failure: StoreFailure;
}

/**
 * Looks for the objects of segments before local retention deletes their records. A lifecycle rule, or a return to an older copy of the
 * store, can have removed them since the upload.
 */
export class CopyChecks {
  readonly #context: TieredContext;
  readonly #slots = new Slots(SEGMENTS_AT_ONCE);
  /** By segment id. */
  readonly #missing = new Map<string, MissingCopy>();
  readonly #reported = new WeakSet<RemoteSegment>();
  #pausedUntil = -Infinity;

  constructor(context: TieredContext) {
    this.#context = context;
  }

  get missing(): MissingCopy[] {
    return [...this.#missing.values()];
  }

  /** That of a confirmed loss. */
  get failure(): StoreFailure | undefined {
    return this.missing.find(({ segment }) => this.#reported.has(segment))?.failure;
  }

  /** Forgets the segments whose records have left these logs. */
  keepOf(logs: Iterable<PartitionLog>): void {
    if (this.#missing.size === 0) return;
    const open = new Set(logs);
    for (const [id, { log, segment }] of this.#missing) {
      const isRecorded = this.#context.metadata.catalog.entryOf(segment)?.state === 'copy finished';
      if (!isRecorded || !open.has(log) || segment.endOffset < log.localStartOffset) this.#missing.delete(id);
    }
  }

  /** Resolves to the first offset whose copy is missing, or to `end`. */
  async storedEnd(log: PartitionLog, end: number): Promise<number> {
    const coverage = this.#context.coverages.of(log);
    const spans: Span[] = [];
    let span = coverage.at(log.localStartOffset);
    for (; span !== undefined && span.from < end; span = coverage.at(span.to)) spans.push(span);
    // Segments pile up behind a lasting loss, and need no requests until it is resolved.
    const [first] = spans;
    if (first !== undefined && this.#missing.has(first.segment.id)) return first.from;
    const results = await Promise.all(spans.map(({ segment }) => this.isMissing(log, segment)));
    return spans[results.indexOf(true)]?.from ?? end;
  }

  /** Asks the store. If that fails, the last result counts. */
  isMissing(log: PartitionLog, segment: RemoteSegment): Promise<boolean> {
    const { networkClock: clock, remote } = this.#context;
    return this.#slots.run(async () => {
      if (clock.elapsed() >= this.#pausedUntil) {
        const found = await within(clock, TIMEOUT_MS, remote.checkObjects(segment), undefined);
        if (found?.ok === true) this.#missing.delete(segment.id);
        else if (found?.kind === 'absent') this.#missing.set(segment.id, { log, segment, failure: found });
        else if (found?.kind !== 'denied') this.#pausedUntil = clock.elapsed() + PAUSE_MS;
      }
      return this.#missing.has(segment.id);
    });
  }

  /** Logs a loss, once. Resolves to false if the store has the objects now, or the leader has deleted the segment. */
  async confirm({ log, segment, failure }: MissingCopy): Promise<boolean> {
    const { metadata, logger } = this.#context;
    if (!(await this.isMissing(log, segment)) || !(await metadata.catchUp(segment))) return false;
    if (metadata.catalog.entryOf(segment)?.state !== 'copy finished') return false;
    const { topic, partition, startOffset, endOffset, brokerId } = segment;
    const message = `local retention stops at a segment that must be copied again by broker ${brokerId}: ${failure.message}`;
    if (!this.#reported.has(segment)) logger.error(message, { topic, partition, startOffset, endOffset });
    this.#reported.add(segment);
    return true;
  }
}
