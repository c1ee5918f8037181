import { makeDurableDirectory, type FileSystem } from '../base/index.ts';
import { ConfigResourceType } from './configs.ts';
import { ELIGIBLE_LEADER_REPLICAS_VERSION, featuresIn, SERVED_FEATURES, type Features } from './features.ts';
import type { QuorumVoters } from './quorum-voters.ts';
import type { MetadataRecord } from './record.ts';
import { decodeSnapshot, encodeSnapshot, snapshotFileName } from './snapshot.ts';
import { METADATA_TOPIC } from './topic-name.ts';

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
  path: string,
  now: number,
  limits?: Features,
): readonly MetadataRecord[] {
  if (fs.info(path) !== undefined) return decodeSnapshot(path, fs.readFile(path)).records;
  const records = initialFeatures(limits);
  fs.replaceFile(path, encodeSnapshot(records, { epoch: 0, lastTimestampMs: 0, now }));
  return records;
}

interface Bootstrap extends Pick<QuorumVoters, 'voters'> {
  readonly records: readonly MetadataRecord[];
  readonly now: number;
}

/** Writes `bootstrap.checkpoint` into a new log directory, and with voters the first snapshot of a dynamic quorum (KIP-853). */
export function writeBootstrapFiles(fs: FileSystem, directory: string, { records, voters, now }: Bootstrap): void {
  makeDurableDirectory(fs, directory);
  fs.replaceFile(`${directory}/bootstrap.checkpoint`, encodeSnapshot(records, { epoch: 0, lastTimestampMs: 0, now }));
  if (voters.length === 0) return;
  const log = `${directory}/${METADATA_TOPIC}-0`;
  const snapshot = encodeSnapshot([], { epoch: 0, lastTimestampMs: now, now, voters: { kraftVersion: 1, voters } });
  makeDurableDirectory(fs, log);
  fs.replaceFile(`${log}/${snapshotFileName({ endOffset: 0, epoch: 0 })}`, snapshot);
}

/**
 * The first records of a cluster, in a metadata transaction as in Kafka's controller. Eligible leader replicas
 * (KIP-966) need a cluster-wide min.insync.replicas, so the log sets it from the beginning.
 */
export function bootstrapRecords(minInsyncReplicas: number, formatted = initialFeatures()): MetadataRecord[] {
  const hasEligibleReplicas = featuresIn(formatted).has(ELIGIBLE_LEADER_REPLICAS_VERSION);
  const minIsr: MetadataRecord = {
    type: 'ConfigRecord',
    value: {
      resourceType: ConfigResourceType.broker,
      resourceName: '',
      name: 'min.insync.replicas',
      value: String(minInsyncReplicas),
    },
  };
  return [
    { type: 'BeginTransactionRecord', value: { name: 'Bootstrap records' } },
    ...formatted,
    ...(hasEligibleReplicas ? [minIsr] : []),
    { type: 'EndTransactionRecord', value: {} },
  ];
}
