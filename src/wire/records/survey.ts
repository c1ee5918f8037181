import { shortVarint, signed } from './varint.ts';

/** What validation needs to know about well-formed records whose offset deltas are 0, 1, 2 and so on. */
export interface RecordSurvey {
  readonly minTimestampDelta: number;
  readonly maxTimestampDelta: number;
  readonly hasNullKey: boolean;
}

/**
 * Reads all records of a batch in one loop, which takes half the time of a `RecordCursor`. Returns undefined for
 * invalid records, and for those with a varint of more than three bytes: only a cursor can tell the two apart.
 * @param records the batch's decompressed record bytes
 */
export function surveyRecords(records: Buffer, count: number): RecordSurvey | undefined {
  const { length } = records;
  let [minTimestampDelta, maxTimestampDelta] = [2 ** 20, -(2 ** 20)];
  let hasNullKey = false;
  let at = 0;
  for (let index = 0; index < count; index++) {
    const size = shortVarint(records, at);
    at += size & 3;
    const end = at + signed(size);
    // The attributes are skipped: none are defined.
    const timestamp = shortVarint(records, ++at);
    at += timestamp & 3;
    const offset = shortVarint(records, at);
    at += offset & 3;
    const key = shortVarint(records, at);
    if (size === 0 || timestamp === 0 || offset === 0 || key === 0 || signed(offset) !== index) return undefined;
    at = afterField(at, key);
    const value = shortVarint(records, at);
    if (value === 0) return undefined;
    at = afterField(at, value);
    at = records[at] === 0 ? at + 1 : afterHeaders(records, at);
    if (at < 0 || at !== end) return undefined;
    if (signed(key) < 0) hasNullKey = true;
    const delta = signed(timestamp);
    if (delta < minTimestampDelta) minTimestampDelta = delta;
    if (delta > maxTimestampDelta) maxTimestampDelta = delta;
  }
  return count > 0 && at === length ? { minTimestampDelta, maxTimestampDelta, hasNullKey } : undefined;
}

/** The end of the field at `at`, whose length `shortVarint` has read. A negative length means null. */
const afterField = (at: number, length: number): number => at + (length & 3) + Math.max(signed(length), 0);

/** The end of the headers whose count is at `from`; -1 if they cannot be read. */
function afterHeaders(records: Buffer, from: number): number {
  const count = shortVarint(records, from);
  if (count === 0 || signed(count) < 0) return -1;
  let at = from + (count & 3);
  for (let left = signed(count); left > 0; left--) {
    const key = shortVarint(records, at);
    if (key === 0 || signed(key) < 0) return -1;
    at = afterField(at, key);
    const value = shortVarint(records, at);
    if (value === 0) return -1;
    at = afterField(at, value);
  }
  return at;
}
