/** Turns the records of v3 into those of Kafka. */
import * as v from 'valibot';
import { isoTime, laterTurn, parseTime, systemClock } from '../../../base/index.ts';
import type { ProducerRecord } from '../../../client/index.ts';
import { bytesOfBase64, type Part } from '../../../services/serde/index.ts';
import { int32, integer, shaped, type Json } from './call.ts';
import type { Caller } from './caller.ts';
import { checking, CODE, errorBody, ProxyError, type ErrorBody } from './errors.ts';
import { fieldsOf, headerOf } from './formats.ts';
import type { Schema, SchemaQuery } from './schemas.ts';

const SCHEMA_TYPES = { AVRO: 'AVRO', JSONSCHEMA: 'JSON', PROTOBUF: 'PROTOBUF' } as const;
/** The latest time of a JavaScript date, ms. */
const MAX_TIME_MS = 8.64e15;

const absent = <S extends v.GenericSchema>(schema: S) =>
  v.optional(
    v.pipe(
      v.nullable(schema),
      v.transform((value) => value ?? undefined),
    ),
  );

const DATA = v.strictObject({
  type: absent(v.picklist(['BINARY', 'STRING', 'JSON', 'AVRO', 'JSONSCHEMA', 'PROTOBUF'])),
  subject: absent(v.string()),
  subject_name_strategy: absent(v.picklist(['TOPIC_NAME', 'RECORD_NAME', 'TOPIC_RECORD_NAME'])),
  schema: absent(v.string()),
  schema_id: absent(int32()),
  schema_version: absent(int32()),
  data: absent(v.unknown()),
});
type Data = v.InferOutput<typeof DATA>;

const RECORD = v.strictObject({
  /** Only in a batch. */
  id: v.optional(v.unknown()),
  partition_id: absent(int32()),
  headers: absent(v.array(v.strictObject({ name: v.string(), value: v.nullish(v.string()) }))),
  key: absent(DATA),
  value: absent(DATA),
  timestamp: absent(
    v.union([integer(0, MAX_TIME_MS), v.pipe(v.string(), v.transform(parseTime), v.number())], 'expected an ISO time'),
  ),
});

interface Encoded {
  readonly bytes: Buffer | null;
  /** For the answer. */
  readonly description?: object;
}

export interface Delivered {
  readonly topic_name: string;
  readonly partition_id: number;
  readonly offset: number;
}

/** Records that arrive together, for one topic. */
class Encoding {
  readonly #caller: Caller;
  readonly #topic: string;
  readonly #latest = new Map<string, Schema>();

  constructor(caller: Caller, topic: string) {
    this.#caller = caller;
    this.#topic = topic;
  }

  async record({ value, text }: Json): Promise<{ readonly record: ProducerRecord; readonly description: object }> {
    const given = shaped(RECORD, value, CODE.badData);
    const { partition_id: partition, timestamp: timestampMs = systemClock.now() } = given;
    const headers = given.headers?.map(({ name, value }) => headerOf(name, value));
    const encode = (part: Part): Promise<Encoded> =>
      this.#data(part, given[part], () => fieldsOf(fieldsOf(text).get(part)).get('data') as Buffer);
    const [key, content] = [await encode('key'), await encode('value')];
    return {
      record: { topic: this.#topic, partition, key: key.bytes, value: content.bytes, headers, timestampMs },
      description: { timestamp: isoTime(timestampMs), key: key.description, value: content.description },
    };
  }

  async #data(part: Part, given: Data | undefined, json: () => Buffer): Promise<Encoded> {
    if (given?.data === undefined) return { bytes: null };
    const { type, data, ...choice } = given;
    if (type === 'BINARY' || type === 'STRING' || type === 'JSON') {
      if (Object.values(choice).some((each) => each !== undefined))
        throw new ProxyError(CODE.badData, `${part}: the type ${type} takes no schema and no subject`);
      if (type === 'STRING' && typeof data !== 'string')
        throw new ProxyError(CODE.badData, `${part}.data is not a string`);
      const bytes =
        type === 'BINARY'
          ? checking(`${part}.data`, () => bytesOfBase64(data))
          : type === 'JSON'
            ? json()
            : Buffer.from(data as string);
      return { bytes, description: { type, size: bytes.length } };
    }
    const { schema: text, schema_id: id, schema_version: version } = given;
    if (
      [text, id, version].filter((each) => each !== undefined).length > 1 ||
      (text !== undefined && type === undefined)
    )
      throw new ProxyError(
        CODE.badData,
        `${part}: send only one of schema with its type, schema_id and schema_version`,
      );
    const query = { type: type && SCHEMA_TYPES[type], text, id, version };
    const subject = given.subject ?? (await this.#subject(part, given, query));
    const schema = await this.#caller.schemas.find({ ...query, subject }, this.#latest);
    const bytes = checking(`${part}.data`, () => schema.encode(json()));
    const ofSchema = { subject, schema_id: schema.id, schema_version: schema.version };
    return {
      bytes,
      description: { type: schema.type === 'JSON' ? 'JSONSCHEMA' : schema.type, ...ofSchema, size: bytes.length },
    };
  }

  async #subject(
    part: Part,
    { subject_name_strategy: strategy = 'TOPIC_NAME' }: Data,
    query: Omit<SchemaQuery, 'subject'>,
  ): Promise<string> {
    if (strategy === 'TOPIC_NAME') return `${this.#topic}-${part}`;
    const name = (query.text ?? query.id) === undefined ? undefined : await this.#caller.schemas.recordName(query);
    if (name === undefined)
      throw new ProxyError(CODE.badData, `${part}: ${strategy} needs the schema or schema_id of a named record`);
    return strategy === 'RECORD_NAME' ? name : `${this.#topic}-${name}`;
  }
}

/** Resolves to a result for each record, in their order. @param records each may throw, which fails only that record */
export async function produceEach(
  caller: Caller,
  topic: string,
  records: readonly (() => Json)[],
): Promise<(Delivered | ErrorBody)[]> {
  const encoding = new Encoding(caller, topic);
  const results: (Delivered | ErrorBody)[] = [];
  const encoded: (Awaited<ReturnType<Encoding['record']>> & { readonly at: number })[] = [];
  for (const [at, read] of records.entries()) {
    try {
      encoded.push({ ...(await encoding.record(read())), at });
    } catch (error) {
      results[at] = errorBody(error);
      // The record may have used up its time limit.
      await laterTurn(systemClock);
    }
  }
  if (encoded.length === 0) return results;
  const places = await caller.producer.open(topic).then(
    () => caller.producer.sendEach(encoded.map(({ record }) => record)),
    (error: Error) => encoded.map(() => error),
  );
  for (const [index, place] of places.entries()) {
    const { at, description } = encoded[index] as (typeof encoded)[number];
    results[at] =
      'offset' in place
        ? { topic_name: topic, partition_id: place.partition, offset: place.offset, ...description }
        : errorBody(place);
  }
  return results;
}
