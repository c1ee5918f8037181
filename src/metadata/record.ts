import {
  encodeMetadataRecord,
  metadataMessage,
  type MetadataRecord as WrittenRecord,
  type NoOpRecord,
} from '../wire/messages/logs/index.ts';

type ValueOf<Type extends WrittenRecord['type']> = Extract<WrittenRecord, { type: Type }>['value'];

export type MetadataRecordType = WrittenRecord['type'];

/** A record of the metadata log with all its fields, whatever version wrote it. */
export type MetadataRecord = {
  [Type in MetadataRecordType]: { readonly type: Type; readonly value: ValueOf<Type> };
}[MetadataRecordType];

/** Maximum size of a text in a record, in bytes of UTF-8. */
export const MAX_TEXT_BYTES = 0x7fff;

/**
 * Whether each text fits into a record. Text from a request can be too long: invalid UTF-8 grows when it is decoded,
 * and some records combine several texts.
 */
export function fitsRecord(...texts: readonly string[]): boolean {
  return texts.every((text) => Buffer.byteLength(text) <= MAX_TEXT_BYTES);
}

/** Levels of metadata.version that added fields to records. */
const DIRECTORIES = 17;
const ELIGIBLE_LEADER_REPLICAS = 23;
/** The level of metadata.version from which brokers can cordon log directories (KIP-1066). */
export const CORDONED_DIRECTORIES_LEVEL = 30;

const ADDED_FIELDS: readonly (readonly [level: number, fields: Readonly<Record<string, undefined>>])[] = [
  [DIRECTORIES, { directories: undefined, logDirs: undefined }],
  [ELIGIBLE_LEADER_REPLICAS, { eligibleLeaderReplicas: undefined, lastKnownElr: undefined }],
  [CORDONED_DIRECTORIES_LEVEL, { cordonedLogDirs: undefined }],
];

/**
 * Encodes a record in the version that belongs to the level of metadata.version, without the fields that later levels added:
 * older releases of Apache Kafka refuse to start on a log with newer versions. Throws WireError for an invalid value.
 */
export function encodeRecord(record: MetadataRecord, metadataVersion = CORDONED_DIRECTORIES_LEVEL): Buffer {
  // The message has the type of the value, but the compiler cannot infer that from the look-up.
  const message = metadataMessage(record.type) as typeof NoOpRecord;
  let value: object = record.value;
  for (const [level, fields] of ADDED_FIELDS) if (metadataVersion < level) value = { ...value, ...fields };
  return encodeMetadataRecord(message, versionOf(record, metadataVersion), value as Record<string, never>);
}

/** The record version that Kafka's MetadataVersion defines for a level of metadata.version. */
function versionOf(record: MetadataRecord, metadataVersion: number): number {
  const hasDirectories = metadataVersion >= DIRECTORIES;
  switch (record.type) {
    case 'RegisterBrokerRecord':
      if (metadataVersion >= CORDONED_DIRECTORIES_LEVEL) return 4;
      return hasDirectories ? 3 : 1;
    case 'PartitionRecord':
    case 'PartitionChangeRecord':
      if (metadataVersion >= ELIGIBLE_LEADER_REPLICAS) return 2;
      return hasDirectories ? 1 : 0;
    case 'BrokerRegistrationChangeRecord': {
      const { cordonedLogDirs, logDirs, inControlledShutdown } = record.value;
      if (cordonedLogDirs !== null && metadataVersion >= CORDONED_DIRECTORIES_LEVEL) return 3;
      if (logDirs.length > 0 && hasDirectories) return 2;
      return inControlledShutdown === 0 ? 0 : 1;
    }
    default:
      return 0;
  }
}
