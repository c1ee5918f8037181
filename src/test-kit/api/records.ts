import type { ProducedRecord, RecordProperties, RecordToProduce } from '../../contents-format/index.ts';
import type { WaitOptions } from './waits.ts';

export interface ReceivedHeader {
  readonly key: string;
  readonly value: string | null;
  readonly valueBytes: Uint8Array | null;
}

export interface ReceivedRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Milliseconds since 1970. */
  readonly timestamp: number;
  readonly key: string | null;
  readonly value: string | null;
  /** The last value of each header, as text. */
  readonly headers: Readonly<Record<string, string>>;
  /** All headers in their order. The property is enumerable only if a header is repeated, null or binary. */
  readonly headerList: readonly ReceivedHeader[];
  readonly keyBytes: Uint8Array | null;
  readonly valueBytes: Uint8Array | null;
  /** The value, if it has a schema in the registry. Integers beyond 2^53 are bigints, decimals and times are text, and bytes are base64. */
  readonly decodedValue?: unknown;
  readonly decodedKey?: unknown;
  readonly schemaId?: number;
  readonly keySchemaId?: number;
  /** Why a key or value with the id of a schema does not fit that schema. */
  readonly decodeError?: string;
}

/** A matcher of Jest or Vitest, such as `expect.any(String)`. */
export interface AsymmetricMatcher {
  asymmetricMatch(actual: unknown): boolean;
}

/**
 * Selects records by their value, by the properties that they must have, or by a function. An object as `key` or `value` is compared
 * with the record's JSON or decoded value, which can have more properties. Patterns and asymmetric matchers work at any depth.
 */
export type RecordMatch =
  | string
  | RegExp
  | Uint8Array
  | AsymmetricMatcher
  | (RecordProperties &
      Partial<Record<'decodedKey' | 'decodedValue' | 'keySchemaId' | 'schemaId' | 'decodeError', unknown>> & {
        readonly partition?: number | AsymmetricMatcher;
        readonly offset?: number | AsymmetricMatcher;
        readonly timestamp?: number | string | Date | { readonly epochMilliseconds: number } | AsymmetricMatcher;
        /** A condition in addition to the other properties. It gets only the records that have them. */
        readonly where?: RecordPredicate;
      })
  | RecordPredicate;

export type RecordPredicate = (record: ReceivedRecord) => boolean | Promise<boolean>;

export interface RecordWaitOptions extends WaitOptions {
  /** For one match: the number of records. The default is 1. */
  readonly count?: number;
  /**
   * Fails if more than `count` records match; for a list, if the topic has other records. The default is true for a count of 0, an
   * empty list and `toHaveRecords`.
   */
  readonly exact?: boolean;
  /** For a list: whether the records must be in its order, by partition and offset. The default is true. */
  readonly ordered?: boolean;
  /**
   * When the records are there, watches for this real time, and fails if more arrive. With a count of 0, that is "none during this
   * time", and the default is `timeout`, if that is given.
   */
  readonly during?: string | number;
}

/** The methods of test brokers and clusters that write, read and wait for records. */
export interface RecordMethods {
  /**
   * Appends records, or lists of them. A missing topic is created. Concurrent calls append in any order.
   * @example
   * await broker.produce('orders', 'coffee', { key: '7', value: { drink: 'tea' } });
   */
  produce(
    topic: string,
    ...records: readonly (RecordToProduce | readonly RecordToProduce[])[]
  ): Promise<readonly ProducedRecord[]>;
  /**
   * The records of a topic by partition and offset, without those of open and aborted transactions. Empty if the topic does not
   * exist; rejects if its name is a typing error of another one.
   * @example
   * const values = (await broker.records('orders')).map((record) => record.value);
   */
  records(topic: string): Promise<readonly ReceivedRecord[]>;
  /**
   * For the end of a test: throws if a read has overlooked the records of a topic with a similar name, or its match has another encoding
   * than the records. `stop` checks that too.
   * @example
   * afterEach(() => broker.checkReads());
   */
  checkReads(): void;
  /**
   * Resolves to the matching records when there are `count` of them, or one for each match of a list. Earlier records count too.
   * @example
   * await broker.waitForRecords('orders', { value: { drink: 'tea' } });
   * await broker.waitForRecords('orders', ['coffee', /tea/], { timeout: '10 s' });
   */
  waitForRecords(
    topic: string,
    match?: RecordMatch | readonly RecordMatch[],
    options?: RecordWaitOptions,
  ): Promise<readonly ReceivedRecord[]>;
}
