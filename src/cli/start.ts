import { resolve } from 'node:path';
import {
  diskFileSystem,
  type FileSystem,
  type Logger,
  MemoryFileSystem,
  systemClock,
  systemRandom,
} from '../base/index.ts';
import { mergeProperties, testProperties } from '../config/index.ts';
import {
  joinVoters,
  startBroker,
  startController,
  type Broker,
  type Environment,
  type NodeSettings,
  type VoterSettings,
} from '../broker/index.ts';
import { ownTarget, type ConsoleTarget } from '../console/index.ts';
import { imitationConfigs, missingApis, unreachable } from '../server/index.ts';
import { refuseBrokerFolder, refuseClusterFolder, refuseFile } from './cluster/folders.ts';
import { removeSecretsFile } from './cluster/secrets-file.ts';
import { startCluster } from './cluster/start-cluster.ts';
import { supervisor } from './cluster/supervisor.ts';
import { refuseDynamicQuorum } from './dynamic-quorum.ts';
import { openImage, type ImageOptions } from './image/image-start.ts';
import { warnOfLowerMinIsr } from './min-insync-replicas.ts';
import { printError } from './print-error.ts';
import { openLog, type LogOptions } from './log-options.ts';
import { openControlApi } from './open-access.ts';
import type { SecureFolder } from './secure-folder.ts';
import { describeSecure, refusePlainListeners, secureFolder } from './secure-start.ts';
import { controlLine } from './control-address.ts';
import { controllerReadyMessage, readyMessage } from './ready-message.ts';
import { startConsole } from './start-console.ts';
import { readStartSettings, type StartSettings, type StartOptions } from './start-settings.ts';
import { Stopping } from './stopping.ts';

/** Exit codes that scripts can rely on. */
const EXIT = { failed: 1, misused: 2 } as const;

export type StartCommandOptions = StartOptions & LogOptions & ImageOptions & { readonly brokers?: number };

/** Runs a broker, a controller or a local cluster until the process is stopped. */
export async function start(options: StartCommandOptions): Promise<void> {
  const cluster = supervisor();
  const { logger, forBroker } = openLog(options, cluster && { broker: cluster.nodeId });
  const stopping = new Stopping(logger);
  cluster?.onEnded(() => {
    if (options.secrets !== undefined) removeSecretsFile(options.secrets);
    stopping.supervisorEnded();
  });
  if (options.stopWithStdin === true) stopping.followInput(process.stdin);
  try {
    const image = options.image === undefined ? undefined : openImage(options, process.env, logger);
    if (options.writeProperties !== undefined) return image?.writeProperties(options.writeProperties);
    if (options.brokers !== undefined)
      return void (await startCluster({ ...options, brokers: options.brokers }, { logger, forBroker }, stopping));
    const secure = await secureFolder(options);
    const ofTest = options.control === undefined || options.strict === true ? [] : [testProperties];
    const defaults = mergeProperties(...ofTest, secure?.properties ?? new Map<string, string>());
    const settings = image?.readSettings(defaults) ?? readStartSettings(options, process.env, defaults);
    if (secure !== undefined) refusePlainListeners(settings);
    for (const note of settings.notes) logger.warn(note);
    const fs = options.memory === true ? new MemoryFileSystem() : diskFileSystem;
    refuseUnusableFolders(fs, settings);
    refuseDynamicQuorum(fs, settings.config, logger);
    await image?.check(fs, settings);
    const environment = { fs, clock: systemClock, random: systemRandom, ...forBroker };
    const where = options.memory === true ? 'in memory' : `in ${foldersOf(settings).join(', ')}`;
    if (settings.voter !== undefined)
      void (await joinVoters(settings.voter, { ...environment, logger })).failed.then(exitWith);
    if (settings.voter?.isIdle === true) {
      stopping.started({ close: () => Promise.resolve(), failed: new Promise(() => {}) });
      process.stdout.write(idleVoterMessage(settings.voter));
      return image?.started(settings, undefined, exitWith);
    }
    if (!isBroker(settings)) {
      const { config, controllerListeners, clusterId: newClusterId } = settings;
      const controller = await startController(config, controllerListeners, environment, { newClusterId });
      stopping.started(controller);
      process.stdout.write(controllerReadyMessage(controller, settings, where, systemClock.elapsed()));
      return image?.started(settings, undefined, exitWith);
    }
    const { broker, consoleTarget: target } = await startWithContents(options, settings, environment);
    stopping.started(broker);
    await image?.fill(broker, settings);
    if (cluster === undefined) warnOfLowerMinIsr(broker.image(), settings.config, logger);
    if (cluster === undefined) {
      const { security } = broker.forConsole;
      const ofConsole = await startConsole(options, {
        settings,
        target,
        security,
        logger,
        close: () => broker.close(),
      });
      await printReady(broker, options, settings, { where, secure, ofConsole });
    } else cluster.ready({ ...broker, port: broker.addresses[0]?.port ?? 0 }, broker.forConsole);
    image?.started(settings, broker, exitWith);
    const { clusterId } = settings;
    if (clusterId !== undefined && clusterId !== broker.clusterId)
      logger.warn(`the data folder keeps its cluster id ${broker.clusterId}; ${clusterId} applies only to new folders`);
    if (wasAdvertised(settings, options)) void warnOfUnreachable(broker, logger);
  } catch (error) {
    if (!isUserError(error)) throw error;
    exitWith(error);
  }
}

function exitWith(error: Error): never {
  printError(error);
  process.exit(error.name === 'UnusableConfigError' ? EXIT.misused : EXIT.failed);
}

const idleVoterMessage = ({ controller }: VoterSettings): string =>
  `This voter is ready and has no work: node ${controller.id} is the controller\n`;

const isBroker = ({ config }: NodeSettings): boolean => config.get('process.roles').includes('broker');

const foldersOf = (settings: NodeSettings): readonly string[] =>
  (isBroker(settings) ? settings.config.get('log.dirs') : [settings.config.get('metadata.log.dir')]).map((path) =>
    resolve(path),
  );

/** Throws an error if a log directory is a file, or belongs to a local cluster or to a broker without a controller. */
function refuseUnusableFolders(fs: FileSystem, { config }: NodeSettings): void {
  const folders = config.get('log.dirs');
  // A broker with several log directories can start without one of them.
  if (folders.length === 1) for (const folder of folders) refuseFile(fs, folder);
  for (const folder of folders) {
    refuseClusterFolder(fs, folder);
    if (config.get('process.roles').includes('controller')) refuseBrokerFolder(fs, folder);
  }
}

/** Starts a broker, with the control API if `--control` is given, and creates the contents of `--contents`. */
async function startWithContents(
  { control, contents, memory }: StartOptions,
  settings: StartSettings,
  environment: Environment,
): Promise<{ readonly broker: Broker; readonly consoleTarget: () => ConsoleTarget }> {
  if (control !== undefined) {
    // Imported only here, because other starts do not need the test broker.
    const { startControlled } = await import('../testing/index.ts');
    const { logger, logLevel } = environment;
    const isInMemory = memory === true;
    const { broker, port, consoleTarget } = await startControlled(
      { nodeSettings: settings, newClusterId: settings.clusterId, isInMemory, logger, logLevel },
      control,
      contents ?? [],
    );
    process.stdout.write(controlLine({ ...control, port }));
    return { broker, consoleTarget };
  }
  const broker = await startBroker(settings.config, settings.listeners, environment, settings.metrics, {
    newClusterId: settings.clusterId,
    schemaRegistry: settings.schemaRegistry,
    controllerListeners: settings.controllerListeners,
    remoteStorage: settings.remoteStorage,
  });
  if (contents !== undefined) await fillBroker(broker, contents);
  const cluster = { settings, brokers: [broker], registryPort: broker.schemaRegistryPort, local: () => [broker] };
  return { broker, consoleTarget: () => ownTarget(cluster) };
}

/** Prints the addresses and, with `--secure` or `--as`, what clients need to know. */
async function printReady(
  broker: Broker,
  options: StartOptions,
  settings: StartSettings,
  {
    where,
    secure,
    ofConsole,
  }: { readonly where: string; readonly ofConsole: string; readonly secure: SecureFolder | undefined },
): Promise<void> {
  const ofControl = openControlApi(options.control, settings);
  // The settings of clients must exist before a script sees the first line.
  const ofSecure = secure === undefined ? '' : describeSecure(secure, settings, [broker], broker.schemaRegistryPort);
  process.stdout.write(readyMessage(broker, settings, where, systemClock.elapsed()) + ofConsole + ofControl + ofSecure);
  if (options.as !== undefined) process.stdout.write(await describeRelease(options.as, broker));
}

async function describeRelease(release: string, { request }: Broker): Promise<string> {
  const missing = await missingApis(new Map([[imitationConfigs.release, release]]), request);
  const without = missing.length === 0 ? '' : `, without ${missing.join(', ')}`;
  return `Clients get the APIs of Apache Kafka ${release}${without}\n`;
}

/** Creates the contents. Closes the broker if that fails. */
async function fillBroker(broker: Broker, contents: readonly string[]): Promise<void> {
  const { fillFromFiles } = await import('../testing/index.ts');
  try {
    await fillFromFiles(broker, contents);
  } catch (error) {
    await broker.close();
    throw error;
  }
}

/** Whether the advertised address was configured, instead of derived from this machine's name. */
const wasAdvertised = ({ config }: NodeSettings, { properties }: StartOptions): boolean =>
  properties !== undefined || config.isSet('advertised.listeners');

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

/** Checked by name, because the test broker is a separate bundle with its own copies of the classes. */
const USER_ERRORS: ReadonlySet<string> = new Set([
  'UnusableConfigError',
  'LogDirectoryError',
  'MetadataLogError',
  'ListenError',
  'ClusterStartError',
  'FileError',
  'ContentsError',
]);

const isUserError = (error: unknown): error is Error => error instanceof Error && USER_ERRORS.has(error.name);
