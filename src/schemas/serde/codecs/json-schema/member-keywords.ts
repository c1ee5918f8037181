/** The keywords for the members of arrays and objects. */
import { isJsonArray, isJsonObject, JsonNumber, type Json } from '../../../schema-json/index.ts';
import type { Fields } from '../objects.ts';
import { allOf, PASS, type Check, type Failure, type Scope } from './check.ts';
import { identityOf, isObject, sizeCheck, type Keywords } from './scalar-keywords.ts';
import type { SearchFor } from './searches.ts';

/** The check of a subschema. */
export type CheckOf = (schema: Json | undefined) => Check;

const entriesOf = (json: Json | undefined): (readonly [string, Json])[] => (isJsonObject(json) ? [...json] : []);

function inMember(
  check: Check,
  member: string | number,
  value: unknown,
  scope: Scope | undefined,
): Failure | undefined {
  const inner = check(value, scope, undefined);
  return inner && { member, inner };
}

/** `prefixItems` and `items` of draft 2020-12 have the meaning of `items` and `additionalItems` in earlier drafts. */
function itemsCheck(keywords: Keywords, checkOf: CheckOf): Check<readonly unknown[]> | undefined {
  const items = keywords('items');
  const prefix = isJsonArray(items) ? items : keywords('prefixItems');
  const rest = isJsonArray(items) ? keywords('additionalItems') : items;
  if (prefix === undefined && rest === undefined) return undefined;
  const first = isJsonArray(prefix) ? prefix.map(checkOf) : [];
  const other = rest === undefined ? undefined : checkOf(rest);
  return (array, scope, evaluated) => {
    for (let at = 0; at < array.length; at++) {
      const check = first[at] ?? other;
      if (check === undefined) break;
      const failure = inMember(check, at, array[at], scope);
      if (failure !== undefined) return failure;
      evaluated?.add(at);
    }
    return undefined;
  };
}

function containsCheck(keywords: Keywords, checkOf: CheckOf): Check<readonly unknown[]> | undefined {
  if (keywords('contains') === undefined) return undefined;
  const check = checkOf(keywords('contains'));
  const [min = 1, max = Infinity] = ['minContains', 'maxContains']
    .map(keywords)
    .map((each) => (each instanceof JsonNumber ? each.value : undefined));
  const message = `must contain at least ${min}${max === Infinity ? '' : ` and no more than ${max}`} valid item(s)`;
  return (array, scope, evaluated) => {
    const found = [...array.keys()].filter((at) => check(array[at], scope, undefined) === undefined);
    for (const at of found) evaluated?.add(at);
    return found.length >= min && found.length <= max ? undefined : { message };
  };
}

function duplicateIn(array: readonly unknown[]): Failure | undefined {
  const seen = new Map<string, number>();
  for (const [at, item] of array.entries()) {
    const identity = identityOf(item);
    if (seen.has(identity))
      return { message: `must NOT have duplicate items (items ## ${seen.get(identity)} and ${at} are identical)` };
    seen.set(identity, at);
  }
  return undefined;
}

export const arrayCheck = (keywords: Keywords, checkOf: CheckOf): Check<readonly unknown[]> =>
  allOf([
    sizeCheck<readonly unknown[]>(keywords, 'Items', 'items', ({ length }) => length),
    itemsCheck(keywords, checkOf),
    containsCheck(keywords, checkOf),
    keywords('uniqueItems') === true ? duplicateIn : undefined,
  ]);

function requiredCheck(given: Json | undefined, condition = ''): Check<Fields> {
  if (!isJsonArray(given)) return PASS;
  const names = given.filter((name) => typeof name === 'string');
  return (object) => {
    for (const name of names)
      if (!Object.hasOwn(object, name)) return { message: `must have required property '${name}'${condition}` };
    return undefined;
  };
}

function propertiesCheck(keywords: Keywords, checkOf: CheckOf, searchFor: SearchFor): Check<Fields> | undefined {
  const named = new Map(entriesOf(keywords('properties')).map(([name, schema]) => [name, checkOf(schema)]));
  const patterns = entriesOf(keywords('patternProperties')).map(([pattern, schema]) => ({
    isIn: searchFor(pattern),
    check: checkOf(schema),
  }));
  const additional = keywords('additionalProperties');
  if (named.size === 0 && patterns.length === 0 && additional === undefined) return undefined;
  const other = additional === undefined ? undefined : checkOf(additional);
  return (object, scope, evaluated) => {
    for (const name of Object.keys(object)) {
      let check = named.get(name);
      for (const each of patterns) if (each.isIn(name)) check = allOf([check, each.check]);
      if (check === undefined && additional === false)
        return { message: `must NOT have additional properties ${name}` };
      check ??= other;
      if (check === undefined) continue;
      const failure = inMember(check, name, object[name], scope);
      if (failure !== undefined) return failure;
      evaluated?.add(name);
    }
    return undefined;
  };
}

function namesCheck(check: Check): Check<Fields> | undefined {
  if (check === PASS) return undefined;
  return (object, scope) => {
    const name = Object.keys(object).find((each) => check(each, scope, undefined) !== undefined);
    return name === undefined ? undefined : { message: `has the invalid property name ${name}` };
  };
}

export function objectCheck(keywords: Keywords, checkOf: CheckOf, searchFor: SearchFor): Check<Fields> {
  const dependents = ['dependencies', 'dependentRequired', 'dependentSchemas']
    .flatMap((keyword) => entriesOf(keywords(keyword)))
    .map(([name, needed]): Check<Fields> => {
      const check = isJsonArray(needed) ? requiredCheck(needed, ` when '${name}' is present`) : checkOf(needed);
      return (object, ...rest) => (Object.hasOwn(object, name) ? check(object, ...rest) : undefined);
    });
  return allOf([
    sizeCheck<Fields>(keywords, 'Properties', 'properties', (object) => Object.keys(object).length),
    requiredCheck(keywords('required')),
    namesCheck(checkOf(keywords('propertyNames'))),
    propertiesCheck(keywords, checkOf, searchFor),
    ...dependents,
  ]);
}

/** Adds `unevaluatedItems` and `unevaluatedProperties` to the check of all other keywords. */
export function withUnevaluated(others: Check, keywords: Keywords, checkOf: CheckOf): Check {
  const [items, properties] = ['unevaluatedItems', 'unevaluatedProperties']
    .map(keywords)
    .map((schema) => (schema === undefined ? undefined : checkOf(schema)));
  if (items === undefined && properties === undefined) return others;
  return (value, scope, evaluated) => {
    const check = Array.isArray(value) ? items : isObject(value) ? properties : undefined;
    if (check === undefined) return others(value, scope, evaluated);
    const own = new Set<string | number>();
    let failure = others(value, scope, own);
    for (const [member, each] of Array.isArray(value) ? value.entries() : Object.entries(value as Fields)) {
      if (!own.has(member)) failure ??= inMember(check, member, each, scope);
      evaluated?.add(member);
    }
    return failure;
  };
}
