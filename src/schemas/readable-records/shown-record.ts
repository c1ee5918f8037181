import type { ConsumedRecord } from '../../client/index.ts';
import { decodedJson, type Decoded } from '../serde/index.ts';

export interface ShownRecord extends ConsumedRecord {
  readonly decodedKey?: Decoded | undefined;
  readonly decodedValue?: Decoded | undefined;
}

/** The bytes of a key or value, or its JSON if it has a schema. */
export const contentOf = (bytes: Buffer | null, decoded: Decoded | undefined): Buffer | null =>
  decoded === undefined ? bytes : Buffer.from(decodedJson(decoded));
