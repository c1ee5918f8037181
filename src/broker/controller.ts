import { assert } from '../base/index.ts';
import {
  ConfigResourceType,
  type LocalController,
  type MetadataImage,
  type ServedController,
} from '../metadata/index.ts';
import type { StoreFigures } from '../adapters/quorum-store/index.ts';
import type { ConnectionContext } from '../server/index.ts';
import { ErrorCode } from '../wire/index.ts';

export const CONTROLLER_LOGGERS = {
  metadata: 'ottla.metadata',
  network: 'ottla.network',
  storage: 'ottla.storage',
} as const;

/** The metadata of a controller, and changes without authorization. Those of a standby are rejected with NotCoordinatorError. */
interface ControllerAccess {
  /** The current cluster metadata. */
  image(): MetadataImage;
  /** Calls a listener for each change of the metadata. */
  readonly subscribe: ServedController['publisher']['subscribe'];
  readonly request: ServedController['request'];
  /** Fences a broker whose process has ended. Without this call, the controller fences it when its session times out. */
  brokerEnded(brokerId: number): Promise<void>;
  /** Stores a valid config for all brokers. Resolves when they have it. */
  setClusterConfig(name: string, value: string): Promise<void>;
}

/** A running controller. A broker on the same node is separate from it. */
export interface Controller extends ControllerAccess {
  readonly nodeId: number;
  readonly clusterId: string;
  /** The port of the first controller listener. */
  readonly port: number;
  /** Returns the response that a client with this connection context would get. Both frames are without their size. */
  answerFrame(frame: Buffer, client: ConnectionContext): Promise<Buffer>;
  /** Resolves when the controller must be closed, because its disk has failed or has lost metadata. */
  readonly failed: Promise<Error>;
  /** Stops answering requests and unlocks the log directory. A second call waits for the first. */
  close(): Promise<void>;
}

/** One of the controllers that share a store. */
export interface CandidateNode extends Controller {
  /** Whether it leads, and in which epoch. */
  readonly activeEpoch: number | undefined;
  /** Why it could not take over now; undefined if it leads or follows the store. */
  problem(): string | undefined;
  /** Whether the cluster moves into the store, and a voter still runs without it. */
  isMovingIn(): boolean;
  /** Undefined if the store has not answered the last request for them, or is no etcd. */
  storeFigures(): StoreFigures | undefined;
  /** Whether it cannot lead although the other voters have ended, or leads without its store. */
  isStranded(): boolean;
  /**
   * Resolves when the node has the cluster's id and knows an active controller. Its broker may then start in the same folder.
   * Waits without a limit, as Apache Kafka's voters do, and rejects with the error of `failed`.
   */
  ready(): Promise<void>;
}

/** The operation SET of IncrementalAlterConfigs. */
const SET = 0;

export function controllerAccess(
  controller: ServedController & Pick<LocalController, 'untilBrokersKnow'>,
): ControllerAccess {
  return {
    image: () => controller.publisher.image,
    subscribe: (subscriber) => controller.publisher.subscribe(subscriber),
    request: (api, body) => controller.request(api, body),
    async brokerEnded(brokerId) {
      const broker = controller.publisher.image.brokers.get(brokerId);
      if (broker !== undefined) await controller.request('brokerEnded', { brokerId, brokerEpoch: broker.epoch });
    },
    async setClusterConfig(name, value) {
      const configs = [{ name, configOperation: SET, value }];
      const resources = [{ resourceType: ConfigResourceType.broker, resourceName: '', configs }];
      const { responses } = await controller.request('incrementalAlterConfigs', { resources, validateOnly: false });
      assert(responses[0]?.errorCode === ErrorCode.NONE, `the controller accepts ${name}=${value}`);
      await controller.untilBrokersKnow();
    },
  };
}
