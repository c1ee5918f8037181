import type { BrokerConfig } from '../config/index.ts';
import {
  findClusterId,
  RemoteCluster,
  LocalCluster,
  refuseCandidateFolder,
  refuseMissingLog,
  type Cluster,
  type LocalController,
  type RemoteClusterOptions,
} from '../metadata/index.ts';
import { featureLimitsOf, type Forward } from '../server/index.ts';

export interface OpenedCluster {
  readonly cluster: Cluster;
  /** The controller on this node, if there is one. */
  readonly controller: LocalController | undefined;
  /**
   * Requests to be unfenced, so that this broker can lead partitions. Call it when the logs are open. Resolves when clients may
   * connect.
   */
  readonly serve: () => Promise<void>;
  /** Moves the leadership of partitions to other brokers. Until it resolves, this broker must answer clients and followers. */
  readonly leave: () => Promise<void>;
  /** Sends a client's request to the active controller on another node; undefined if the controller is on this one. */
  readonly forward: Forward | undefined;
  /** Why this broker has no active controller, also during an election; undefined if it has one. */
  readonly controllerProblem: () => string | undefined;
  /** The id of the last known active controller; undefined during an election. */
  readonly controllerId: () => number | undefined;
}

/** Whether the controllers are other nodes: `process.roles=broker`. */
export const hasRemoteController = (config: BrokerConfig): boolean =>
  config.isSet('process.roles') && !config.get('process.roles').includes('controller');

/**
 * The cluster id for new log directories: that of the controllers, if they are other nodes. Undefined if the directories have an
 * id already, or get a random one. Rejects with MetadataLogError if no controller returns it.
 */
export async function clusterIdToJoin(
  options: Pick<RemoteClusterOptions, 'fs' | 'config' | 'connect' | 'clock' | 'logger'>,
): Promise<string | undefined> {
  const { fs, config } = options;
  if (!hasRemoteController(config)) return undefined;
  const paths = [config.get('metadata.log.dir'), ...config.get('log.dirs')];
  if (paths.some((path) => fs.info(`${path}/meta.properties`) !== undefined)) return undefined;
  return findClusterId(options);
}

/**
 * Opens the metadata, either with a controller in this process or from the controllers on other nodes. Rejects with their errors.
 */
export async function openCluster(
  options: RemoteClusterOptions & { readonly isPreloaded: boolean | undefined },
): Promise<OpenedCluster> {
  const { config } = options;
  if (!hasRemoteController(config)) {
    refuseCandidateFolder(options.fs, config.get('metadata.log.dir'));
    refuseMissingLog(options.fs, config.get('metadata.log.dir'), config.get('log.dirs'));
    const properties = new Map(config.layers.flatMap((layer) => [...layer.properties]));
    const cluster = await LocalCluster.open({
      ...options,
      rack: config.get('broker.rack'),
      config: properties,
      featureLimits: featureLimitsOf(properties),
    });
    const { controller } = cluster;
    return {
      cluster,
      controller,
      serve: () => cluster.serve(),
      leave: () => cluster.leave(),
      forward: undefined,
      controllerProblem: () => undefined,
      controllerId: () => options.nodeId,
    };
  }
  const cluster = await RemoteCluster.open(options);
  return {
    cluster,
    controller: undefined,
    serve: () => cluster.serve(),
    leave: () => cluster.leave(),
    forward: (frame, client) => cluster.forward(frame, client),
    controllerProblem: () => cluster.controllerProblem,
    controllerId: () => cluster.controllerId,
  };
}
