/** The JSON form of records, in contents and in the control API. */
import * as v from 'valibot';
import type { Content } from '../../contents-format/index.ts';
import {
  about,
  anyJson,
  closedObject,
  integer,
  listOf,
  mapOf,
  named,
  orNull,
  text,
  whole,
  type Schema,
} from '../../input/index.ts';

const content = anyJson<Content>('Text stands for its UTF-8, null for null, and anything else for its JSON');
export const recordBytes = orNull(v.pipe(text, v.metadata({ format: 'byte' })));
const header = named('Header', closedObject({ key: text }, { value: content, valueBytes: recordBytes }));
const pair = about('Name and value', listOf(content)) as Schema<readonly [string, Content]>;

export const recordSchema = named(
  'RecordSchema',
  about(
    'A schema in the registry: `true` for the subject of the topic, another subject, or an id',
    v.union([
      v.literal(true),
      text,
      whole,
      closedObject({}, { subject: text, version: whole, id: whole, message: text }),
    ]),
  ),
);

export const decodedProperties = {
  decodedKey: anyJson('The key, if it has a schema'),
  decodedValue: anyJson('The value, if it has a schema; decimals are text, and bytes are base64'),
  keySchemaId: whole,
  schemaId: whole,
  decodeError: text,
};

/** Includes the properties of a received record, which can be produced again or serve as a match. */
export const recordProperties = {
  value: content,
  valueBytes: recordBytes,
  key: content,
  keyBytes: recordBytes,
  keySchema: recordSchema,
  schema: recordSchema,
  headers: v.union([mapOf(content), listOf(v.union([header, pair]))]),
  partition: whole,
  timestamp: about('Milliseconds since 1970, or a time such as `2026-01-31T12:00:00Z`', v.union([integer, text])),
  headerList: listOf(header),
  topic: text,
  offset: whole,
  ...decodedProperties,
};
