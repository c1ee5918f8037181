import { systemClock } from '../../base/index.ts';
import type { HttpAddress } from '../../http/index.ts';
import { controlLine } from '../control-address.ts';
import type { OpenedLog } from '../log-options.ts';
import { warnOfLowerMinIsr } from '../min-insync-replicas.ts';
import { openControlApi } from '../open-access.ts';
import { clusterReadyMessage } from '../ready-message.ts';
import { describeSecure } from '../secure-start.ts';
import type { StartOptions } from '../start-settings.ts';
import type { Stopping } from '../stopping.ts';
import type { ClusterSettings } from './cluster-settings.ts';
import type { ClusterFolders } from './folders.ts';

export interface ControlledClusterOptions {
  readonly settings: ClusterSettings;
  readonly folders: ClusterFolders;
  /** The place of the data, for the ready message. */
  readonly where: string;
  readonly log: OpenedLog['forBroker'];
  readonly stopping: Stopping;
}

/** Runs the cluster of `--brokers` with `--control`. All nodes are in this process, where they share one clock and the faults. */
export async function startControlledCluster(
  { control, contents = [], memory }: StartOptions & { readonly control: HttpAddress },
  { settings, folders, where, log, stopping }: ControlledClusterOptions,
): Promise<void> {
  const { firstBroker, secure, clusterId } = settings;
  const starting = import('../../testing/index.ts').then(({ startControlled }) =>
    startControlled(
      {
        ...log,
        nodeSettings: firstBroker,
        clusterFolders: folders,
        newClusterId: folders.clusterId ?? clusterId,
        isInMemory: memory === true,
      },
      control,
      contents,
    ),
  );
  // A signal during the start waits for it, so that the contents are complete. The failure of a node is part of the test.
  stopping.started({ failed: new Promise(() => {}), close: async () => (await starting).broker.close() });
  const { broker, brokers, port } = await starting;
  warnOfLowerMinIsr(broker.image(), firstBroker.config, log.logger);
  const { schemaRegistryPort } = broker;
  const lines = [
    controlLine({ ...control, port }),
    clusterReadyMessage(brokers, schemaRegistryPort, firstBroker, where, systemClock.elapsed()),
    openControlApi(control, firstBroker),
    secure === undefined ? '' : describeSecure(secure, firstBroker, brokers, schemaRegistryPort),
  ];
  process.stdout.write(lines.join(''));
}
