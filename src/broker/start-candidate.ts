import { assert, holdProcess, LogLevels, makeDataFolder, sleep, type DirectoryLock } from '../base/index.ts';
import type { BrokerConfig, Voter } from '../config/index.ts';
import { emptyImage, MetadataLogError } from '../metadata/index.ts';
import type { Connect } from '../adapters/network/index.ts';
import type { QuorumStore } from '../adapters/quorum-store/index.ts';
import { answerFrame, featureLimitsOf, route } from '../server/index.ts';
import { asLogDirectoryError, checkMetaProperties, identityOf } from '../storage/index.ts';
import { DescribeCandidate } from '../wire/index.ts';
import type { Environment } from './broker.ts';
import { Cleanups } from './cleanups.ts';
import { openControllerListener } from './controller-listener.ts';
import { openControllerStore, type ControllerStore } from './controller-store.ts';
import { CONTROLLER_LOGGERS as LOGGERS, controllerAccess, type CandidateNode } from './controller.ts';
import { removeExpiredTokens } from './expired-tokens.ts';
import { replicateInternalTopics } from './internal-replicas.ts';
import { openSecurity } from './security.ts';
import type { NodeSettings } from './settings.ts';
import { StoreWatch } from './store-watch.ts';
import { watchFolder } from './watch-folder.ts';

const READY_CHECK_MS = 20;

/** The controller of a voter with `ottla.controller.store`. */
export interface CandidateSettings extends Pick<NodeSettings, 'config' | 'controllerListeners' | 'controllerStore'> {
  /** In ascending order of their ids. */
  readonly voters: readonly Voter[];
}

interface CandidateExtras {
  readonly newClusterId?: string | undefined;
  /** Replaces the store of the settings. */
  readonly store?: QuorumStore | undefined;
}

/**
 * Starts one of the controllers that share a store. Resolves when the other voters can connect. Rejects as `startController`
 * does.
 */
export function startCandidate(
  settings: CandidateSettings,
  environment: Environment,
  extras: CandidateExtras = {},
): Promise<CandidateNode> {
  const cleanups = new Cleanups();
  return cleanups.runIfRejected(start(settings, environment, extras, cleanups));
}

async function start(
  settings: CandidateSettings,
  environment: Environment,
  extras: CandidateExtras,
  cleanups: Cleanups,
): Promise<CandidateNode> {
  const { config, controllerListeners: plans, voters } = settings;
  const { fs, clock, random } = environment;
  const levels = new LogLevels(environment.logger, Object.values(LOGGERS), environment.logLevel, clock);
  cleanups.add(() => levels.flush());
  const logger = levels.logger(LOGGERS.metadata);
  const nodeId = config.get('node.id');
  const { folder, clusterId, unlock } = lockFolder(config, environment);
  cleanups.add(unlock);
  const forNetwork = { clock, random, logger: levels.logger(LOGGERS.network) };
  // Replaced below by that of the listener, which follows reloaded keys.
  let security = await openSecurity(config, plans, {
    ...forNetwork,
    connect: environment.connect,
    image: () => emptyImage(''),
  });
  const connect: Connect = environment.connect ?? ((to, events) => security.connect.controllers(to, events));
  const opened = await storeOf(settings, extras, { config, voters, connect, clock, random, logger });
  cleanups.add(() => opened.close());
  const storeWatch = new StoreWatch(opened.store, clock);
  cleanups.add(() => storeWatch.close());
  let fail: (error: Error) => void = () => {};
  const failed = new Promise<Error>((resolve) => (fail = resolve));
  cleanups.add(watchFolder(fs, clock, folder, fail));
  const { Candidate } = await import('../metadata/candidate/index.ts');
  const properties = new Map(config.layers.flatMap((layer) => [...layer.properties]));
  const candidate = new Candidate({
    fs,
    clock,
    random,
    logger,
    connect,
    store: opened.store,
    storeWarning: () => storeWatch.warning,
    folder,
    nodeId,
    clusterId: clusterId ?? extras.newClusterId,
    voters,
    properties,
    dataFolders: config.get('log.dirs'),
    featureLimits: featureLimitsOf(properties),
    whileLeading: () => {
      const stops = [
        removeExpiredTokens(access, { ...access, config, clock }),
        replicateInternalTopics(access, config, logger),
        listener.watch.lead(access),
      ];
      return () => stops.forEach((stop) => stop());
    },
    onFailed: fail,
  });
  const access: ReturnType<typeof controllerAccess> = controllerAccess(candidate);
  cleanups.add(() => candidate.close());
  const voterRoutes = [route(DescribeCandidate, { versions: [0, 0] }, () => candidate.describe()), ...opened.routes];
  const listener = await openControllerListener({
    ...forNetwork,
    nodeId,
    controller: candidate,
    voterRoutes,
    connect: environment.connect,
    plans,
    config,
    levels,
  });
  cleanups.add(() => listener.close());
  security = listener.security;
  // A second time, because the resignation needs the store, and a managed store needs the listener.
  cleanups.add(() => candidate.close().then(() => opened.close()));
  candidate.start();
  const hasBroker = config.get('process.roles').includes('broker');
  const isReady = (): boolean => candidate.knowsController && (candidate.isFolderSettled || !hasBroker);
  let closing: Promise<void> | undefined;
  let failure: Error | undefined;
  void failed.then((error) => (failure = error));
  return {
    ...access,
    nodeId,
    get clusterId() {
      return access.image().clusterId;
    },
    get activeEpoch() {
      return candidate.isActive ? candidate.describe().epoch : undefined;
    },
    port: listener.openPorts.get(plans[0]?.name ?? '') ?? 0,
    problem: () => candidate.problem,
    isMovingIn: () => candidate.isMovingIn,
    storeFigures: () => storeWatch.figures,
    isStranded: () => candidate.isStranded,
    async ready() {
      while (!isReady() && failure === undefined && closing === undefined)
        await holdProcess(sleep(clock, READY_CHECK_MS));
      if (failure !== undefined) throw failure;
      if (closing !== undefined) throw new MetadataLogError('the controller has stopped');
      if (hasBroker) unlock();
    },
    answerFrame: (frame, client) => answerFrame(listener.pipeline, frame, client, clock),
    failed,
    close: () => (closing ??= cleanups.run()),
  };
}

/** Its `close` may be called twice. */
async function storeOf(
  { controllerStore }: CandidateSettings,
  { store }: CandidateExtras,
  services: Parameters<typeof openControllerStore>[1],
): Promise<ControllerStore> {
  if (store !== undefined) return { store, routes: [], close: async () => store.close() };
  assert(controllerStore !== undefined, 'a candidate has a store');
  const opened = await openControllerStore(controllerStore, services);
  let closing: Promise<void> | undefined;
  return { ...opened, close: () => (closing ??= opened.close()) };
}

/** A new folder gets no `meta.properties` yet, because its cluster id comes from the store. Throws LogDirectoryError. */
function lockFolder(
  config: BrokerConfig,
  { fs, random, logger }: Environment,
): { readonly folder: string; readonly clusterId: string | undefined; readonly unlock: () => void } {
  const folder = config.get('metadata.log.dir');
  let lock: DirectoryLock | undefined;
  const unlock = (): void => {
    lock?.release();
    lock = undefined;
  };
  try {
    makeDataFolder(fs, folder);
    lock = fs.lock(folder);
    if (lock.warning !== undefined) logger.warn(lock.warning);
    const paths = config.get('process.roles').includes('broker') ? [folder, ...config.get('log.dirs')] : [folder];
    const clusterId = paths.map((path) => identityOf(fs, path)?.clusterId).find((id) => id !== undefined);
    if (clusterId !== undefined) checkMetaProperties(fs, random, folder, { nodeId: config.get('node.id'), clusterId });
    return { folder, clusterId, unlock };
  } catch (error) {
    unlock();
    throw asLogDirectoryError(folder, error);
  }
}
