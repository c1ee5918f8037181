/** Rules out records by their bytes in the batch. Most of the time of a search would otherwise go into the objects of records. */
import type { RecordCursor } from '../../../wire/records/index.ts';

/** The bytes of a record without a schema, each as one character. A null part is empty. */
export interface RawRecord {
  readonly key: string;
  readonly value: string;
  /** With the lengths of its parts in between. */
  readonly whole: string;
}

/** Returns false only if the record cannot pass its condition. */
export type Probe = (record: RawRecord) => boolean;

/** Larger records always stay: their objects cost little, and a search needs their sizes to limit its rounds. */
const MAX_RECORD_BYTES = 2 * 1024;
/** The bytes that become text at once. */
const WINDOW_BYTES = 32 * 1024;
/** The names of both headers with a schema id end so. */
const SCHEMA_HEADER = '_schema_id';

/** Returns the `sieve` of a reader. It keeps records that may have a schema, because a filter sees them decoded. */
export function sieveOf(probe: Probe): (cursor: RecordCursor) => boolean {
  let source: Buffer | undefined;
  let text = '';
  let textAt = 0;
  let hasSchemaHeaders = false;
  return (cursor) => {
    const { bytes, keyAt, keyBytes, valueAt, valueBytes, end } = cursor;
    if (end - keyAt > MAX_RECORD_BYTES) return true;
    if ((keyBytes > 0 && bytes[keyAt] === 0) || (valueBytes > 0 && bytes[valueAt] === 0)) return true;
    if (bytes !== source || keyAt < textAt || end > textAt + text.length) {
      source = bytes;
      textAt = keyAt;
      text = bytes.toString('latin1', keyAt, keyAt + WINDOW_BYTES);
      hasSchemaHeaders = text.includes(SCHEMA_HEADER);
    }
    return (
      hasSchemaHeaders ||
      probe({
        key: text.slice(keyAt - textAt, keyAt - textAt + Math.max(0, keyBytes)),
        value: text.slice(valueAt - textAt, valueAt - textAt + Math.max(0, valueBytes)),
        whole: text.slice(keyAt - textAt, end - textAt),
      })
    );
  };
}
