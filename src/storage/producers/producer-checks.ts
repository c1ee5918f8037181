import { ErrorCode } from '../../wire/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import type { AppendOptions, MarkerToCheck, VerificationGuard } from '../segments/log-types.ts';
import { hasOpenTransaction, type BatchMetadata, type ProducerEntry } from './producer-entry.ts';
import { MAX_SEQUENCE, sequenceDistance } from './sequences.ts';
import { markerOf } from './transaction-marker.ts';

const MAX_EPOCH = 2 ** 15 - 1;

export type ProducerVerdict =
  | { readonly kind: 'accepted' }
  | { readonly kind: 'duplicate'; readonly original: BatchMetadata }
  | { readonly kind: 'refused'; readonly errorCode: number; readonly message: string };

export const ACCEPTED: ProducerVerdict = { kind: 'accepted' };

function refused(errorCode: number, message: string): ProducerVerdict {
  return { kind: 'refused', errorCode, message };
}

/** The result that appending a client's or coordinator's batch would have, given the current state of its producer. */
export function checkBatch(
  batch: RecordBatch,
  { origin, transactionVersion, verification }: Omit<AppendOptions, 'leaderEpoch'>,
  entry: ProducerEntry | undefined,
  guard: VerificationGuard | undefined,
): ProducerVerdict {
  const { producerId, producerEpoch, baseSequence } = batch;
  if (batch.isControl) {
    const marker = markerOf(batch);
    if (entry === undefined || marker === undefined) return ACCEPTED;
    return checkMarker(entry, producerEpoch, { ...marker, transactionVersion: transactionVersion ?? 0 });
  }
  if (entry !== undefined && origin === 'client' && producerEpoch === entry.producerEpoch) {
    const original = findDuplicate(entry, baseSequence, batch.lastSequence);
    if (original !== undefined) return { kind: 'duplicate', original };
  }
  const current = entry?.producerEpoch ?? -1;
  if (producerEpoch < current) return staleEpoch(producerId, producerEpoch, current);
  if (batch.isTransactional && verification !== undefined) {
    const isVerified = guard !== undefined && guard === verification.guard;
    if (!isVerified && !hasOpenTransaction(entry, producerEpoch))
      return refused(ErrorCode.INVALID_TXN_STATE, `producer ${producerId} has no open transaction in this partition`);
  }
  if (origin === 'client') {
    const verdict = checkAgainstGuard(guard, entry, baseSequence) ?? checkSequence(entry, producerEpoch, baseSequence);
    if (verdict !== undefined) return verdict;
  }
  if (entry !== undefined && entry.currentTransactionFirstOffset >= 0 && !batch.isTransactional) {
    return refused(
      ErrorCode.INVALID_TXN_STATE,
      `producer ${producerId} has an open transaction, but this batch is not transactional`,
    );
  }
  return ACCEPTED;
}

function staleEpoch(producerId: number, producerEpoch: number, current: number): ProducerVerdict {
  return refused(
    ErrorCode.INVALID_PRODUCER_EPOCH,
    `epoch ${producerEpoch} of producer ${producerId} is outdated: the current epoch is ${current}`,
  );
}

function findDuplicate(entry: ProducerEntry, baseSequence: number, lastSequence: number): BatchMetadata | undefined {
  return entry.batches.find(
    (known) =>
      known.lastSequence === lastSequence && sequenceDistance(baseSequence, lastSequence) === known.offsetDelta,
  );
}

/** With transactions v2, a producer that is unknown here must start at sequence 0; otherwise batches are missing. */
function checkAgainstGuard(
  guard: VerificationGuard | undefined,
  entry: ProducerEntry | undefined,
  sequence: number,
): ProducerVerdict | undefined {
  if (guard === undefined) return undefined;
  const hasBatches = (entry?.batches.length ?? 0) > 0;
  if ((sequence === 0 || hasBatches || !guard.raisesEpochs) && sequence <= guard.lowestSequence) return undefined;
  return refused(
    ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
    `producer ${guard.producerId} cannot start at sequence ${sequence}; its lowest sequence was ${guard.lowestSequence}`,
  );
}

/** The result that appending a transaction marker would have. */
export function checkMarker(entry: ProducerEntry, producerEpoch: number, marker: MarkerToCheck): ProducerVerdict {
  const { producerId, currentTransactionFirstOffset } = entry;
  // Without an open transaction, a marker with the current epoch is accepted, because markers may be written twice.
  const isBehind =
    producerEpoch < entry.producerEpoch ||
    (marker.transactionVersion >= 2 &&
      producerEpoch === entry.producerEpoch &&
      producerEpoch < MAX_EPOCH &&
      currentTransactionFirstOffset >= 0);
  if (isBehind) return staleEpoch(producerId, producerEpoch, entry.producerEpoch);
  if (marker.coordinatorEpoch >= entry.coordinatorEpoch) return ACCEPTED;
  return refused(
    ErrorCode.TRANSACTION_COORDINATOR_FENCED,
    `a marker for producer ${producerId} has coordinator epoch ${marker.coordinatorEpoch}, but the current one is ${entry.coordinatorEpoch}`,
  );
}

function checkSequence(
  entry: ProducerEntry | undefined,
  producerEpoch: number,
  sequence: number,
): ProducerVerdict | undefined {
  // An unknown producer may start at any sequence: its state may have expired or been deleted with its records.
  if (entry === undefined) return undefined;
  const { producerId } = entry;
  if (producerEpoch !== entry.producerEpoch) {
    if (sequence === 0) return undefined;
    return refused(
      ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
      `epoch ${producerEpoch} of producer ${producerId} must start at sequence 0, not ${sequence}; the previous epoch was ${entry.producerEpoch}`,
    );
  }
  const last = entry.batches.at(-1)?.lastSequence ?? -1;
  if (sequence === last + 1 || (sequence === 0 && last === MAX_SEQUENCE)) return undefined;
  return refused(
    ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
    `producer ${producerId} sent sequence ${sequence} after ${last}`,
  );
}
