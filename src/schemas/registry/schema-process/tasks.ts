/** The work on schemas. It runs only in the schema process. */
import { assert } from '../../../base/index.ts';
import { parseBody } from '../http/fields.ts';
import { errors } from '../registry-error.ts';
import { SCHEMA_TYPES } from '../schemas/loading.ts';
import {
  isProblem,
  MAX_DIFFERENCES,
  type ParsedSchema,
  type SchemaType,
  type SchemaTypeName,
} from '../schemas/schema-type.ts';
import { sizeOf, type SchemaSource, type Tasks } from './protocol.ts';
import { keyOf, SizedCache } from './sized-cache.ts';

/** Characters of the schemas that stay parsed; each needs some 50 bytes. */
const KEPT_CHARACTERS = 2 * 1024 * 1024;
/** The least size with which a schema counts in the cache. */
const MIN_CHARACTERS = 1024;

const types = new Map<SchemaTypeName, SchemaType>();
const cache = new SizedCache<ParsedSchema>(KEPT_CHARACTERS);

/** Loads the libraries of a schema type. Must be awaited before a task gets a schema of this type. */
export async function loadSchemaType(name: SchemaTypeName): Promise<void> {
  if (!types.has(name)) types.set(name, await SCHEMA_TYPES[name]());
}

export const tasks: Tasks = {
  body: parseBody,
  text: (schema) => parsed(schema).text,
  checkFields(schema) {
    const problem = parsed(schema).fieldProblem();
    if (problem !== undefined) throw invalid(schema, problem);
  },
  fieldsAmong(source, names) {
    const schema = parsed(source);
    return names.filter((name) => schema.hasField(name));
  },
  formatted: (schema, format) => parsed(schema).formatted(format),
  tags: (schema) => parsed(schema).tags(),
  withTags(schema, changes) {
    const text = parsed(schema).withTags(changes);
    if (typeof text !== 'string') throw errors.invalidSchema(text.problem);
    return text;
  },
  incompatibilities: (reader, writer, policy) =>
    parsed(reader).incompatibilities(parsed(writer), policy).slice(0, MAX_DIFFERENCES),
};

function parsed(source: SchemaSource): ParsedSchema {
  const key = keyOf(source);
  const schema = cache.get(key) ?? parse(source);
  cache.set(key, schema, Math.max(sizeOf(source), MIN_CHARACTERS));
  return schema;
}

function parse(source: SchemaSource): ParsedSchema {
  const type = types.get(source.schemaType);
  assert(type !== undefined, 'the schema type is loaded');
  const schema = type.parse(source.text, new Map(source.references), source.isNew);
  if (isProblem(schema)) throw invalid(source, schema.problem);
  return source.normalize ? schema.normalized() : schema;
}

const invalid = ({ schemaType }: SchemaSource, details: string): Error =>
  errors.invalidSchema(`Invalid schema of type ${schemaType}, details: ${details}`);
