import { formatAddress } from '../../adapters/http/index.ts';
import { check, number, text } from '../../input/index.ts';
import { spreadMetadata } from '../../operations/target/index.ts';
import type {
  ClusterBroker,
  ClusterController,
  ClusterNode,
  ClusterNodes,
  TestBroker,
  TestCluster,
  WaitOptions,
} from '../api/index.ts';
import type { Kit } from '../assembly/kit.ts';
import type { BrokerNode } from '../nodes/broker-node.ts';
import type { ControllerNode } from '../nodes/controller-node.ts';
import { STORE_ID } from '../nodes/controllers.ts';
import type { Nodes } from '../nodes/nodes.ts';
import { leaderOf, logEnds, missingReplicas, uncommitted } from '../nodes/replication.ts';
import { addressOf, stateOf, testBroker } from './test-broker.ts';
import { checkWaitOptions } from '../access/waiting.ts';

/** A takeover from a controller that has lost only its store takes longer than the usual timeout of a wait. */
const TAKEOVER_TIMEOUT_MS = 15_000;

/** The object that a test gets for a cluster: that of a broker, and the failures of nodes and of the network. */
export function testCluster(kit: Kit): TestCluster {
  const brokers = kit.nodes.brokerNodes.map((node) => clusterBroker(kit, node));
  const controllers = kit.nodes.controllerNodes.map((node) => clusterController(kit.nodes, node));
  const own: Omit<TestCluster, Exclude<keyof TestBroker, 'fork'>> = {
    brokers,
    controllers,
    async activeController(options = {}) {
      const id = await waitForController(kit, options);
      return controllers.find(({ nodeId }) => nodeId === id) as ClusterController;
    },
    fork: async (snapshot) => testCluster(await kit.fork(snapshot && stateOf(snapshot))),
    async leader(topic, partition = 0, options = {}) {
      const id = await waitForLeader(kit, topic, partition, options);
      return brokers.find(({ nodeId }) => nodeId === id) as ClusterBroker;
    },
    waitForReplicas: (topic, options = {}) => waitForReplicas(kit, topic, options),
    cut: (side, otherSide) => cut(kit.nodes, side, otherSide),
    heal: () => kit.nodes.heal(),
  };
  return Object.assign<Omit<TestBroker, 'fork'>, typeof own>(testBroker(kit), own);
}

function clusterBroker({ nodes, traffic }: Kit, node: BrokerNode): ClusterBroker {
  const { nodeId } = node;
  return {
    nodeId,
    port: addressOf(node).port,
    address: formatAddress(addressOf(node)),
    metricsPort: node.identity.metricsPort,
    get state() {
      return node.state;
    },
    kill: () => node.kill(),
    pause: () => node.pause(),
    resume: () => node.resume(),
    stop: () => node.stop({ handsOver: true }),
    async restart() {
      await nodes.ready();
      // Both steps are queued at once, so that a reset or the end of the cluster cannot come between them.
      await Promise.all([node.stop({ handsOver: true }), node.start()]);
    },
    addFault: (rule) => traffic.faults.add(rule, nodeId),
  };
}

function clusterController(nodes: Nodes, node: ControllerNode): ClusterController {
  return {
    nodeId: node.nodeId,
    get state() {
      return node.state;
    },
    get isActive() {
      return nodes.activeController === node;
    },
    kill: () => node.kill(),
    pause: () => node.pause(),
    resume: () => node.resume(),
    stop: () => node.stop(),
    async restart() {
      await nodes.ready();
      await Promise.all([node.stop(), node.start()]);
    },
  };
}

async function waitForController({ nodes, activity }: Kit, options: WaitOptions): Promise<number> {
  checkWaitOptions('activeController', options);
  const followed = (): number | undefined => {
    const active = nodes.activeController;
    const epoch = active?.controller?.image().position.epoch;
    return nodes.brokers().every((broker) => broker.image().position.epoch === epoch) ? active?.nodeId : undefined;
  };
  return activity.until(async () => followed(), {
    timeout: options.timeout ?? TAKEOVER_TIMEOUT_MS,
    missing: () => 'no controller is active',
  });
}

async function waitForLeader(
  { nodes, activity }: Kit,
  topic: string,
  partition: number,
  options: WaitOptions,
): Promise<number> {
  check(text, topic, 'topic');
  check(number, partition, 'partition');
  checkWaitOptions('leader', options);
  const elected = (): number | undefined => nodes.image().topics.partition(topic, partition)?.leader;
  return activity.until(
    async () => {
      await spreadMetadata(nodes);
      return leaderOf(nodes, { topic, partition }) && elected();
    },
    {
      timeout: options.timeout,
      missing: () =>
        `${topic}-${partition} has no running leader${elected() === undefined ? ': it does not exist' : ''}`,
    },
  );
}

async function waitForReplicas(
  { nodes, activity }: Kit,
  topic: string | undefined,
  options: WaitOptions,
): Promise<void> {
  if (topic !== undefined) check(text, topic, 'topic');
  checkWaitOptions('waitForReplicas', options);
  await nodes.ready();
  const ends = logEnds(nodes).filter((end) => topic === undefined || end.topic === topic);
  const problem = (): string | undefined => {
    if (topic !== undefined && nodes.image().topics.byName(topic) === undefined) return `topic ${topic} does not exist`;
    // A leader that is replaced meanwhile can lose the end of its log.
    const remaining = ends.filter((end) => end.offset <= (leaderOf(nodes, end)?.log.logEndOffset ?? 0));
    return missingReplicas(nodes, topic) ?? uncommitted(nodes, remaining, 'highWatermark');
  };
  await activity.until(async () => (problem() === undefined ? true : undefined), {
    timeout: options.timeout,
    missing: () => problem() ?? '',
  });
  await spreadMetadata(nodes);
}

function cut(nodes: Nodes, side: ClusterNodes, otherSide: ClusterNodes | undefined): void {
  nodes.checkRunning();
  const nodeIds = [...nodes.brokerNodes, ...nodes.controllerNodes].map(({ nodeId }) => nodeId);
  const [first, second] = nodes.controllerNodes;
  const idOf = (node: ClusterNode): number => {
    const id = typeof node === 'object' ? node.nodeId : node;
    if (id === 'store') {
      if (second === undefined) throw new Error('only a cluster with several controllers has a store');
      return STORE_ID;
    }
    if (id === 'controller') {
      const active = second === undefined ? first : nodes.activeController;
      if (active === undefined)
        throw new Error('no controller is active now: wait for activeController(), or name a node id');
      return active.nodeId;
    }
    if (nodeIds.includes(id)) return id;
    const brokerIds = nodes.brokerNodes.map(({ nodeId }) => nodeId);
    const known =
      second === undefined
        ? `${brokerIds.join(', ')} and "controller"`
        : `${nodeIds.join(', ')}, "controller" and "store"`;
    throw new Error(`the cluster has no node ${JSON.stringify(id)}, only ${known}`);
  };
  const ids = [side].flat().map(idOf);
  const all = second === undefined ? nodeIds : [...nodeIds, STORE_ID];
  const others = otherSide === undefined ? all.filter((id) => !ids.includes(id)) : [otherSide].flat().map(idOf);
  if (ids.length === 0 || others.length === 0) throw new Error('a cut needs a node on each side');
  if (ids.some((id) => others.includes(id))) throw new Error('a node cannot be on both sides of a cut');
  nodes.cut(ids, others);
}
