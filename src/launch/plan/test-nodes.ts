/** What differs for nodes that a test controls: `startBroker`, `startCluster` and `--control`. */
import type { CandidateSettings } from '../../broker/index.ts';
import { clusterProperties, mergeProperties, testProperties, type Properties, type Voter } from '../../config/index.ts';
import { principalText, THIS_BROKER } from '../../metadata/index.ts';
import { imitationConfigs, readImitation } from '../../server/index.ts';
import { CONTROLLER_ID, type ClusterFolders, type ListedNodes } from '../../settings/index.ts';
import { clusterNodes, type PlannedNodes } from './plan.ts';

/** The controller opens no port: only the network of the test kit knows this address. Further ones have the following ports. */
export const TEST_CONTROLLER = { name: 'CONTROLLER', host: 'controller.invalid', port: 9093 } as const;

/** Short delays, because tests wait until the cluster has reacted. */
const SHORT_DELAYS: Properties = new Map([
  ['broker.heartbeat.interval.ms', '250'],
  ['broker.session.timeout.ms', '1500'],
  ['replica.fetch.backoff.ms', '20'],
  ['replica.fetch.wait.max.ms', '100'],
]);

const TEST_PACE: Properties = new Map([[imitationConfigs.testPace, 'true']]);

export const MAX_CONTROLLERS = 9;
const VOTERS = 'controller.quorum.voters';
/** A broker must give up a paused controller in time to reach the next one within its short session. */
const FETCH_TIMEOUT = 'controller.quorum.request.timeout.ms';
const SHORT_FETCH_TIMEOUT_MS = '800';

/** Enough to make every broker of a small cluster a coordinator. */
const FEW_PARTITIONS: Properties = new Map([
  ['offsets.topic.num.partitions', '5'],
  ['transaction.state.log.num.partitions', '5'],
]);

const PROTOCOLS = 'listener.security.protocol.map';
const DEFAULT_PROTOCOLS = 'PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL';

/** The defaults of a single node. */
export const testDefaults = ({ strict }: { readonly strict?: boolean | undefined }): Properties =>
  strict === true ? new Map() : mergeProperties(testProperties, TEST_PACE);

/** Like `clusterNodes`. Each broker has a schema registry, to which the address for clients leads. */
export function testClusterNodes(given: Properties, folders: ClusterFolders, controllers = 1): PlannedNodes {
  const partitions = readImitation(given).settings.isStrict ? new Map() : FEW_PARTITIONS;
  const common = mergeProperties(clusterProperties(folders.brokers.length), SHORT_DELAYS, TEST_PACE, partitions, given);
  const protocols = (common.get(PROTOCOLS) ?? DEFAULT_PROTOCOLS).split(',');
  const ofClients = protocols.filter((entry) => !entry.trim().startsWith(`${TEST_CONTROLLER.name}:`));
  common.set(PROTOCOLS, [...ofClients, `${TEST_CONTROLLER.name}:PLAINTEXT`].join());
  // Brokers forward the requests of the test's helpers with this principal. That of a client always has the type User.
  const superUsers = [common.get('super.users') ?? [], principalText(THIS_BROKER)].flat().join(';');
  const { host } = TEST_CONTROLLER;
  const voters = Array.from({ length: controllers }, (_, at) => ({
    id: CONTROLLER_ID + at,
    host,
    port: TEST_CONTROLLER.port + at,
  }));
  const votersText = voters.map(({ id, port }) => `${id}@${host}:${port}`).join();
  const ofBrokers = new Map(
    controllers === 1
      ? []
      : [
          [VOTERS, votersText],
          [FETCH_TIMEOUT, given.get(FETCH_TIMEOUT) ?? SHORT_FETCH_TIMEOUT_MS],
        ],
  );
  const ofController = (id: number, port: number): Properties =>
    new Map([
      ['super.users', superUsers],
      ['node.id', String(id)],
      [VOTERS, `${id}@${host}:${port}`],
    ]);
  const nodes = clusterNodes(
    common,
    folders,
    TEST_CONTROLLER,
    ofController(CONTROLLER_ID, TEST_CONTROLLER.port),
    ofBrokers,
  );
  const candidateOf = ({ id, port }: Voter): CandidateSettings => {
    const { config } = clusterNodes(
      common,
      { ...folders, brokers: [] },
      TEST_CONTROLLER,
      ofController(id, port),
    ).controller;
    return { config, voters, controllerListeners: [], controllerStore: undefined };
  };
  const brokers = nodes.brokers.map(({ schemaRegistry, ...settings }) => ({
    ...settings,
    schemaRegistry: schemaRegistry && { ...schemaRegistry, host: '127.0.0.1', port: 0, isOnlyWriter: true },
  }));
  return { ...nodes, brokers, candidates: controllers === 1 ? undefined : voters.map(candidateOf) };
}

/** Apache Kafka's defaults, which listed brokers expect instead of those of `--brokers`. */
const AS_IN_KAFKA: Properties = new Map([
  ['default.replication.factor', '1'],
  ['min.insync.replicas', '1'],
]);

/** The controller has the configs of the first broker. */
export function listedNodes({ brokers, controller }: ListedNodes): PlannedNodes {
  const defaults = mergeProperties(clusterProperties(brokers.length), AS_IN_KAFKA);
  const each = brokers.map(({ config, ...node }) =>
    testClusterNodes(mergeProperties(defaults, config), { clusterId: undefined, controller, brokers: [node] }),
  );
  return { ...(each[0] as PlannedNodes), brokers: each.flatMap((nodes) => nodes.brokers) };
}

/** Gives the first listener of each broker its port. */
export const withBrokerPorts = (nodes: PlannedNodes, ports: readonly number[] = []): PlannedNodes => ({
  ...nodes,
  brokers: nodes.brokers.map((broker, index) => ({
    ...broker,
    listeners: broker.listeners.map((each, at) => (at === 0 ? { ...each, port: ports[index] ?? each.port } : each)),
  })),
});
