import { randomUuid, type Clock, type Logger, type Random, type Timer } from '../../base/index.ts';
import { NodeUnavailableError } from '../../adapters/network/index.ts';
import { ErrorCode, errorName, type Infer } from '../../wire/index.ts';
import { BrokerHeartbeat, BrokerRegistration } from '../../wire/messages/index.ts';
import { MetadataLogError } from '../metadata-log-error.ts';
import { METADATA_VERSION, REGISTERED_FEATURES, unsupportedFeatures, type Features } from '../features.ts';
import { CORDONED_DIRECTORIES_LEVEL } from '../record.ts';
import { registrationRequest, type RegisteringBroker } from '../registration-request.ts';
import type { ControllerChannel } from './controller-channel.ts';

/** Heartbeat interval while the broker reads the metadata up to its registration, ms. */
const CATCH_UP_INTERVAL_MS = 10;
/** Interval between the first two heartbeats of a controlled shutdown, ms. It doubles up to the usual one. */
const FIRST_SHUTDOWN_INTERVAL_MS = 50;

export interface BrokerLifecycleOptions extends RegisteringBroker {
  readonly cordonedDirectoryIds: readonly string[];
  readonly heartbeatIntervalMs: number;
  readonly registrationTimeoutMs: number;
  /** `log.dir.failure.timeout.ms` */
  readonly directoryFailureTimeoutMs: number;
  /**
   * Called if no controller confirms the report of a failed log directory within `directoryFailureTimeoutMs`. The
   * broker must then stop.
   */
  readonly onUnreported: (error: Error) => void;
  readonly channel: Pick<ControllerChannel, 'send'>;
  /** Waits longer than `channel`, because a registration may change all partitions of the broker. */
  readonly registrationChannel: Pick<ControllerChannel, 'send'>;
  /** Offset of the last metadata record that this broker has applied. */
  readonly metadataOffset: () => number;
  /** The reason why this broker has no active controller; undefined if there is one, or if the reason is unknown. */
  readonly controllerProblem: () => string | undefined;
  /** The finalized features of the cluster in the metadata that this broker has applied. */
  readonly features: () => Features;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** After this time a broker stops even if it still leads partitions, as Apache Kafka does, ms. */
const MAX_SHUTDOWN_MS = 300_000;

/**
 * - `starting`: registers, and reads the metadata up to the registration
 * - `recovering`: opens its logs; fenced
 * - `running`: may lead partitions
 * - `leaving`: lets other brokers take over
 */
type State = 'starting' | 'recovering' | 'running' | 'leaving' | 'left';

/**
 * The registration, heartbeats and controlled shutdown of this broker (Kafka's BrokerLifecycleManager). Sends one
 * request at a time.
 */
export class BrokerLifecycle {
  readonly #options: BrokerLifecycleOptions;
  readonly #incarnationId: string;
  /** Offline log directories. Each has a timer until the controller has confirmed its report. */
  readonly #offlineDirectories = new Map<string, Timer | undefined>();
  #cordonedDirectoryIds: readonly string[];
  #state: State = 'starting';
  #epoch: number | undefined;
  #isRegistered = false;
  #isReadyToServe = false;
  #isRequestPending = false;
  /** The number of responses to requests to shut down. */
  #shutdownResponses = 0;
  /** Whether the next request must follow at once. */
  #isUrgent = false;
  #timer: Timer | undefined;
  #registrationTimer: Timer | undefined;
  #leaveTimer: Timer | undefined;
  /** The problem that was logged last, so that each is logged once. */
  #problem: string | undefined;
  readonly #caughtUp = new Milestone();
  readonly #unfenced = new Milestone();
  readonly #left = new Milestone();

  constructor(options: BrokerLifecycleOptions) {
    this.#options = options;
    this.#cordonedDirectoryIds = options.cordonedDirectoryIds;
    this.#incarnationId = randomUuid(options.random);
  }

  /** Epoch of the registration; undefined before it. */
  get epoch(): number | undefined {
    return this.#epoch;
  }

  /**
   * Registers this broker. Resolves when it has applied the metadata up to its registration. Rejects with MetadataLogError if the
   * controllers did not accept it in time.
   */
  join(): Promise<void> {
    const { clock, registrationTimeoutMs, controllerProblem } = this.#options;
    this.#registrationTimer = clock.after(registrationTimeoutMs, () => {
      const why = this.#problem ?? controllerProblem() ?? 'no active controller was reached';
      const message = `this broker could not join the cluster within ${registrationTimeoutMs} ms: ${why}`;
      this.close(new MetadataLogError(message));
    });
    this.#communicate();
    return this.#caughtUp.reached;
  }

  /** Requests to be unfenced, so that this broker can lead partitions. Resolves when it is unfenced. */
  serve(): Promise<void> {
    this.#isReadyToServe = true;
    this.#soon();
    return this.#unfenced.reached;
  }

  /** Resolves when other brokers lead this broker's partitions, or when `close` is called. */
  leave(): Promise<void> {
    const { clock, logger } = this.#options;
    if (this.#state === 'running') {
      this.#state = 'leaving';
      this.#leaveTimer = clock.after(MAX_SHUTDOWN_MS, () => {
        logger.warn('the controlled shutdown takes too long; stopping although this broker may still lead partitions');
        this.close();
      });
      this.#soon();
    } else if (this.#state !== 'leaving') this.close();
    return this.#left.reached;
  }

  /** Reports to a new active controller at once. */
  controllerChanged(): void {
    if (!this.#isRequestPending && this.#isRegistered) this.#next(0);
  }

  /** Registers again under the same epoch, to add the fields that an earlier metadata.version did not have. */
  registerAgain(): void {
    this.#isRegistered = false;
    this.#soon();
  }

  /** Reports an offline log directory with each heartbeat from now on. */
  directoryFailed(directoryId: string): void {
    if (this.#state === 'left') return;
    const { clock, directoryFailureTimeoutMs: timeoutMs, onUnreported } = this.#options;
    const timer = clock.after(timeoutMs, () => {
      const message = `a log directory failed, and no controller confirmed its report within ${timeoutMs} ms (log.dir.failure.timeout.ms)`;
      onUnreported(new MetadataLogError(message));
    });
    this.#offlineDirectories.set(directoryId, timer);
    this.#soon();
  }

  cordon(directoryIds: readonly string[]): void {
    this.#cordonedDirectoryIds = directoryIds;
    this.#soon();
  }

  /** Stops the heartbeats. Milestones that were not reached are rejected with `error`. */
  close(error = new MetadataLogError('this broker left the cluster')): void {
    this.#state = 'left';
    this.#timer?.cancel();
    this.#registrationTimer?.cancel();
    this.#leaveTimer?.cancel();
    for (const timer of this.#offlineDirectories.values()) timer?.cancel();
    this.#caughtUp.fail(error);
    this.#unfenced.fail(error);
    this.#left.reach();
  }

  /** Sends the next request at once, or as soon as the current one has a response. */
  #soon(): void {
    if (this.#isRequestPending) this.#isUrgent = true;
    else this.#next(0);
  }

  #next(delayMs: number): void {
    if (this.#state === 'left') return;
    this.#timer?.cancel();
    this.#timer = this.#options.clock.after(this.#isUrgent ? 0 : delayMs, () => this.#communicate());
    this.#isUrgent = false;
  }

  #communicate(): void {
    this.#isRequestPending = true;
    const { heartbeatIntervalMs, logger } = this.#options;
    const { epoch } = this;
    const answered = epoch === undefined || !this.#isRegistered ? this.#register() : this.#heartbeat(epoch);
    void answered
      .catch((error: unknown) => {
        if (!(error instanceof NodeUnavailableError)) logger.error('a heartbeat failed', { error });
        else if (error.reason === 'no common version') this.#report(error.message);
        return undefined;
      })
      .then((delayMs) => {
        this.#isRequestPending = false;
        // After a failure the next request always waits.
        if (delayMs === undefined) this.#isUrgent = false;
        this.#next(delayMs ?? heartbeatIntervalMs);
      });
  }

  /** Resolves to the time until the next request, ms; undefined after a failure. */
  async #register(): Promise<number | undefined> {
    const { nodeId, registrationChannel, logger } = this.#options;
    const request = registrationRequest(this.#options, this.#incarnationId, REGISTERED_FEATURES);
    const { errorCode, brokerEpoch } = await registrationChannel.send(BrokerRegistration, request);
    if (errorCode !== ErrorCode.NONE) {
      this.#report(this.#explanationOf(errorCode));
      return undefined;
    }
    this.#epoch = brokerEpoch;
    this.#isRegistered = true;
    this.#problem = undefined;
    this.#registrationTimer?.cancel();
    logger.info(`registered as broker ${nodeId}`, { brokerEpoch });
    return 0;
  }

  async #heartbeat(brokerEpoch: number): Promise<number | undefined> {
    const { nodeId: brokerId, channel, metadataOffset, features } = this.#options;
    const knowsCordoned = (features().get(METADATA_VERSION) ?? 0) >= CORDONED_DIRECTORIES_LEVEL;
    const offlineLogDirs = [...this.#offlineDirectories.keys()];
    const response = await channel.send(BrokerHeartbeat, {
      brokerId,
      brokerEpoch,
      currentMetadataOffset: metadataOffset(),
      wantFence: !this.#isReadyToServe,
      wantShutDown: this.#state === 'leaving',
      offlineLogDirs,
      cordonedLogDirs: this.#state === 'starting' || !knowsCordoned ? null : [...this.#cordonedDirectoryIds],
    });
    if (response.errorCode !== ErrorCode.NONE) {
      this.#report(`the controller refuses the heartbeats of this broker: ${this.#explanationOf(response.errorCode)}`);
      // A process without a registration has no partitions to hand over.
      if (response.errorCode === ErrorCode.STALE_BROKER_EPOCH && this.#state === 'leaving') this.close();
      return undefined;
    }
    this.#problem = undefined;
    for (const id of offlineLogDirs) {
      this.#offlineDirectories.get(id)?.cancel();
      this.#offlineDirectories.set(id, undefined);
    }
    return this.#answered(response);
  }

  #answered({ isCaughtUp, isFenced, shouldShutDown }: Infer<typeof BrokerHeartbeat.response>): number {
    const { heartbeatIntervalMs, logger } = this.#options;
    switch (this.#state) {
      case 'starting':
        if (isCaughtUp) {
          this.#state = 'recovering';
          this.#caughtUp.reach();
        }
        return CATCH_UP_INTERVAL_MS;
      case 'recovering':
        if (!isFenced) {
          this.#state = 'running';
          this.#unfenced.reach();
        }
        return heartbeatIntervalMs;
      case 'leaving':
        if (shouldShutDown) this.close();
        else logger.debug('other brokers take over the partitions of this one');
        return Math.min(FIRST_SHUTDOWN_INTERVAL_MS * 2 ** this.#shutdownResponses++, heartbeatIntervalMs);
      case 'running':
      case 'left':
        return heartbeatIntervalMs;
    }
  }

  #explanationOf(errorCode: number): string {
    const { nodeId, clusterId } = this.#options;
    switch (errorCode) {
      case ErrorCode.DUPLICATE_BROKER_REGISTRATION:
        return (
          `another broker with node.id ${nodeId} is running, or this one was killed less than broker.session.timeout.ms ago: ` +
          'in the second case just wait, otherwise choose another node.id'
        );
      case ErrorCode.INCONSISTENT_CLUSTER_ID:
        return `the controllers belong to another cluster than the data folder, whose cluster id is ${clusterId}: correct the addresses of the controllers, or use another folder`;
      case ErrorCode.UNSUPPORTED_VERSION:
        return `the cluster has features at levels that this release does not support${this.#unsupported()}: lower them with kafka-features.sh, or use a later release`;
      case ErrorCode.INVALID_REGISTRATION:
        return 'another broker of the cluster has a log directory with the same id: this data folder is a copy, so start with a new one';
      case ErrorCode.STALE_BROKER_EPOCH:
        return `node.id ${nodeId} was registered by another process, or unregistered, since this one started: restart the one that should run`;
      default:
        return errorName(errorCode);
    }
  }

  #unsupported(): string {
    const names = unsupportedFeatures(this.#options.features());
    return names === '' ? '' : ` (${names})`;
  }

  /** Logs a problem once until it changes or ends. */
  #report(problem: string): void {
    if (this.#problem === problem) return;
    this.#problem = problem;
    this.#options.logger.warn(problem);
  }
}

/** An event that happens at most once. */
class Milestone {
  readonly reached: Promise<void>;
  #reach = (): void => {};
  #fail = (_: Error): void => {};

  constructor() {
    this.reached = new Promise((reach, fail) => {
      this.#reach = reach;
      this.#fail = fail;
    });
    // The promise may have no handler.
    this.reached.catch(() => {});
  }

  reach(): void {
    this.#reach();
  }

  /** Has no effect if the milestone was reached. */
  fail(error: Error): void {
    this.#fail(error);
  }
}
