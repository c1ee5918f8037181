/** Records for people: files of them, their JSON form, filters, and the search for the newest. */
export { csvOf, parseColumns, type Column } from './columns.ts';
export { expiryCheck, expiryCheckOf, type ExpiryCheck } from './expiry.ts';
export { parseFilter } from './filter/filter.ts';
export { KEY_HASHES, partitionsOfKeys, type KeyHash } from './filter/key-partitions.ts';
export { sieveOf } from './filter/sieve.ts';
export { MAX_FURTHER_READS } from './further-reads.ts';
export { IdCheck } from './id-check.ts';
export {
  OutdatedBytesError,
  checkText,
  jsonIn,
  readJsonRecord,
  type JsonRecord,
  type PartSchema,
} from './json-record.ts';
export { isBlank, JsonSplitter, type Item } from './json-splitter.ts';
export { findLast, lastRecords, MAX_LAST, nextWindow, sizeOf, type RecordSource } from './last-records.ts';
export {
  chunksOf,
  cleanText,
  ENCODINGS,
  InputError,
  LF,
  LineCursor,
  Parts,
  readBlocks,
  readLines,
  type Encoding,
} from './lines.ts';
export { needsSchema } from './needs-schema.ts';
export { formOf, itemsOfFile, strayFieldsOf, type FileItem } from './record-file.ts';
export { jsonOf } from './record-json.ts';
export { isDecodeError, schemaChoice, Schemas } from './schemas.ts';
export { selection, undecidedNote, UNREAD_FIELDS, type FileDecoders, type Filters, type Select } from './selection.ts';
export { knownStateOf, statesOf, type TopicState } from './state-topics.ts';
export { contentOf, hexOf, integerIn, type ShownRecord } from './shown-record.ts';
export { FilterError } from './filter/field-path.ts';
