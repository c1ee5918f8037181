import { isUtf8 } from 'node:buffer';
import { isReadable } from '../../base/index.ts';
import type { ConsumedRecord } from '../../client/index.ts';
import { decodedJson, type Decoded } from '../serde/index.ts';

export interface ShownRecord extends ConsumedRecord {
  readonly decodedKey?: Decoded | undefined;
  readonly decodedValue?: Decoded | undefined;
}

/** The bytes of a key or value, or its JSON if it has a schema. */
export const contentOf = (bytes: Buffer | null, decoded: Decoded | undefined): Buffer | null =>
  decoded === undefined ? bytes : Buffer.from(decodedJson(decoded));

const MAX_HEX_BYTES = 64;

/** The number in 4 or 8 bytes, as Java's serializers and Spring's dead-letter headers write it. */
export const integerIn = (bytes: Buffer): string | undefined =>
  bytes.length === 4 ? String(bytes.readInt32BE()) : bytes.length === 8 ? String(bytes.readBigInt64BE()) : undefined;

/** The start of binary data, such as `00 1f`. */
export const hexOf = (bytes: Buffer): string => bytes.toString('hex', 0, MAX_HEX_BYTES).replace(/..(?!$)/g, '$& ');

const NO_FORMS: readonly string[] = [];

/** What the console shows for a binary key, or a value that is a number. A search finds these too. Empty for text and with a schema. */
export function binaryForms(record: ShownRecord, part: 'key' | 'value'): readonly string[] {
  const bytes = record[part];
  if (bytes === null || (part === 'key' ? record.decodedKey : record.decodedValue) !== undefined) return NO_FORMS;
  if ((part === 'value' && bytes.length > 8) || (isUtf8(bytes) && isReadable(bytes))) return NO_FORMS;
  return [integerIn(bytes) ?? [], hexOf(bytes)].flat();
}
