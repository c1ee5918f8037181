import { randomUuid } from '../base/index.ts';
import { ErrorCode, errorName } from '../wire/index.ts';
import type { Cluster, Quorum } from './cluster.ts';
import type { ControllerApi, ControllerApis } from './controller/index.ts';
import type { MetadataListener } from './delta.ts';
import { SERVED_FEATURES } from './features.ts';
import type { MetadataImage } from './image.ts';
import { LocalController, type LocalControllerOptions } from './local-controller.ts';
import { MetadataLogError } from './metadata-log-error.ts';
import { registrationRequest, type RegisteringBroker } from './registration-request.ts';

export interface LocalClusterOptions
  extends RegisteringBroker, Omit<LocalControllerOptions, 'wasStoppedCleanly' | 'ownBrokerId'> {
  /** Uuids of the cordoned log directories, which get no new replicas (KIP-1066). */
  readonly cordonedDirectoryIds?: readonly string[];
}

/** The cluster of a broker that has the controller in its own process. */
export class LocalCluster implements Cluster {
  readonly controller: LocalController;
  readonly #options: LocalClusterOptions;
  #brokerEpoch = -1;
  /** Among other brokers, this one stays fenced until it has checked its logs. */
  #wantsFence = false;
  readonly #failedDirectoryIds: string[] = [];
  #cordonedDirectoryIds: readonly string[];
  #isLeaving = false;
  #isClosed = false;

  /**
   * Opens the controller, then registers this broker, and unfences it if it is the only one. Resolves when the image
   * contains it. Rejects as LocalController.open does.
   */
  static async open(options: LocalClusterOptions): Promise<LocalCluster> {
    const wasStoppedCleanly = options.previousBrokerEpoch !== undefined;
    const controller = await LocalController.open({ ...options, wasStoppedCleanly, ownBrokerId: options.nodeId });
    const cluster = new LocalCluster(options, controller);
    try {
      await cluster.#join();
    } catch (error) {
      await cluster.close();
      throw error;
    }
    return cluster;
  }

  private constructor(options: LocalClusterOptions, controller: LocalController) {
    this.#options = options;
    this.controller = controller;
    this.#cordonedDirectoryIds = options.cordonedDirectoryIds ?? [];
  }

  get brokerEpoch(): number {
    return this.#brokerEpoch;
  }

  /** Unfences this broker, so that it can lead partitions. */
  async serve(): Promise<void> {
    if (!this.#wantsFence) return;
    this.#wantsFence = false;
    await this.#heartbeat();
  }

  async #join(): Promise<void> {
    const incarnationId = randomUuid(this.#options.random);
    const request = registrationRequest(this.#options, incarnationId, SERVED_FEATURES);
    const registration = await this.request('registerBroker', request);
    this.#brokerEpoch = registration.brokerEpoch ?? -1;
    this.#wantsFence = this.image().brokers.size > 1;
    if (registration.errorCode !== ErrorCode.NONE)
      throw new MetadataLogError(`this broker could not register: ${errorName(registration.errorCode)}`);
    await this.#heartbeat();
  }

  async #heartbeat(): Promise<void> {
    const { nodeId: brokerId } = this.#options;
    const image = this.image();
    await this.request('brokerHeartbeat', {
      brokerId,
      brokerEpoch: this.#brokerEpoch,
      currentMetadataOffset: image.position.offset,
      wantFence: this.#wantsFence,
      wantShutDown: this.#isLeaving,
      offlineLogDirs: [...this.#failedDirectoryIds],
      cordonedLogDirs: [...this.#cordonedDirectoryIds],
    });
  }

  async directoryFailed(directoryId: string): Promise<void> {
    this.#failedDirectoryIds.push(directoryId);
    await this.#heartbeat();
  }

  async cordon(directoryIds: readonly string[]): Promise<void> {
    this.#cordonedDirectoryIds = directoryIds;
    await this.#heartbeat();
  }

  image(): MetadataImage {
    return this.controller.publisher.image;
  }

  subscribe(listener: MetadataListener): () => void {
    return this.controller.publisher.subscribe(listener);
  }

  quorum(): Quorum {
    return this.controller.quorum();
  }

  async request<Api extends ControllerApi>(
    api: Api,
    request: ControllerApis[Api]['request'],
  ): Promise<ControllerApis[Api]['response']> {
    const response = await this.controller.request(api, request);
    await this.controller.publisher.published(this.controller.committedOffset);
    return response;
  }

  /**
   * Moves the leadership of this broker's partitions to other brokers, and waits until they know it, because the
   * controller stops with this broker. Until it resolves, the node must serve its clients and its metadata log.
   */
  async leave(): Promise<void> {
    const { nodeId } = this.#options;
    if ([...this.image().brokers.values()].every(({ id, fenced }) => id === nodeId || fenced)) return;
    await this.#fence();
    await this.controller.untilBrokersKnow();
  }

  async #fence(): Promise<void> {
    if (!this.controller.isActive) return;
    this.#isLeaving = true;
    await this.#heartbeat().catch((error: unknown) =>
      this.#options.logger.warn('the broker could not be fenced before it stopped', { error }),
    );
  }

  async close({ fence = false }: { readonly fence?: boolean } = {}): Promise<void> {
    if (this.#isClosed) return;
    if (fence) await this.#fence();
    this.#isClosed = true;
    this.controller.close();
  }
}
