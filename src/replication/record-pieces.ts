import { batchesOf, type RecordBatch } from '../wire/records/index.ts';

/** A replica appends so many batches or bytes in a few ms. */
const MAX_BATCHES = 500;
const MAX_BYTES = 2 * 1024 * 1024;

export interface RecordPiece {
  readonly records: Buffer;
  /**
   * The log end offset after the previous piece; undefined for the first one. After a wait, the log must still end there,
   * because a replica accepts gaps.
   */
  readonly follows: number | undefined;
}

/**
 * Divides copied records between batches, so that they can be appended in slices. Yields at least one piece. An append can stop
 * before a roll, so each further piece starts at the end of the log. Stops if the log has not grown.
 */
export function* piecesOf(records: Buffer, logEndOffset: () => number): Generator<RecordPiece, void, undefined> {
  let rest = records;
  let follows: number | undefined;
  do {
    const before = logEndOffset();
    const bytes = bytesBefore(rest, ({ at }, count) => count === MAX_BATCHES || at >= MAX_BYTES);
    yield { records: bytes === undefined ? rest : rest.subarray(0, bytes), follows };
    const end = (follows = logEndOffset());
    if (end <= before) return;
    rest = rest.subarray(bytesBefore(rest, ({ lastOffset }) => lastOffset >= end) ?? rest.length);
  } while (rest.length > 0);
}

/** The position of the first whole batch that matches. `count` is the number of earlier ones. */
function bytesBefore(records: Buffer, matches: (batch: RecordBatch, count: number) => boolean): number | undefined {
  let count = 0;
  for (const batch of batchesOf(records)) if (matches(batch, count++)) return batch.at;
  return undefined;
}
