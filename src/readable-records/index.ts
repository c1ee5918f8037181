/** Records for people: files of them, their JSON form, filters, and the search for the newest. */
export { checkText, jsonIn, readJsonRecord, type JsonRecord, type PartSchema } from './json-record.ts';
export { isBlank, JsonSplitter, type Item } from './json-splitter.ts';
export { findLast, lastRecords, MAX_LAST, nextWindow, sizeOf, type RecordSource } from './last-records.ts';
export { cleanText, ENCODINGS, LF, Parts, readLines, type Encoding } from './lines.ts';
export { jsonOf } from './record-json.ts';
export { isDecodeError, schemaChoice, Schemas } from './schemas.ts';
export { contentOf, selection, type Filters, type Select, type ShownRecord } from './selection.ts';
