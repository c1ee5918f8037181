import { FileError } from '../../base/index.ts';
import { identityOf } from '../../storage/index.ts';
import { hasCandidateFolder } from '../candidate-folder.ts';
import { METADATA_FOLDER } from '../log-files.ts';
import { MetadataLogError } from '../metadata-log-error.ts';
import { MAX_PRODUCER_ID_GAP, PRODUCER_ID_BLOCK_SIZE } from '../producer-ids.ts';
import type { SnapshotId } from '../snapshot.ts';
import { contains, readCopy, type DataFolder, type MetadataCopy } from './copy.ts';
import { WireError } from '../../wire/index.ts';
import { CorruptRecordError } from '../../wire/records/index.ts';

/**
 * What a rebuild skips, because the lost controller may have given out more than any copy has. A broker epoch is an
 * offset of the metadata log.
 */
export const SKIPPED = { offsets: 10_000_000, epochs: 10_000, producerIds: 10_000 * PRODUCER_ID_BLOCK_SIZE } as const;

export interface RebuildOptions {
  /** The controller's folder, which may be missing. */
  readonly target: DataFolder;
  /** `node.id` of the controller. */
  readonly nodeId: number;
  /** The folders of the brokers and of the other voters, or copies of them. */
  readonly sources: readonly DataFolder[];
  /** Brokers whose copies are lost or must not be used. */
  readonly without: readonly number[];
}

export interface RebuildPlan extends Pick<RebuildOptions, 'target' | 'nodeId'> {
  readonly copies: readonly MetadataCopy[];
  readonly newest: MetadataCopy;
  /** Registered brokers without a copy. They may have applied later changes. */
  readonly missing: readonly number[];
  /** The new log begins with this snapshot. */
  readonly snapshot: SnapshotId;
  readonly nextProducerId: number;
  /** Added to the leader epoch and the partition epoch of each partition. */
  readonly skippedEpochs: number;
}

/** Chooses the metadata for a controller that has lost its own, and changes no file. Throws MetadataLogError. */
export function planRebuild(options: RebuildOptions): RebuildPlan {
  const { target, nodeId, sources, without } = options;
  // The folder of a voter with a store is a copy like the others.
  const isOfStore = hasCandidateFolder(target.fs, target.path);
  const others = sources.flatMap((source) => readSource(source, without) ?? []);
  const own = isOfStore && !others.some((copy) => copy.nodeId === nodeId) ? readSource(target, without) : undefined;
  const copies = own === undefined ? others : [own, ...others];
  const newest = newestOf(copies);
  const missing = [...newest.image.brokers.keys()].filter((id) => !copies.some((copy) => copy.nodeId === id));
  // A broker in the controller's process has no copy of its own.
  const unexplained = missing.filter((id) => id !== nodeId && !without.includes(id)).sort((a, b) => a - b);
  if (unexplained.length > 0)
    throw new MetadataLogError(
      `no folder has the metadata of broker ${unexplained.join(', ')}, which may be the newest: ` +
        `add it with --from, or, if it is lost, use --without ${unexplained.join(' ')}`,
    );
  if (!isOfStore && copies.some((copy) => copy.nodeId === nodeId))
    throw new MetadataLogError(`node ${nodeId} is one of the brokers: --node-id needs the node.id of the controller`);
  // A controller that ran on an older backup has given out epochs and producer ids too.
  const replaced = readTarget(options, newest) ?? newest;
  const highest = (of: (copy: MetadataCopy) => number): number => Math.max(0, of(newest), of(replaced));
  return {
    target,
    nodeId,
    copies,
    newest,
    missing,
    snapshot: {
      endOffset: highest(({ endOffset }) => endOffset) + SKIPPED.offsets,
      epoch: highest(({ epoch }) => epoch) + SKIPPED.epochs,
    },
    // If no copy knows a block, the lost log may have had the first one.
    nextProducerId: (highest(({ image }) => image.producerIds.next) || MAX_PRODUCER_ID_GAP) + SKIPPED.producerIds,
    skippedEpochs: SKIPPED.epochs,
  };
}

function readSource(source: DataFolder, without: readonly number[]): MetadataCopy | undefined {
  const identity = identityOf(source.fs, source.path);
  if (identity?.clusterId === undefined || !Number.isInteger(identity.nodeId))
    throw new MetadataLogError(
      `${source.path} has no readable meta.properties: name the data folder of a broker, which also holds ${METADATA_FOLDER}`,
    );
  const { nodeId, clusterId } = identity;
  if (without.includes(nodeId)) return undefined;
  try {
    return readCopy(source, nodeId, clusterId);
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    throw new MetadataLogError(
      `the copy of broker ${nodeId} cannot be read (${error.message}): leave it out with --without ${nodeId}`,
    );
  }
}

function newestOf(copies: readonly MetadataCopy[]): MetadataCopy {
  const [newest] = [...copies].sort((a, b) => b.endOffset - a.endOffset || Number(a.isCut) - Number(b.isCut));
  if (newest === undefined)
    throw new MetadataLogError(`none of the brokers' folders has metadata in ${METADATA_FOLDER}`);
  for (const other of copies) {
    if (other.image.clusterId !== newest.image.clusterId)
      throw new MetadataLogError(`${other.path} and ${newest.path} belong to different clusters`);
    if (contains(newest, other) === false)
      throw new MetadataLogError(
        `the copies of broker ${newest.nodeId} and broker ${other.nodeId} contradict each other: one of them has ` +
          'followed a controller with an empty or older folder. Leave that broker out with --without',
      );
  }
  return newest;
}

/** The metadata that the rebuild replaces, if it can be read. Refuses a folder that must not be replaced. */
function readTarget({ target, nodeId }: RebuildOptions, newest: MetadataCopy): MetadataCopy | undefined {
  const identity = identityOf(target.fs, target.path);
  if (identity?.clusterId === undefined) return undefined;
  if (identity.nodeId !== nodeId)
    throw new MetadataLogError(`${target.path} belongs to node ${identity.nodeId}, not to node ${nodeId}`);
  const isForeign = identity.clusterId !== newest.image.clusterId;
  let own: MetadataCopy | undefined;
  try {
    own = readCopy(target, nodeId, identity.clusterId);
  } catch (error) {
    if (!isUnreadable(error)) throw error;
  }
  // A controller that started on an empty folder has chosen another cluster id, but has no topics.
  if (isForeign && (own === undefined || [...own.image.topics].length > 0))
    throw new MetadataLogError(`${target.path} belongs to another cluster, ${identity.clusterId}: use an empty folder`);
  if (own?.isCut === false && contains(own, newest) === true && !hasCandidateFolder(target.fs, target.path))
    throw new MetadataLogError(`${target.path} has all metadata of these brokers and needs no rebuild`);
  return own;
}

const isUnreadable = (error: unknown): error is Error =>
  error instanceof FileError ||
  error instanceof MetadataLogError ||
  error instanceof WireError ||
  error instanceof CorruptRecordError;
