import { isUtf8 } from 'node:buffer';
import { Ajv } from 'ajv';
import draft04 from 'ajv-draft-04';
import { loadRe2 } from '../../../../adapters/regex/index.ts';
import { messageOf } from '../../../../base/index.ts';
import {
  Document,
  draftOf,
  isJsonArray,
  isJsonObject,
  parseJson,
  stringAt,
  type ReferencedSchema,
} from '../../../schema-json/index.ts';
import { UnusableSchemaError, type Codec, type SchemaSource } from '../../codec.ts';
import { mayLoseDigits, parseExactJson, signedJson } from '../../exact-json.ts';
import { compactJson } from '../../json-text.ts';
import { attempt, expandedSize } from '../objects.ts';
import { reasonsOf, type Failure } from './check.ts';
import { SchemaChecks } from './schema-checks.ts';
import { sharedSearches } from './searches.ts';

loadRe2();

const MAX_REASON_LENGTH = 1_000;
const META_REFERENCE = /"\$ref"\s*:\s*"http:\/\/json-schema\.org\//;

/** The meta-schemas of the drafts 4 and 7, to which a schema in the registry can refer. */
const metaSchemas = (): (readonly [url: string, text: string])[] =>
  [new draft04.default(), new Ajv()]
    .flatMap(({ schemas }) => Object.entries(schemas))
    .map(([url, meta]) => [url, JSON.stringify(meta?.schema)]);

function documentOf({ text, references }: SchemaSource): Document {
  const others = new Map<string, Document>();
  const hasMetaReference = [text, ...references.values()].some((each) => META_REFERENCE.test(each));
  for (const [name, other] of [...(hasMetaReference ? metaSchemas() : []), ...references])
    others.set(name, new Document(parseJson(other), others));
  // Schemas of other registries also refer to a document by its id.
  for (const other of [...others.values()]) {
    const { uri } = other.resourceOf(other.root);
    if (!others.has(uri)) others.set(uri, other);
  }
  const document = new Document(parseJson(text), others);
  // Builds the index now, because the time limit for a record does not grow with its schema.
  document.resourceOf(document.root);
  return document;
}

function errorOf(failure: Failure): Error {
  let text = '';
  for (const reason of reasonsOf(failure)) {
    text += text === '' ? reason : `; ${reason}`;
    if (text.length >= MAX_REASON_LENGTH) break;
  }
  return new Error(text.slice(0, MAX_REASON_LENGTH));
}

/** The time of these keywords can grow faster than the value. */
const UNBOUNDED = ['pattern', 'patternProperties', 'format', 'uniqueItems', '$recursiveRef', '$dynamicRef'];

/** The members and the target of any JSON in a schema; undefined if the time of its check has no bound. */
function partsOf({ json, document }: ReferencedSchema): ReferencedSchema[] | undefined {
  if (isJsonArray(json)) return json.map((each) => ({ json: each, document }));
  if (!isJsonObject(json)) return [];
  // The comparison with anything but text prints the whole value.
  const allowed = [json.get('enum'), [json.get('const')]].flat();
  if (
    UNBOUNDED.some((name) => json.has(name)) ||
    allowed.some((each) => each !== undefined && typeof each !== 'string')
  )
    return undefined;
  const members = [...json.values()].map((each) => ({ json: each, document }));
  const reference = stringAt(json, '$ref');
  return reference === undefined ? members : attempt(() => [...members, document.find(reference, json)]);
}

interface Compiled {
  /** Each part of the schema is applied to each part of a value once at most. */
  readonly stepsPerByte: number;
  readonly title: string | undefined;
  /** Throws if the value does not fit. */
  readonly validate: (value: unknown, text: string) => void;
}

function compile(source: SchemaSource): Compiled {
  const document = documentOf(source);
  const { root } = document;
  const searchFor = sharedSearches();
  const specified = new SchemaChecks(draftOf(root), 'specification', searchFor);
  const ofAjv = new SchemaChecks(draftOf(root), 'ajv', searchFor);
  // Confluent's serializer for Java follows the specification, and that for JavaScript uses ajv. Within oneOf, each can be stricter.
  const failureOf = (value: unknown): Failure | undefined => {
    const failure = specified.failureOf(value, document);
    return failure && ofAjv.failureOf(value, document) && failure;
  };
  return {
    stepsPerByte: expandedSize({ json: root, document }, partsOf),
    title: isJsonObject(root) ? stringAt(root, 'title') : undefined,
    validate(value, text) {
      let failure: Failure | undefined;
      try {
        failure = failureOf(value);
        // As doubles, two ids of 64 bits can be equal, and a number can reach its exclusive limit.
        if (failure !== undefined && mayLoseDigits(text)) failure = failureOf(parseExactJson(text));
      } catch (cause) {
        // A value that does not fit causes no exception.
        throw new UnusableSchemaError(messageOf(cause), { cause });
      }
      if (failure !== undefined) throw errorOf(failure);
    },
  };
}

const normalize = (part: unknown): unknown => part;

/** It does not validate what it decodes. */
export function jsonCodec(source: SchemaSource): Codec {
  let compiled: Compiled | undefined;
  return {
    decode: (payload) => ({ value: parseExactJson(payload.toString()), json: payload, normalize }),
    encoder: () => {
      const { validate } = (compiled ??= compile(source));
      return (value, json) => {
        const bytes = json === undefined ? Buffer.from(signedJson(value)) : compactJson(json);
        const text = bytes.toString();
        validate(JSON.parse(text), text);
        return bytes;
      };
    },
    checker: () => {
      const { validate, title, stepsPerByte } = (compiled ??= compile(source));
      return {
        check: (payload) => {
          const text = payload.toString();
          // The message of the parser would quote the record.
          const value = isUtf8(payload) ? attempt((): unknown => JSON.parse(text)) : undefined;
          if (value === undefined) throw new Error('it is not JSON in UTF-8');
          validate(value, text);
        },
        recordName: () => title,
        maxSteps: (bytes) => bytes * stepsPerByte,
      };
    },
  };
}
