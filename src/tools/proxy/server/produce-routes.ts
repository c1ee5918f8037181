/** Producing in v2. */
import * as v from 'valibot';
import type { ProducerRecord } from '../../../client/index.ts';
import type { PlainResponse } from '../../../adapters/http/index.ts';
import { bytesOfBase64, type Part } from '../../../services/serde/index.ts';
import { answer, int32, readJson, shaped, V2, type Call, type Routes } from './call.ts';
import { checking, CODE, errorBody, ProxyError, statusOf } from './errors.ts';
import {
  elementsOf,
  fieldsOf,
  FORMATS,
  formatsIn,
  headerOf,
  isFormat,
  mediaTypeOf,
  SCHEMA_TYPES,
  type Format,
} from './formats.ts';
import type { Schema } from './schemas.ts';
import { noPartition } from './topic-routes.ts';

const NULL = Buffer.from('null');

const RECORD = v.strictObject({
  key: v.nullish(v.unknown(), null),
  value: v.nullish(v.unknown(), null),
  partition: v.nullish(int32()),
  /** As in Strimzi's bridge. */
  headers: v.nullish(v.array(v.strictObject({ key: v.string(), value: v.nullish(v.string()) }))),
});
const REQUEST = v.strictObject({
  records: v.pipe(v.array(RECORD), v.nonEmpty('the list is empty')),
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
  part: Part,
): Promise<Schema | undefined> {
  const type = SCHEMA_TYPES[format];
  if (type === undefined) return undefined;
  const id = request[`${part}_schema_id`] ?? undefined;
  const text = id === undefined ? (request[`${part}_schema`] ?? undefined) : undefined;
  if ((id ?? text) !== undefined) return call.caller.schemas.find({ subject: `${topic}-${part}`, type, id, text });
  if (request.records.every((record) => record[part] === null)) return undefined;
  const code = part === 'key' ? CODE.noKeySchema : CODE.noValueSchema;
  throw new ProxyError(
    code,
    `the records have ${part}s, but the request has neither ${part}_schema nor ${part}_schema_id`,
  );
}

async function produce(call: Call, topic: string, number?: string): Promise<PlainResponse> {
  const format = formatOf(call);
  const { value, text } = await readJson(call);
  const request = shaped(REQUEST, value);
  const schemas = {
    key: await schemaOf(call, topic, format, request, 'key'),
    value: await schemaOf(call, topic, format, request, 'value'),
  };
  const texts = format === 'binary' ? [] : elementsOf(fieldsOf(text).get('records'));
  const records = request.records.map((record, at): ProducerRecord => {
    const fields = fieldsOf(texts[at]);
    const bytesOf = (part: Part): Buffer | null =>
      checking(`records.${at}.${part}`, () => {
        // A forgotten value must not become a tombstone, unless its schema allows null.
        if (record[part] === null && part === 'value') schemas.value?.encode(NULL);
        if (record[part] === null) return null;
        const json = fields.get(part);
        return json === undefined ? bytesOfBase64(record[part]) : (schemas[part]?.encode(json) ?? json);
      });
    return {
      topic,
      partition: number === undefined ? (record.partition ?? undefined) : Number(number),
      key: bytesOf('key'),
      value: bytesOf('value'),
      headers: record.headers?.map(({ key, value }) => headerOf(key, value)),
    };
  });
  const { producer } = call.caller;
  const count = await producer.open(topic);
  if (number !== undefined && !(/^\d+$/.test(number) && Number(number) < count)) throw noPartition(topic, number);
  const offsets = (await producer.sendEach(records)).map((result, at) => {
    if ('offset' in result)
      return { partition: result.partition, offset: result.offset, error_code: null, error: null };
    const { error_code: code, message: error } = errorBody(result);
    const isOutside = (records[at]?.partition ?? 0) >= count;
    return { partition: null, offset: null, error_code: isOutside ? CODE.noPartition : code, error };
  });
  const denial = [CODE.notSignedIn, CODE.denied].find((code) => offsets.some((each) => each.error_code === code));
  const ids = { key_schema_id: schemas.key?.id ?? null, value_schema_id: schemas.value?.id ?? null };
  return answer({ offsets, ...ids }, V2, denial === undefined ? 200 : statusOf(denial));
}

export const produceRoutes: Routes = { '/topics/*': { POST: produce }, '/topics/*/partitions/*': { POST: produce } };
