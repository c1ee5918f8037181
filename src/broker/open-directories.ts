import type { FileSystem } from '../base/index.ts';
import type { Cluster } from '../metadata/index.ts';
import { LogDirectories } from '../storage/index.ts';
import type { BrokerContext } from './context.ts';
import { LOGGERS } from './loggers.ts';
import { watchFolder } from './watch-folder.ts';

/** The log directories of a broker, and the failure that ends it. */
export interface OpenedDirectories {
  readonly directories: LogDirectories;
  /** Resolves when the broker must stop, because its last log directory or its metadata log has failed. */
  readonly failed: Promise<Error>;
  /** The failure, if there was one. */
  readonly failure: () => Error | undefined;
  /** Waits for a step of the start, which may never end after a failure. Rejects with that failure. */
  readonly unlessFailed: (step: Promise<void> | undefined) => Promise<void> | undefined;
  /** Reports a failed metadata log. */
  readonly metadataFailed: (error: Error) => void;
  /** Must be called after the registration, whose epoch a clean shutdown stores. */
  readonly registeredWith: (cluster: Cluster) => void;
}

/**
 * Locks and reads the log directories. Throws LogDirectoryError or FileError.
 * @param newClusterId the cluster id for new directories; undefined for a random one
 */
export function openDirectories(
  { nodeId, staticConfig, current, clock, networkClock, random, levels, cleanups }: BrokerContext,
  fs: FileSystem,
  newClusterId: string | undefined,
): OpenedDirectories {
  const directories = LogDirectories.open({
    fs,
    clock,
    random,
    logger: levels.logger(LOGGERS.storage),
    paths: staticConfig.get('log.dirs'),
    metadataPath: staticConfig.get('metadata.log.dir'),
    isCordoned: (path) => current.value.get('cordoned.log.dirs').some((each) => each === path || each === '*'),
    nodeId,
    newClusterId,
    producerIdExpirationMs: () => current.value.get('producer.id.expiration.ms'),
  });
  let failure: Error | undefined;
  let metadataFailed: (error: Error) => void = () => {};
  const failed = new Promise<Error>((fail) => {
    directories.onLost(fail);
    metadataFailed = fail;
  });
  void failed.then((error) => (failure = error));
  const { previousBrokerEpoch } = directories;
  let cluster: Cluster | undefined;
  cleanups.add(async () => {
    await directories.prepareClose();
    directories.close({
      brokerEpoch: cluster?.brokerEpoch ?? previousBrokerEpoch,
      listsAllLogs: cluster?.image().brokers.size !== 1,
    });
  });
  const { online, metadataPath } = directories;
  for (const each of online) cleanups.add(watchFolder(fs, networkClock, each.path, (error) => each.fail(error)));
  if (!online.some(({ path }) => path === metadataPath))
    cleanups.add(watchFolder(fs, networkClock, metadataPath, metadataFailed));
  return {
    directories,
    failed,
    failure: () => failure,
    unlessFailed: (step) => step && Promise.race([step, failed.then((error) => Promise.reject(error))]),
    metadataFailed,
    registeredWith: (joined) => (cluster = joined),
  };
}
