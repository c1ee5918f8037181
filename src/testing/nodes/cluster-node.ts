import { MemoryFileSystem, PausableClock, systemClock, systemRandom, type Logger } from '../../base/index.ts';
import { readNodeSettings, startBroker, type Broker } from '../../broker/index.ts';
import { KeptPorts, ListenError, type Interceptor } from '../../server/index.ts';
import type { ClusterBroker } from '../api/index.ts';
import { ProcessLinks } from './process-links.ts';

export interface ClusterNodeOptions {
  readonly nodeId: number;
  readonly config: ReadonlyMap<string, string>;
  readonly logger: Logger;
  /** Receives each request of a client before it is handled. */
  readonly interceptor: Interceptor;
  /** Called when the broker was killed. */
  readonly onKilled: () => Promise<void>;
}

interface Running {
  readonly broker: Broker;
  readonly ports: KeptPorts;
  readonly clock: PausableClock;
  readonly links: ProcessLinks;
}

const LISTENER = 'PLAINTEXT';
/** While the broker is stopped, another process can use its port for a moment. */
const PORT = { tries: 50, pauseMs: 100 } as const;

/** A broker of a test cluster, with its disk in memory. */
export class ClusterNode implements ClusterBroker {
  readonly nodeId: number;
  readonly #options: ClusterNodeOptions;
  #disk = new MemoryFileSystem();
  #running: Running | undefined;
  #port = 0;
  #isClosed = false;
  /** Settles when the last start or stop has ended. They run one after another. */
  #last: Promise<void> = Promise.resolve();
  /** Settles when killed brokers have closed their files and ports. */
  #ending: Promise<void> = Promise.resolve();

  constructor(options: ClusterNodeOptions) {
    this.#options = options;
    this.nodeId = options.nodeId;
  }

  get port(): number {
    return this.#port;
  }

  get state(): ClusterBroker['state'] {
    if (this.#running === undefined) return 'stopped';
    return this.#running.clock.isPaused ? 'paused' : 'running';
  }

  /** Undefined if the broker is paused or stopped. */
  get broker(): Broker | undefined {
    return this.state === 'running' ? this.#running?.broker : undefined;
  }

  async kill(): Promise<void> {
    const running = this.#running;
    if (running === undefined) return;
    this.#running = undefined;
    running.links.cut();
    const closed = running.ports.close();
    // Later writes go to the old copy and are lost.
    this.#disk = this.#disk.copy();
    running.clock.resume();
    const ended = running.broker.close({ handsOver: false }).catch(() => {});
    this.#ending = Promise.all([this.#ending, closed, ended]).then(() => {});
    await this.#options.onKilled();
  }

  pause(): void {
    this.#running?.clock.pause();
  }

  resume(): void {
    this.#running?.clock.resume();
  }

  stop(): Promise<void> {
    return this.#next(() => this.#stop());
  }

  restart(): Promise<void> {
    return this.#next(async () => {
      if (this.#isClosed) throw new Error('the cluster is stopped');
      await this.#stop();
      await this.start();
    });
  }

  /** Stops the broker permanently. */
  async close({ handsOver }: { readonly handsOver: boolean }): Promise<void> {
    this.#isClosed = true;
    await this.#next(() => this.#stop({ handsOver }));
    await this.#ending;
  }

  #next(step: () => Promise<void>): Promise<void> {
    const done = this.#last.then(step);
    this.#last = done.catch(() => {});
    return done;
  }

  async #stop({ handsOver = true } = {}): Promise<void> {
    const running = this.#running;
    if (running === undefined) return;
    running.clock.resume();
    await running.broker.close({ handsOver });
    await running.ports.close();
    if (this.#running === running) this.#running = undefined;
  }

  async start(): Promise<void> {
    for (let tries = 1; ; tries++) {
      try {
        return await this.#start();
      } catch (error) {
        if (!(error instanceof ListenError) || error.code !== 'EADDRINUSE' || tries === PORT.tries) throw error;
        await new Promise<void>((done) => void systemClock.after(PORT.pauseMs, done));
      }
    }
  }

  async #start(): Promise<void> {
    const { nodeId, config, logger, interceptor } = this.#options;
    const given = new Map([
      ...config,
      ['process.roles', 'broker'],
      ['node.id', String(nodeId)],
      ['listeners', `${LISTENER}://127.0.0.1:${this.#port}`],
      ['log.dirs', '/memory'],
    ]);
    const nodeSettings = readNodeSettings(given, { wildcardHost: 'localhost' });
    const clock = new PausableClock(systemClock);
    const links = new ProcessLinks(clock);
    const ports = new KeptPorts();
    const environment = { fs: this.#disk, clock, random: systemRandom, logger, connect: links.connect };
    const controls = { keptPorts: ports, networkClock: clock, interceptor: links.paused(interceptor) };
    const broker = await startBroker(nodeSettings.config, nodeSettings.listeners, environment, undefined, {
      controls,
    }).catch(async (error: unknown) => {
      await ports.close();
      throw error;
    });
    this.#port = broker.openPorts.get(LISTENER) ?? 0;
    this.#running = { broker, ports, clock, links };
  }
}
