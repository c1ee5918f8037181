import { batchesOf } from '../wire/records/index.ts';

/** A replica appends so many batches or bytes in a few ms. */
const MAX_BATCHES = 500;
const MAX_BYTES = 2 * 1024 * 1024;

export interface RecordPiece {
  readonly records: Buffer;
  /**
   * The end offset of the previous piece; undefined for the first one. A log must end exactly there before this piece is
   * appended, because an append can stop early, and a replica accepts gaps.
   */
  readonly follows: number | undefined;
}

/** Divides copied records between batches, so that they can be appended in slices. Yields at least one piece. */
export function* piecesOf(records: Buffer): Generator<RecordPiece, void, undefined> {
  let [from, count, nextOffset] = [0, 0, 0];
  let follows: number | undefined;
  for (const batch of batchesOf(records)) {
    if (count === MAX_BATCHES || batch.at - from >= MAX_BYTES) {
      yield { records: records.subarray(from, batch.at), follows };
      [from, count, follows] = [batch.at, 0, nextOffset];
    }
    count++;
    nextOffset = batch.nextOffset;
  }
  yield { records: from === 0 ? records : records.subarray(from), follows };
}
