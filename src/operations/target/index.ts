/** Works on a running broker or cluster with all rights: creates topics, appends records, and describes groups. */
export { appendRecords, type RecordToAppend } from './appending.ts';
export { describeGroup, groupIdsOf, offsetsOfGroup } from './groups.ts';
export { checkData, encodeRecords } from './producing.ts';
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
} from './record-input.ts';
export { hasRegistry, NO_REGISTRY, registryOf } from './registry-access.ts';
export { brokerBehind, inTime, settle, spreadMetadata } from './settling.ts';
export { helperClient, type ClusterAccess } from './target.ts';
export { refuseUnencoded, unencodedParts } from './unencoded.ts';
export { createMissingTopics, createTopics, ensureTopic, TOPIC_PROPERTIES } from './topics.ts';
export { decodedProperties, recordBytes, recordProperties, recordSchema } from './record-schema.ts';
