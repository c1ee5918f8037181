/** Text is sent as UTF-8, bytes as they are, null as null, and anything else as JSON. */
export type Content = string | Uint8Array | number | bigint | boolean | null | object;

/** Bytes, or their base64. */
export type Bytes = Uint8Array | string | null;

/**
 * A schema in the registry: `true` for the subject `<topic>-value` or `<topic>-key`, the name of another subject, or an id. The
 * default version is the latest. `message` names a Protobuf message other than the first.
 */
export type RecordSchema =
  | true
  | string
  | number
  | { readonly subject?: string; readonly version?: number; readonly id?: number; readonly message?: string };

/** A header in a list, where names can repeat. */
export type Header =
  | { readonly key: string; readonly value?: Content; readonly valueBytes?: Bytes }
  | readonly [key: string, value: Content];

/** The properties that records to produce and matches have in common. */
export interface RecordProperties {
  readonly key?: Content;
  readonly value?: Content;
  readonly keyBytes?: Bytes;
  readonly valueBytes?: Bytes;
  /** The schema of the value, which is then in Confluent's wire format. */
  readonly schema?: RecordSchema;
  readonly keySchema?: RecordSchema;
  readonly headers?: Readonly<Record<string, Content | undefined>> | readonly Header[];
  /** All headers, as in a received record. */
  readonly headerList?: readonly Header[];
}

/** A record to produce: its value alone, or the whole record. */
export type RecordToProduce =
  | string
  | Uint8Array
  | (RecordProperties &
      ({ readonly value: Content } | { readonly valueBytes: Bytes }) & {
        /** By default, the partition that Kafka's clients choose for the key, or 0 without a key. */
        readonly partition?: number;
        /** Milliseconds since 1970, or a time such as `2026-01-31T12:00:00Z`. By default, the broker's time. */
        readonly timestamp?: number | string | Date | { readonly epochMilliseconds: number };
      });

/** The position of a stored record. */
export interface ProducedRecord {
  readonly partition: number;
  readonly offset: number;
}
