import { assert, systemClock } from '../../base/index.ts';
import type { Broker } from '../../broker/index.ts';
import type { HttpAddress } from '../../http/index.ts';
import { ConfigResourceType } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { IncrementalAlterConfigs } from '../../wire/messages/index.ts';
import { controlLine } from '../control-address.ts';
import type { OpenedLog } from '../log-options.ts';
import { updateMinIsr } from '../min-insync-replicas.ts';
import { openControlApi } from '../open-access.ts';
import { clusterReadyMessage } from '../ready-message.ts';
import { describeSecure } from '../secure-start.ts';
import { startConsole } from '../start-console.ts';
import type { StartOptions } from '../start-settings.ts';
import type { Stopping } from '../stopping.ts';
import type { ClusterSettings } from './cluster-settings.ts';
import type { ClusterFolders } from './folders.ts';

export interface ControlledClusterOptions {
  readonly settings: ClusterSettings;
  readonly folders: ClusterFolders;
  /** The number of brokers whose data the folder had before this start. */
  readonly previousSize: number;
  /** The place of the data, for the ready message. */
  readonly where: string;
  readonly log: OpenedLog['forBroker'];
  readonly stopping: Stopping;
}

/** Runs the cluster of `--brokers` with `--control`. All nodes are in this process, where they share one clock and the faults. */
export async function startControlledCluster(
  options: StartOptions & { readonly control: HttpAddress; readonly brokers: number },
  { settings, folders, previousSize, where, log, stopping }: ControlledClusterOptions,
): Promise<void> {
  const { firstBroker, secure, clusterId } = settings;
  const { control, contents = [], memory } = options;
  const prepare = (broker: Broker): Promise<void> =>
    updateMinIsr(
      { setClusterConfig: (name, value) => setClusterConfig(broker, name, value) },
      { image: broker.image(), size: previousSize },
      options,
      firstBroker.config,
      log.logger,
    );
  const starting = import('../../testing/index.ts').then(({ startControlled }) =>
    startControlled(
      {
        ...log,
        nodeSettings: firstBroker,
        clusterFolders: folders,
        newClusterId: folders.clusterId ?? clusterId,
        isInMemory: memory === true,
        prepare,
      },
      control,
      contents,
    ),
  );
  // A signal during the start waits for it, so that the contents are complete. The failure of a node is part of the test.
  stopping.started({ failed: new Promise(() => {}), close: async () => (await starting).broker.close() });
  const { broker, brokers, port, consoleTarget: target } = await starting;
  const { schemaRegistryPort } = broker;
  const ofConsole = await startConsole(options, {
    settings: firstBroker,
    target,
    security: broker.forConsole.security,
    logger: log.logger,
    close: () => broker.close(),
  });
  const lines = [
    controlLine({ ...control, port }),
    clusterReadyMessage(brokers, schemaRegistryPort, firstBroker, where, systemClock.elapsed()),
    ofConsole,
    openControlApi(control, firstBroker),
    secure === undefined ? '' : describeSecure(secure, firstBroker, brokers, schemaRegistryPort),
  ];
  process.stdout.write(lines.join(''));
}

/** The operation SET of IncrementalAlterConfigs. */
const SET = 0;

async function setClusterConfig(broker: Broker, name: string, value: string): Promise<void> {
  const configs = [{ name, configOperation: SET, value }];
  const resources = [{ resourceType: ConfigResourceType.broker, resourceName: '', configs }];
  const { responses } = await broker.request(IncrementalAlterConfigs, { resources, validateOnly: false });
  assert(responses[0]?.errorCode === ErrorCode.NONE, `the controller accepts ${name}=${value}`);
}
