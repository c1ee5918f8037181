/** The first content of a store: the metadata of a new cluster, or of the controller that the cluster had so far. */
import { join } from 'node:path';
import { assert, randomUuid, silentLogger } from '../../base/index.ts';
import { checkMetaProperties, wasStoppedCleanly } from '../../storage/index.ts';
import { hasCandidateFolder } from '../candidate-folder.ts';
import { METADATA_VERSION } from '../features.ts';
import { LocalController } from '../local-controller.ts';
import { METADATA_FOLDER, refuseMissingLog } from '../log-files.ts';
import { readQuorumState } from '../quorum-state.ts';
import { readCopy } from '../rebuild/copy.ts';
import { recordsOfImage } from '../snapshot-records.ts';
import { encodeSnapshot } from '../snapshot.ts';
import { HeadWriter } from './head-writer.ts';
import { NO_LEADER_ID, otherSnapshots, piecesOf, snapshotPrefix, type Head } from './head.ts';
import { hasMetadata, type LogCopy } from './log-copy.ts';
import type { CandidateOptions } from './options.ts';
import type { OtherVoter } from './other-voter.ts';

const IF_LOST =
  'correct ottla.controller.store, or, if the store has lost its content, run `ottla controller rebuild` (docs/operating/recovery.md)';

/** Returns why this node must not fill the empty store; undefined if it may. */
export function obstacleToFilling(
  { nodeId, voters, store, fs, folder }: CandidateOptions,
  copy: LogCopy,
  others: readonly OtherVoter[],
): string | undefined {
  const own = copy.position;
  const empty = `${store.name} is empty`;
  if (copy.wasOnlyController) {
    const unasked = others.find(({ state }) => state === 'not asked');
    if (unasked !== undefined) return `${empty}, and this node waits for ${unasked.name}`;
    // A rebuilt log ends far after the copies from which it was made.
    const { unreadFrom = Infinity } = readQuorumState(fs, join(folder, METADATA_FOLDER), silentLogger);
    const knownEnd = Math.min(unreadFrom, own.folderEndOffset);
    const ahead = others.find(
      ({ last }) => last?.clusterId === own.clusterId && Math.max(last.endOffset, last.folderEndOffset) > knownEnd,
    );
    return ahead && `${empty}, and ${ahead.name} has newer metadata than this node: ${IF_LOST}`;
  }
  if (own.epoch > 0) return `${empty}, but this node has read metadata from a store: ${IF_LOST}`;
  if (hasMetadata(own))
    return `${empty}: this node waits until the cluster's controller starts with ottla.controller.store`;
  const holder = others.find(({ last }) => last !== undefined && hasMetadata(last));
  if (holder !== undefined) return `${empty}, but ${holder.name} has metadata, so this node starts no new cluster`;
  // Any voter that does not answer may be the last one with the metadata.
  const absent = others.find(({ state }) => state !== 'answers');
  if (absent !== undefined)
    return `a new cluster needs all voters, and this node waits for ${absent.name}: ${absent.problem}`;
  return nodeId === voters[0]?.id
    ? undefined
    : `${empty}: this node waits until node ${voters[0]?.id} starts the cluster`;
}

/**
 * Resolves to the reason if the store was not filled. Rejects as LocalController.open does.
 * @param clusterId for a new folder; undefined for a random one
 */
export async function fillStore(
  options: CandidateOptions,
  copy: LogCopy,
  clusterId: string | undefined,
  isStopped: () => boolean,
): Promise<string | undefined> {
  const { fs, folder, nodeId, store, clock, random, logger } = options;
  // Opening the folder adds to its log, which must not happen after an attempt that may still succeed.
  if (!hasCandidateFolder(fs, folder)) copy.handOver(await completeFolder(options, clusterId));
  const image = readCopy({ fs, path: folder }, nodeId, copy.position.clusterId)?.image;
  assert(image !== undefined, "a controller's folder has metadata");
  const base = { endOffset: image.position.offset + 1, epoch: image.position.epoch };
  const content = encodeSnapshot(recordsOfImage(image), {
    epoch: base.epoch,
    lastTimestampMs: clock.now(),
    now: clock.now(),
    metadataVersion: image.features.get(METADATA_VERSION),
  });
  const epochId = randomUuid(random);
  const head: Head = {
    format: 1,
    clusterId: image.clusterId,
    epoch: base.epoch,
    epochId,
    leaderId: NO_LEADER_ID,
    writes: 0,
    startOffset: base.endOffset,
    endOffset: base.endOffset,
    snapshot: { ...base, name: epochId, bytes: content.length },
    base,
  };
  const writer = new HeadWriter(store, clock, undefined);
  const pieces = piecesOf(snapshotPrefix(epochId), content);
  for (const piece of pieces) {
    const last = piece === pieces.at(-1) ? { head, deletions: otherSnapshots(epochId) } : { head: undefined };
    const problem = await writer.write({ ...last, puts: [piece] }, isStopped);
    if (problem !== undefined) return problem;
  }
  logger.info(`the metadata of the cluster is now in ${store.name}`, { endOffset: base.endOffset });
  return undefined;
}

/** Opens the folder as the only controller would, which formats a new log and aborts an open metadata transaction. Resolves to its cluster id. */
async function completeFolder(options: CandidateOptions, newClusterId: string | undefined): Promise<string> {
  const { fs, random, folder, nodeId, properties, dataFolders, logger } = options;
  refuseMissingLog(fs, folder, dataFolders);
  const { clusterId } = checkMetaProperties(fs, random, folder, { nodeId, clusterId: newClusterId });
  const controller = await LocalController.open({
    ...options,
    directory: join(folder, METADATA_FOLDER),
    clusterId,
    ownBrokerId: undefined,
    config: properties,
    wasStoppedCleanly: wasStoppedCleanly(fs, folder),
  });
  if (controller.quorum().kraftVersion > 0)
    logger.warn(
      'the voters of the cluster are now those of controller.quorum.voters, instead of a dynamic quorum: stop each broker of ' +
        `Apache Kafka, give it these voters, and remove its folder ${METADATA_FOLDER}`,
    );
  controller.close();
  return clusterId;
}
