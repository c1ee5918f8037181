/** Starts the server that the start script of a container asks for: a broker, a schema registry, or a port that stands for ZooKeeper. */
import {
  NO_TRACE,
  serverStart,
  unreadVariables,
  valuesOf,
  zooKeeperPortOf,
  type Answer,
  type Call,
  type ContainerSpec,
} from '../../containers/container/index.ts';
import { ZOOKEEPER_LINES } from '../../containers/image/index.ts';
import { errorLines, isUserError } from '../../process/index.ts';
import { propertiesText, type ScriptResult } from '../../settings/index.ts';
import { Brokers, type BrokersOptions } from './brokers.ts';
import type { HostedContainer } from './container.ts';
import { startRegistry } from './registry.ts';
import { forwardPorts, openPlaceholder, openRyuk, type Reaper } from './small-servers.ts';
import type { Summary } from './summary.ts';

/** What the script of one start has prepared for its broker. */
interface Preparation {
  /** Those of `kafka-storage format`. */
  readonly calls: Call[];
  /** Scripts that have written to ZooKeeper. */
  readonly queued: (readonly string[])[];
  hasStarted: boolean;
}

const started = ({ args }: Call): Answer => ({ status: 0, stdout: '', isServer: args[0] !== '-daemon' });

export class Servers {
  readonly brokers: Brokers;
  readonly #options: BrokersOptions;
  readonly #summary: Summary;
  readonly #newReaper: (ryuk: HostedContainer) => Reaper;
  readonly #preparations = new WeakMap<HostedContainer['life'], Preparation>();

  constructor(options: BrokersOptions, summary: Summary, newReaper: (ryuk: HostedContainer) => Reaper) {
    this.brokers = new Brokers(options, summary);
    this.#options = options;
    this.#summary = summary;
    this.#newReaper = newReaper;
  }

  /** For a script with `--zookeeper`. Start scripts create users with it before the broker runs. */
  async runOnZooKeeper(container: HostedContainer, words: readonly string[]): Promise<ScriptResult> {
    if (this.brokers.count(container) > 0 || !words.includes('--alter') || container.role !== 'kafka')
      return this.brokers.runScript(container, words);
    this.#preparationOf(container).queued.push(words);
    return { status: 0, stdout: 'The broker of this container makes this change when it starts.\n', stderr: '' };
  }

  /** Whether the main command has called its server. */
  hasStarted(container: HostedContainer): boolean {
    return this.#preparationOf(container).hasStarted;
  }

  note(container: HostedContainer, text: string): void {
    this.#summary.note(container, text);
  }

  async advertise(container: HostedContainer, listeners: string): Promise<Answer> {
    await this.brokers.advertise(container, listeners);
    container.portsChanged();
    return { status: 0, stdout: 'Completed updating config for the broker.\n' };
  }

  /** Answers `ottla start`, `kafka-storage format`, `zookeeper-server-start` and the start scripts of the images. */
  async start(container: HostedContainer, call: Call): Promise<Answer> {
    if (call.name === 'kafka-storage') {
      this.#preparationOf(container).calls.push(call);
      return { status: 0, stdout: '' };
    }
    const role = call.name === 'zookeeper-server-start' ? 'zookeeper' : container.role;
    const [written] = valuesOf(call.args, '--write-properties');
    if (written === undefined) this.#preparationOf(container).hasStarted = true;
    await container.waitingPorts.close();
    try {
      const service = await this.#serviceOf(container, call);
      if (written !== undefined) {
        await container.files.writeFile(
          written,
          role === 'kafka' ? propertiesText(this.brokers.read(service).given) : '',
        );
        return { status: 0, stdout: '' };
      }
      if (role === 'ryuk') await openRyuk(container, this.#newReaper(container));
      else if (role === 'zookeeper') await this.#startZooKeeper(container, call);
      else if (role === 'registry') await this.#startRegistry(container, service);
      else await this.brokers.start(container, service, this.#preparationOf(container).queued);
      container.portsChanged();
      return started(call);
    } catch (error) {
      if (!isUserError(error)) throw error;
      // A test that times out stops a registry that still waits for Kafka, so the summary needs the reason.
      if (!container.life.signal.aborted || role === 'registry') this.#summary.refused(container, error.message);
      return { status: 1, stdout: '', stderr: errorLines(error) };
    }
  }

  async #startZooKeeper(container: HostedContainer, { args, read, environment }: Call): Promise<void> {
    const ofFile = /^clientPort\s*=\s*(\d+)/m.exec((await read(args.at(-1) ?? '')) ?? '')?.[1];
    const port = Number(ofFile ?? zooKeeperPortOf({ environment }));
    container.zooKeeperPort = port;
    await openPlaceholder(container, port, () =>
      this.#summary.refused(container, 'Ottla does not speak the protocol of ZooKeeper'),
    );
    if (container.role === 'zookeeper') this.#summary.hosted(container, 'an open port');
    container.printStart({ port }, ZOOKEEPER_LINES);
  }

  async #startRegistry(container: HostedContainer, service: ContainerSpec): Promise<void> {
    for (const text of unreadVariables(service, 'registry')) this.#summary.note(container, text);
    await startRegistry(container, service, this.brokers, this.#options.testKit);
    await forwardPorts(container);
    this.#summary.hosted(container, 'a schema registry');
  }

  #preparationOf({ life }: HostedContainer): Preparation {
    return this.#preparations.getOrInsertComputed(life, () => ({ calls: [], queued: [], hasStarted: false }));
  }

  async #serviceOf(container: HostedContainer, call: Call): Promise<ContainerSpec> {
    const service = await container.withFiles();
    const server = await serverStart(call, service);
    const properties = server.properties ?? (await call.read(call.environment['OTTLA_IMAGE_PROPERTIES'] ?? ''));
    const { calls } = this.#preparationOf(container);
    const [clusterId] = calls.flatMap(({ args }) => valuesOf(args, '-t', '--cluster-id'));
    const environment = { ...(clusterId && { CLUSTER_ID: clusterId }), ...server.environment };
    return { ...service, environment, trace: { ...NO_TRACE, calls, server: { ...server, environment, properties } } };
  }
}
