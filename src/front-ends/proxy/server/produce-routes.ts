/** Producing in v2. */
import * as v from 'valibot';
import { mapInSlices, systemClock } from '../../../base/index.ts';
import type { PartitionOffset, ProducerRecord } from '../../../client/index.ts';
import type { PlainResponse } from '../../../adapters/http/index.ts';
import { bytesOfBase64, withoutOutdatedIds, type Part } from '../../../schemas/serde/index.ts';
import { answerPieces, int32, integer, listText, shaped, V2, type Call, type Routes } from './call.ts';
import { encodeAll } from './encoding.ts';
import { checking, CODE, errorBody, ProxyError, statusOf } from './errors.ts';
import { fieldsOf, FORMATS, formatsIn, headerOf, isFormat, mediaTypeOf, SCHEMA_TYPES, type Format } from './formats.ts';
import { parsedElement, readList } from './json-stream.ts';
import { RECORD_BYTES } from './limits.ts';
import type { Schema } from './schemas.ts';
import { noPartition } from './topic-routes.ts';

const NULL = Buffer.from('null');

const RECORD = v.strictObject({
  key: v.nullish(v.unknown(), null),
  value: v.nullish(v.unknown(), null),
  partition: v.nullish(int32()),
  /** These two as in Strimzi's bridge. */
  timestamp: v.nullish(integer()),
  headers: v.nullish(v.array(v.strictObject({ key: v.string(), value: v.nullish(v.string()) }))),
});
const REQUEST = v.strictObject({
  records: v.array(v.unknown()),
  key_schema: v.nullish(v.string()),
  key_schema_id: v.nullish(int32()),
  value_schema: v.nullish(v.string()),
  value_schema_id: v.nullish(int32()),
});
type Request = v.InferOutput<typeof REQUEST>;

/** `application/json` names no format: whether a value is base64 cannot be guessed. */
function formatOf({ request }: Call): Format {
  const { 'content-type': type = V2 } = request.headers;
  const isGeneral = /^application\/(vnd\.kafka(\.v[12])?\+json|octet-stream)/i.test(type);
  const [format = isGeneral ? 'binary' : ''] = formatsIn(type);
  if (isFormat(format)) return format;
  const message = `send Content-Type: ${mediaTypeOf('json')}, or the same with another format: ${FORMATS.join(', ')}`;
  throw new ProxyError(CODE.wrongMediaType, message);
}

async function schemaOf(
  call: Call,
  topic: string,
  format: Format,
  request: Request,
  records: readonly ProducerRecord[],
  part: Part,
): Promise<Schema | undefined> {
  const type = SCHEMA_TYPES[format];
  if (type === undefined) return undefined;
  const id = request[`${part}_schema_id`] ?? undefined;
  const text = id === undefined ? (request[`${part}_schema`] ?? undefined) : undefined;
  if ((id ?? text) !== undefined) return call.caller.schemas.find({ subject: `${topic}-${part}`, type, id, text });
  if (records.every((record) => record[part] === null)) return undefined;
  const code = part === 'key' ? CODE.noKeySchema : CODE.noValueSchema;
  throw new ProxyError(
    code,
    `the records have ${part}s, but the request has neither ${part}_schema nor ${part}_schema_id`,
  );
}

/** Unless the format is binary, the key and the value of the result are JSON. */
function recordOf({ held }: Call, topic: string, format: Format, json: Buffer, path: string): ProducerRecord {
  const record = shaped(RECORD, parsedElement(json, held, path), CODE.badField, path);
  const fields = fieldsOf(format === 'binary' ? undefined : json);
  const bytesOf = (part: Part): Buffer | null =>
    record[part] === null ? null : (fields.get(part) ?? checking(`${path}.${part}`, () => bytesOfBase64(record[part])));
  held.add(RECORD_BYTES * (record.headers?.length ?? 0));
  return {
    topic,
    partition: record.partition ?? undefined,
    key: bytesOf('key'),
    value: bytesOf('value'),
    headers: record.headers?.map(({ key, value }) => headerOf(key, value)),
    timestampMs: record.timestamp ?? undefined,
  };
}

type Schemas = Readonly<Record<Part, Schema | undefined>>;

function encoded({ held }: Call, record: ProducerRecord, schemas: Schemas, at: number): ProducerRecord {
  const bytesOf = (part: Part): Buffer | null =>
    checking(`records.${at}.${part}`, () => {
      const json = record[part];
      // A forgotten value must not become a tombstone, unless its schema allows null.
      if (json === null && part === 'value') schemas.value?.encode(NULL);
      return json && (schemas[part]?.encode(json) ?? json);
    });
  const [key, value] = [bytesOf('key'), bytesOf('value')];
  held.add((key?.length ?? 0) + (value?.length ?? 0));
  const headers = withoutOutdatedIds(record.headers ?? [], { key: key !== null, value: value !== null });
  return { ...record, key, value, headers };
}

/** A function of its own, so that the body is released before the wait for the brokers. */
async function recordsOf(
  call: Call,
  topic: string,
  number: string | undefined,
): Promise<{ records: ProducerRecord[]; schemas: Schemas }> {
  const format = formatOf(call);
  const { envelope, elements } = await readList(call);
  const request = shaped(REQUEST, envelope);
  if (elements.length === 0) throw new ProxyError(CODE.badField, 'records: the list is empty');
  const given = await mapInSlices(systemClock, elements.entries(), ([at, json]) => {
    const record = recordOf(call, topic, format, json, `records.${at}`);
    return number === undefined ? record : { ...record, partition: Number(number) };
  });
  const schemas = {
    key: await schemaOf(call, topic, format, request, given, 'key'),
    value: await schemaOf(call, topic, format, request, given, 'value'),
  };
  if (SCHEMA_TYPES[format] === undefined) return { records: given, schemas };
  const encode = (record: ProducerRecord, at: number): ProducerRecord => encoded(call, record, schemas, at);
  return { records: await encodeAll(given, { encode, hasTimeLimit: format === 'jsonschema' }), schemas };
}

async function produce(call: Call, topic: string, number?: string): Promise<PlainResponse> {
  const { records, schemas } = await recordsOf(call, topic, number);
  const producer = call.caller.producerFor(topic);
  const count = await producer.open(topic);
  if (number !== undefined && !(/^\d+$/.test(number) && Number(number) < count)) throw noPartition(topic, number);
  const results = await producer.sendEach(records);
  const offsetOf = (result: PartitionOffset | Error, at: number): object => {
    if ('offset' in result)
      return { partition: result.partition, offset: result.offset, error_code: null, error: null };
    const { error_code: code, message: error } = errorBody(result);
    const isOutside = (records[at]?.partition ?? 0) >= count;
    return { partition: null, offset: null, error_code: isOutside ? CODE.noPartition : code, error };
  };
  async function* pieces(): AsyncGenerator<string> {
    yield '{"offsets":[';
    yield* listText(results, offsetOf);
    yield `],"key_schema_id":${schemas.key?.id ?? null},"value_schema_id":${schemas.value?.id ?? null}}`;
  }
  const codes = [...new Set(results.filter((each) => !('offset' in each)))].map((error) => errorBody(error).error_code);
  const denial = [CODE.notSignedIn, CODE.denied].find((code) => codes.includes(code));
  return answerPieces(pieces(), results.length, V2, denial === undefined ? 200 : statusOf(denial));
}

export const produceRoutes: Routes = { '/topics/*': { POST: produce }, '/topics/*/partitions/*': { POST: produce } };
