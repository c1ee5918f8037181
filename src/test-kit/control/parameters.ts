/** Reads the parameters of a request from its body and its query. */
import { exactJson, isPlainObject, numberText, parseExactJson } from '../../schemas/serde/index.ts';
import { anyObject, check, type Schema } from '../../input/index.ts';
import { RECORD_PROPERTIES, TOPIC_PROPERTIES } from '../../operations/target/index.ts';
import type { Operation, Parameters } from './operation.ts';

/** The known properties of the items of these parameters. Items may come from other libraries, so others get only a warning. */
const KNOWN_IN_LISTS = { records: RECORD_PROPERTIES, topics: TOPIC_PROPERTIES };

export interface ReadParameters {
  readonly parameters: Parameters;
  readonly warnings: readonly string[];
}

export function readParameters(
  name: string,
  { request, properties }: Operation,
  body: unknown,
  query: URLSearchParams,
): ReadParameters {
  check(anyObject, body, 'the body');
  const all = new Map(Object.entries(body as Parameters));
  const textOf = (value: unknown): string => (typeof value === 'string' ? value : exactJson(value));
  for (const [key, text] of query) {
    const value = queryValue(key, text, properties[key]);
    if (all.has(key) && textOf(all.get(key)) !== textOf(value))
      throw new Error(`${key} is given twice, with different values`);
    all.set(key, value);
  }
  // Only records need more digits than a double has.
  const parameters = Object.fromEntries(
    [...all].map(([key, value]) => [key, numberText(value) === undefined ? value : Number(numberText(value))]),
  );
  check(request, parameters, name);
  const warnings = Object.entries(KNOWN_IN_LISTS).flatMap(([key, known]) =>
    [...unknownInList(known, parameters[key])].map((inner) => `${name} ignores ${inner} in ${key}`),
  );
  return { parameters, warnings };
}

/** A value in the query is JSON, unless the parameter only accepts it as text. */
function queryValue(key: string, text: string, schema: Schema | undefined): unknown {
  if (schema?.type === 'string' || (key === 'match' && !/^[[{]/.test(text))) return text;
  try {
    return parseExactJson(text);
  } catch {
    return text;
  }
}

/** The unknown properties of the records or topics in a list. */
function unknownInList(properties: object, list: unknown): ReadonlySet<string> {
  if (!Array.isArray(list)) return new Set();
  return new Set(
    list.filter(isPlainObject).flatMap((each) => Object.keys(each).filter((key) => !Object.hasOwn(properties, key))),
  );
}
