/** Checks the regular expressions and URIs in a schema, which meta-schemas do not check. */
import { isJsonArray, isJsonObject, type Draft, type Json, type JsonObject } from '../../../schema-json/index.ts';
import { isPattern } from './patterns.ts';

const URI = /^(?:(?![^/?#]*:)|[a-z][a-z\d+.-]*:[^#])(?:[^\s"<>\\^`{|}%]|%[\da-f]{2})*$/i;
/** Keywords whose values are data, not schemas. */
const DATA = new Set(['enum', 'const', 'default', 'example', 'examples']);

export function valueProblem(schema: Json, draft: Draft): string | undefined {
  const idKey = draft === '4' ? 'id' : '$id';
  for (const json of objectsIn(schema)) {
    const [pattern, properties] = [json.get('pattern'), json.get('patternProperties')];
    for (const text of [pattern, ...(isJsonObject(properties) ? properties.keys() : [])])
      if (typeof text === 'string' && !isPattern(text)) return `#: ${text} is not a regular expression`;
    for (const text of [json.get(idKey), json.get('$ref')])
      if (typeof text === 'string' && !URI.test(text)) return `#: ${text} is not a URI`;
  }
  return undefined;
}

/** All objects in the JSON that can be schemas. */
export function* objectsIn(json: Json): Generator<JsonObject> {
  if (isJsonArray(json)) for (const element of json) yield* objectsIn(element);
  if (!isJsonObject(json)) return;
  yield json;
  for (const [key, value] of json) if (!DATA.has(key)) yield* objectsIn(value);
}
