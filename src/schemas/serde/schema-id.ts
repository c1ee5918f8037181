/** Where Confluent's serializers put the id of a schema: before the data, or from version 8 in a header (SchemaId). */
import type { RecordHeader } from '../../wire/records/index.ts';

const PARTS = ['key', 'value'] as const;
export type Part = (typeof PARTS)[number];

/** The byte 0 and the id as an int32. */
export const PREFIX_BYTES = 5;
/** The byte 1 and the guid. */
const GUID_BYTES = 17;

export interface Framed {
  /** An id, or a guid. */
  readonly id: number | string;
  /** The data, after the message indexes of Protobuf. */
  readonly payload: Buffer;
}

const schemaHeaderName = (part: Part): string => `__${part}_schema_id`;

/** The value of the header that names the schema of a key or value. */
export const schemaHeaderOf = (headers: readonly RecordHeader[], part: Part): Buffer | undefined =>
  headers.length === 0
    ? undefined
    : (headers.findLast(({ key }) => key === schemaHeaderName(part))?.value ?? undefined);

/** Newly encoded bytes start with their schema id. A deserializer would prefer the one in a header. */
export const withoutOutdatedIds = <Header extends { readonly key: string }>(
  headers: readonly Header[],
  isEncoded: Readonly<Record<Part, boolean | undefined>>,
): readonly Header[] =>
  isEncoded.key || isEncoded.value
    ? headers.filter(({ key }) => !PARTS.some((part) => isEncoded[part] && key === schemaHeaderName(part)))
    : headers;

const startsWithId = (bytes: Buffer): boolean =>
  bytes.length >= PREFIX_BYTES && bytes[0] === 0 && bytes.readInt32BE(1) > 0;
const startsWithGuid = (bytes: Buffer): boolean => bytes.length >= GUID_BYTES && bytes[0] === 1;

/** Whether a key or value looks as if it had a schema. @param header from `schemaHeaderOf` */
export const hasSchemaId = (bytes: Buffer, header?: Buffer): boolean =>
  header === undefined ? startsWithId(bytes) : startsWithId(header) || startsWithGuid(header);

export function unframe(bytes: Buffer, header: Buffer | undefined): Framed | undefined {
  if (!hasSchemaId(bytes, header)) return undefined;
  const whole = header === undefined ? bytes : Buffer.concat([header, bytes]);
  if (whole[0] === 0) return { id: whole.readInt32BE(1), payload: whole.subarray(PREFIX_BYTES) };
  const guid = whole.toString('hex', 1, GUID_BYTES).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  return { id: guid, payload: whole.subarray(GUID_BYTES) };
}
