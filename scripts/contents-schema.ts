// Writes the JSON Schema of contents files from the tables with which Ottla checks them:  npx tsx scripts/contents-schema.ts
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { topicConfigs } from '../src/config/index.ts';
import { AclOperation } from '../src/metadata/index.ts';
import { ACL_PROPERTIES } from '../src/tools/contents/files/acls.ts';
import {
  DECLARED_TOPIC_PROPERTIES,
  FILE_PROPERTIES,
  RECORD_FILE_PROPERTIES,
} from '../src/tools/contents/files/contents-document.ts';
import { REFERENCE_PROPERTIES, SCHEMA_PROPERTIES } from '../src/tools/contents/files/schemas.ts';
import { ANY, type PropertyTypes } from '../src/services/input/index.ts';
import { RECORD_PROPERTIES } from '../src/tools/target/index.ts';

type Schema = Readonly<Record<string, unknown>>;

/** @param details what a table does not have, by property: a description, and the form of the parts */
function objectOf(
  table: PropertyTypes,
  details: Readonly<Record<string, Schema | string>>,
  required: string[] = [],
): Schema {
  const unknown = Object.keys(details).filter((name) => !(name in table));
  if (unknown.length > 0) throw new Error(`Ottla checks no property ${unknown.join(', ')}`);
  const properties = Object.entries(table).map(([name, types]): [string, Schema] => {
    const { [name]: more = {} } = details;
    const type = types === ANY ? {} : { type: types.length === 1 ? types[0] : types };
    return [name, { ...type, ...(typeof more === 'string' ? { description: more } : more) }];
  });
  return {
    type: 'object',
    properties: Object.fromEntries(properties),
    patternProperties: { '^x-': {} },
    required,
    additionalProperties: false,
  };
}

const text = { type: 'string' };
const listOf = (items: Schema): Schema => ({ type: 'array', items });
const mapOf = (description: string, ...anyOf: Schema[]): Schema => ({ description, additionalProperties: { anyOf } });

const configValue = { type: ['string', 'number', 'boolean'] };
const topic = objectOf(
  DECLARED_TOPIC_PROPERTIES,
  {
    partitions: 'By default, num.partitions of the broker',
    replicationFactor: 'A cluster with fewer brokers keeps fewer replicas',
    config: {
      type: ['object', 'null'],
      description: 'Topic configs of Apache Kafka',
      properties: Object.fromEntries([...topicConfigs.keys()].map((name) => [name, configValue])),
      additionalProperties: configValue,
    },
  },
  ['name'],
);

const schema = objectOf(SCHEMA_PROPERTIES, {
  schema: 'The schema as text or JSON',
  file: 'The path of the schema, relative to this file',
  schemaType: {
    description: 'The default is PROTOBUF for a .proto file, otherwise AVRO',
    examples: ['AVRO', 'PROTOBUF', 'JSON'],
  },
  references: { items: objectOf(REFERENCE_PROPERTIES, { version: 'By default, the latest' }, ['name', 'subject']) },
});

const encoding = {
  schema: 'Encodes the value: true for the subject of the topic, another subject, or an id',
  keySchema: 'The same for the key',
};
const record = objectOf(RECORD_PROPERTIES, {
  ...encoding,
  value: 'Text is stored as UTF-8, null as a tombstone, and anything else as JSON',
  timestamp: 'Milliseconds since 1970, or a time with a zone, such as 2026-01-31T12:00:00Z',
});
const recordFile = objectOf(
  RECORD_FILE_PROPERTIES,
  { ...encoding, file: 'The path of the records, relative to this file' },
  ['file'],
);

const acl = objectOf(
  ACL_PROPERTIES,
  {
    principal: 'Such as User:alice, or only alice',
    operations: { items: { ...text, examples: Object.keys(AclOperation) } },
    prefixed: 'Whether the names are prefixes',
    host: 'The IP address of the client; the default is *',
  },
  ['principal', 'operations'],
);

const offset = { type: 'integer' };
const contents = objectOf(FILE_PROPERTIES, {
  topics: { description: 'Names, or names with partitions and configs', items: { anyOf: [text, topic] } },
  schemas: mapOf('By subject: a schema, or a list of its versions', schema, listOf(schema)),
  records: mapOf('By topic: records, or a file of them', listOf({ anyOf: [text, record] }), recordFile),
  groups: mapOf('By group and topic: one committed offset, or one for each partition', {
    type: 'object',
    additionalProperties: { anyOf: [offset, listOf(offset)] },
  }),
  users: mapOf('Passwords by name; ${NAME} stands for an environment variable', text),
  acls: { items: acl },
});

export const CONTENTS_SCHEMA = {
  $schema: 'http://json-schema.org/draft-07/schema#',
  title: 'Contents of Ottla',
  ...contents,
};

if (process.argv[1] === fileURLToPath(import.meta.url))
  writeFileSync(
    new URL('../docs/reference/contents.schema.json', import.meta.url),
    `${JSON.stringify(CONTENTS_SCHEMA, null, 2)}\n`,
  );
