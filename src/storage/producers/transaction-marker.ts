import {
  controlRecordTypeOf,
  coordinatorEpochOf,
  CorruptRecordError,
  recordsOf,
  type RecordBatch,
} from '../../wire/records/index.ts';

const MARKER_BYTES = 1024;

export interface TransactionMarker {
  readonly isAbort: boolean;
  readonly coordinatorEpoch: number;
  readonly timestampMs: number;
}

/** The transaction marker of a control batch; undefined for other control records and for unreadable ones. */
export function markerOf(batch: RecordBatch): TransactionMarker | undefined {
  try {
    const [record] = recordsOf(batch, { maxBytes: MARKER_BYTES });
    if (record === undefined) return undefined;
    const type = controlRecordTypeOf(record.key);
    if (type !== 'ABORT' && type !== 'COMMIT') return undefined;
    return {
      isAbort: type === 'ABORT',
      coordinatorEpoch: coordinatorEpochOf(record.value),
      timestampMs: record.timestampMs,
    };
  } catch (error) {
    if (error instanceof CorruptRecordError) return undefined;
    throw error;
  }
}
