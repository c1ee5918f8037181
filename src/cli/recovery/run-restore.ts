import {
  diskFileSystem as fs,
  FileError,
  holdProcess,
  makeDataFolder,
  systemClock as clock,
  systemRandom as random,
  shellWord,
} from '../../base/index.ts';
import { flagsForCopy, guardCopy, UNGUARDED, UnusableConfigError } from '../../broker/index.ts';
import { readRemoteStorage, resolveVariables, type Properties } from '../../config/index.ts';
import { openStore, withRetries } from '../../adapters/object-store/index.ts';
import { RemoteSegments } from '../../remote/remote-segments/index.ts';
import {
  executeRestore,
  expiredRecords,
  planRestore,
  prepareTakeover,
  preview,
  readStoreContents,
  RestoreError,
  type RestoreTarget,
} from '../../remote/restore/index.ts';
import {
  clusterFolders,
  CONTROLLER_ID,
  DEFAULT_DATA_DIR,
  gatherConfigs,
  refuseFile,
  refuseRemoteStorage,
  type StartOptions,
} from '../../settings/index.ts';
import { printError } from '../../process/index.ts';
import { diskNameProblem, EMPTY_FOLDER_NAMES, LogDirectoryError, UNFINISHED_RESTORE } from '../../storage/index.ts';

const EXIT = { failed: 1, misused: 2 } as const;

export interface RestoreOptions extends Pick<StartOptions, 'remoteStorage' | 'dataDir' | 'properties' | 'config'> {
  readonly brokers?: number;
  readonly readOnly?: true;
  readonly allowExpired?: true;
  readonly keepRecords?: true;
  readonly snapshot?: string;
  readonly execute?: true;
}

/** `ottla restore` */
export async function runRestore(options: RestoreOptions): Promise<void> {
  try {
    const { given } = gatherConfigs(options, process.env);
    const variables = resolveVariables(given, { fs, environment: process.env });
    const { settings, problems, notes } = readRemoteStorage(variables.properties);
    if (variables.problems.length + problems.length > 0)
      throw new UnusableConfigError([...variables.problems, ...problems]);
    if (settings === undefined)
      misused(notes[0] ?? 'name the storage: --remote-storage s3://bucket/prefix, or a folder');
    if (settings.location.kind === 'memory') misused('remote storage in memory ends with its broker');
    const target = chooseTarget(options, variables.properties);
    refuseRemoteStorage(settings, [target.folder]);
    const remote = new RemoteSegments(
      withRetries(await openStore(settings.location, { fs, clock, random }), clock),
      clock,
      settings,
    );
    await holdProcess(restore(remote, options, target)).finally(() => remote.close());
  } catch (error) {
    if (!(
      error instanceof UnusableConfigError ||
      error instanceof RestoreError ||
      error instanceof LogDirectoryError ||
      error instanceof FileError
    ))
      throw error;
    printError(error);
    process.exitCode = error instanceof UnusableConfigError ? EXIT.misused : EXIT.failed;
  }
}

function misused(message: string): never {
  throw new UnusableConfigError([{ name: 'restore', message }]);
}

interface RestoredFolder {
  readonly folder: string;
  /** Of a single node. */
  readonly nodeId: number;
}

/** The folder and the node id that `ottla start` uses with the same options. */
function chooseTarget({ dataDir }: RestoreOptions, given: Properties): RestoredFolder {
  const configured = (given.get('log.dirs') ?? given.get('log.dir') ?? DEFAULT_DATA_DIR).split(',');
  const folder = dataDir ?? configured[0]?.trim() ?? '';
  if (folder === '') misused('--data-dir is empty: name a folder');
  if (given.has('metadata.log.dir'))
    misused('a restore writes the metadata to the data folder: remove metadata.log.dir');
  const nodeId = (given.get('node.id') ?? given.get('broker.id') ?? '1').trim();
  if (!/^\d{1,9}$/.test(nodeId)) misused(`node.id must be a whole number, not ${nodeId}`);
  return { folder, nodeId: Number(nodeId) };
}

async function restore(remote: RemoteSegments, options: RestoreOptions, target: RestoredFolder): Promise<void> {
  const { store } = remote;
  const { brokers, readOnly, execute } = options;
  if (execute === true) refuseUsedFolder(target.folder);
  const onWait = (ms: number): void =>
    print([`The cluster ran recently. Checking for up to ${Math.ceil(ms / 1000)} s that it has stopped.`]);
  const takeOver = execute === true && readOnly !== true ? await prepareTakeover(store, clock, onWait) : undefined;
  const plan = planRestore(await readStoreContents(remote, options.snapshot), options.keepRecords);
  print([...preview(plan, brokers ?? 1, clock.now()), '']);
  const nameProblem = diskNameProblem(fs, target.folder, plan.topics);
  if (nameProblem !== undefined)
    throw new RestoreError(`${nameProblem}: choose a --data-dir on a disk that respects case`);
  if (options.allowExpired !== true && expiredRecords(plan, clock.now()).length > 0) {
    const choice =
      'Add --keep-records to keep the records that are beyond their retention, or --allow-expired to let them go';
    if (execute === true) throw new RestoreError(`nothing was changed. ${choice}`);
    print([`${choice}.`]);
  }
  if (execute !== true) return print([`Nothing was changed. Add --execute to write ${target.folder}.`]);
  refuseUsedFolder(target.folder);
  const nodes = nodesOf(target, brokers);
  const hasAcls = plan.snapshot?.metadata.some(({ type }) => type === 'AccessControlEntryRecord') === true;
  const protocols = plan.snapshot?.securityProtocols;
  // A file or --config may have the listeners and the authorizer.
  const guards = (options.properties ?? options.config) === undefined ? flagsForCopy(protocols, hasAcls) : '';
  const clusterId = await fillFolder(target.folder, async () => {
    const id = await executeRestore(plan, { fs, clock, random, takeOver, ...nodes });
    guardCopy(fs, nodes.brokers, protocols);
    return id;
  });
  print([
    `Restored cluster ${clusterId} in ${target.folder}. It ${readOnly === true ? 'only reads' : 'now owns'} ${store.name}. Start it with`,
    `  ${startCommandLine(options, target)}${guards}${options.config === undefined ? '' : ', and the same --config'}`,
    ...(protocols === undefined ? [UNKNOWN_SIGN_IN] : []),
  ]);
}

const UNKNOWN_SIGN_IN = `It is not known whether the former cluster had sign-in. To start without it, give --config ${UNGUARDED}=true once.`;

/** Marks the empty folder as unfinished during `write`, and empties it again if that fails. */
async function fillFolder(folder: string, write: () => Promise<string>): Promise<string> {
  const marker = `${folder}/${UNFINISHED_RESTORE}`;
  let clusterId: string;
  makeDataFolder(fs, folder);
  try {
    fs.open(marker, { create: true }).close();
    fs.syncDirectory(folder);
    clusterId = await write();
  } catch (error) {
    for (const name of contentOf(folder)) if (name !== UNFINISHED_RESTORE) await fs.removeLater(`${folder}/${name}`);
    fs.remove(marker);
    throw error;
  }
  fs.remove(marker);
  fs.syncDirectory(folder);
  return clusterId;
}

const contentOf = (folder: string): string[] =>
  fs.info(folder) === undefined ? [] : fs.list(folder).filter((name) => !EMPTY_FOLDER_NAMES.has(name));

function refuseUsedFolder(folder: string): void {
  refuseFile(fs, folder);
  if (contentOf(folder).length > 0) throw new RestoreError(`${folder} is not empty: choose another --data-dir`);
}

function nodesOf(target: RestoredFolder, brokers: number | undefined): Pick<RestoreTarget, 'brokers' | 'controller'> {
  if (brokers === undefined) return { brokers: [target], controller: target };
  const folders = clusterFolders(fs, target.folder, brokers);
  return { brokers: folders.brokers, controller: { nodeId: CONTROLLER_ID, folder: folders.controller } };
}

/** Without the values of `--config`, which may be secret. */
function startCommandLine(
  { brokers, remoteStorage, properties, dataDir }: RestoreOptions,
  { folder }: RestoredFolder,
): string {
  const flags = {
    '--data-dir': dataDir ?? (properties === undefined ? folder : undefined),
    '--brokers': brokers?.toString(),
    '--remote-storage': remoteStorage,
    '--properties': properties,
  };
  const words = Object.entries(flags).flatMap(([flag, value]) => (value === undefined ? [] : [flag, shellWord(value)]));
  return ['ottla start', ...words].join(' ');
}

const print = (lines: readonly string[]): void => void process.stdout.write(`${lines.join('\n')}\n`);
