import { join } from 'node:path';
import { silentLogger, type FileSystem } from '../../base/index.ts';
import { scanBatches, type RecordBatch } from '../../wire/records/index.ts';
import { CANDIDATE_FOLDER } from '../candidate-folder.ts';
import { ImagePublisher } from '../image-publisher.ts';
import type { MetadataImage } from '../image.ts';
import { METADATA_FOLDER, segmentsFrom } from '../log-files.ts';
import { decodeBatch, type MetadataBatch } from '../metadata-batch.ts';
import { readLatestSnapshot } from '../metadata-store.ts';
import { withControlRecord, type QuorumVoters } from '../quorum-voters.ts';
import { endsInSkippedOffsets } from '../skipped-offsets.ts';

/** A folder with `meta.properties` and the metadata log: `metadata.log.dir`, by default the first of `log.dirs`. */
export interface DataFolder {
  readonly fs: FileSystem;
  readonly path: string;
}

/** The metadata in the data folder of a node, up to the first invalid batch. */
export interface MetadataCopy {
  readonly path: string;
  readonly nodeId: number;
  readonly image: MetadataImage;
  readonly voters: QuorumVoters;
  readonly endOffset: number;
  readonly epoch: number;
  readonly lastTimestampMs: number;
  /** End offset of the latest snapshot; 0 without one. */
  readonly snapshotOffset: number;
  /** The crc of each batch after the snapshot, by its end offset. */
  readonly checksums: ReadonlyMap<number, number>;
  /** The names of the topics that were deleted after the snapshot. */
  readonly deletedTopics: ReadonlySet<string>;
  /** Whether invalid bytes follow, as after a power loss or damage. */
  readonly isCut: boolean;
}

/**
 * Reads a copy and changes no file: of a voter with a store, the newer of its two. Undefined if the folder has no metadata.
 * Throws FileError, and the errors of decodeSnapshot and decodeBatch.
 */
export function readCopy(folder: DataFolder, nodeId: number, clusterId: string): MetadataCopy | undefined {
  const copies = [METADATA_FOLDER, CANDIDATE_FOLDER].flatMap((name) => readLog(folder, name, nodeId, clusterId) ?? []);
  const [longer, shorter] = copies.sort((one, other) => other.endOffset - one.endOffset);
  // A voter follows a rebuilt store even if its broker is refused for changes that only it has.
  return longer && shorter && endsInSkippedOffsets(longer.image, shorter.endOffset) ? shorter : longer;
}

/** Like `readCopy`, for the copy of the node's broker. It has all metadata that the broker has applied. */
export const readBrokerCopy = (folder: DataFolder, nodeId: number, clusterId: string): MetadataCopy | undefined =>
  readLog(folder, METADATA_FOLDER, nodeId, clusterId);

function readLog({ fs, path }: DataFolder, name: string, nodeId: number, clusterId: string): MetadataCopy | undefined {
  const directory = join(path, name);
  if (fs.info(directory) === undefined) return undefined;
  const snapshot = readLatestSnapshot(fs, directory, clusterId);
  const snapshotOffset = snapshot.id?.endOffset ?? 0;
  let { voters } = snapshot;
  let end = { endOffset: snapshotOffset, epoch: snapshot.id?.epoch ?? 0, lastTimestampMs: snapshot.lastTimestampMs };
  const checksums = new Map<number, number>();
  const [createdNames, deletedTopics] = [new Map<string, string>(), new Set<string>()];
  let isCut = false;
  function* decoded(): Generator<MetadataBatch> {
    for (const batch of validBatches(fs, directory, snapshotOffset, () => (isCut = true))) {
      end = { endOffset: batch.nextOffset, epoch: batch.partitionLeaderEpoch, lastTimestampMs: batch.maxTimestamp };
      checksums.set(batch.nextOffset, batch.crc);
      const content = decodeBatch(directory, batch, (type, value) => (voters = withControlRecord(voters, type, value)));
      for (const { type, value } of content.records) {
        if (type === 'TopicRecord') createdNames.set(value.topicId, value.name);
        if (type === 'RemoveTopicRecord')
          deletedTopics.add(createdNames.get(value.topicId) ?? snapshot.image.topics.byId(value.topicId)?.name ?? '');
      }
      yield content;
    }
  }
  const publisher = new ImagePublisher({ image: snapshot.image, logger: silentLogger });
  publisher.load(decoded());
  const { image } = publisher;
  if (image.features.size === 0) return undefined;
  return { path, nodeId, image, voters, ...end, snapshotOffset, checksums, deletedTopics, isCut };
}

function* validBatches(fs: FileSystem, directory: string, from: number, onCut: () => void): Generator<RecordBatch> {
  let next = from;
  for (const { path } of segmentsFrom(fs, directory, from)) {
    const { batches, problem } = scanBatches(fs.readFile(path));
    for (const batch of batches) {
      if (next === from && batch.lastOffset < from) continue;
      if (batch.baseOffset !== next || !batch.isValid()) return onCut();
      next = batch.nextOffset;
      yield batch;
    }
    if (problem !== null) return onCut();
  }
}

/** Whether `copy` has the last batch of `other`. Undefined if a snapshot has replaced that batch in either. */
export function contains(copy: MetadataCopy, other: MetadataCopy): boolean | undefined {
  if (other.endOffset > copy.endOffset || other.epoch > copy.epoch) return false;
  if (other.endOffset === copy.endOffset && other.epoch !== copy.epoch) return false;
  if (endsInSkippedOffsets(copy.image, other.endOffset)) return false;
  const checksum = other.checksums.get(other.endOffset);
  if (checksum === undefined || other.endOffset <= copy.snapshotOffset) return undefined;
  return copy.checksums.get(other.endOffset) === checksum;
}
