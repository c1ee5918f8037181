import { ErrorCode } from '../../wire/index.ts';
import type { ReadPart } from './header-check.ts';
import type { LeaderEpochs } from '../leader-epochs.ts';
import type { ReadRefused, ReadRequest } from '../segments/log-types.ts';
import type { Segment } from '../segments/segment.ts';

/** The byte ranges that a read will return, determined without reading the records. Pass it to `log.read` or `log.readLater`. */
export interface ReadPlan {
  readonly kind: 'plan';
  /** 0 if there are no readable records between `from` and `upTo`. */
  readonly sizeInBytes: number;
  /** Exclusive end of the planned records, for `abortedTransactions(from, plan.endOffset)` or as the start of the next plan. */
  readonly endOffset: number;
  /** The log's number of truncations when the plan was made. */
  readonly truncations: number;
  readonly parts: readonly ReadPart[];
}

/** The state of a log that read plans are based on. */
export interface ReadView {
  /** In offset order. */
  readonly segments: readonly Segment[];
  readonly logStartOffset: number;
  readonly localStartOffset: number;
  readonly logEndOffset: number;
  /** End of the readable batches, as offset and as position in the last segment. */
  readonly writtenEndOffset: number;
  readonly writtenEnd: number;
  readonly truncations: number;
  readonly epochs: Pick<LeaderEpochs, 'epochOf'>;
}

const OUT_OF_RANGE: ReadRefused = { kind: 'refused', errorCode: ErrorCode.OFFSET_OUT_OF_RANGE };
const MOVED: ReadRefused = { kind: 'refused', errorCode: ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE };
const NO_PARTS: readonly ReadPart[] = [];
/** Limits the files that one read opens and checks if segments are tiny. Apache Kafka reads only one segment. */
export const MAX_PARTS = 64;

/** Index of the segment that contains `offset`, or of the first one. */
export function floorSegment(segments: readonly Segment[], offset: number): number {
  const last = segments.length - 1;
  if (last <= 0 || (segments[last] as Segment).baseOffset <= offset) return Math.max(last, 0);
  let low = 0;
  let high = last;
  while (low < high) {
    const middle = (low + high + 1) >>> 1;
    if ((segments[middle] as Segment).baseOffset <= offset) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** Position in segment number `index` after the last readable batch that is entirely below `limit`. */
export function endOfReadable(view: ReadView, index: number, limit: number): number {
  const segment = view.segments[index] as Segment;
  const next = view.segments[index + 1];
  const end = next === undefined ? view.writtenEnd : segment.size;
  const endOffset = next?.baseOffset ?? view.writtenEndOffset;
  return limit >= endOffset ? end : segment.positionOf(limit, end);
}

/** Determines the byte ranges of a read: from a batch boundary on, across segments up to `maxBytes` or MAX_PARTS. */
export function planRead(view: ReadView, request: ReadRequest): ReadPlan | ReadRefused {
  const { from, maxBytes, upTo, minOneBatch } = request;
  if (from < view.logStartOffset || from > view.logEndOffset) return OUT_OF_RANGE;
  if (from < view.localStartOffset) return MOVED;
  const limit = Math.min(upTo, view.writtenEndOffset);
  const { segments, truncations } = view;
  let parts: ReadPart[] | undefined;
  let bytesLeft = maxBytes;
  let endOffset = from;
  for (let index = floorSegment(segments, from); index < segments.length; index++) {
    const segment = segments[index] as Segment;
    if (Math.max(from, segment.baseOffset) >= limit || (maxBytes === 0 && !minOneBatch)) break;
    // A deleted file has the size 0 too. Opening it fails, so that no reader skips its records.
    if (index < segments.length - 1 && segment.size === 0) segment.file();
    const end = endOfReadable(view, index, limit);
    const position = segment.positionOf(from, end);
    const nextOffset = segments[index + 1]?.baseOffset;
    const endOfSegment = Math.min(limit, nextOffset ?? limit);
    if (position < end) {
      if (parts === undefined) assertServed(segment, position);
      let partEnd = end;
      const isLimited = end - position > bytesLeft;
      if (isLimited) {
        let boundary = segment.batches.boundaryAtMost(position + bytesLeft, position, end);
        if (boundary.position === position) {
          if (!minOneBatch || parts !== undefined) break;
          boundary = segment.batches.boundaryAfter(position, end);
        }
        partEnd = Math.max(boundary.position, position + bytesLeft);
        endOffset = boundary.offset;
      }
      (parts ??= []).push({
        segment,
        position,
        bytes: partEnd - position,
        fromOffset: Math.max(from, segment.baseOffset),
        endOffset: isLimited ? endOffset : endOfSegment,
      });
      bytesLeft -= partEnd - position;
      if (isLimited) break;
    }
    endOffset = endOfSegment;
    if (bytesLeft <= 0 || parts?.length === MAX_PARTS) break;
  }
  return { kind: 'plan', sizeInBytes: maxBytes - bytesLeft, endOffset, truncations, parts: parts ?? NO_PARTS };
}

/** Whether two plans read the same bytes of one segment. */
export function isSameRead(one: ReadPlan, other: ReadPlan): boolean {
  if (one.truncations !== other.truncations || one.parts.length !== 1 || other.parts.length !== 1) return false;
  const [part, same] = [one.parts[0] as ReadPart, other.parts[0] as ReadPart];
  return part.segment === same.segment && part.position === same.position && part.bytes === same.bytes;
}

/** Whether the planned bytes are probably in the page cache. */
export function isInPageCache(plan: ReadPlan): boolean {
  return plan.parts.every(({ segment, position, bytes }) => segment.isWarm(position, bytes));
}

/** Whether compaction, retention or a truncation has removed a segment of the plan from its log. */
export function hasDeletedSegment(plan: ReadPlan): boolean {
  return plan.parts.some(({ segment }) => segment.isMarkedDeleted);
}

/** Whether the planned bytes are already verified. */
export function isVerified(plan: ReadPlan): boolean {
  return plan.parts.every(({ segment, position, bytes }) => segment.verified.covers(position, position + bytes));
}

/** Makes later reads verify the segments of the plan, even if this process has written or verified them. */
export function distrustSegments(plan: ReadPlan): void {
  for (const { segment } of plan.parts) segment.verified.distrust(segment.size);
}

/** @throws CorruptSegmentError if the batch at `position` is known to be damaged */
function assertServed(segment: Segment, position: number): void {
  const damage = segment.verified.damageAt(position);
  if (damage !== undefined) throw segment.corrupt(position, damage);
}
