/** The states of a record in a share partition, with their numbers on the wire and in the log (Kafka's RecordState). */
export const DeliveryState = {
  available: 0,
  /** Locked for a member. Never stored. */
  acquired: 1,
  acknowledged: 2,
  /** Being written to the dead-letter topic (KIP-1191). */
  archiving: 3,
  archived: 4,
} as const;

export const isFinal = (state: number): boolean =>
  state === DeliveryState.acknowledged || state === DeliveryState.archived;

/** The stored count of complete offsets is an int32; compaction can remove more offsets. */
export const MAX_COUNT = 2 ** 31 - 1;

/** Consecutive offsets with the same state and delivery count. */
export interface StateBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

/**
 * Sorts batches, removes the offsets below `startOffset`, and joins equal neighbours. Where batches overlap, the higher delivery
 * count wins, then the higher state, so the order of writes does not matter (PersisterStateBatchCombiner).
 */
export function combineBatches(batches: readonly StateBatch[], startOffset: number): StateBatch[] {
  let runs: StateBatch[][] = [];
  for (const batch of batches) {
    const firstOffset = Math.max(batch.firstOffset, startOffset);
    if (firstOffset > batch.lastOffset) continue;
    const run = runs.at(-1);
    if (run !== undefined && (run.at(-1) as StateBatch).lastOffset < firstOffset)
      append(run, batch, firstOffset, batch.lastOffset);
    else runs.push([part(batch, firstOffset, batch.lastOffset)]);
  }
  while (runs.length > 1) {
    const merged: StateBatch[][] = [];
    for (let i = 0; i < runs.length; i += 2) merged.push(overlay(runs[i] ?? [], runs[i + 1] ?? []));
    runs = merged;
  }
  return runs[0] ?? [];
}

/** The offset after the last batch, but at least `startOffset`. */
export const endOfBatches = (batches: readonly StateBatch[], startOffset: number): number =>
  batches.reduce((end, { lastOffset }) => Math.max(end, lastOffset + 1), startOffset);

/** Merges two sorted lists, each without overlaps. */
function overlay(ones: readonly StateBatch[], others: readonly StateBatch[]): StateBatch[] {
  const result: StateBatch[] = [];
  let next = -Infinity;
  for (let i = 0, j = 0; i < ones.length || j < others.length;) {
    const [one, other] = [ones[i], others[j]];
    const oneFrom = Math.max(one?.firstOffset ?? Infinity, next);
    const otherFrom = Math.max(other?.firstOffset ?? Infinity, next);
    let last: number;
    if (one !== undefined && other !== undefined && oneFrom === otherFrom) {
      last = Math.min(one.lastOffset, other.lastOffset);
      append(result, compare(one, other) >= 0 ? one : other, oneFrom, last);
    } else {
      const earlier = (oneFrom < otherFrom ? one : other) as StateBatch;
      last = Math.min(earlier.lastOffset, Math.max(oneFrom, otherFrom) - 1);
      append(result, earlier, Math.min(oneFrom, otherFrom), last);
    }
    next = last + 1;
    if (one !== undefined && one.lastOffset <= last) i++;
    if (other !== undefined && other.lastOffset <= last) j++;
  }
  return result;
}

const compare = (one: StateBatch, other: StateBatch): number =>
  one.deliveryCount - other.deliveryCount || one.deliveryState - other.deliveryState;

const part = ({ deliveryState, deliveryCount }: StateBatch, firstOffset: number, lastOffset: number): StateBatch => ({
  firstOffset,
  lastOffset,
  deliveryState,
  deliveryCount,
});

function append(batches: StateBatch[], like: StateBatch, firstOffset: number, lastOffset: number): void {
  const last = batches.at(-1);
  if (last?.lastOffset === firstOffset - 1 && compare(last, like) === 0)
    batches[batches.length - 1] = part(like, last.firstOffset, lastOffset);
  else batches.push(part(like, firstOffset, lastOffset));
}
