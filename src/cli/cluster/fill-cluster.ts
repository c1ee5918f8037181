import {
  clusterTransport,
  type ClusterRegistry,
  type Controller,
  type Environment,
  type NodeSettings,
} from '../../broker/index.ts';

interface RunningCluster {
  readonly controller: Controller;
  readonly registry: ClusterRegistry | undefined;
  readonly firstBroker: NodeSettings;
  readonly environment: Environment;
}

/** Creates the contents of `--contents` in a cluster whose brokers are running. Rejects with ContentsError. */
export async function fillCluster(
  files: readonly string[],
  { controller, registry, firstBroker, environment }: RunningCluster,
): Promise<void> {
  const { fillFromFiles } = await import('../../testing/index.ts');
  const access = await clusterTransport(controller, firstBroker, environment);
  await fillFromFiles({ access, image: () => controller.image(), schemaRegistry: registry?.answer }, files);
}
