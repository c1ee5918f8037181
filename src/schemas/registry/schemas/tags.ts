/** Tags of records and fields, such as `PII`. Rules and data catalogs select data by tags, which are part of a schema's text. */
import { isJsonArray, isJsonObject, type Json, type JsonObject } from '../../schema-json/index.ts';
import type { SchemaEntity, SchemaProblem, TagChanges } from './schema-type.ts';

/** The attribute with the tags in Avro and JSON schemas. */
const TAGS = 'confluent:tags';

/**
 * The new tags of each changed record or field.
 * @param find returns the record or field in the schema; undefined if there is none
 */
export function changedTags<T extends object>(
  { added, removed }: TagChanges,
  find: (entity: SchemaEntity) => T | undefined,
  tagsOf: (place: T) => readonly string[],
): ReadonlyMap<T, readonly string[]> | SchemaProblem {
  const changed = new Map<T, readonly string[]>();
  const changes = [...added.map((tag) => ({ tag, isAdded: true })), ...removed.map((tag) => ({ tag, isAdded: false }))];
  for (const { tag, isAdded } of changes) {
    const place = find(tag);
    if (place === undefined) return { problem: `No matching path '${tag.path}' found in the schema` };
    const before = changed.get(place) ?? tagsOf(place);
    changed.set(
      place,
      isAdded ? [...new Set([...before, ...tag.tags])] : before.filter((each) => !tag.tags.includes(each)),
    );
  }
  return changed;
}

export function jsonTags(json: JsonObject): readonly string[] {
  const tags = json.get(TAGS);
  return isJsonArray(tags) ? tags.map(String) : [];
}

/** A copy in which the objects in `changed` have other tags. */
export function withJsonTags(json: Json, changed: ReadonlyMap<JsonObject, readonly string[]>): Json {
  if (isJsonArray(json)) return json.map((element) => withJsonTags(element, changed));
  if (!isJsonObject(json)) return json;
  const copy = new Map([...json].map(([key, value]) => [key, withJsonTags(value, changed)]));
  const tags = changed.get(json);
  if (tags?.length === 0) copy.delete(TAGS);
  else if (tags !== undefined) copy.set(TAGS, tags);
  return copy;
}
