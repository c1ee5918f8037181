/**
 * Tags of objects and their properties. A path consists of the kinds of schemas and the names of properties on the way from the
 * root, such as `object.items.array.object.price`. Members of `allOf`, `anyOf` and `oneOf` are numbered in the order of
 * Confluent's JsonSchemaComparator.
 */
import { isJsonObject, type Json, type JsonObject } from '../../../schema-json/index.ts';
import { isProblem, type SchemaEntity, type SchemaProblem, type SchemaTag, type TagChanges } from '../schema-type.ts';
import { changedTags, jsonTags, withJsonTags } from '../tags.ts';
import type { Node } from './model.ts';

interface Place extends SchemaEntity {
  readonly json: JsonObject;
  /** Whether the tags are also listed for another path: a property and the object in it share the same JSON. */
  readonly isRepeated: boolean;
}

/** Builds the node of a subschema under `definitions` or `$defs`. */
type Build = (json: Json) => Node;

export const taggedEntities = (root: Node, build: Build): SchemaTag[] =>
  placesIn(root, undefined, '', false, build)
    .filter(({ isRepeated }) => !isRepeated)
    .map(({ path, type, json }) => ({ path, type, tags: jsonTags(json) }))
    .filter(({ tags }) => tags.length > 0);

export function withEntityTags(
  json: Json,
  root: Node,
  build: Build,
  changes: TagChanges,
): { readonly json: Json } | SchemaProblem {
  const places = new Map(
    placesIn(root, undefined, '', false, build).map((place) => [`${place.type} ${place.path}`, place.json]),
  );
  const changed = changedTags(changes, ({ type, path }) => places.get(`${type} ${path}`), jsonTags);
  return isProblem(changed) ? changed : { json: withJsonTags(json, changed) };
}

/**
 * @param outer the JSON that contains the node, if the node is one of several groups of keywords
 * @param scope the path to the node, with a dot at its end
 */
function placesIn(
  node: Node,
  outer: JsonObject | undefined,
  scope: string,
  isProperty: boolean,
  build: Build,
): Place[] {
  const source = node.source ?? outer;
  const inner = (child: Node, path: string): Place[] => placesIn(child, undefined, `${scope}${path}.`, false, build);
  switch (node.kind) {
    case 'combined':
      return [...node.schemas]
        .sort(compareNodes)
        .flatMap((member, index) =>
          placesIn(member, source, `${scope}${node.criterion.toLowerCase()}.${index}.`, false, build),
        );
    case 'array':
      return node.all === undefined ? [] : inner(node.all, 'array');
    case 'not':
      return inner(node.schema, 'not');
    case 'condition':
      return node.branches.flatMap(([name, branch]) => inner(branch, `conditional.${name}`));
    case 'object': {
      const path = `${scope}object`;
      const properties = [...node.properties].flatMap(([name, property]): Place[] => [
        ...(property.source === undefined
          ? []
          : [{ path: `${path}.${name}`, type: 'sr_field' as const, json: property.source, isRepeated: false }]),
        ...placesIn(property, undefined, `${path}.${name}.`, true, build),
      ]);
      const definitions = ['definitions', '$defs'].flatMap((key) => {
        const found = source?.get(key);
        const named = isJsonObject(found) ? [...found] : [];
        return named.flatMap(([name, json]) => inner(build(json), `object.${key}.${name}`));
      });
      const own: Place[] = source ? [{ path, type: 'sr_record', json: source, isRepeated: isProperty }] : [];
      return [...own, ...properties, ...definitions];
    }
    default:
      return [];
  }
}

const KINDS: readonly Node['kind'][] = [
  ...(['array', 'boolean', 'combined', 'condition', 'const', 'any', 'enum', 'none', 'not', 'null', 'number'] as const),
  ...(['object', 'reference', 'string'] as const),
];

const compareNodes = (a: Node, b: Node): number =>
  KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind) ||
  compareTexts(a.title, b.title) ||
  compareTexts(a.description, b.description);

const compareTexts = (a = '', b = ''): number => (a < b ? -1 : a > b ? 1 : 0);
