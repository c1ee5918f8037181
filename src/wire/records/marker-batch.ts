import { buildBatch, type BatchInput } from './build-batch.ts';
import { controlRecordKey, endTransactionMarker } from './control.ts';

export interface MarkerInput extends Partial<Pick<BatchInput, 'baseOffset' | 'partitionLeaderEpoch'>> {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  readonly timestampMs: number;
}

/** Builds the control batch that ends a transaction. */
export function markerBatch(
  type: 'COMMIT' | 'ABORT',
  { coordinatorEpoch, timestampMs, ...header }: MarkerInput,
): Buffer {
  const records = [{ timestampMs, key: controlRecordKey(type), value: endTransactionMarker(coordinatorEpoch) }];
  return buildBatch({ baseOffset: 0, ...header, records, isTransactional: true, isControl: true });
}
