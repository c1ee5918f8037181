import {
  AdvancingClock,
  diskFileSystem,
  MemoryFileSystem,
  systemClock,
  systemRandom,
  type FileSystem,
  type Logger,
  type LoggerLevel,
} from '../../base/index.ts';
import { startBroker, type Broker, type BrokerControls, type NodeSettings } from '../../broker/index.ts';
import { KeptPorts } from '../../server/index.ts';
import { copyLogDirectory, emptyLogDirectory } from './log-directory-copies.ts';

/** All files of a broker, and its time. */
export interface StoredState {
  /** Never modified: brokers get copies. */
  readonly files: MemoryFileSystem;
  readonly aheadMs: number;
}

export interface RestartableOptions {
  readonly nodeSettings: NodeSettings;
  readonly isInMemory: boolean;
  readonly logger: Logger;
  readonly logLevel?: LoggerLevel | undefined;
  readonly newClusterId?: string | undefined;
  readonly controls: Pick<BrokerControls, 'interceptor' | 'onGroupEvent'>;
}

/** A broker that can be restarted with other files on the same ports. */
export class RestartableBroker {
  readonly #options: RestartableOptions;
  readonly #ports = new KeptPorts();
  #nodeSettings: NodeSettings;
  #files: FileSystem;
  #clock = new AdvancingClock();
  /** The clock of connections and long polls, which does not follow advances. */
  #networkClock = new AdvancingClock();
  #broker: Broker | undefined;
  #isStopped = false;
  /** Settles when the last restart or stop has ended. They run one after another. */
  #last: Promise<void> = Promise.resolve();

  private constructor(options: RestartableOptions) {
    this.#options = options;
    this.#nodeSettings = options.nodeSettings;
    this.#files = options.isInMemory ? new MemoryFileSystem({ clock: this.#clock }) : diskFileSystem;
  }

  static async start(options: RestartableOptions, state?: StoredState): Promise<RestartableBroker> {
    const broker = new RestartableBroker(options);
    if (state !== undefined) broker.#replaceFiles(state);
    await broker.#start();
    return broker;
  }

  /** The running broker. Throws if the broker is stopped. */
  get current(): Broker {
    if (this.#broker === undefined) throw new Error('the broker is stopped');
    return this.#broker;
  }

  /** Resolves to the running broker, after any restart in progress. Rejects if the broker is stopped. */
  async ready(): Promise<Broker> {
    await this.#last;
    return this.current;
  }

  get clock(): AdvancingClock {
    return this.#clock;
  }

  get options(): RestartableOptions {
    return this.#options;
  }

  /** The files in memory, whose operations can be made to fail; undefined if the data is on disk. */
  get memory(): MemoryFileSystem | undefined {
    return this.#files instanceof MemoryFileSystem ? this.#files : undefined;
  }

  /** Copies the files as a crash would leave them. A broker that opens them recovers its logs. */
  async save(): Promise<StoredState> {
    await this.ready();
    // Logs write queued batches at the end of the turn.
    await new Promise<void>((done) => systemClock.endOfTurn(done));
    const { aheadMs } = this.#clock;
    if (this.#files instanceof MemoryFileSystem) return { files: this.#files.copy(), aheadMs };
    const files = new MemoryFileSystem();
    for (const folder of this.#folders()) copyLogDirectory(this.#files, files, folder);
    return { files, aheadMs };
  }

  /** Closes all connections and restarts with these files. */
  async replace(state: StoredState): Promise<void> {
    if (this.#isStopped) throw new Error('the broker is stopped');
    return this.#next(async () => {
      await this.#close();
      this.#replaceFiles(state);
      await this.#start();
    });
  }

  stop(): Promise<void> {
    if (this.#isStopped) return this.#last;
    this.#isStopped = true;
    return this.#next(async () => {
      await this.#close();
      await this.#ports.close();
    });
  }

  async #close(): Promise<void> {
    await this.#broker?.close();
    this.#broker = undefined;
    this.#clock.cancelAll();
    this.#networkClock.cancelAll();
  }

  #next(step: () => Promise<void>): Promise<void> {
    const done = this.#last.then(step);
    this.#last = done.catch(() => {});
    return done;
  }

  #replaceFiles({ files, aheadMs }: StoredState): void {
    this.#clock = new AdvancingClock({ aheadMs });
    if (this.#options.isInMemory) {
      this.#files = files.copy(this.#clock);
      return;
    }
    for (const folder of this.#folders()) {
      emptyLogDirectory(this.#files, folder);
      copyLogDirectory(files, this.#files, folder);
    }
  }

  #folders(): readonly string[] {
    const { config } = this.#nodeSettings;
    return [...new Set([...config.get('log.dirs'), config.get('metadata.log.dir')])];
  }

  async #start(): Promise<void> {
    const { logger, logLevel, newClusterId, controls } = this.#options;
    const { config, listeners, metrics, schemaRegistry } = this.#nodeSettings;
    const environment = {
      fs: this.#files,
      clock: this.#clock,
      random: systemRandom,
      logger,
      ...(logLevel && { logLevel }),
    };
    try {
      this.#broker = await startBroker(config, listeners, environment, metrics, {
        newClusterId,
        schemaRegistry,
        controls: { ...controls, keptPorts: this.#ports, networkClock: this.#networkClock },
      });
    } catch (error) {
      this.#broker = undefined;
      await this.#ports.close();
      throw error;
    }
    this.#keepHttpPorts(this.#broker);
  }

  /** Keeps the ports of the metrics and the schema registry for the next start. */
  #keepHttpPorts({ metricsPort, schemaRegistryPort }: Broker): void {
    const { metrics, schemaRegistry } = this.#nodeSettings;
    const { listener } = metrics;
    this.#nodeSettings = {
      ...this.#nodeSettings,
      metrics: { ...metrics, listener: listener && { ...listener, port: metricsPort ?? listener.port } },
      schemaRegistry: schemaRegistry && { ...schemaRegistry, port: schemaRegistryPort ?? schemaRegistry.port },
    };
  }
}

/** The same settings with free ports, for another broker on this machine. */
export function withFreePorts(nodeSettings: NodeSettings): NodeSettings {
  const { listeners, metrics, schemaRegistry } = nodeSettings;
  return {
    ...nodeSettings,
    listeners: listeners.map((listener) => ({
      ...listener,
      port: 0,
      advertised: listener.advertised && { ...listener.advertised, port: 0 },
    })),
    metrics: { ...metrics, listener: metrics.listener && { ...metrics.listener, port: 0 } },
    schemaRegistry: schemaRegistry && { ...schemaRegistry, port: 0 },
  };
}
