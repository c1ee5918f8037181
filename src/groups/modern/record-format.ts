/** Kafka's record format of modern groups: an int16 type before the key, an int16 version (always 0) before the value. */
import type { DeepReadonly, WrittenRecord } from '../../coordinator/index.ts';
import { decodeMessage, encodeWithPrefix, type Infer, type Input, type Message } from '../../wire/index.ts';

/** The messages of key and value, by record type. The api key of a key's message is the record type in the log. */
type Messages = Readonly<Record<string, readonly [key: Message, value: Message]>>;

/** A record has the fields of its key, and a value that is null for a tombstone. */
export type RecordOf<M extends Messages> = {
  [T in keyof M]: { readonly type: T; readonly value: DeepReadonly<Infer<M[T][1]>> | null } & Readonly<Infer<M[T][0]>>;
}[keyof M];

export interface RecordFormat<Rec> {
  readonly write: (record: Rec) => WrittenRecord;
  readonly read: (key: Buffer, value: Buffer | null) => Rec | undefined;
}

/** Byte fields of records that were read are views of the batch. */
export function recordFormat<M extends Messages>(messages: M): RecordFormat<RecordOf<M>> {
  const byRecordType = new Map(Object.entries(messages).map((entry) => [entry[1][0].apiKey, entry]));
  return {
    write(record) {
      const [key, value] = messages[record.type] as Messages[string];
      return {
        key: encodeWithPrefix(key.apiKey, key, 0, record as Input<Message>),
        value: record.value === null ? null : encodeWithPrefix(0, value, 0, record.value as Input<Message>),
      };
    },
    read(key, value) {
      const entry = byRecordType.get(key.readInt16BE(0));
      if (entry === undefined) return undefined;
      const [type, [keyMessage, valueMessage]] = entry;
      return {
        type,
        ...decodeMessage(keyMessage, 0, key, 2),
        value: value && decodeMessage(valueMessage, value.readInt16BE(0), value, 2),
      } as RecordOf<M>;
    },
  };
}
