/** `ottla start --control`: a test broker or cluster with an HTTP API. */
import { systemClock } from '../../base/index.ts';
import type { Broker, NodeSettings } from '../../broker/index.ts';
import type { ConsoleTarget } from '../../console/index.ts';
import { HttpListener, type HttpAddress } from '../../http/index.ts';
import { ListenError } from '../../server/index.ts';
import { consoleTarget } from '../console.ts';
import { readContents } from '../contents/contents-input.ts';
import { Kit } from '../kit.ts';
import {
  clusterTopology,
  staticProperties,
  type KitSettings,
  type NodeFolders,
  type Topology,
} from '../nodes/settings.ts';
import { testBroker } from '../test-broker.ts';
import { testCluster } from '../test-cluster.ts';

const MAX_CONNECTIONS = 100;
/** Requests such as `waitForRecords` can take long. */
const TIMEOUT_MS = 600_000;

export interface ControlledSettings extends Omit<KitSettings, keyof Topology | 'security'> {
  /** In a cluster, those of the first broker. */
  readonly nodeSettings: NodeSettings;
  /** Undefined for a single node. */
  readonly clusterFolders?: NodeFolders;
}

export interface Controlled {
  /** One of the brokers. Its `close` stops all nodes and the API. */
  readonly broker: Broker;
  readonly brokers: readonly Pick<Broker, 'addresses' | 'metricsPort'>[];
  /** Port of the control API. */
  readonly port: number;
  readonly consoleTarget: () => ConsoleTarget;
}

/**
 * Rejects with the errors of `startBroker`.
 * @param files initial contents, to which `reset` returns
 */
export async function startControlled(
  settings: ControlledSettings,
  { token, ...listener }: HttpAddress & { readonly token?: string | undefined },
  files: readonly string[],
): Promise<Controlled> {
  const kit = await Kit.start({ ...settings, ...topologyOf(settings) }, files.map(readContents));
  const { nodes } = kit;
  const controlled = nodes.isCluster ? testCluster(kit) : testBroker(kit);
  const http = new HttpListener({
    name: 'the control API',
    listener,
    maxConnections: MAX_CONNECTIONS,
    keepsAlive: true,
    timeoutMs: TIMEOUT_MS,
    load: async () =>
      (await import('./control-app.ts')).controlApp(controlled, { token, logger: settings.logger }).fetch,
    clock: systemClock,
    logger: settings.logger,
  });
  try {
    const port = await http.open();
    const close = async (): Promise<void> => {
      await http.close();
      await controlled.stop();
    };
    // A failed disk must not stop the process: it is part of the test, and a reset repairs it.
    return {
      broker: { ...nodes.current, schemaRegistryPort: nodes.schemaRegistryPort, failed: new Promise(() => {}), close },
      brokers: nodes.brokerNodes.map(({ identity }) => identity),
      port,
      consoleTarget: () => consoleTarget(kit, controlled, token),
    };
  } catch (cause) {
    await controlled.stop();
    throw new ListenError({ name: 'control', ...listener }, cause as NodeJS.ErrnoException);
  }
}

function topologyOf({ nodeSettings, clusterFolders }: ControlledSettings): Topology {
  if (clusterFolders === undefined) return { brokers: [nodeSettings] };
  const { metrics, schemaRegistry } = nodeSettings;
  return clusterTopology(staticProperties(nodeSettings), clusterFolders, { metrics, schemaRegistry });
}
