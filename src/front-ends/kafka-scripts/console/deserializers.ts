/** The deserializers of Java's client, each with the `toString` of its result. */
import { canonicalDouble, type Properties } from '../../../config/index.ts';
import { fail, misuse } from '../failures.ts';

/** Throws ScriptError for bytes that do not fit. */
export type Deserializer = (bytes: Buffer) => string;

const refuse = (message: string): never => fail(message, 'org.apache.kafka.common.errors.SerializationException');

const sized =
  (size: number, read: (bytes: Buffer) => string | number | bigint): Deserializer =>
  (bytes) =>
    bytes.length === size ? String(read(bytes)) : refuse(`The deserializer needs ${size} bytes, not ${bytes.length}`);

const doubleText = (value: number): string => (Number.isFinite(value) ? canonicalDouble(value) : String(value));

/** The shortest text that identifies the float. */
function floatText(value: number): string {
  for (let digits = 2; digits <= 9; digits++) {
    const rounded = Number(value.toPrecision(digits));
    if (Object.is(Math.fround(rounded), value)) return doubleText(rounded);
  }
  return doubleText(value);
}

const escaped = (character: string): string =>
  `\\x${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;

const DESERIALIZERS = new Map<string, Deserializer>([
  ['String', String],
  ['Short', sized(2, (bytes) => bytes.readInt16BE())],
  ['Integer', sized(4, (bytes) => bytes.readInt32BE())],
  ['Long', sized(8, (bytes) => bytes.readBigInt64BE())],
  ['Float', sized(4, (bytes) => floatText(bytes.readFloatBE()))],
  ['Double', sized(8, (bytes) => doubleText(bytes.readDoubleBE()))],
  ['Boolean', sized(1, (bytes) => ['false', 'true'][bytes.readUInt8()] ?? refuse('A boolean is 0 or 1'))],
  ['Bytes', (bytes) => bytes.toString('latin1').replace(/[^ -~]|\\/g, escaped)],
  [
    'UUID',
    (bytes) =>
      /^[\da-f]{8}(-[\da-f]{4}){4}[\da-f]{8}$/.exec(String(bytes).toLowerCase())?.[0] ??
      refuse('The data is not a UUID'),
  ],
]);

/** The deserializer that the formatter's properties name for a part of the records. Throws UsageError. */
export function deserializerOf(part: 'key' | 'value' | 'headers', properties: Properties): Deserializer | undefined {
  const name = properties.get(`${part}.deserializer`)?.trim() ?? '';
  if (name === '') return undefined;
  const type = /^org\.apache\.kafka\.common\.serialization\.(\w+)Deserializer$/.exec(name)?.[1] ?? '';
  return (
    DESERIALIZERS.get(type) ??
    misuse(
      `${name} is not supported, only Apache Kafka's deserializers for ${[...DESERIALIZERS.keys()].join(', ')}. ottla consume reads records with schemas.`,
    )
  );
}
