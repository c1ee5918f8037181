/** The rules for acknowledgements (Kafka's KafkaApis.validateAcknowledgementBatches and SharePartition.acknowledge). */
import { ErrorCode } from '../../wire/index.ts';
import { failure, type Failure } from '../failure.ts';
import { isLocked, sizeOf, type OffsetRange, type Span, type Spans } from './spans.ts';

/** A gap is an offset without a record for the application: removed by compaction, or a transaction marker. */
export const AcknowledgeType = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const;

export interface AcknowledgementBatch extends OffsetRange {
  /** One for all offsets, or one for each. */
  readonly acknowledgeTypes: readonly number[];
}

export interface Acknowledgement extends OffsetRange {
  readonly type: number;
}

/** Whether the batches of a partition are in order and have known types. */
export function areWellFormed(batches: readonly AcknowledgementBatch[], mayRenew: boolean): boolean {
  const highest = mayRenew ? AcknowledgeType.renew : AcknowledgeType.reject;
  return batches.every((batch, i) => {
    const types = batch.acknowledgeTypes;
    return (
      batch.firstOffset <= batch.lastOffset &&
      batch.firstOffset >= (batches[i - 1]?.lastOffset ?? -1) &&
      (types.length === 1 || types.length === sizeOf(batch)) &&
      types.every((type) => type >= 0 && type <= highest)
    );
  });
}

/** The ranges with one type each, without the offsets below `startOffset`. */
export function acknowledgementsOf(batches: readonly AcknowledgementBatch[], startOffset: number): Acknowledgement[] {
  const result: Acknowledgement[] = [];
  for (const batch of batches) {
    const types = batch.acknowledgeTypes;
    for (let from = 0, to = 1; from < types.length; to++) {
      if (types[to] === types[from]) continue;
      const firstOffset = Math.max(batch.firstOffset + from, startOffset);
      const lastOffset = to === types.length ? batch.lastOffset : batch.firstOffset + to - 1;
      if (firstOffset <= lastOffset) result.push({ firstOffset, lastOffset, type: types[from] as number });
      from = to;
    }
  }
  return result;
}

const invalidState = (message: string): Failure => failure(ErrorCode.INVALID_RECORD_STATE, message);

const NOT_ACQUIRED = invalidState('The offset cannot be acknowledged. The offset is not acquired.');

/** The reason why a member cannot acknowledge these batches. One bad offset refuses all of them. */
export function acknowledgementRefusal(
  spans: Spans,
  memberId: string,
  batches: readonly AcknowledgementBatch[],
  allowsRenew: boolean,
): Failure | undefined {
  let previous = -1;
  for (const { firstOffset, lastOffset, acknowledgeTypes } of batches) {
    if (lastOffset < spans.startOffset) continue;
    if (spans.all.length === 0)
      return invalidState('Batch record not found. The request batch offsets are not found in the cache.');
    if (lastOffset >= spans.endOffset) {
      const which = firstOffset >= spans.endOffset ? 'first' : 'last';
      const message = `Batch record not found. The ${which} offset in request is past acquired records.`;
      return failure(ErrorCode.INVALID_REQUEST, message);
    }
    if (firstOffset === previous) return NOT_ACQUIRED;
    previous = lastOffset;
    const foreign = spans
      .overlapping(firstOffset, lastOffset)
      .find((span) => !isLocked(span) || span.memberId !== memberId);
    if (foreign !== undefined) return notOwned(foreign);
    if (!allowsRenew && acknowledgeTypes.includes(AcknowledgeType.renew))
      return invalidState('Renewing acquisition locks is not enabled for the group.');
  }
  return undefined;
}

function notOwned(span: Span): Failure {
  const isWholeBatch = sizeOf(span) === sizeOf(span.batch ?? span);
  if (isLocked(span)) return invalidState(`Member is not the owner of ${isWholeBatch ? 'batch record' : 'offset'}`);
  return isWholeBatch
    ? invalidState('The batch cannot be acknowledged. The batch is not in the acquired state.')
    : NOT_ACQUIRED;
}
