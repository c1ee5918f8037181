import type { WaitOptions } from './waits.ts';

/** Text is sent as UTF-8, bytes as they are, null as null, and anything else as JSON. */
export type Content = string | Uint8Array | number | boolean | null | object;

/** A record to produce: its value alone, or the whole record. */
export type RecordToProduce =
  | string
  | Uint8Array
  | {
      readonly value: Content;
      readonly key?: Content;
      readonly headers?: Readonly<Record<string, Content>>;
      /** By default, the partition that Kafka's clients choose for the key, or 0 without a key. */
      readonly partition?: number;
      /** Milliseconds since 1970, or a time such as `2026-01-31T12:00:00Z`. By default, the broker's time. */
      readonly timestamp?: number | string;
    };

/** The position of a stored record. */
export interface ProducedRecord {
  readonly partition: number;
  readonly offset: number;
}

export interface ReceivedRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Milliseconds since 1970. */
  readonly timestamp: number;
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: Readonly<Record<string, string>>;
  readonly keyBytes: Uint8Array | null;
  readonly valueBytes: Uint8Array | null;
}

/**
 * Selects records by the text of their value, or by the properties that they must have. An object as `value` is compared with the
 * record's value as JSON, which can have more properties.
 */
export type RecordMatch =
  | string
  | RegExp
  | {
      readonly key?: string | RegExp | null;
      readonly value?: string | RegExp | number | boolean | null | object;
      readonly headers?: Readonly<Record<string, string | RegExp>>;
      readonly partition?: number;
    }
  | ((record: ReceivedRecord) => boolean);

/** The methods of test brokers and clusters that write, read and wait for records. */
export interface RecordMethods {
  /** Appends records. A missing topic is created. */
  produce(topic: string, ...records: readonly RecordToProduce[]): Promise<readonly ProducedRecord[]>;
  /** All records of a topic, without those of open and aborted transactions. Empty if the topic does not exist. */
  records(topic: string): Promise<readonly ReceivedRecord[]>;
  /** Resolves to the matching records when there are `count` of them; the default is 1. Earlier records count too. */
  waitForRecords(
    topic: string,
    match?: RecordMatch,
    options?: WaitOptions & { readonly count?: number },
  ): Promise<readonly ReceivedRecord[]>;
}
