/** Builds the nodes of a schema from its JSON. */
import {
  isJsonArray,
  isJsonObject,
  JsonNumber,
  printJson,
  sortedJson,
  stringAt,
  type Document,
  type Draft,
  type Json,
  type JsonObject,
  type ReferencedSchema,
} from '../../../schema-json/index.ts';
import {
  resolved,
  type ArrayNode,
  type Node,
  type NumberNode,
  type ObjectNode,
  type Resolved,
  type StringNode,
} from './model.ts';
import { nameMatcher } from './patterns.ts';

const NUMBER_KEYS = ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'multipleOf'];
const STRING_KEYS = ['minLength', 'maxLength', 'pattern', 'format'];
const CONDITION_KEYS = ['if', 'then', 'else'] as const;
const OBJECT_KEYS = [
  ...['properties', 'required', 'minProperties', 'maxProperties', 'dependencies', 'patternProperties'],
  ...['additionalProperties', 'propertyNames', 'dependentRequired', 'dependentSchemas', 'unevaluatedProperties'],
];
const ARRAY_KEYS = [
  ...['items', 'additionalItems', 'minItems', 'maxItems', 'uniqueItems', 'contains'],
  ...['prefixItems', 'minContains', 'maxContains', 'unevaluatedItems'],
];
const CRITERIA = ['allOf', 'anyOf', 'oneOf'] as const;

/** Builds the nodes of a schema and of all documents that it refers to. */
export class NodeBuilder {
  readonly #draft: Draft;
  /** Nodes by their JSON: several references to a subschema lead to the same node. */
  readonly #built = new Map<Json, Resolved>();

  constructor(draft: Draft) {
    this.#draft = draft;
  }

  build(json: Json, document: Document): Node {
    const reference = isJsonObject(json) ? stringAt(json, '$ref') : undefined;
    if (!isJsonObject(json) || reference === undefined) return this.#resolved(json, document);
    let target: Resolved | undefined;
    return {
      kind: 'reference',
      ...this.#common(json),
      target: () => (target ??= this.#target(document.find(reference, json))),
    };
  }

  #target(place: ReferencedSchema): Resolved {
    return this.#built.get(place.json) ?? resolved(this.build(place.json, place.document));
  }

  #resolved(json: Json, document: Document): Resolved {
    const known = this.#built.get(json);
    if (known !== undefined && typeof json === 'object') return known;
    const node = this.#make(json, document);
    if (typeof json === 'object') this.#built.set(json, node);
    return node;
  }

  #make(json: Json, document: Document): Resolved {
    if (json === false) return { kind: 'none' };
    if (!isJsonObject(json)) return { kind: 'any' };
    const groups = this.#groups(json, document);
    const common = this.#common(json);
    const [only] = groups;
    if (only === undefined) return { kind: 'any', ...common };
    if (groups.length === 1) return { ...only, ...common };
    return { kind: 'combined', criterion: 'allOf', schemas: groups, distinct: byKind(groups), ...common };
  }

  #common(json: JsonObject): object {
    return {
      id: stringAt(json, this.#draft === '4' ? 'id' : '$id'),
      title: stringAt(json, 'title'),
      description: stringAt(json, 'description'),
      default: json.get('default'),
      connectType: json.get('connect.type'),
      source: json,
    };
  }

  /** One node for each group of keywords. */
  #groups(json: JsonObject, document: Document): Resolved[] {
    const groups: Resolved[] = [];
    const child = (key: string): Node | undefined =>
      json.has(key) ? this.build(json.get(key) ?? null, document) : undefined;
    const has = (keys: readonly string[]): boolean => keys.some((key) => json.has(key));
    const values = json.get('enum');
    if (isJsonArray(values)) groups.push({ kind: 'enum', values: new Set(values.map(canonical)) });
    for (const criterion of CRITERIA) {
      const schemas = json.get(criterion);
      if (!isJsonArray(schemas)) continue;
      const members = schemas.map((each) => this.build(each, document));
      const distinct = new Map<string, Node>();
      schemas.forEach((each, index) => {
        const text = canonical(each);
        if (!distinct.has(text)) distinct.set(text, members[index] as Node);
      });
      groups.push({ kind: 'combined', criterion, schemas: members, distinct });
    }
    const not = child('not');
    if (not !== undefined) groups.push({ kind: 'not', schema: not });
    if (this.#draft !== '4' && json.has('const'))
      groups.push({ kind: 'const', value: canonical(json.get('const') ?? null) });
    const type = json.get('type');
    const types = isJsonArray(type) ? type.map(String) : typeof type === 'string' ? [type] : [];
    const typed = types.map((each) => this.#ofType(each, json, document));
    if (isJsonArray(type))
      groups.push({ kind: 'combined', criterion: 'anyOf', schemas: typed, distinct: byKind(typed) });
    else groups.push(...typed);
    // Keywords of types that `type` does not name form groups too, as in everit-json-schema.
    const isNumeric = types.includes('number') || types.includes('integer');
    if (has(ARRAY_KEYS) && !types.includes('array')) groups.push(this.#array(json, document));
    if (has(OBJECT_KEYS) && !types.includes('object')) groups.push(this.#object(json, document));
    if (has(NUMBER_KEYS) && !isNumeric) groups.push(this.#number(json, false));
    if (has(STRING_KEYS) && !types.includes('string')) groups.push(this.#string(json));
    if (!['4', '6'].includes(this.#draft) && has(CONDITION_KEYS))
      groups.push({
        kind: 'condition',
        branches: CONDITION_KEYS.flatMap((key) => {
          const branch = child(key);
          return branch === undefined ? [] : [[key, branch] as const];
        }),
      });
    return groups;
  }

  #ofType(type: string, json: JsonObject, document: Document): Resolved {
    switch (type) {
      case 'string':
        return this.#string(json);
      case 'integer':
      case 'number':
        return this.#number(json, type === 'integer');
      case 'array':
        return this.#array(json, document);
      case 'object':
        return this.#object(json, document);
      default:
        return { kind: type === 'null' ? 'null' : 'boolean' };
    }
  }

  #string(json: JsonObject): StringNode {
    const pattern = json.get('pattern');
    return {
      kind: 'string',
      maxLength: numberAt(json, 'maxLength'),
      minLength: numberAt(json, 'minLength'),
      pattern: typeof pattern === 'string' ? pattern : undefined,
    };
  }

  /** In draft 4, `exclusiveMaximum` is a boolean that applies to `maximum`. */
  #number(json: JsonObject, isInteger: boolean): NumberNode {
    const [maximum, minimum] = [numberAt(json, 'maximum'), numberAt(json, 'minimum')];
    return {
      kind: 'number',
      isInteger,
      maximum,
      minimum,
      exclusiveMaximum: json.get('exclusiveMaximum') === true ? maximum : numberAt(json, 'exclusiveMaximum'),
      exclusiveMinimum: json.get('exclusiveMinimum') === true ? minimum : numberAt(json, 'exclusiveMinimum'),
      multipleOf: numberAt(json, 'multipleOf'),
    };
  }

  #object(json: JsonObject, document: Document): ObjectNode {
    const schemasAt = (key: string): [string, Node][] =>
      entriesAt(json, key).map(([name, schema]) => [name, this.build(schema, document)]);
    const dependencies = entriesAt(json, 'dependencies');
    const lists = [...dependencies, ...entriesAt(json, 'dependentRequired')].flatMap(([name, list]) =>
      isJsonArray(list) && list.length > 0 ? [[name, new Set(list.map(String))] as const] : [],
    );
    const schemas = [
      ...dependencies.filter(([, value]) => !isJsonArray(value)),
      ...entriesAt(json, 'dependentSchemas'),
    ];
    const required = json.get('required');
    return {
      kind: 'object',
      properties: new Map(schemasAt('properties')),
      required: new Set(isJsonArray(required) ? required.map(String) : []),
      patterns: schemasAt('patternProperties').map(([pattern, schema]) => [nameMatcher(pattern), schema]),
      additional: this.#additional(json, 'additionalProperties', document),
      unevaluated: json.has('unevaluatedProperties')
        ? this.build(json.get('unevaluatedProperties') ?? null, document)
        : undefined,
      requiredBy: new Map(lists),
      schemasBy: new Map(schemas.map(([name, schema]) => [name, this.build(schema, document)])),
      maxProperties: numberAt(json, 'maxProperties'),
      minProperties: numberAt(json, 'minProperties'),
    };
  }

  /** `prefixItems` and `items` of draft 2020-12 have the meaning of `items` and `additionalItems` in earlier drafts. */
  #array(json: JsonObject, document: Document): ArrayNode {
    const items = json.get('items');
    const prefix = json.get('prefixItems');
    const list = isJsonArray(prefix) ? prefix : isJsonArray(items) ? items : undefined;
    const all = list === undefined && items !== undefined ? this.build(items, document) : undefined;
    return {
      kind: 'array',
      all,
      items: (list ?? []).map((item) => this.build(item, document)),
      additional: this.#additional(json, isJsonArray(prefix) ? 'items' : 'additionalItems', document),
      unevaluated: json.has('unevaluatedItems')
        ? this.build(json.get('unevaluatedItems') ?? null, document)
        : undefined,
      isUnique: json.get('uniqueItems') === true,
      maxItems: numberAt(json, 'maxItems'),
      minItems: numberAt(json, 'minItems'),
      maxContains: numberAt(json, 'maxContains'),
      minContains: numberAt(json, 'minContains'),
    };
  }

  #additional(json: JsonObject, key: string, document: Document): Node | false | undefined {
    const value = json.get(key);
    if (value === undefined || value === true) return undefined;
    return value === false ? false : this.build(value, document);
  }
}

const byKind = (nodes: readonly Resolved[]): ReadonlyMap<string, Node> =>
  new Map(nodes.map((node, index) => [`${node.kind} ${index}`, node]));

function numberAt(json: JsonObject, key: string): number | undefined {
  const value = json.get(key);
  return value instanceof JsonNumber ? value.value : undefined;
}

function entriesAt(json: JsonObject, key: string): [string, Json][] {
  const value = json.get(key);
  return isJsonObject(value) ? [...value] : [];
}

/** The same text for equal values, whatever the order of keys and the format of numbers. */
function canonical(json: Json): string {
  return printJson(sortedJson(json), ({ value }) => String(value));
}
