/** The JSON of schemas, as the registry and the check of records both read it. */
export { UnresolvedReferenceError, Document, type ReferencedSchema, type Resource } from './document.ts';
export { draftOf, type Draft } from './draft.ts';
export {
  JsonSyntaxError,
  isJsonArray,
  isJsonObject,
  JsonNumber,
  parseJson,
  printDecimal,
  printJson,
  sortedJson,
  stringAt,
  type Json,
  type JsonObject,
} from './json-text.ts';
