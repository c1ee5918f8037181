import { Slots, within } from '../base/index.ts';
import type { RemoteSegment } from '../remote-segments/index.ts';
import type { PartitionLog } from '../storage/index.ts';
import type { TieredContext } from './context.ts';
import type { Span } from './coverage.ts';

const SEGMENTS_AT_ONCE = 8;
/** The retention of a whole log directory waits for the checks, ms. */
const TIMEOUT_MS = 5_000;
/** After a failure of the store, the recorded copies count without a check for this time, ms. An outage must not fill the disk sooner. */
const PAUSE_MS = 30_000;

/**
 * Looks for the objects of segments before local retention deletes their records. A lifecycle rule, or a return to an older copy of the
 * store, can have removed them since the upload.
 */
export class CopyChecks {
  readonly #context: TieredContext;
  readonly #slots = new Slots(SEGMENTS_AT_ONCE);
  /** The segments with a missing object. The value is false while the store may be the wrong one. */
  readonly #missing = new WeakMap<RemoteSegment, boolean>();
  #pausedUntil = -Infinity;

  constructor(context: TieredContext) {
    this.#context = context;
  }

  /** Whether the store has lost the segment, and the log has all its records for another upload. */
  isReplaceable(log: PartitionLog, segment: RemoteSegment): boolean {
    if (this.#missing.get(segment) !== true || log.config.tiering?.isCopying !== true) return false;
    return this.#context.coverages
      .of(log)
      .spans.some((span) => span.segment === segment && span.from >= log.localStartOffset);
  }

  /** Resolves to the first offset whose copy is missing, or to `end`. */
  async storedEnd(log: PartitionLog, end: number): Promise<number> {
    const coverage = this.#context.coverages.of(log);
    const spans: Span[] = [];
    for (
      let span = coverage.at(log.localStartOffset);
      span !== undefined && span.from < end;
      span = coverage.at(span.to)
    )
      spans.push(span);
    const firstMissing = (): Span | undefined => spans.find(({ segment }) => this.#missing.has(segment));
    const check = ({ segment }: Span): Promise<void> => this.#slots.run(() => this.#check(segment));
    // Segments pile up behind a lasting loss, and need no requests until it is resolved.
    const known = firstMissing();
    if (known !== undefined) await check(known);
    if (firstMissing() === undefined) await Promise.all(spans.map(check));
    return firstMissing()?.from ?? end;
  }

  async #check(segment: RemoteSegment): Promise<void> {
    const { networkClock } = this.#context;
    if (networkClock.elapsed() < this.#pausedUntil) return;
    if (!(await within(networkClock, TIMEOUT_MS, this.#lookFor(segment), false)))
      this.#pausedUntil = networkClock.elapsed() + PAUSE_MS;
  }

  /** Resolves to false if the store does not tell. */
  async #lookFor(segment: RemoteSegment): Promise<boolean> {
    const found = await this.#context.remote.checkObjects(segment);
    if (found.ok) this.#missing.delete(segment);
    else if (found.kind !== 'absent') return false;
    else {
      this.#missing.set(segment, false);
      await this.#confirmLoss(segment, found.message);
    }
    return true;
  }

  async #confirmLoss(segment: RemoteSegment, reason: string): Promise<void> {
    const { ownership, metadata, status } = this.#context;
    // The leader may have deleted the segment just now.
    if (!(await ownership.checkUnchanged(ownership.claimedAt)).ok || !(await metadata.catchUp(segment))) return;
    if (metadata.catalog.entryOf(segment)?.state !== 'copy finished') return;
    this.#missing.set(segment, true);
    status.unusable('copy', segment, `local retention stops at a segment that must be copied again: ${reason}`);
  }
}
