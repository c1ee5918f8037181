/** Reads the bytes of a plan as a whole, and returns those before the first damaged batch. */
import { atOnce, resultInSlices, type Clock, type Work } from '../../base/index.ts';
import { HeaderCheck, type ReadPart } from './header-check.ts';
import { floorSegment, type ReadPlan, type ReadView } from './read-plan.ts';
import { HeaderScan } from '../segments/segment-scan.ts';
import type { Segment } from '../segments/segment.ts';
import type { SegmentPositions } from '../segments/verified-ranges.ts';

/** Up to 2,000 headers, which take a few ms before V8 has compiled the check. */
const HEADER_STEP_BYTES = 128 * 1024;

/** Returns the number of the read bytes that may be served. If a batch is damaged, the next plan throws the reason. */
function* checking(view: ReadView, part: ReadPart, bytes: Buffer): Work<number> {
  const { segment, position } = part;
  const headers = new HeaderCheck(part, view.epochs);
  // The segments of the view can change after the first step.
  const endOffset = view.segments[floorSegment(view.segments, segment.baseOffset) + 1]?.baseOffset ?? view.logEndOffset;
  for (let at = 0; at < bytes.length; at += HEADER_STEP_BYTES) {
    if (at > 0) yield;
    const piece = bytes.length <= HEADER_STEP_BYTES ? bytes : bytes.subarray(at, at + HEADER_STEP_BYTES);
    const damage = headers.damageIn(piece, position + at);
    if (damage === undefined) continue;
    // The crcs show whether an earlier batch is the damaged one.
    segment.verified.distrust(segment.size);
    const before = bytes.subarray(0, damage.position - position);
    const intact = yield* segment.verified.checking(before, position, positionsOf(segment, endOffset, view));
    if (position + intact === damage.position) segment.verified.markDamaged(damage.position, damage.problem);
    return intact;
  }
  if (segment.verified.covers(position, position + bytes.length)) return bytes.length;
  return yield* segment.verified.checking(bytes, position, positionsOf(segment, endOffset, view));
}

function positionsOf(segment: Segment, endOffset: number, { epochs }: ReadView): SegmentPositions {
  return {
    endOffset,
    size: segment.size,
    epochOf: (offset) => epochs.epochOf(offset),
    offsetAt: (at) => new HeaderScan(segment.file(), at, segment.size).next()?.baseOffset,
    lowestOffsetAt: (at) => segment.lowestOffsetAt(at),
  };
}

/**
 * Reads a plan into `out`, which has the plan's size. Returns fewer bytes if segments were deleted or truncated since, or are
 * damaged.
 */
export function readPlan(plan: ReadPlan, view: ReadView, out: Buffer): Buffer {
  let filled = 0;
  for (const part of plan.parts) {
    const { segment, position, bytes } = part;
    if (segment.isRemoved) break;
    const read = segment.read(out.subarray(filled, filled + bytes), position);
    const served = atOnce(checking(view, part, out.subarray(filled, filled + read)));
    filled += served;
    if (served < bytes) break;
  }
  return filled === out.length ? out : out.subarray(0, filled);
}

/**
 * Like `readPlan`, with reads in the thread pool and checks in slices.
 * @param holds returns whether the plan is still valid
 */
export async function readPlanLater(
  plan: ReadPlan,
  { view, clock }: { readonly view: () => ReadView; readonly clock: Clock },
  holds: () => boolean,
  out: Buffer,
): Promise<Buffer> {
  let filled = 0;
  for (const part of plan.parts) {
    const { segment, position, bytes } = part;
    const isCurrent = (): boolean => holds() && !segment.isRemoved;
    if (!isCurrent()) break;
    const read = await segment.readLater(out.subarray(filled, filled + bytes), position);
    const steps = checking(view(), part, out.subarray(filled, filled + read));
    const served = await resultInSlices(clock, { next: () => (isCurrent() ? steps.next() : steps.return(0)) });
    filled += served;
    if (served < bytes) break;
  }
  return filled === out.length ? out : out.subarray(0, filled);
}
