import {
  isJsonArray,
  isJsonObject,
  parseJson,
  printJson,
  stringAt,
  type Json,
  type JsonObject,
} from '../../../schema-json/index.ts';
import { isProblem, type SchemaEntity, type SchemaProblem, type SchemaTag, type TagChanges } from '../schema-type.ts';
import { changedTags, jsonTags, withJsonTags } from '../tags.ts';
import { nameOf, resolve, type Attributes, type AvroType } from './avro-type.ts';

/** The tags of all records and fields, including those of referenced schemas. */
export function avroTags(type: AvroType, seen = new Set<string>()): SchemaTag[] {
  const resolved = resolve(type);
  if (resolved.kind === 'union') return resolved.branches.flatMap((branch) => avroTags(branch, seen));
  if (resolved.kind === 'array') return avroTags(resolved.items, seen);
  if (resolved.kind === 'map') return avroTags(resolved.values, seen);
  if (resolved.kind !== 'record' || seen.has(resolved.name.full)) return [];
  const { full } = resolved.name;
  seen.add(full);
  return [
    ...tagged({ path: full, type: 'sr_record' }, resolved.attributes),
    ...resolved.fields.flatMap((field) => [
      ...tagged({ path: `${full}.${field.name}`, type: 'sr_field' }, field.attributes),
      ...avroTags(field.type, seen),
    ]),
  ];
}

function tagged(entity: SchemaEntity, attributes: Attributes): SchemaTag[] {
  const tags = jsonTags(attributes);
  return tags.length === 0 ? [] : [{ ...entity, tags }];
}

/** @param text the stored text, in which each record is defined where it occurs first */
export function withAvroTags(text: string, changes: TagChanges): string | SchemaProblem {
  const json = parseJson(text);
  const places = new Map(placesIn(json, undefined));
  const changed = changedTags(changes, ({ type, path }) => places.get(`${type} ${path}`), jsonTags);
  return isProblem(changed) ? changed : printJson(withJsonTags(json, changed));
}

/** Records and fields by type and path; the path may leave out the namespace. */
function placesIn(json: Json, outer: string | undefined): (readonly [place: string, object: JsonObject])[] {
  if (isJsonArray(json)) return json.flatMap((branch) => placesIn(branch, outer));
  if (!isJsonObject(json)) return [];
  const inner = json.get('items') ?? json.get('values');
  if (inner !== undefined) return placesIn(inner, outer);
  const fields = json.get('fields');
  if (!isJsonArray(fields)) return [];
  const { simple, namespace, full } = nameOf(stringAt(json, 'name') ?? '', stringAt(json, 'namespace') ?? outer);
  // Later entries replace earlier ones, so the outermost record of a name must come last.
  return [
    ...fields.filter(isJsonObject).flatMap((field) => placesIn(field.get('type') ?? null, namespace)),
    ...[simple, full].flatMap((name) => [
      [`sr_record ${name}`, json] as const,
      ...fields.filter(isJsonObject).map((field) => [`sr_field ${name}.${stringAt(field, 'name')}`, field] as const),
    ]),
  ];
}
