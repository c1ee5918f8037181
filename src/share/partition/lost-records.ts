import type { PartitionLeader } from '../../replication/index.ts';
import { isFailed } from '../failure.ts';
import type { ShareKey } from '../share-key.ts';
import type { Persister } from '../state/persister.ts';
import { endOfBatches } from '../state/state-batches.ts';
import { UNSET, type StateResult } from '../state/state-requests.ts';
import { Spans } from './spans.ts';

/** The offset from which a stored state describes records that the log has lost, if any. Consumers find it in the same way (KIP-320). */
function firstLostOffset(stored: StateResult, { log, epochStartOffset }: PartitionLeader): number | undefined {
  const statesEnd = endOfBatches(stored.stateBatches, 0);
  const { endOffset } = log.endOffsetForEpoch(stored.dataEpoch);
  // Without an epoch, a start offset beyond the log proves no loss, because an operator can set one.
  if (endOffset === UNSET) return statesEnd > log.logEndOffset ? epochStartOffset : undefined;
  return Math.max(stored.startOffset, statesEnd) > endOffset ? endOffset : undefined;
}

/** Removes the stored states of records that the log has lost, because they would apply to the new records at their offsets. */
export async function withoutLostRecords(
  persister: Persister,
  key: ShareKey,
  stored: StateResult,
  leader: PartitionLeader,
): Promise<StateResult> {
  const end = firstLostOffset(stored, leader);
  if (end === undefined) return stored;
  const { stateEpoch, leaderEpoch, dataEpoch } = stored;
  const startOffset = Math.min(stored.startOffset, end);
  const stateBatches = stored.stateBatches
    .filter(({ firstOffset }) => firstOffset < end)
    .map((batch) => ({ ...batch, lastOffset: Math.min(batch.lastOffset, end - 1) }));
  // A write can neither lower the start offset nor remove a state.
  const emptied = await persister.request('initialize', key, { stateEpoch, dataEpoch, startOffset });
  if (isFailed(emptied)) return emptied;
  const spans = new Spans(startOffset, stateBatches);
  const written = await persister.request('write', key, {
    stateEpoch,
    stateId: UNSET,
    leaderEpoch,
    dataEpoch,
    stateBatches,
    startOffset: spans.startOffset,
    deliveryCompleteCount: spans.completeCount,
  });
  // Only a read returns the new id of the state.
  return isFailed(written) ? written : persister.request('read', key, { leaderEpoch });
}
