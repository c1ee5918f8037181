import { makeDataFolder, makeDurableDirectory, type FileSystem } from '../base/index.ts';
import type { BrokerConfig } from '../config/index.ts';
import { ConfigResourceType } from './configs.ts';
import {
  ELIGIBLE_LEADER_REPLICAS_VERSION,
  featuresIn,
  METADATA_VERSION,
  SERVED_FEATURES,
  type Features,
} from './features.ts';
import type { MetadataImage } from './image.ts';
import type { QuorumVoters } from './quorum-voters.ts';
import type { MetadataRecord } from './record.ts';
import { credentialRecords, featureRecords } from './snapshot-records.ts';
import { decodeSnapshot, encodeSnapshot, snapshotFileName } from './snapshot.ts';
import { METADATA_TOPIC } from './topic-name.ts';

const MIN_ISR = 'min.insync.replicas';

const pathIn = (folder: string): string => `${folder}/bootstrap.checkpoint`;

const initialFeatures = (limits?: Features): readonly MetadataRecord[] =>
  SERVED_FEATURES.map(({ name, initial }) => ({
    type: 'FeatureLevelRecord',
    value: { name, featureLevel: Math.min(initial, limits?.get(name) ?? initial) },
  }));

/**
 * Reads the records of `bootstrap.checkpoint`, which formatting writes beside the metadata log: the features, and other
 * records from the options of Apache Kafka's format command. Creates the file if it is missing. Throws the errors of
 * decodeSnapshot, and FileError.
 */
export function formattedRecords(
  fs: FileSystem,
  folder: string,
  now: number,
  limits?: Features,
): readonly MetadataRecord[] {
  const path = pathIn(folder);
  if (fs.info(path) !== undefined) return decodeSnapshot(path, fs.readFile(path)).records;
  const records = initialFeatures(limits);
  writeBootstrapFiles(fs, folder, { records, voters: [], now });
  return records;
}

export const hasBootstrapFile = (fs: FileSystem, folder: string): boolean => fs.info(pathIn(folder)) !== undefined;

interface Bootstrap extends Pick<QuorumVoters, 'voters'> {
  readonly records: readonly MetadataRecord[];
  readonly now: number;
}

/** Writes `bootstrap.checkpoint` into a new log directory, and with voters the first snapshot of a dynamic quorum (KIP-853). */
export function writeBootstrapFiles(fs: FileSystem, directory: string, { records, voters, now }: Bootstrap): void {
  makeDataFolder(fs, directory);
  fs.replaceFile(pathIn(directory), encodeSnapshot(records, { epoch: 0, lastTimestampMs: 0, now }));
  if (voters.length === 0) return;
  const log = `${directory}/${METADATA_TOPIC}-0`;
  const snapshot = encodeSnapshot([], { epoch: 0, lastTimestampMs: now, now, voters: { kraftVersion: 1, voters } });
  makeDurableDirectory(fs, log);
  fs.replaceFile(`${log}/${snapshotFileName({ endOffset: 0, epoch: 0 })}`, snapshot);
}

/** metadata.version from which the log can have transactions (KIP-868). */
const TRANSACTIONS_SINCE = 13;

/**
 * The first records of a cluster, in a metadata transaction as in Kafka's controller. Eligible leader replicas
 * (KIP-966) need a cluster-wide min.insync.replicas, so the log sets it from the beginning.
 * @param minInsyncReplicas undefined to store none
 */
export function bootstrapRecords(
  minInsyncReplicas: number | undefined,
  formatted = initialFeatures(),
): MetadataRecord[] {
  const features = featuresIn(formatted);
  const records = [...formatted];
  if (minInsyncReplicas !== undefined && features.has(ELIGIBLE_LEADER_REPLICAS_VERSION))
    records.push({
      type: 'ConfigRecord',
      value: {
        resourceType: ConfigResourceType.broker,
        resourceName: '',
        name: MIN_ISR,
        value: String(minInsyncReplicas),
      },
    });
  if ((features.get(METADATA_VERSION) ?? 0) < TRANSACTIONS_SINCE) return records;
  return [
    { type: 'BeginTransactionRecord', value: { name: 'Bootstrap records' } },
    ...records,
    { type: 'EndTransactionRecord', value: {} },
  ];
}

/**
 * Repeats the features and users of the controller for the brokers. From 4.4 on, Apache Kafka's format command writes them into the
 * snapshot at offset 0, which no other node gets, and writes no `bootstrap.checkpoint` (KIP-1170). Earlier releases of Ottla ran such
 * a folder without copying them to the log, and a later snapshot hides that. Records that a broker has already change nothing.
 */
export function repeatedBootstrapRecords(image: MetadataImage, config: BrokerConfig): MetadataRecord[] {
  // The default of a controller must not override the static value with which brokers already run.
  const isWanted = image.brokers.size === 0 || config.isSet(MIN_ISR);
  const isStored = image.configs.of(ConfigResourceType.broker, '').has(MIN_ISR);
  const formatted = [...featureRecords(image.features), ...credentialRecords(image.scramCredentials)];
  return bootstrapRecords(isWanted && !isStored ? config.get(MIN_ISR) : undefined, formatted);
}
