/** The steps that follow every runner: contents, HTTP proxy, console, ready message and warnings. */
import { join } from 'node:path';
import { diskFileSystem, systemClock, type Logger } from '../../base/index.ts';
import type { Broker } from '../../broker/index.ts';
import type { OpenConsole } from '../../front-ends/console/index.ts';
import { untilKnown, type MetadataImage } from '../../metadata/index.ts';
import { CRASHED_LEADER_WAIT_MS, isWithheldWithoutLeader } from '../../replication/index.ts';
import { unreachable } from '../../server/index.ts';
import { UNFINISHED_CONTENTS, unfinishedContentsWarning } from '../../storage/index.ts';
import { followController, writeImageState } from '../../containers/image/index.ts';
import { warnOfLowerMinIsr } from '../runners/cluster-controller.ts';
import type { Supervisor } from '../runners/supervisor.ts';
import { DEFAULT_SECURE_FOLDER, proxyEndpointOf, SUPER_USER, type InitialContents } from '../../settings/index.ts';
import type { Host, Running, RunningBrokers } from '../runners/running.ts';
import type { StartPlan } from '../plan/start-plan.ts';
import { foldersOnDisk } from '../plan/plan.ts';
import { clientAddresses, controllerReadyEvent, readyEvent, type OpenTool, type ReadyEvent } from './ready-event.ts';
import { startConsole, type StartedConsole } from './start-console.ts';
import { proxyWarnings, startProxy } from './start-proxy.ts';
import { isUserError } from '../../process/index.ts';

/**
 * Resolves to the console, if it has opened one. Closes the nodes if a step fails.
 * @param supervisor gets a message instead of the user, if this process is a broker of a local cluster
 * @param onReady called when clients can connect
 */
export async function finishStart(
  plan: StartPlan,
  running: Running,
  host: Host,
  supervisor: Supervisor | undefined,
  onReady: (ready: ReadyEvent) => void,
): Promise<OpenConsole | undefined> {
  const { settings, container } = plan;
  const { logger, stopping, startedMs } = host;
  if (!('brokers' in running)) {
    onReady(controllerReadyEvent(plan, running.controllerPort, systemClock.elapsed() - startedMs));
    container?.started(settings, undefined);
    if (container !== undefined && running.hasProblem !== undefined)
      followController(process.env, running.hasProblem, { fs: diskFileSystem, clock: systemClock, logger });
    return undefined;
  }
  const { single } = running;
  let contentsProblem: string | undefined;
  let webConsole: StartedConsole | undefined;
  try {
    // Empty if the test kit has loaded them.
    const sources = plan.contents?.splice(0) ?? [];
    await loadContents(plan, sources, running, host).catch((error: unknown) => {
      // The load has undone its changes, and the project's former broker has stopped.
      if (plan.options.restarted !== true || !isUserError(error)) throw error;
      contentsProblem = error.message;
      sources.length = 0;
    });
    if (stopping.isRequested) return undefined;
    if (contentsProblem === undefined) await compareContents(plan, sources, running, host);
    sources.length = 0;
    if (single !== undefined && supervisor !== undefined) supervisor.ready(single, running.diagnosis);
    else {
      if (single !== undefined) warnOfLowerMinIsr(single.image(), settings.config, logger);
      const proxy = await serveProxy(plan, running, host);
      webConsole = await startConsole(plan, running, logger);
      const ready = await readyEvent(plan, running, { proxy, webConsole }, systemClock.elapsed() - startedMs);
      onReady(contentsProblem === undefined ? ready : { ...ready, contentsProblem });
    }
  } catch (error) {
    await webConsole?.close();
    await running.close();
    throw error;
  }
  const { clusterId, config } = settings;
  // The plan of a cluster has the id of its folder.
  const keptId = single?.clusterId ?? plan.newClusterId;
  if (clusterId !== undefined && clusterId !== keptId)
    logger.warn(`the data folder keeps its cluster id ${keptId}; ${clusterId} applies only to new folders`);
  if (single === undefined) {
    if (plan.options.image !== undefined)
      writeImageState(process.env, settings, running.brokers, { fs: diskFileSystem, logger });
    return webConsole;
  }
  container?.started(settings, single);
  // Without a file or this config, the advertised host is localhost.
  // A compose file also has addresses that are only for containers.
  if (
    plan.options.compose === undefined &&
    (plan.options.properties !== undefined || config.isSet('advertised.listeners'))
  )
    void warnOfUnreachable(single, logger);
  return webConsole;
}

async function serveProxy(
  { options, settings }: StartPlan,
  running: RunningBrokers,
  { stopping, logger }: Host,
): Promise<OpenTool | undefined> {
  const endpoint = proxyEndpointOf(options);
  if (endpoint === undefined) return undefined;
  let url = running.proxyUrl;
  if (url === undefined) {
    const proxy = await startProxy(endpoint, settings, running, logger);
    stopping.closeFirst(proxy);
    url = proxy.url;
  }
  return { url, warnings: proxyWarnings(endpoint, settings, running, url) };
}

type Sources = InitialContents['sources'];

async function loadContents(
  plan: StartPlan,
  sources: Sources,
  running: RunningBrokers,
  { testKit, stopping, logger }: Host,
): Promise<void> {
  const { topics = [], users = [], isOfCluster = false } = plan.container?.contents ?? {};
  const folders = foldersOnDisk(plan);
  const [folder] = folders;
  // With contents or the test kit, the load itself reads the mark.
  const mark =
    folder && sources.length === 0 && plan.options.control === undefined && join(folder, UNFINISHED_CONTENTS);
  if (mark && plan.fs.info(mark) !== undefined) logger.warn(unfinishedContentsWarning(mark));
  if (sources.length + topics.length + users.length === 0) return;
  const loading = Promise.resolve(running.contentsTarget()).then(async (target) => {
    if (sources.length > 0 && comparesInternalLogs(target.image())) {
      const hasEnded = (): boolean => stopping.isRequested || !comparesInternalLogs(target.image());
      await untilKnown(systemClock, hasEnded, CRASHED_LEADER_WAIT_MS);
      if (stopping.isRequested) return;
    }
    await testKit.loadContents(target, { sources, folders, topics, users, isOfCluster }, logger);
  });
  // The next start would mistake a half-loaded contents file for a complete one.
  if (sources.length > 0) stopping.waitFor(loading);
  await loading;
}

/** A start adds only what is missing, so an existing folder can differ from a changed file. */
async function compareContents(
  plan: StartPlan,
  sources: Sources,
  running: RunningBrokers,
  { testKit, logger }: Host,
): Promise<void> {
  const { contents = [], secure, user = SUPER_USER } = plan.options;
  const isNew = plan.isInMemory ? plan.isPreloaded !== true : plan.newFolders.length === plan.folders.length;
  // The init scripts of a compose file come first, and may create a topic or subject of the contents in another way.
  if (contents.length === 0 || (isNew && plan.compose === undefined)) return;
  const { bootstrapServers, registryUrl, isSecured } = clientAddresses(plan, running);
  const flags = [
    ...['-b', bootstrapServers],
    ...(registryUrl === undefined ? [] : ['--schema-registry', registryUrl]),
    ...(isSecured
      ? [
          '-F',
          `${typeof secure === 'string' ? secure : DEFAULT_SECURE_FOLDER}/${user === SUPER_USER ? 'client' : 'admin'}.properties`,
        ]
      : []),
  ];
  await testKit.warnOfDifferences(await running.contentsTarget(), { files: contents, sources }, flags, logger);
}

/** After a power loss, the schemas and groups can be unavailable for longer than the timeout of a request. */
const comparesInternalLogs = ({ topics }: MetadataImage): boolean =>
  [...topics].some(({ name, partitions }) => name.startsWith('_') && partitions.some(isWithheldWithoutLeader));

/** Only a warning, because clients may reach addresses that this machine cannot. */
async function warnOfUnreachable({ addresses }: Broker, logger: Logger): Promise<void> {
  for (const { listener, host, port } of addresses) {
    const why = await unreachable({ host, port }, systemClock);
    if (why === undefined) continue;
    logger.warn(
      `clients of ${listener} will connect to ${host}:${port}, but this machine cannot: ${why}; ` +
        'set advertised.listeners to an address that your clients can reach',
    );
  }
}
