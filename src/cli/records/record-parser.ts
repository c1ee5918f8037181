import type { ProducerRecord } from '../../client/index.ts';
import {
  checkText,
  isDecodeError,
  jsonIn,
  readJsonRecord,
  schemaChoice,
  Schemas,
  type Encoding,
  type Item,
  type JsonRecord,
  type PartSchema,
} from '../../schemas/readable-records/index.ts';
import { compactJson, type Encoder, type Part } from '../../schemas/serde/index.ts';
import { UsageError, type Assignment } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';
import type { Framing } from './input.ts';
import { readSchemaFiles, type SchemaFileOptions } from './schema-files.ts';

export interface ParserOptions extends SchemaFileOptions {
  readonly json?: boolean;
  readonly jsonValues?: boolean;
  readonly whole?: boolean;
  readonly encoding?: Encoding;
  readonly key?: string;
  readonly keySeparator?: string;
  readonly null?: string;
  readonly header?: readonly Assignment[];
  readonly partition?: number;
  readonly repartition?: boolean;
  readonly withoutSchema?: boolean;
  /** True for the subject of the topic. */
  readonly keySchema?: string | true;
  readonly valueSchema?: string | true;
}

/**
 * Turns an item of the input into a record. Throws an error with the cause.
 * @param partitions the number of partitions of the topic
 */
export type ParseRecord = (item: Item, partitions: number) => ProducerRecord | Promise<ProducerRecord>;

export function framingOf({
  json,
  jsonValues,
  whole,
  valueSchemaFile,
  valueSchema = valueSchemaFile,
  keySeparator,
  null: marker,
}: ParserOptions): Framing {
  if (whole === true) return 'whole';
  const hasLines = keySeparator !== undefined || marker !== undefined;
  return json === true || jsonValues === true || (valueSchema !== undefined && !hasLines) ? 'json' : 'lines';
}

/** Rejects if a schema of the options is not registered. */
export async function recordParser(session: Session, topic: string, options: ParserOptions): Promise<ParseRecord> {
  const schemas = new Schemas(
    () => session.registry(),
    (error) => {
      if (isDecodeError(error) || options.withoutSchema === true) return;
      const advice = 'Name the registry with --schema-registry, or send the bytes unchecked with --without-schema';
      throw new Error(`it is unknown what the record's schema id means in this cluster: ${error.message}. ${advice}`);
    },
  );
  const files = await readSchemaFiles(session, options);
  const schemaOf = async (part: Part): Promise<PartSchema> => {
    const subject = `${topic}-${part}`;
    if (files[part] !== undefined) return { subject, message: undefined, encode: files[part].encode };
    const [named, message] = [options[`${part}Schema`], options[`${part}Message`]];
    if (named === undefined && message !== undefined && options.json !== true)
      throw new UsageError(`--${part}-message needs --${part}-schema`);
    const choice =
      named === true ? { subject, usedIn: subject } : named === undefined ? undefined : schemaChoice(named, subject);
    const encode = choice && (await schemas.encoder({ ...choice, message }));
    return { subject, message, choice, encode, keepsUnknownId: options.withoutSchema };
  };
  const parts = { key: await schemaOf('key'), value: await schemaOf('value') };
  const common: ProducerRecord = {
    topic,
    partition: options.partition,
    key: options.key === undefined ? null : encoded(Buffer.from(options.key), parts.key.encode),
    value: null,
    headers: options.header?.map(([key, value]) => ({ key, value: Buffer.from(value) })),
  };
  if (options.json !== true) return valueParser(common, parts, options);
  const complete = (
    { key, value, headers = [], timestampMs, partition: own, isCopy }: JsonRecord,
    partitions: number,
  ): ProducerRecord => {
    const partition =
      common.partition ?? (options.repartition === true || (isCopy && partitions === 1) ? undefined : own);
    if (partition !== undefined && partition >= partitions)
      throw new Error(
        `${topic} has no partition ${partition}: add partitions with \`ottla topics grow\`, or use --repartition`,
      );
    return {
      topic,
      partition,
      key: key ?? common.key,
      value,
      headers: common.headers === undefined ? headers : [...headers, ...common.headers],
      timestampMs,
    };
  };
  return (item, partitions) => {
    const record = readJsonRecord(item.bytes, schemas, parts, item.json);
    return 'then' in record ? record.then((read) => complete(read, partitions)) : complete(record, partitions);
  };
}

function valueParser(
  { topic, partition, key, headers }: ProducerRecord,
  parts: Readonly<Record<Part, PartSchema>>,
  options: ParserOptions,
): ParseRecord {
  const [separator, marker] = [options.keySeparator, options.null].map((text) =>
    text === undefined ? text : Buffer.from(text),
  );
  const isText = options.whole !== true && options.encoding !== 'binary';
  // The JSON of an encoded value is checked when it is parsed.
  const isChecked = isText && (separator !== undefined || parts.value.encode === undefined);
  const isPlainJson = options.jsonValues === true && parts.value.encode === undefined;
  const content = (bytes: Buffer, { encode }: PartSchema, json?: unknown): Buffer | null =>
    marker?.equals(bytes) === true ? null : encoded(bytes, encode, json);
  return ({ bytes: item, json, isText: isKnownText }) => {
    if (isPlainJson) {
      if (json === undefined) jsonIn(item);
      return { topic, partition, key, value: compactJson(item), headers };
    }
    if (isChecked && isKnownText !== true) checkText(item);
    if (separator === undefined) return { topic, partition, key, value: content(item, parts.value, json), headers };
    const at = item.indexOf(separator);
    if (at === -1) throw new Error(`the key separator ${JSON.stringify(options.keySeparator)} is missing`);
    const value = content(item.subarray(at + separator.length), parts.value);
    return { topic, partition, key: content(item.subarray(0, at), parts.key), value, headers };
  };
}

const encoded = (bytes: Buffer, encode: Encoder | undefined, json?: unknown): Buffer =>
  encode === undefined ? bytes : encode(json ?? jsonIn(bytes), bytes);
