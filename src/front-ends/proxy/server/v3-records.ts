/** Turns the records of v3 into those of Kafka. */
import * as v from 'valibot';
import { isoTime, mapInSlices, pauseIfDue, systemClock } from '../../../base/index.ts';
import type { ProducerRecord } from '../../../client/index.ts';
import { bytesOfBase64, withoutOutdatedIds, type Part } from '../../../schemas/serde/index.ts';
import { int32, parsed, shaped, time, type Call } from './call.ts';
import type { Caller } from './caller.ts';
import { encodeAll } from './encoding.ts';
import { checking, CODE, errorBody, ProxyError, type ErrorBody } from './errors.ts';
import { fieldsOf, headerOf } from './formats.ts';
import { RECORD_BYTES, type HeldBytes } from './limits.ts';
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
  timestamp: absent(time(MAX_TIME_MS)),
});

interface Encoded {
  readonly bytes: Buffer | null;
  readonly hasSchema?: true;
  /** For the answer. */
  readonly description?: object;
}

interface EncodedRecord {
  readonly record: ProducerRecord;
  readonly description: object;
}

export interface Delivered {
  readonly topic_name: string;
  readonly partition_id: number;
  readonly offset: number;
}

/** Records that arrive together, for one topic. */
class Encoding {
  readonly #caller: Caller;
  readonly #held: HeldBytes;
  readonly #topic: string;
  readonly #latest = new Map<string, Schema>();
  hasJsonSchema = false;

  constructor({ caller, held }: Call, topic: string) {
    this.#caller = caller;
    this.#held = held;
    this.#topic = topic;
  }

  /** Finds the schemas of a record. Resolves to the function that encodes it. */
  async prepare(text: Buffer): Promise<() => EncodedRecord> {
    const given = shaped(RECORD, parsed(text, this.#held), CODE.badData);
    const { partition_id: partition, timestamp: timestampMs = systemClock.now() } = given;
    this.#held.add(RECORD_BYTES * (given.headers?.length ?? 0));
    const all = given.headers?.map(({ name, value }) => headerOf(name, value)) ?? [];
    const encodeKey = await this.#data('key', given.key, text);
    const encodeValue = await this.#data('value', given.value, text);
    return () => {
      const [key, content] = [encodeKey(), encodeValue()];
      const headers = withoutOutdatedIds(all, { key: key.hasSchema, value: content.hasSchema });
      return {
        record: { topic: this.#topic, partition, key: key.bytes, value: content.bytes, headers, timestampMs },
        description: { timestamp: isoTime(timestampMs), key: key.description, value: content.description },
      };
    };
  }

  async #data(part: Part, given: Data | undefined, record: Buffer): Promise<() => Encoded> {
    const json = (): Buffer => fieldsOf(fieldsOf(record).get(part)).get('data') as Buffer;
    if (given?.data === undefined) return () => ({ bytes: null });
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
      return () => ({ bytes, description: { type, size: bytes.length } });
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
    this.hasJsonSchema ||= schema.type === 'JSON';
    const ofSchema = { subject, schema_id: schema.id, schema_version: schema.version };
    return () => {
      const bytes = checking(`${part}.data`, () => schema.encode(json()));
      this.#held.add(bytes.length);
      return {
        bytes,
        hasSchema: true,
        description: { type: schema.type === 'JSON' ? 'JSONSCHEMA' : schema.type, ...ofSchema, size: bytes.length },
      };
    };
  }

  async #subject(
    part: Part,
    { subject_name_strategy: strategy = 'TOPIC_NAME', data }: Data,
    query: Omit<SchemaQuery, 'subject'>,
  ): Promise<string> {
    if (strategy === 'TOPIC_NAME') return `${this.#topic}-${part}`;
    const name =
      (query.text ?? query.id) === undefined ? undefined : await this.#caller.schemas.recordName(query, data);
    if (name === undefined)
      throw new ProxyError(CODE.badData, `${part}: ${strategy} needs the schema or schema_id of a named record`);
    return strategy === 'RECORD_NAME' ? name : `${this.#topic}-${name}`;
  }
}

async function encodeEach(
  call: Call,
  topic: string,
  records: readonly Buffer[],
): Promise<(EncodedRecord | ErrorBody)[]> {
  const encoding = new Encoding(call, topic);
  const prepared: ((() => EncodedRecord) | ErrorBody)[] = [];
  for (const text of records) {
    if (prepared.length > 0) await pauseIfDue(systemClock);
    prepared.push(await encoding.prepare(text).catch(errorBody));
  }
  const encode = (each: (typeof prepared)[number]): EncodedRecord | ErrorBody => {
    try {
      return typeof each === 'function' ? each() : each;
    } catch (error) {
      return errorBody(error);
    }
  };
  return encodeAll(prepared, { encode, hasTimeLimit: encoding.hasJsonSchema, onTimeout: errorBody });
}

/** Resolves to a result for each record, in their order. A record that cannot be encoded fails alone. */
export async function produceEach(
  call: Call,
  topic: string,
  records: readonly Buffer[],
): Promise<(Delivered | ErrorBody)[]> {
  const producer = call.caller.producerFor(topic);
  // A record has twice as many objects as in v2.
  call.held.add(2 * RECORD_BYTES * records.length);
  const encoded = await encodeEach(call, topic, records);
  const good = encoded.flatMap((each) => ('record' in each ? each.record : []));
  const send = async (): ReturnType<typeof producer.sendEach> =>
    producer.open(topic).then(() => producer.sendEach(good));
  const places = good.length === 0 ? [] : await send().catch((error: Error) => good.map(() => error));
  let next = 0;
  return mapInSlices(systemClock, encoded, (each) => {
    if (!('record' in each)) return each;
    const place = places[next++] as (typeof places)[number];
    if (!('offset' in place)) return errorBody(place);
    return { topic_name: topic, partition_id: place.partition, offset: place.offset, ...each.description };
  });
}
