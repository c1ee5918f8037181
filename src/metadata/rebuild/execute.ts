import { join } from 'node:path';
import { makeDataFolder, randomUuid, runSteps, type Clock, type Random } from '../../base/index.ts';
import { checkMetaProperties, identityOf, strayDirectoryName } from '../../storage/index.ts';
import { CANDIDATE_FOLDER } from '../candidate-folder.ts';
import { METADATA_VERSION } from '../features.ts';
import { METADATA_FOLDER } from '../log-files.ts';
import { writingQuorumState } from '../quorum-state.ts';
import { STATIC_VOTERS } from '../quorum-voters.ts';
import type { MetadataRecord } from '../record.ts';
import { skippedOffsetsRecord } from '../skipped-offsets.ts';
import { recordsOfImage } from '../snapshot-records.ts';
import { encodeSnapshot, snapshotFileName } from '../snapshot.ts';
import { METADATA_TOPIC } from '../topic-name.ts';
import type { RebuildPlan } from './plan.ts';

/**
 * Writes the controller's folder. Returns the new path of the metadata log that it had before, if any. The new log gets
 * its name last, so an interrupted rebuild can be repeated. Throws FileError (ELOCKED while the controller runs) or
 * LogDirectoryError.
 */
export function executeRebuild(
  plan: RebuildPlan,
  { clock, random }: { readonly clock: Clock; readonly random: Random },
): string | undefined {
  const { fs, path } = plan.target;
  const { clusterId } = plan.newest.image;
  // Ottla and Apache Kafka neither read nor delete a stray folder.
  const strayPath = (): string => {
    const unique = Buffer.from(randomUuid(random), 'base64url').toString('hex');
    return join(path, strayDirectoryName({ topic: METADATA_TOPIC, partition: 0 }, unique));
  };
  makeDataFolder(fs, path);
  const lock = fs.lock(path);
  try {
    const [log, prepared] = [join(path, METADATA_FOLDER), strayPath()];
    writeLog(plan, prepared, clock.now());
    if (identityOf(fs, path)?.clusterId !== clusterId) fs.remove(join(path, 'meta.properties'));
    checkMetaProperties(fs, random, path, { nodeId: plan.nodeId, clusterId });
    const former = fs.info(log) && strayPath();
    if (former !== undefined) fs.rename(log, former);
    fs.rename(prepared, log);
    fs.syncDirectory(path);
    // Without its copy of a store, the folder can be that of the only controller, or fill an empty store.
    if (fs.info(join(path, CANDIDATE_FOLDER)) !== undefined) {
      fs.rename(join(path, CANDIDATE_FOLDER), strayPath());
      fs.syncDirectory(path);
    }
    return former;
  } finally {
    lock.release();
  }
}

function writeLog(plan: RebuildPlan, directory: string, now: number): void {
  const { target, nodeId, newest, snapshot } = plan;
  const own = newest.voters.voters.filter(({ voterId }) => voterId === nodeId);
  const voters = own.length === 0 ? STATIC_VOTERS : { ...newest.voters, voters: own };
  const content = encodeSnapshot(recordsOf(plan), {
    epoch: snapshot.epoch,
    lastTimestampMs: newest.lastTimestampMs,
    now,
    voters,
    metadataVersion: newest.image.features.get(METADATA_VERSION),
  });
  target.fs.makeDirectory(directory);
  target.fs.replaceFile(join(directory, snapshotFileName(snapshot)), content);
  runSteps(
    writingQuorumState(target.fs, directory, {
      leaderId: nodeId,
      leaderEpoch: snapshot.epoch,
      kraftVersion: voters.kraftVersion,
      // If the sources were outdated, the controller refuses the brokers instead of replacing their newer copies.
      unreadFrom: newest.endOffset,
    }),
  );
}

function* recordsOf({
  newest: { image, endOffset },
  snapshot,
  nextProducerId,
  skippedEpochs,
}: RebuildPlan): Generator<MetadataRecord> {
  for (const record of recordsOfImage({ ...image, producerIds: { ...image.producerIds, next: nextProducerId } })) {
    if (record.type === 'PartitionRecord') {
      const leaderEpoch = record.value.leaderEpoch + skippedEpochs;
      const partitionEpoch = record.value.partitionEpoch + skippedEpochs;
      yield { ...record, value: { ...record.value, leaderEpoch, partitionEpoch } };
    } else yield record;
  }
  yield skippedOffsetsRecord(endOffset, snapshot.endOffset);
}
