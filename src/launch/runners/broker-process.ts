import { spawn, type ChildProcess } from 'node:child_process';
import type { Clock, Logger, Timer } from '../../base/index.ts';
import type { LocalBroker } from '../../client/index.ts';
import { requestsTo, type ResponseMessage } from './console-requests.ts';
import { BROKER_OF_CLUSTER, type ActivityMessage, type BrokerStartedMessage } from './messages.ts';

export interface BrokerProcessOptions {
  readonly nodeId: number;
  readonly clusterId: string;
  /** The arguments of `ottla`. A restart gets the ports of the first start, which may have chosen free ones. */
  readonly args: (ready: BrokerStartedMessage | undefined) => readonly string[];
  /** Path of the running program, with which the broker is started. */
  readonly program: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when the process has ended unexpectedly. The broker is restarted when the promise settles. */
  readonly onDied: () => Promise<void>;
}

/** A broker that fails within this time after its start is restarted only after a pause. */
const SOON_MS = 10_000;
const PAUSE = { firstMs: 500, maxMs: 10_000 } as const;

/** A suspended broker delays the console by this time, ms. */
const ACTIVITY_MS = 1_000;

/**
 * Runs a broker of a local cluster in its own process. If the process crashes or is killed, it is restarted. After a clean exit,
 * such as on SIGTERM, it is not.
 */
export class BrokerProcess {
  readonly #options: BrokerProcessOptions;
  #child: ChildProcess | undefined;
  #ready: BrokerStartedMessage | undefined;
  /** Undefined while the broker is not ready. */
  forConsole: LocalBroker | undefined;
  readonly #awaitingActivity = new Set<(activity?: ActivityMessage['activity']) => void>();
  #startedAtMs = 0;
  #pauseMs = 0;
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
  start(): Promise<BrokerStartedMessage | undefined> {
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
      child.kill('SIGTERM');
      // A suspended process handles SIGTERM only after it continues.
      child.kill('SIGCONT');
    });
  }

  /** Resolves to undefined if the broker does not answer. */
  activity(): Promise<ActivityMessage['activity'] | undefined> {
    return new Promise((resolve) => {
      const answered = (activity?: ActivityMessage['activity']): void => {
        this.#awaitingActivity.delete(answered);
        resolve(activity);
      };
      if (this.#child === undefined) return answered();
      this.#awaitingActivity.add(answered);
      this.#options.clock.after(ACTIVITY_MS, answered);
      this.#child.send('activity', (error) => error && answered());
    });
  }

  /** Ends the process at once. */
  kill(): void {
    this.#isStopping = true;
    this.#restart?.cancel();
    this.#child?.kill('SIGKILL');
  }

  #spawn(first?: (ready: BrokerStartedMessage | undefined) => void): void {
    const { args, program, nodeId, clusterId, clock, logger } = this.#options;
    this.#startedAtMs = clock.elapsed();
    const child = spawn(process.execPath, [...process.execArgv, program, ...args(this.#ready)], {
      env: { ...process.env, CLUSTER_ID: clusterId, [BROKER_OF_CLUSTER]: String(nodeId) },
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      // The requests of the console have buffers.
      serialization: 'advanced',
      // Starts a process group, so that Ctrl-C reaches only the parent, which stops the brokers before the controller.
      detached: true,
    });
    this.#child = child;
    let isReady = false;
    child.on('message', (message: ActivityMessage | BrokerStartedMessage | ResponseMessage) => {
      if ('id' in message) return;
      if ('activity' in message) return this.#awaitingActivity.forEach((answered) => answered(message.activity));
      isReady = true;
      this.#ready = message;
      this.forConsole = { nodeId, request: requestsTo(child) };
      logger.info(`broker ${nodeId} is ready on port ${message.addresses[0]?.port} in process ${child.pid}`);
      first?.(this.#ready);
    });
    let isOver = false;
    const over = (reason: string, isClean: boolean): void => {
      if (isOver) return;
      isOver = true;
      this.#child = this.forConsole = undefined;
      if (this.#isStopping) return first?.(undefined);
      if (first !== undefined && !isReady) return first(undefined);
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
      logger.info(`${name} was stopped; start it again with: ottla ${args(this.#ready).map(quoted).join(' ')}`);
      return;
    }
    const isSoon = clock.elapsed() - this.#startedAtMs < SOON_MS;
    this.#pauseMs = isSoon ? Math.min(Math.max(this.#pauseMs * 2, PAUSE.firstMs), PAUSE.maxMs) : 0;
    logger.warn(`${name} ${reason}; it starts again${isSoon ? ` in ${this.#pauseMs} ms` : ''}`);
    const restart = (): void => {
      if (!this.#isStopping) this.#restart = clock.after(this.#pauseMs, () => this.#spawn());
    };
    onDied().then(restart, restart);
  }
}

/** Quotes an argument for a shell. */
const quoted = (text: string): string => (/^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);
