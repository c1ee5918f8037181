/** Reads and checks what users give as JSON or as JavaScript values. */
export { jsonSchemaOf } from './json-schema.ts';
export { check, mistakesIn, type Mistake, type Path } from './mistakes.ts';
export * from './schema.ts';
export { propertiesOf } from './properties.ts';
export { MAX_JSON_BYTES, readFile, readJson, repeatedProperty } from './saved-json.ts';
export { keepWarnings, warn, warnOfUnknown } from './warnings.ts';
