import { isUtf8 } from 'node:buffer';
import { Ajv, type AnySchema, type Options, type ValidateFunction } from 'ajv';
import { Ajv2019 } from 'ajv/dist/2019.js';
import { Ajv2020 } from 'ajv/dist/2020.js';
import draft04 from 'ajv-draft-04';
import type { Codec, SchemaSource } from '../codec.ts';
import { exactJson, parseExactJson } from '../exact-json.ts';
import { compactJson } from '../json-text.ts';
import { attempt } from './objects.ts';

/** Patterns for Java have escapes such as `\-`, which JavaScript refuses with the flag u. */
const regExp = Object.assign(
  (pattern: string, flags: string) => (attempt(() => new RegExp(pattern, flags)) ?? new RegExp(pattern)) as RegExp,
  { code: 'new RegExp' },
);

// The registry has validated the schema. Without a precision, 19.99 would not be a multiple of 0.01.
const OPTIONS: Options = {
  strict: false,
  validateSchema: false,
  validateFormats: false,
  logger: false,
  multipleOfPrecision: 6,
  code: { regExp },
};

const MAX_REASON_LENGTH = 1_000;

function ajvFor(draft: string): Ajv {
  if (draft.includes('draft-04')) return new draft04.default(OPTIONS);
  const Validator = draft.includes('2020-12') ? Ajv2020 : draft.includes('2019-09') ? Ajv2019 : Ajv;
  // ajv refuses `id`, which later drafts ignore.
  return new Validator(OPTIONS).removeKeyword('id');
}

function validatorOf({ text, references }: SchemaSource): ValidateFunction {
  const schema = JSON.parse(text) as AnySchema;
  const { $schema = '', $id = '' } = typeof schema === 'object' ? schema : {};
  const ajv = ajvFor($schema);
  for (const [name, referenced] of references)
    ajv.addSchema(JSON.parse(referenced) as AnySchema, ajv.opts.uriResolver.resolve($id, name));
  // With ajv's own keyword `$async`, the result would be a promise, which counts as valid.
  return ajv.compile(typeof schema === 'object' ? { ...schema, $async: false } : schema);
}

function check(validate: ValidateFunction, value: unknown): void {
  if (validate(value)) return;
  const reasons = (validate.errors ?? []).map(({ instancePath, message, params }) =>
    [instancePath || 'it', message, params['additionalProperty'] as unknown].join(' ').trim(),
  );
  throw new Error(reasons.join('; ').slice(0, MAX_REASON_LENGTH));
}

const normalize = (part: unknown): unknown => part;

/** It does not validate what it decodes. */
export function jsonCodec(source: SchemaSource): Codec {
  let compiled: ValidateFunction | undefined;
  return {
    decode: (payload) => ({ value: parseExactJson(payload.toString()), json: payload, normalize }),
    encoder: () => {
      const validate = (compiled ??= validatorOf(source));
      return (value, json) => {
        const text = json === undefined ? exactJson(value) : compactJson(json).toString();
        check(validate, JSON.parse(text));
        return Buffer.from(text);
      };
    },
    checker: () => {
      const validate = (compiled ??= validatorOf(source));
      const { title } = JSON.parse(source.text) as { readonly title?: string };
      return {
        check: (payload) => {
          // The message of the parser would quote the record.
          const value = isUtf8(payload) ? attempt(() => JSON.parse(payload.toString())) : undefined;
          if (value === undefined) throw new Error('it is not JSON in UTF-8');
          check(validate, value);
        },
        recordName: () => title,
      };
    },
  };
}
