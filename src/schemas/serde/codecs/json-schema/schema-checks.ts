/**
 * Builds the check of a JSON Schema of the drafts 4 to 2020-12. A subschema is read when a value first reaches it, so the size of a
 * schema costs little. A time limit may interrupt a check anywhere, because only complete parts are kept. A check throws if a
 * reference has no target, or a pattern cannot be read.
 */
import {
  draftOf,
  isJsonArray,
  isJsonObject,
  type Document,
  type Draft,
  type Json,
  type JsonObject,
} from '../../../schema-json/index.ts';
import { allOf, PASS, requiring, tentatively, type Check, type Failure, type Scope } from './check.ts';
import { arrayCheck, objectCheck, withUnevaluated, type CheckOf } from './member-keywords.ts';
import { Results } from './results.ts';
import { isNumber, isObject, numberCheck, textCheck, valueCheck, type Keywords } from './scalar-keywords.ts';
import type { SearchFor } from './searches.ts';

const SINCE_2020 = ['prefixItems', '$dynamicRef'];
const SINCE_2019 = [
  ...['dependentRequired', 'dependentSchemas', 'minContains', 'maxContains'],
  ...['unevaluatedItems', 'unevaluatedProperties', '$recursiveRef', ...SINCE_2020],
];
const UNKNOWN_KEYWORDS: Readonly<Record<Draft, readonly string[]>> = {
  '4': ['const', 'contains', 'propertyNames', 'if', ...SINCE_2019],
  '6': ['if', ...SINCE_2019],
  '7': SINCE_2019,
  '2019-09': SINCE_2020,
  '2020-12': ['$recursiveRef'],
};

const REFUSE = requiring('is not allowed', () => false);

/** Up to draft 7 the specification ignores the keywords beside `$ref`, and those of later drafts. ajv applies them. */
type Reading = 'specification' | 'ajv';

export class SchemaChecks {
  /** For referenced documents that name no draft. */
  readonly #draft: Draft;
  readonly #reading: Reading;
  readonly #searchFor: SearchFor;
  readonly #checks = new Map<JsonObject, Check>();
  readonly #results = new Results();

  constructor(draft: Draft, reading: Reading, searchFor: SearchFor) {
    this.#draft = draft;
    this.#reading = reading;
    this.#searchFor = searchFor;
  }

  /** Checks a whole value. */
  failureOf(value: unknown, document: Document): Failure | undefined {
    return this.#results.during(() => this.#of(document.root, document)(value, undefined, undefined));
  }

  #of(json: Json | undefined, document: Document): Check {
    if (!isJsonObject(json)) return json === false ? REFUSE : PASS;
    let check = this.#checks.get(json);
    if (check === undefined) {
      let built: Check | undefined;
      check = (value, scope, evaluated) => (built ??= this.#build(json, document))(value, scope, evaluated);
      this.#checks.set(json, check);
    }
    return check;
  }

  #build(json: JsonObject, document: Document): Check {
    const draft = draftOf(document.root, this.#draft);
    const isOld = draft !== '2019-09' && draft !== '2020-12';
    const unknown = UNKNOWN_KEYWORDS[isOld && this.#reading === 'ajv' ? '7' : draft];
    const keywords: Keywords = (name) => (json.has(name) && unknown.includes(name) ? undefined : json.get(name));
    const checkOf: CheckOf = (schema) => this.#of(schema, document);
    const references = ['$ref', '$recursiveRef', '$dynamicRef'].map((keyword) => {
      const reference = keywords(keyword);
      return typeof reference === 'string' ? this.#reference(keyword, reference, json, document) : undefined;
    });
    if (isOld && this.#reading === 'specification' && references[0] !== undefined) return references[0];
    const applied = allOf([
      valueCheck(keywords),
      ...references,
      kindCheck(keywords, checkOf, this.#searchFor, this.#draft),
      logicCheck(keywords, checkOf),
    ]);
    // OpenAPI's generators write `nullable` beside `allOf` or `$ref` for an optional object.
    const allowsNull = this.#reading === 'ajv' && json.get('nullable') === true && !json.has('type');
    const others: Check = allowsNull
      ? (value, ...rest) => (value === null ? undefined : applied(value, ...rest))
      : applied;
    if (isOld) return others;
    const check = withUnevaluated(others, keywords, checkOf);
    const resource = document.resourceOf(json);
    // Only the outermost entry of a resource counts, so a recursion stays in the same scope.
    const isIn = (scope: Scope | undefined): boolean =>
      scope !== undefined && (scope.resource === resource || isIn(scope.outer));
    return (value, outer, evaluated) => check(value, isIn(outer) ? outer : { resource, document, outer }, evaluated);
  }

  #reference(keyword: string, reference: string, holder: JsonObject, document: Document): Check {
    const target = document.find(reference, holder);
    const check = this.#results.remembering(this.#of(target.json, target.document));
    const name = reference.split('#')[1] ?? '';
    const isAnchor = (json: Json | undefined): boolean =>
      isJsonObject(json) &&
      (keyword === '$dynamicRef' ? json.get('$dynamicAnchor') === name : json.get('$recursiveAnchor') === true);
    if (keyword === '$ref' || !isAnchor(target.json)) return check;
    // The outermost resource with such an anchor replaces the target.
    return (value, scope, evaluated) => {
      let chosen = check;
      for (let at: Scope | undefined = scope; at !== undefined; at = at.outer) {
        const json = name === '' ? at.resource.json : at.resource.anchors.get(name);
        if (isAnchor(json)) chosen = this.#results.remembering(this.#of(json, at.document));
      }
      return chosen(value, scope, evaluated);
    };
  }
}

/** The keywords that apply to one kind of value. */
function kindCheck(keywords: Keywords, checkOf: CheckOf, searchFor: SearchFor, draft: Draft): Check | undefined {
  const text = textCheck(keywords, searchFor, draft);
  const number = numberCheck(keywords);
  const array = arrayCheck(keywords, checkOf);
  const object = objectCheck(keywords, checkOf, searchFor);
  if ([text, number, array, object].every((check) => check === PASS)) return undefined;
  return (value, scope, evaluated) => {
    if (typeof value === 'string') return text(value, scope, evaluated);
    if (Array.isArray(value)) return array(value, scope, evaluated);
    if (isNumber(value)) return number(value, scope, evaluated);
    return isObject(value) ? object(value, scope, evaluated) : undefined;
  };
}

function choiceCheck(keyword: 'anyOf' | 'oneOf', branches: readonly Check[]): Check {
  const message = keyword === 'anyOf' ? 'must match a schema in anyOf' : 'must match exactly one schema in oneOf';
  return (value, scope, evaluated) => {
    const causes: Failure[] = [];
    for (const branch of branches) {
      const failure = tentatively(branch, value, scope, evaluated);
      if (failure !== undefined) causes.push(failure);
      else if (keyword === 'anyOf' && evaluated === undefined) return undefined;
    }
    const matches = branches.length - causes.length;
    if (matches === 0) return { message, causes };
    return matches === 1 || keyword === 'anyOf' ? undefined : { message };
  };
}

/** The keywords that apply subschemas to the value itself. */
function logicCheck(keywords: Keywords, checkOf: CheckOf): Check {
  const listOf = (keyword: string): Check[] => {
    const schemas = keywords(keyword);
    return isJsonArray(schemas) ? schemas.map(checkOf) : [];
  };
  const checks = listOf('allOf');
  for (const keyword of ['anyOf', 'oneOf'] as const)
    if (listOf(keyword).length > 0) checks.push(choiceCheck(keyword, listOf(keyword)));
  if (keywords('not') !== undefined) {
    const check = checkOf(keywords('not'));
    checks.push((value, scope) => (check(value, scope, undefined) ? undefined : { message: 'must NOT be valid' }));
  }
  if (keywords('if') !== undefined) {
    const [condition = PASS, then = PASS, otherwise = PASS] = ['if', 'then', 'else'].map(keywords).map(checkOf);
    checks.push((...run) => (tentatively(condition, ...run) === undefined ? then : otherwise)(...run));
  }
  return allOf(checks);
}
