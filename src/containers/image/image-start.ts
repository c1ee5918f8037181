/** What `ottla start` does in addition as the entry point of the image (docs/starting/docker.md). */
import { hostname } from 'node:os';
import {
  diskFileSystem,
  isLoopback,
  systemClock,
  systemRandom,
  writeNamedFile,
  type FileSystem,
  type Logger,
} from '../../base/index.ts';
import {
  managesEtcdByDefault,
  SECURITY_PROTOCOL_ID,
  UnusableConfigError,
  type Broker,
  type NodeSettings,
} from '../../broker/index.ts';
import { controllerStoreConfigs, mergeProperties, type Properties } from '../../config/index.ts';
import { formatAddress } from '../../adapters/http/index.ts';
import { connectTcp } from '../../adapters/network/index.ts';
import {
  hasOwnCluster,
  propertiesText,
  readConfigFile,
  readStartSettings,
  type InitialContents,
  type StartOptions,
  type StartSettings,
} from '../../settings/index.ts';
import { exitWith } from '../../process/index.ts';
import { thisContainer } from './container.ts';
import { filledLines, KAFKA_LINES } from './images.ts';
import { containerNotes, folderNotes, unreadFileNotes } from './container-notes.ts';
import { namesFolder, withNamedFolder } from './default-folder.ts';
import { writeImageState } from './image-state.ts';
import { containerSettings } from './container-settings.ts';
import { refuseOtherQuorum } from './other-quorum.ts';
import { queuedUsers } from './queued-users.ts';
import { isForBitnami, resolveVariables, variableNotes, type Container, type Variables } from './variables.ts';
import { findNeighbours, type Neighbour } from './zookeeper-neighbours.ts';

/** Where the Dockerfile puts etcd. */
const ETCD = '/app/etcd/etcd';
/** The port in the advice for brokers that need voters; compose files seldom use it. */
const ADVISED_PORT = 9190;

/**
 * Reads the variables. With `--brokers`, it only resolves them for the brokers, and returns undefined. Throws UnusableConfigError.
 * @param environment process.env, which gets the values from files and commands
 */
export function openImage(
  options: StartOptions,
  environment: NodeJS.ProcessEnv,
  logger: Logger,
): ImageStart | undefined {
  const container = thisContainer({ ...environment });
  const variables = withNamedFolder(options, resolveVariables(environment, container), container, logger);
  for (const name of Object.keys(environment)) if (!(name in variables)) delete environment[name];
  Object.assign(environment, variables);
  const isOneNode = options.brokers === undefined;
  if (options.writeProperties === undefined)
    for (const note of variableNotes(variables, container, isOneNode)) logger.warn(note);
  if (!isOneNode && typeof options.image === 'string' && options.properties === undefined)
    logger.warn(`${options.image} has no effect with --brokers, unless --properties names it`);
  return isOneNode ? new ImageStart(options, variables, container, logger) : undefined;
}

/** The warnings about the folder of `--brokers`, which is an absolute path. */
export const clusterFolderNotes = (folder: string, { dataDir }: StartOptions, variables: Variables): string[] =>
  folderNotes([folder], thisContainer(variables), dataDir !== undefined || namesFolder(variables));

const startedLine = (id: number): string =>
  `For tools that wait for the log of Apache Kafka: ${filledLines(KAFKA_LINES, { id, listener: 'its listeners' }).join('; ')}\n`;

/** An advertised PLAINTEXT address that other containers can use, preferably that for brokers. Empty if there is none. */
function addressForContainers({ config, listeners }: NodeSettings): string {
  const usable = listeners.flatMap(({ name, securityProtocol, advertised }) =>
    securityProtocol === SECURITY_PROTOCOL_ID.PLAINTEXT && advertised !== undefined && !isLoopback(advertised.host)
      ? [{ name, ...advertised }]
      : [],
  );
  const chosen = usable.find(({ name }) => name === config.get('inter.broker.listener.name')) ?? usable[0];
  return chosen === undefined ? '' : formatAddress(chosen);
}

export class ImageStart {
  readonly contents: Omit<InitialContents, 'sources'>;
  readonly #options: StartOptions;
  readonly #variables: Variables;
  readonly #container: Container;
  readonly #logger: Logger;
  /** The configs that variables stand for, and those of the mounted file. */
  readonly #defaults: Properties;
  readonly #given: Properties;
  readonly #advertisesHostName: boolean;
  readonly #notes: readonly string[];
  /** Replaces an empty value too. */
  readonly #chosen = new Map<string, string>();

  constructor(options: StartOptions, variables: Variables, container: Container, logger: Logger) {
    const file = typeof options.image === 'string' ? readConfigFile(options.image, 'the file') : undefined;
    const settings = containerSettings(
      { image: 'ottla', environment: variables, files: container, properties: file?.properties },
      options,
    );
    this.#options = options;
    this.#variables = variables;
    this.#container = container;
    this.#logger = logger;
    this.#defaults = settings.defaults;
    this.#given = settings.given;
    this.#advertisesHostName = settings.advertisesHostName;
    const isOfCluster = ['voters', 'bootstrap.servers'].some((name) => this.#given.has(`controller.quorum.${name}`));
    const users = [...settings.users, ...queuedUsers(variables, container)];
    this.contents = { topics: settings.topics, users, isOfCluster };
    this.#notes = [
      ...(file?.notes ?? []),
      ...settings.notes.listeners,
      ...settings.notes.security,
      ...unreadFileNotes(container, [options.image, options.properties]),
    ];
  }

  /** Writes the configs for scripts that call `kafka-storage format`. Throws FileError. */
  writeProperties(path: string): void {
    writeNamedFile(path, propertiesText(this.#given), { isPrivate: true });
  }

  /** Rejects with UnusableConfigError. */
  async check(fs: FileSystem, { config }: NodeSettings): Promise<void> {
    await refuseOtherQuorum(fs, config, this.#logger);
    const name = 'offsets.topic.replication.factor';
    const isAlone = this.#given.has('zookeeper.connect') && !this.contents.isOfCluster;
    if (!isAlone || config.get(name) === 1 || hasOwnCluster(fs, config)) return;
    const message =
      `${name} is ${config.get(name)}, but this broker is a cluster of its own. Give all brokers the same ` +
      `${this.#votersVariable()}, which lists each with its id, the name of its service and an unused port: ` +
      `1@kafka1:${ADVISED_PORT},2@kafka2:${ADVISED_PORT}. If there is no other broker, set the factor to 1`;
    throw new UnusableConfigError([{ name, message }]);
  }

  /**
   * Lets later calls of `readSettings` return a voter with its own etcd, if that is its default. A voter with a new folder waits here
   * for the others. Rejects with an error whose message is meant for the user.
   * @param writeKeys runs before that, because the voters may talk over TLS
   */
  async chooseStore(defaults: Properties, writeKeys: () => void): Promise<void> {
    const { store } = controllerStoreConfigs;
    if (!this.contents.isOfCluster) return;
    if (this.#given.get(store)?.trim() || this.#options.memory === true || !this.#container.hasFile(ETCD)) return;
    const { voter } = this.readSettings(defaults);
    const environment = { fs: diskFileSystem, clock: systemClock, random: systemRandom, logger: this.#logger };
    if (voter === undefined) return;
    writeKeys();
    if (await managesEtcdByDefault(voter, environment)) this.#chosen.set(store, 'managed');
  }

  /** Throws UnusableConfigError. */
  readSettings(defaults: Properties, machine = hostname()): StartSettings {
    const options = { ...this.#options, config: new Map([...(this.#options.config ?? []), ...this.#chosen]) };
    const merged = mergeProperties(defaults, this.#defaults);
    const settings = readStartSettings(options, this.#variables, merged, machine, this.#advertisesHostName);
    const isChosen = options.dataDir !== undefined || namesFolder(this.#variables);
    const ofContainer = containerNotes(settings, this.#container, options.memory === true, isChosen);
    return { ...settings, notes: [...this.#notes, ...settings.notes, ...ofContainer] };
  }

  /**
   * Tells the health check and waiting tools that the node is ready.
   * @param broker undefined if the node has none
   */
  started(settings: NodeSettings, broker: Broker | undefined): void {
    const id = settings.config.get('node.id');
    const brokers = broker === undefined ? [] : [broker];
    writeImageState(this.#variables, settings, brokers, { fs: diskFileSystem, logger: this.#logger });
    process.stdout.write(startedLine(id));
    const zooKeepers = this.#given.get('zookeeper.connect');
    if (zooKeepers === undefined || broker === undefined) return;
    const self = { id, host: hostname(), address: addressForContainers(settings) };
    void findNeighbours(zooKeepers, self, { connect: connectTcp, clock: systemClock }, this.contents.isOfCluster).then(
      (others) => exitWith(this.#separateClusters([self, ...others])),
    );
  }

  #votersVariable(): string {
    return `KAFKA_${isForBitnami(this.#variables) ? 'CFG_' : ''}CONTROLLER_QUORUM_VOTERS`;
  }

  #separateClusters(brokers: Neighbour[]): Error {
    const name = this.#votersVariable();
    const voters = brokers.sort((a, b) => a.id - b.id).map(({ id, host }) => `${id}@${host}:${ADVISED_PORT}`);
    const hasSameIds = new Set(brokers.map(({ id }) => id)).size < brokers.length;
    const message =
      'other brokers use the same ZooKeeper, but Ottla needs voters to make them one cluster. Start all with empty folders' +
      `${hasSameIds ? ', a KAFKA_BROKER_ID of their own' : ''} and the same ${name}, which lists each with its id, ` +
      `the name of its service and an unused port. The brokers seen so far: ${voters.join(',')}`;
    return new UnusableConfigError([{ name, message }]);
  }
}
