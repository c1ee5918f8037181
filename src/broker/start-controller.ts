import { assert, LogLevels } from '../base/index.ts';
import type { BrokerConfig } from '../config/index.ts';
import { ConfigResourceType, LocalController, type MetadataImage } from '../metadata/index.ts';
import { featureLimitsOf, answerFrame, type ConnectionContext } from '../server/index.ts';
import { LogDirectories } from '../storage/index.ts';
import { ErrorCode } from '../wire/index.ts';
import type { Environment } from './broker.ts';
import { Cleanups } from './cleanups.ts';
import { removeExpiredTokens } from './expired-tokens.ts';
import { replicateInternalTopics } from './internal-replicas.ts';
import type { ListenerPlan } from './settings.ts';
import { openControllerListener } from './controller-listener.ts';

/** A running controller without a broker. */
export interface Controller {
  readonly nodeId: number;
  readonly clusterId: string;
  /** The port of the first controller listener. */
  readonly port: number;
  /** The current cluster metadata. */
  image(): MetadataImage;
  /** Calls a listener for each change of the metadata. */
  readonly subscribe: LocalController['publisher']['subscribe'];
  /** Handles a request without authorization. */
  readonly request: LocalController['request'];
  /** Fences a broker whose process has ended. Without this call, the controller fences it when its session times out. */
  brokerEnded(brokerId: number): Promise<void>;
  /** Stores a valid config for all brokers. Resolves when they have it. */
  setClusterConfig(name: string, value: string): Promise<void>;
  /** Returns the response that a client with this connection context would get. Both frames are without their size. */
  answerFrame(frame: Buffer, client: ConnectionContext): Promise<Buffer>;
  /** Resolves when the controller must be closed, because its disk has failed or has lost metadata. */
  readonly failed: Promise<Error>;
  /** Stops answering requests and unlocks the log directory. A second call waits for the first. */
  close(): Promise<void>;
}

const LOGGERS = { metadata: 'ottla.metadata', network: 'ottla.network', storage: 'ottla.storage' } as const;

/**
 * Starts a controller without a broker (`process.roles=controller`). Resolves when brokers can connect.
 * Rejects with LogDirectoryError, MetadataLogError, ListenError or FileError, each with a message for the operator.
 * @param listeners `controllerListeners` of the node settings
 */
export async function startController(
  config: BrokerConfig,
  listeners: readonly ListenerPlan[],
  environment: Environment,
  extras: { readonly newClusterId?: string | undefined } = {},
): Promise<Controller> {
  const cleanups = new Cleanups();
  return cleanups.runIfRejected(start(config, listeners, environment, extras, cleanups));
}

async function start(
  config: BrokerConfig,
  plans: readonly ListenerPlan[],
  environment: Environment,
  { newClusterId }: { readonly newClusterId?: string | undefined },
  cleanups: Cleanups,
): Promise<Controller> {
  const { fs, clock, random, connect } = environment;
  const levels = new LogLevels(environment.logger, Object.values(LOGGERS), environment.logLevel, clock);
  cleanups.add(() => levels.flush());
  const nodeId = config.get('node.id');
  const metadataPath = config.get('metadata.log.dir');
  let fail: (error: Error) => void = () => {};
  const directories = LogDirectories.open({
    fs,
    clock,
    random,
    logger: levels.logger(LOGGERS.storage),
    paths: [metadataPath],
    metadataPath,
    nodeId,
    newClusterId,
    producerIdExpirationMs: config.get('producer.id.expiration.ms'),
  });
  const failed = new Promise<Error>((resolve) => (fail = resolve));
  directories.onLost(fail);
  const { clusterId } = directories;
  // Storing the epoch at the end marks a clean shutdown, after which the metadata log must be valid to its end.
  let epoch = directories.previousBrokerEpoch;
  cleanups.add(() => directories.close({ brokerEpoch: epoch }));
  const properties = new Map(config.layers.flatMap((layer) => [...layer.properties]));
  const controller = await LocalController.open({
    fs,
    clock,
    random,
    logger: levels.logger(LOGGERS.metadata),
    directory: `${metadataPath}/__cluster_metadata-0`,
    nodeId,
    clusterId,
    ownBrokerId: undefined,
    config: properties,
    featureLimits: featureLimitsOf(properties),
    wasStoppedCleanly: epoch !== undefined,
    onFailed: fail,
  });
  epoch = controller.quorum().leaderEpoch;
  cleanups.add(() => controller.close());
  cleanups.add(removeExpiredTokens(controller, { image: () => controller.publisher.image, config, clock }));
  const logger = levels.logger(LOGGERS.network);
  const listener = await openControllerListener({
    nodeId,
    controller,
    plans,
    config,
    clock,
    random,
    logger,
    levels,
    connect,
  });
  cleanups.add(() => listener.close());
  let closing: Promise<void> | undefined;
  const cluster: Pick<Controller, 'image' | 'subscribe' | 'request'> = {
    image: () => controller.publisher.image,
    subscribe: (subscriber) => controller.publisher.subscribe(subscriber),
    request: (api, body) => controller.request(api, body),
  };
  cleanups.add(replicateInternalTopics(cluster, config, levels.logger(LOGGERS.metadata)));
  return {
    ...cluster,
    nodeId,
    clusterId,
    port: listener.openPorts.get(plans[0]?.name ?? '') ?? 0,
    async brokerEnded(brokerId) {
      const broker = controller.publisher.image.brokers.get(brokerId);
      if (broker !== undefined) await controller.request('brokerEnded', { brokerId, brokerEpoch: broker.epoch });
    },
    setClusterConfig: (name, value) => setClusterConfig(controller, name, value),
    answerFrame: (frame, client) => answerFrame(listener.pipeline, frame, client, clock),
    failed,
    close: () => (closing ??= cleanups.run()),
  };
}

/** The operation SET of IncrementalAlterConfigs. */
const SET = 0;

async function setClusterConfig(controller: LocalController, name: string, value: string): Promise<void> {
  const configs = [{ name, configOperation: SET, value }];
  const resources = [{ resourceType: ConfigResourceType.broker, resourceName: '', configs }];
  const { responses } = await controller.request('incrementalAlterConfigs', { resources, validateOnly: false });
  assert(responses[0]?.errorCode === ErrorCode.NONE, `the controller accepts ${name}=${value}`);
  await controller.untilBrokersKnow();
}
