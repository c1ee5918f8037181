/** Reads the bytes of a plan as a whole, and returns those before the first damaged batch. */
import { ErrorCode } from '../../wire/index.ts';
import { LogState } from '../log-state.ts';
import { CorruptSegmentError } from '../segments/corrupt-segment-error.ts';
import type { ReadRefused, ReadRequest } from '../segments/log-types.ts';
import { HeaderCheck, type ReadPart } from './header-check.ts';
import { floorSegment, planRead, type ReadPlan, type ReadView } from './read-plan.ts';
import { HeaderScan } from '../segments/segment-scan.ts';
import type { Segment } from '../segments/segment.ts';
import type { SegmentPositions } from '../segments/verified-ranges.ts';

/** Returns the number of the read bytes that may be served. If a batch is damaged, the next plan throws the reason. */
function check(view: ReadView, part: ReadPart, bytes: Buffer): number {
  const { segment, position } = part;
  const damage = new HeaderCheck(part, view.epochs).damageIn(bytes, position);
  if (damage === undefined && segment.verified.covers(position, position + bytes.length)) return bytes.length;
  const endOffset = view.segments[floorSegment(view.segments, segment.baseOffset) + 1]?.baseOffset ?? view.logEndOffset;
  const positions = positionsOf(segment, endOffset, view);
  if (damage === undefined) return segment.verified.check(bytes, position, positions);
  // The crcs show whether an earlier batch is the damaged one.
  segment.verified.distrust(segment.size);
  const intact = segment.verified.check(bytes.subarray(0, damage.position - position), position, positions);
  if (position + intact === damage.position) segment.verified.markDamaged(damage.position, damage.problem);
  return intact;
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

/** Implements `PartitionLog.plan`. */
export function planOrRefuse(log: LogState, request: ReadRequest): ReadPlan | ReadRefused {
  try {
    const plan = log.isUnavailable ? undefined : log.disk.attempt(() => planRead(log.view(), request));
    return plan ?? { kind: 'refused', errorCode: ErrorCode.KAFKA_STORAGE_ERROR };
  } catch (error) {
    if (!(error instanceof CorruptSegmentError)) throw error;
    log.context.logger.error('a segment is damaged', { path: error.path, position: error.position, error });
    return { kind: 'refused', errorCode: ErrorCode.CORRUPT_MESSAGE };
  }
}

/** Implements `PartitionLog.read`. `out` has the plan's size. */
export function readPlan(log: LogState, plan: ReadPlan, out: Buffer): Buffer {
  let filled = 0;
  for (const part of plan.parts) {
    const { segment, position, bytes } = part;
    if (segment.isRemoved || plan.truncations !== log.truncations) break;
    const read = segment.read(out.subarray(filled, filled + bytes), position);
    const served = check(log.view(), part, out.subarray(filled, filled + read));
    filled += served;
    if (served < bytes) break;
  }
  return out.subarray(0, filled);
}

/** Implements `PartitionLog.readLater`. */
export async function readPlanLater(log: LogState, plan: ReadPlan, out: Buffer): Promise<Buffer> {
  let filled = 0;
  for (const part of plan.parts) {
    const { segment, position, bytes } = part;
    const isCurrent = (): boolean => log.isUnchangedSince(plan.truncations) && !segment.isRemoved;
    if (!isCurrent()) break;
    const read = await segment.readLater(out.subarray(filled, filled + bytes), position);
    const served = isCurrent() ? check(log.view(), part, out.subarray(filled, filled + read)) : 0;
    filled += served;
    if (served < bytes) break;
  }
  return out.subarray(0, log.isUnchangedSince(plan.truncations) ? filled : 0);
}
