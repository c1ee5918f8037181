/** Reads contents files, compares them with a cluster, and applies them. */
export type * from './api/index.ts';
export { applyFiles, loadContents, warnOfDifferences } from './on-demand.ts';
export { appendRecords, type RecordToAppend } from './access/appending.ts';
export { describeGroup, groupIdsOf, offsetsOfGroup } from './access/groups.ts';
export { hasRegistry, NO_REGISTRY, registryOf } from './access/registry-access.ts';
export { brokerBehind, inTime, settle, spreadMetadata } from './access/settling.ts';
export { helperClient, type Target } from './access/target.ts';
export { createTopics, ensureTopic, TOPIC_PROPERTIES } from './access/topics.ts';
export { checkContents, ContentsError, readAllContents } from './files/contents-input.ts';
export { contentsProperties } from './files/contents-document.ts';
export { usersOf } from './files/wanted.ts';
export { recordsOf } from './files/record-file.ts';
export {
  ANY,
  checkProperties,
  checkSpelling,
  checkType,
  checkValues,
  checkWholeNumber,
  isSimilar,
  type PropertyTypes,
} from './input/checks.ts';
export { check, JSON_TYPES } from './input/json-types.ts';
export { propertiesOf } from './input/properties.ts';
export { MAX_JSON_BYTES, readFile, readJson } from './input/saved-json.ts';
export { keepWarnings, warn, warnOfUnknown } from './input/warnings.ts';
export { fill } from './loading/fill.ts';
export { checkData, encodeRecords } from './records/producing.ts';
export {
  bytesOrNull,
  contentOf,
  headerEntries,
  isAsymmetric,
  isSummaryOf,
  isWithoutJson,
  kindOf,
  RECORD_PROPERTIES,
  schemaChoice,
  timestampOf,
  type HeaderEntry,
  type Side,
} from './records/record-input.ts';
export { schemaWarnings, unencodedParts } from './records/unencoded.ts';
