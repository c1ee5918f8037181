/** What a data folder says about the controller of its cluster. These checks keep a folder from making a second controller. */
import { dirname, join } from 'node:path';
import { makeDurableDirectory, syncableDirectory, type DiskSteps, type FileSystem } from '../base/index.ts';
import { withoutChecksum } from '../storage/index.ts';
import { refuseCandidateFolder } from './candidate-folder.ts';
import { METADATA_FOLDER, metadataEndOffset } from './log-files.ts';
import { MetadataLogError } from './metadata-log-error.ts';
import { decodeSnapshot, snapshotFileName } from './snapshot.ts';

/** Has the ids of the voters that have agreed on their controller, in ascending order. Apache Kafka ignores the file. */
const FILE = 'ottla-voters';

/** The voters of the last agreement, the controller first; none if the folder has never been one of several voters. */
export function agreedVoters(fs: FileSystem, folder: string): readonly number[] {
  const path = join(folder, FILE);
  if (fs.info(path) === undefined) return [];
  const text = fs.readFile(path).toString('utf8').trim();
  if (/^\d+(,\d+)+$/.test(text)) return text.split(',').map(Number);
  throw new MetadataLogError(`${path} is damaged: write the ids of the voters into it in ascending order, as in 1,2,3`);
}

export function storeAgreedVoters(fs: FileSystem, folder: string, ids: readonly number[]): void {
  if (agreedVoters(fs, folder).join() === ids.join()) return;
  makeDurableDirectory(fs, folder);
  fs.replaceFile(join(folder, FILE), `${ids.join()}\n`);
}

const quorumStatePath = (folder: string): string => join(folder, METADATA_FOLDER, 'quorum-state');

/** Ottla writes a quorum state only as controller; Apache Kafka writes one on every node. */
export const hasQuorumState = (fs: FileSystem, folder: string): boolean =>
  fs.info(quorumStatePath(folder)) !== undefined;

/** Whether a controller has stored metadata in the folder, or the folder is formatted with the voters of a dynamic quorum. */
export function isOfController(fs: FileSystem, folder: string): boolean {
  const first = join(folder, METADATA_FOLDER, snapshotFileName({ endOffset: 0, epoch: 0 }));
  if (hasQuorumState(fs, folder) && metadataEndOffset(fs, folder) > 0) return true;
  return fs.info(first) !== undefined && decodeSnapshot(first, fs.readFile(first)).voters.kraftVersion > 0;
}

/** The voters in the quorum state. It lists them only with kraft.version 0; `checkOnlyVoter` handles later versions. */
function staticVoters(fs: FileSystem, folder: string): readonly number[] {
  if (!hasQuorumState(fs, folder)) return [];
  const text = withoutChecksum(fs.readFile(quorumStatePath(folder)).toString('utf8')) ?? '';
  return [...text.matchAll(/"voterId"\s*:\s*(\d+)/g)].map(([, id]) => Number(id)).sort((a, b) => a - b);
}

/** Throws MetadataLogError if the folder belongs to a cluster that has another controller than this one. */
export function refuseOtherControllers(fs: FileSystem, folder: string, controllerId: number): void {
  const [agreed = controllerId, ...others] = agreedVoters(fs, folder);
  if (agreed !== controllerId)
    throw new MetadataLogError(
      `${folder} belongs to a cluster whose controller is node ${agreed}, and node ${controllerId} would be a second one: ` +
        `set controller.quorum.voters to the nodes ${[agreed, ...others].join(', ')} again, or use an empty folder`,
    );
  refuseKafkaQuorum(fs, folder);
}

function refuseKafkaQuorum(fs: FileSystem, folder: string): void {
  const voters = staticVoters(fs, folder);
  if (voters.length > 1)
    throw new MetadataLogError(
      `${folder} comes from a quorum of Apache Kafka with the voters ${voters.join(', ')}, which Ottla cannot continue: ` +
        'use an empty folder, and copy the topics with MirrorMaker 2',
    );
}

/** Whether the folder has the log of this node as its cluster's only controller. Throws MetadataLogError for one of several. */
export function wasOnlyController(fs: FileSystem, folder: string, nodeId: number): boolean {
  refuseKafkaQuorum(fs, folder);
  const [voter = nodeId] = staticVoters(fs, folder);
  return voter === nodeId && hasQuorumState(fs, folder) && metadataEndOffset(fs, folder) > 0;
}

/** A store has the metadata now, so the log in this folder is only a broker's copy. */
export function* forgettingOnlyController(fs: FileSystem, folder: string): DiskSteps {
  for (const path of [quorumStatePath(folder), join(folder, FILE)]) {
    if (fs.info(path) === undefined) continue;
    fs.remove(path);
    yield syncableDirectory(fs, dirname(path));
  }
}

/** Throws MetadataLogError unless the folder is new, or its cluster has always had this controller. */
export function refuseForVoter(fs: FileSystem, folder: string, nodeId: number, controllerId: number): void {
  refuseOtherControllers(fs, folder, controllerId);
  const refuse = (what: string): never => {
    throw new MetadataLogError(
      `${folder} ${what}, but controller.quorum.voters makes node ${controllerId} the controller, because it has the lowest id: ` +
        'restore the former voters, or use an empty folder',
    );
  };
  if (nodeId !== controllerId) {
    if (hasQuorumState(fs, folder)) refuse('has the metadata of a controller, or of a node of Apache Kafka');
    return;
  }
  refuseCandidateFolder(fs, folder);
  const [voter = nodeId] = staticVoters(fs, folder);
  if (voter !== nodeId) refuse(`belongs to a cluster whose controller is node ${voter}`);
  if (!hasQuorumState(fs, folder) && agreedVoters(fs, folder).length === 0 && metadataEndOffset(fs, folder) > 0)
    refuse("has a broker's copy of the metadata of another controller");
}
