/** Checks schemas against the meta-schemas of their drafts, with ajv. */
import { Ajv, type Options } from 'ajv';
import { Ajv2019 } from 'ajv/dist/2019.js';
import { Ajv2020 } from 'ajv/dist/2020.js';
import draft04 from 'ajv-draft-04';
import { Document, parseJson, type Draft } from '../../../schema-json/index.ts';

// The meta-schemas themselves need no strict checks. ajv does not check the formats that they require: values.ts does.
const OPTIONS: Options = { strict: false, validateFormats: false, logger: false };

/**
 * Keywords of the meta-schemas that Confluent's registry does not enforce: it accepts repeated values, empty arrays, negative
 * limits, and in draft 4 an `exclusiveMinimum` without `minimum`. `uniqueItems` would also compare all values of a long `enum`
 * with each other.
 */
const UNCHECKED = ['uniqueItems', 'minItems', 'minimum', 'dependencies'];

const URLS: Readonly<Record<Draft, string>> = {
  '4': 'http://json-schema.org/draft-04/schema',
  '6': 'http://json-schema.org/draft-07/schema',
  '7': 'http://json-schema.org/draft-07/schema',
  '2019-09': 'https://json-schema.org/draft/2019-09/schema',
  '2020-12': 'https://json-schema.org/draft/2020-12/schema',
};

const validators = new Map<string, Ajv>();

function validator(draft: Draft): Ajv {
  const url = URLS[draft];
  const known = validators.get(url);
  if (known !== undefined) return known;
  const made =
    draft === '4'
      ? new draft04.default(OPTIONS)
      : draft === '2019-09'
        ? new Ajv2019(OPTIONS)
        : draft === '2020-12'
          ? new Ajv2020(OPTIONS)
          : new Ajv(OPTIONS);
  for (const keyword of UNCHECKED) made.removeKeyword(keyword);
  // Compiles before caching: a time limit can interrupt the compilation, and ajv is unusable after that.
  made.getSchema(url);
  validators.set(url, made);
  return made;
}

/** The violations of the meta-schema; undefined if there are none. */
export function metaSchemaProblem(text: string, draft: Draft): string | undefined {
  const schema: unknown = JSON.parse(text);
  if (typeof schema === 'boolean') return undefined;
  const ajv = validator(draft);
  if (ajv.validate(URLS[draft], schema) === true) return undefined;
  return ajv.errorsText(ajv.errors, { dataVar: '#' });
}

let known: ReadonlyMap<string, Document> | undefined;

/** The meta-schemas, to which schemas can refer. */
export function metaSchemas(): ReadonlyMap<string, Document> {
  known ??= new Map(
    (['4', '7'] as const).map((draft) => {
      const schema = validator(draft).getSchema(URLS[draft])?.schema;
      return [URLS[draft], new Document(parseJson(JSON.stringify(schema)), new Map())];
    }),
  );
  return known;
}
