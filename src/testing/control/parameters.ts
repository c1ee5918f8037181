/**
 * Reads the parameters of a request. A misplaced one with a plain meaning is obeyed, an unknown one that could change the verdict or
 * the target is refused, and any other gets a warning.
 */
import { exactJson, isPlainObject, numberText, parseExactJson } from '../../services/serde/index.ts';
import { check, checkType, formsOf, isSimilar, type Properties, type Schema } from '../../services/input/index.ts';
import { operations } from './control-operations.ts';
import type { Operation, Parameters } from './operation.ts';

/** Names for remarks, and `timeout`, which helper classes send with every request. */
const HARMLESS = /^([_$]|x-|(comment|description|note|label|reason|test|test_?name|(request|trace)_?id|timeout)$)/i;
/** Names that could select what an operation changes. */
const SELECTING =
  /broker|fork|node|cluster|topic|partition|group|snapshot|fault|^(id|name|target|port|bootstrap|keep|only|except|dry)/i;

const objectIn = (list: Schema | undefined): Properties | undefined =>
  formsOf(list?.items ?? {}).find(({ properties }) => properties !== undefined)?.properties;

/** The names that have a meaning in some operation. */
const MEANINGFUL: ReadonlySet<string> = new Set(
  Object.values(operations)
    .flatMap(({ request }) => Object.entries(request.properties ?? {}))
    .flatMap(([name, schema]) => [name, ...Object.keys(objectIn(schema) ?? {})]),
);

export interface ReadParameters {
  readonly parameters: Parameters;
  readonly warnings: readonly string[];
}

export function readParameters(
  name: string,
  operation: Operation,
  body: unknown,
  query: URLSearchParams,
): ReadParameters {
  const { request, hasConditions = false, onlyAdds = false, rearrange = (given) => given } = operation;
  const known = new Map(Object.entries(request.properties ?? {}));
  const parameters: Record<string, unknown> = {};
  const ignored: string[] = [];
  const isRemark = (key: string): boolean => HARMLESS.test(key) || (onlyAdds && key === 'name');
  for (const [key, value] of Object.entries(rearrange(collect(body, query, known)))) {
    const schema = known.get(key);
    if (schema !== undefined) {
      // Only records need more digits than a double has.
      parameters[key] = numberText(value) === undefined ? value : Number(numberText(value));
      for (const inner of unknownInList(schema, value)) ignored.push(`${inner} in ${key}`);
    } else if (isRemark(key) || !(hasConditions || couldMatter(key, [...known.keys()]))) ignored.push(key);
    else throw new Error(`${name} has no ${key}, only ${[...known.keys()].join(', ')}`);
  }
  check(request, parameters);
  return { parameters, warnings: ignored.map((key) => `${name} ignores ${key}`) };
}

const couldMatter = (key: string, known: readonly string[]): boolean =>
  MEANINGFUL.has(key) || SELECTING.test(key) || known.some((each) => isSimilar(key, each));

/** Joins the body, its `options` as in JavaScript, and the query. */
function collect(body: unknown, query: URLSearchParams, known: ReadonlyMap<string, Schema>): Parameters {
  checkType('the body', body, ['object']);
  const { options = {}, ...rest } = body as Parameters;
  checkType('options', options, ['object']);
  const all = new Map(Object.entries(rest));
  const ofQuery = [...query].map(([key, value]) => [key, queryValue(key, value, known.get(key))] as const);
  const textOf = (value: unknown): string => (typeof value === 'string' ? value : exactJson(value));
  for (const [key, value] of [...Object.entries(options as Parameters), ...ofQuery]) {
    if (all.has(key) && textOf(all.get(key)) !== textOf(value))
      throw new Error(`${key} is given twice, with different values`);
    all.set(key, value);
  }
  return Object.fromEntries(all);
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
function unknownInList(schema: Schema, list: unknown): ReadonlySet<string> {
  const properties = objectIn(schema);
  if (properties === undefined || !Array.isArray(list)) return new Set();
  return new Set(
    list.filter(isPlainObject).flatMap((each) => Object.keys(each).filter((key) => !Object.hasOwn(properties, key))),
  );
}
