import { diskFileSystem as fs, isFileError, isoTime, systemClock, systemRandom } from '../../base/index.ts';
import { hasCandidateFolder, MetadataLogError } from '../../metadata/index.ts';
import {
  executeRebuild,
  planRebuild,
  type MetadataCopy,
  type RebuildOptions,
  type RebuildPlan,
} from '../../metadata/rebuild/index.ts';
import { identityOf, LogDirectoryError } from '../../storage/index.ts';
import { CONTROLLER_ID, nodeFoldersIn } from '../../settings/index.ts';
import { printError } from '../../process/index.ts';

const EXIT = { failed: 1, misused: 2 } as const;

export interface RebuildCommandOptions {
  readonly from?: readonly string[];
  readonly nodeId?: number;
  readonly without?: readonly number[];
  readonly execute?: true;
}

/** `ottla controller rebuild` */
export function rebuild(folder: string, options: RebuildCommandOptions): void {
  try {
    const chosen = chooseFolders(folder, options);
    if (typeof chosen === 'string') return fail(new Error(chosen), EXIT.misused);
    const plan = planRebuild(chosen);
    print(preview(plan));
    if (options.execute !== true) return print(['Nothing was changed. Add --execute to write the folder.']);
    const former = executeRebuild(plan, { clock: systemClock, random: systemRandom });
    if (former !== undefined) print([`The previous metadata log is kept in ${former}`]);
    print([`Rebuilt ${plan.target.path}. Start the controller now.`]);
  } catch (error) {
    if (isFileError(error) && error.code === 'ELOCKED')
      return fail(new Error(`${error.path} is in use: stop the controller first`), EXIT.failed);
    if (!(isFileError(error) || error instanceof MetadataLogError || error instanceof LogDirectoryError)) throw error;
    fail(error, EXIT.failed);
  }
}

/** Returns the problem if an option is missing or does not apply. */
function chooseFolders(folder: string, options: RebuildCommandOptions): RebuildOptions | string {
  const { from = [], without = [] } = options;
  const { controller, brokers } = nodeFoldersIn(fs, folder);
  const sources = [...brokers, ...from].map((path) => ({ fs, path }));
  if (brokers.length > 0) {
    if ((options.nodeId ?? CONTROLLER_ID) !== CONTROLLER_ID)
      return `the controller of --brokers is node ${CONTROLLER_ID}: leave out --node-id`;
    return { target: { fs, path: controller }, nodeId: CONTROLLER_ID, sources, without };
  }
  if (from.length === 0 && !hasCandidateFolder(fs, folder))
    return `${folder} is not the folder of a cluster of --brokers: name the brokers' folders with --from`;
  const nodeId = options.nodeId ?? identityOf(fs, folder)?.nodeId;
  if (nodeId === undefined)
    return `${folder} has no meta.properties: give the node.id of the controller with --node-id`;
  return { target: { fs, path: folder }, nodeId, sources, without };
}

function preview({
  target,
  nodeId,
  copies,
  newest,
  missing,
  snapshot,
  nextProducerId,
  skippedEpochs,
}: RebuildPlan): string[] {
  const { clusterId, brokers, acls } = newest.image;
  const topics = [...newest.image.topics];
  const partitions = topics.reduce((sum, topic) => sum + topic.partitions.length, 0);
  return [
    `Copies of the metadata of cluster ${clusterId}:`,
    ...copies.map(describeCopy),
    ...missing.map((id) => `  broker ${id}: no copy; changes that only this broker has seen are lost`),
    `${target.path} (node ${nodeId}) gets the copy of broker ${newest.nodeId}:`,
    `  brokers: ${brokers.size}, topics: ${topics.length}, partitions: ${partitions}, ACLs: ${acls.size}`,
    `  the log continues at offset ${snapshot.endOffset} after epoch ${snapshot.epoch}, producer ids at ${nextProducerId}`,
    `  the epochs of each partition rise by ${skippedEpochs}`,
  ];
}

function describeCopy({ nodeId, path, endOffset, epoch, lastTimestampMs, isCut }: MetadataCopy): string {
  const damage = isCut ? '; the rest is incomplete or damaged' : '';
  return `  broker ${nodeId}: up to offset ${endOffset}, epoch ${epoch}, ${isoTime(lastTimestampMs)}, in ${path}${damage}`;
}

const print = (lines: readonly string[]): void => void process.stdout.write(`${lines.join('\n')}\n`);

function fail(error: Error, exitCode: number): void {
  printError(error);
  process.exitCode = exitCode;
}
