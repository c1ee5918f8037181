import { spawn, type ChildProcess } from 'node:child_process';
import { Backoff, shellWord, type Clock, type Logger, type Timer } from '../../base/index.ts';
import { BROKER_OF_CLUSTER, childBroker, requestStop, type ChildBroker, type StartedMessage } from './supervisor.ts';

export interface BrokerProcessOptions {
  readonly nodeId: number;
  readonly clusterId: string;
  /** The arguments of `ottla`. A restart gets the ports of the first start, which may have chosen free ones. */
  readonly args: (ready: StartedMessage | undefined) => readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when the process has ended unexpectedly. The broker is restarted when the promise settles. */
  readonly onDied: () => Promise<void>;
}

/** A broker that fails within this time after its start is restarted only after a pause. */
const SOON_MS = 10_000;

/**
 * Runs a broker of a local cluster in its own process. If the process crashes or is killed, it is restarted. After a clean exit,
 * such as on SIGTERM, it is not.
 */
export class BrokerProcess {
  readonly #options: BrokerProcessOptions;
  #child: ChildProcess | undefined;
  #ready: StartedMessage | undefined;
  /** Undefined while the broker is not ready. */
  forConsole: ChildBroker | undefined;
  #startedAtMs = 0;
  readonly #backoff = new Backoff(500, 10_000);
  #isStopping = false;
  /** The pending restart. */
  #restart: Timer | undefined;

  constructor(options: BrokerProcessOptions) {
    this.#options = options;
  }

  get nodeId(): number {
    return this.#options.nodeId;
  }

  /** Resolves when clients can connect. Resolves to undefined if the broker ended before; its output on stderr has the reason. */
  start(): Promise<StartedMessage | undefined> {
    return new Promise((resolve) => this.#spawn(resolve));
  }

  /** Sends SIGTERM to the broker. Resolves when its process has ended. */
  stop(): Promise<void> {
    this.#isStopping = true;
    this.#restart?.cancel();
    const child = this.#child;
    if (child === undefined) return Promise.resolve();
    return new Promise((resolve) => {
      child.once('exit', () => resolve());
      if (process.platform === 'win32' && this.forConsole !== undefined) return requestStop(child);
      child.kill('SIGTERM');
      // A suspended process handles SIGTERM only after it continues.
      if (process.platform !== 'win32') child.kill('SIGCONT');
    });
  }

  /** Ends the process at once. */
  kill(): void {
    this.#isStopping = true;
    this.#restart?.cancel();
    this.#child?.kill('SIGKILL');
  }

  #spawn(first?: (ready: StartedMessage | undefined) => void): void {
    const { args, nodeId, clusterId, clock, logger } = this.#options;
    this.#startedAtMs = clock.elapsed();
    const child = spawn(process.execPath, [...process.execArgv, process.argv[1] ?? '', ...args(this.#ready)], {
      env: { ...process.env, CLUSTER_ID: clusterId, [BROKER_OF_CLUSTER]: String(nodeId) },
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      // The requests of the console have buffers.
      serialization: 'advanced',
      // Starts a process group, so that Ctrl-C reaches only the parent, which stops the brokers before the controller.
      detached: true,
    });
    this.#child = child;
    child.once('message', (message: StartedMessage) => {
      this.#ready = message;
      this.forConsole = childBroker(child, nodeId, clock);
      logger.info(`broker ${nodeId} is ready on port ${message.addresses[0]?.port} in process ${child.pid}`);
      first?.(this.#ready);
    });
    let isOver = false;
    const over = (reason: string, isClean: boolean): void => {
      if (isOver) return;
      isOver = true;
      this.#child = this.forConsole = undefined;
      if (this.#isStopping || this.#ready === undefined) return first?.(undefined);
      this.#ended(reason, isClean);
    };
    child.on('error', (error) => over(`could not be started: ${error.message}`, false));
    child.on('exit', (code, signal) =>
      over(signal === null ? `ended with exit code ${code}` : `was ended by ${signal}`, code === 0),
    );
  }

  #ended(reason: string, isClean: boolean): void {
    const { nodeId, args, clock, logger, onDied } = this.#options;
    const name = `broker ${nodeId} on port ${this.#ready?.addresses[0]?.port}`;
    if (isClean) {
      logger.info(`${name} was stopped; start it again with: ottla ${args(this.#ready).map(shellWord).join(' ')}`);
      return;
    }
    const isSoon = clock.elapsed() - this.#startedAtMs < SOON_MS;
    if (!isSoon) this.#backoff.reset();
    const pauseMs = isSoon ? this.#backoff.nextMs() : 0;
    logger.warn(`${name} ${reason}; it starts again${isSoon ? ` in ${pauseMs} ms` : ''}`);
    const restart = (): void => {
      if (!this.#isStopping) this.#restart = clock.after(pauseMs, () => this.#spawn());
    };
    onDied().then(restart, restart);
  }
}
