/** Prints records as Kafka's DefaultMessageFormatter does. */
import type { ConsumedRecord } from '../../../client/index.ts';
import type { Properties } from '../../../config/index.ts';
import { isTrue } from '../java/text.ts';
import { deserializerOf } from './deserializers.ts';

/** In the order of the output. */
const FIELDS = ['timestamp', 'partition', 'offset', 'delivery', 'epoch', 'headers', 'key', 'value'] as const;

export const FORMATTER_PROPERTIES = [
  ...FIELDS.map((field) => `print.${field}`),
  ...['key', 'line', 'headers'].map((part) => `${part}.separator`),
  ...['key', 'value', 'headers'].map((part) => `${part}.deserializer`),
  'null.literal',
];

/** Appends the text of a record to `pieces`. If a deserializer throws, the earlier fields stay there, as in the original. */
export type Formatter = (record: ConsumedRecord, pieces: Buffer[]) => void;

type Field = (record: ConsumedRecord & { readonly deliveryCount?: number }) => Buffer;

export function defaultFormatter(properties: Properties): Formatter {
  const all = fieldsOf(properties);
  const columns = FIELDS.filter((name) => isTrue(properties.get(`print.${name}`) ?? String(name === 'value'))).map(
    (name, at, { length }) => ({
      field: all[name],
      end: Buffer.from(
        at < length - 1 ? (properties.get('key.separator') ?? '\t') : (properties.get('line.separator') ?? '\n'),
      ),
    }),
  );
  return (record, pieces) => {
    for (const { field, end } of columns) pieces.push(field(record), end);
  };
}

function fieldsOf(properties: Properties): Record<(typeof FIELDS)[number], Field> {
  const nullLiteral = Buffer.from(properties.get('null.literal') ?? 'null');
  const between = properties.get('headers.separator') ?? ',';
  const printer = (part: 'key' | 'value' | 'headers'): ((bytes: Buffer | null) => Buffer) => {
    const deserialize = deserializerOf(part, properties);
    // The original passes the null literal to the deserializer too.
    return deserialize === undefined
      ? (bytes) => bytes ?? nullLiteral
      : (bytes) => Buffer.from(deserialize(bytes ?? nullLiteral));
  };
  const [printKey, printValue, printHeader] = [printer('key'), printer('value'), printer('headers')];
  return {
    timestamp: ({ timestampType, timestampMs }) => Buffer.from(`${timestampType}:${timestampMs}`),
    partition: ({ partition }) => Buffer.from(`Partition:${partition}`),
    offset: ({ offset }) => Buffer.from(`Offset:${offset}`),
    delivery: ({ deliveryCount }) => Buffer.from(`Delivery:${deliveryCount ?? 'NOT_PRESENT'}`),
    // Kafka's console consumers do not pass it to their formatter.
    epoch: () => Buffer.from('Epoch:NOT_PRESENT'),
    headers: ({ headers }) =>
      headers.length === 0
        ? Buffer.from('NO_HEADERS')
        : Buffer.concat(
            headers.flatMap(({ key, value }, at) => [
              Buffer.from(`${at === 0 ? '' : between}${key}:`),
              printHeader(value),
            ]),
          ),
    key: ({ key }) => printKey(key),
    value: ({ value }) => printValue(value),
  };
}
