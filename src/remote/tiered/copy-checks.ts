import { Slots, within } from '../../base/index.ts';
import { failure, type StoreFailure } from '../../adapters/object-store/index.ts';
import { keyOf, partitionPrefix, type RemoteSegment } from '../remote-segments/index.ts';
import type { PartitionLog } from '../../storage/index.ts';
import { SOLE_OWNER, type TieredContext } from './context.ts';
import type { Span } from './coverage.ts';

const SEGMENTS_AT_ONCE = 8;
/** Calls to a folder have no time limit of their own. */
const TIMEOUT_MS = 60_000;
/** A broker can miss that its store was replaced between two checks of the claim. */
const SURVEY_INTERVAL_MS = 3_600_000;

/** A recorded segment whose records are also on the disk. The store has lost it if the failure is `absent`; otherwise that is unknown. */
export interface DoubtfulCopy {
  readonly log: PartitionLog;
  readonly segment: RemoteSegment;
  readonly failure: StoreFailure;
  /** When its first check failed, by `clock.elapsed`. */
  readonly sinceMs: number;
}

/**
 * Looks for the objects of the segments whose records are still on the disk. A lifecycle rule, or a return to an older copy of the
 * store, can have removed them since the upload.
 */
export class CopyChecks {
  readonly #context: TieredContext;
  readonly #slots = new Slots(SEGMENTS_AT_ONCE);
  /** By segment id. */
  readonly #doubtful = new Map<string, DoubtfulCopy>();
  /** The partitions and reasons that were logged. Cleared when no copy is doubtful. */
  readonly #reported = new Set<string>();
  /** The last survey of each log, with the value of `ownership.confirmations`. */
  readonly #surveyed = new WeakMap<PartitionLog, { readonly confirmations: number; readonly atMs: number }>();
  /** The number of outages that have begun. */
  #outages = 0;
  #failure: StoreFailure | undefined;

  constructor(context: TieredContext) {
    this.#context = context;
  }

  /** In the order of their offsets. */
  get doubtful(): DoubtfulCopy[] {
    return [...this.#doubtful.values()].sort((a, b) => a.segment.startOffset - b.segment.startOffset);
  }

  /** The last confirmed failure; undefined when no copy is doubtful. */
  get failure(): StoreFailure | undefined {
    return this.#failure;
  }

  #resolve(id: string): void {
    this.#doubtful.delete(id);
    if (this.#doubtful.size > 0) return;
    this.#failure = undefined;
    this.#reported.clear();
  }

  /** Forgets the segments whose records have left these logs. */
  keepOf(logs: Iterable<PartitionLog>): void {
    if (this.#doubtful.size === 0) return;
    const open = new Set(logs);
    for (const [id, { log, segment }] of this.#doubtful) {
      const isRecorded = this.#context.metadata.catalog.entryOf(segment)?.state === 'copy finished';
      if (!isRecorded || !open.has(log) || segment.endOffset < log.localStartOffset) this.#resolve(id);
    }
  }

  /** For local retention. Resolves to the first offset whose copy is not found, or to `end`. */
  async storedEnd(log: PartitionLog, end: number): Promise<number> {
    const spans = this.#localSpans(log, end);
    // Later segments cannot be deleted before a doubtful one, so they need no requests.
    const [first] = spans;
    if (first !== undefined && this.#doubtful.has(first.segment.id)) return first.from;
    const results = await Promise.all(spans.map(({ segment }) => this.isStored(log, segment)));
    return spans[results.indexOf(false)]?.from ?? end;
  }

  /** True after each new confirmation of the store, which may be an empty one or an older copy, and at an interval. */
  needsSurvey(log: PartitionLog): boolean {
    const { ownership, metadata, clock } = this.#context;
    if (ownership === SOLE_OWNER || log.config.tiering === undefined) return false;
    const last = this.#surveyed.get(log);
    const isCurrent =
      last?.confirmations === ownership.confirmations && clock.elapsed() - last.atMs < SURVEY_INTERVAL_MS;
    return !isCurrent && ownership.isConfirmed && metadata.isLoaded(log);
  }

  /** Compares the local segments of a log with a listing of the store, so that a loss does not stay unnoticed until they expire. */
  async survey(log: PartitionLog): Promise<void> {
    const { ownership, remote, clock } = this.#context;
    const { confirmations } = ownership;
    const segments = this.#localSpans(log, log.logEndOffset).map(({ segment }) => segment);
    const [first] = segments;
    if (first !== undefined) {
      const listed = await remote.list(partitionPrefix(log), first.startOffset);
      const sizes = new Map(
        (listed.ok ? listed.value : []).flatMap((each) => (each.isComplete ? [[each.name.id, each.sizeInBytes]] : [])),
      );
      const unlisted = segments.filter(({ id, sizeInBytes }) => sizes.get(id) !== sizeInBytes);
      const results = await Promise.all(unlisted.map((segment) => this.isStored(log, segment)));
      // The next round repeats the survey if an outage has skipped a check.
      if (unlisted.some(({ id }, at) => results[at] !== true && !this.#doubtful.has(id))) return;
    }
    this.#surveyed.set(log, { confirmations, atMs: clock.elapsed() });
  }

  #localSpans(log: PartitionLog, end: number): Span[] {
    const coverage = this.#context.coverages.of(log);
    const spans: Span[] = [];
    let span = coverage.at(log.localStartOffset);
    for (; span !== undefined && span.from < end; span = coverage.at(span.to)) spans.push(span);
    return spans;
  }

  /** Asks the store. When an outage begins, the waiting checks resolve to false without a request, because each could take a minute. */
  isStored(log: PartitionLog, segment: RemoteSegment): Promise<boolean> {
    const { networkClock: clock, remote } = this.#context;
    const outages = this.#outages;
    return this.#slots.run(async () => {
      if (outages !== this.#outages) return false;
      const late = failure('slow', `${remote.store.name} does not respond for ${keyOf(segment, 'log')}`);
      const found = await within(clock, TIMEOUT_MS, remote.checkObjects(segment), late);
      // A failure that repeats may concern only this segment.
      const isNew = !this.#doubtful.has(segment.id);
      const sinceMs = this.#doubtful.get(segment.id)?.sinceMs ?? this.#context.clock.elapsed();
      if (found.ok) this.#resolve(segment.id);
      else this.#doubtful.set(segment.id, { log, segment, failure: found, sinceMs });
      if (isNew && !found.ok && (found.kind === 'unreachable' || found.kind === 'slow')) this.#outages++;
      return found.ok;
    });
  }

  /** Checks again, and logs the first failure of a partition. Resolves to undefined if the store has the objects now, or the leader has deleted them. */
  async confirm({ log, segment }: DoubtfulCopy): Promise<StoreFailure | undefined> {
    const { metadata, logger } = this.#context;
    if ((await this.isStored(log, segment)) || !(await metadata.catchUp(segment))) return undefined;
    const found = this.#doubtful.get(segment.id)?.failure;
    if (found === undefined || metadata.catalog.entryOf(segment)?.state !== 'copy finished') return undefined;
    const { topic, partition, startOffset, endOffset, brokerId } = segment;
    const reason =
      found.kind === 'absent' ? `must be copied again by broker ${brokerId} or another replica` : 'cannot be checked';
    const message = `a remote segment ${reason}, so it and later ones stay on the disk: ${found.message}`;
    const key = `${topic}-${partition} ${reason}`;
    if (!this.#reported.has(key)) logger.error(message, { topic, partition, startOffset, endOffset });
    this.#reported.add(key);
    return (this.#failure = found);
  }
}
