import { MemoryFileSystem, silentLogger, systemClock, systemRandom } from '../../base/index.ts';
import { readNodeSettings, startController, type Controller } from '../../broker/index.ts';
import { clusterProperties } from '../../config/index.ts';
import type {
  ClusterBroker,
  GroupMember,
  RecordMethods,
  TestCluster,
  TestClusterOptions,
  TopicToCreate,
  WaitOptions,
} from '../api/index.ts';
import { checkSpelling, type PropertyTypes } from '../input/checks.ts';
import { contentsProperties, fill } from '../contents/contents.ts';
import { recordMethods } from '../records/record-methods.ts';
import { propertiesOf } from '../input/properties.ts';
import type { TestTarget } from '../access/target.ts';
import { createTopics } from '../access/topics.ts';
import { Activity } from '../waits/waiting.ts';
import { WaitMethods } from '../waits/waits.ts';
import { warn } from '../input/warnings.ts';
import { ClusterNode } from './cluster-node.ts';
import { ClusterRequests, retryDelay } from './cluster-requests.ts';

/** Far above the node ids of brokers. */
const CONTROLLER_ID = 3000;
const MAX_BROKERS = 99;

/** Short delays, because tests wait until the cluster has reacted. */
const SHORT_DELAYS: ReadonlyMap<string, string> = new Map([
  ['broker.heartbeat.interval.ms', '250'],
  ['broker.session.timeout.ms', '1500'],
  ['group.initial.rebalance.delay.ms', '0'],
  ['offsets.topic.num.partitions', '5'],
  ['transaction.state.log.num.partitions', '5'],
]);

const OPTIONS: PropertyTypes<keyof TestClusterOptions> = {
  ...contentsProperties,
  brokers: ['number'],
  config: ['object'],
  logger: ['object'],
};

/** Starts the controller, then all brokers at the same time. */
export async function startClusterOf(options: TestClusterOptions): Promise<TestCluster> {
  const ignored = checkSpelling('a test cluster', options, OPTIONS);
  const { brokers = 3, logger = silentLogger } = options;
  if (!Number.isInteger(brokers) || brokers < 1 || brokers > MAX_BROKERS)
    throw new Error(`a cluster has 1 to ${MAX_BROKERS} brokers, not ${brokers}`);
  for (const name of ignored) warn(logger, `startCluster ignores the option ${name}`);
  const config = new Map([...clusterProperties(brokers), ...SHORT_DELAYS, ...propertiesOf(options.config)]);
  config.set('controller.listener.names', 'CONTROLLER');
  const ofController = readNodeSettings(
    new Map([
      ...config,
      ['process.roles', 'controller'],
      ['node.id', String(CONTROLLER_ID)],
      ['listeners', 'CONTROLLER://127.0.0.1:0'],
      ['log.dirs', '/memory'],
    ]),
    { wildcardHost: 'localhost' },
  );
  const environment = { fs: new MemoryFileSystem(), clock: systemClock, random: systemRandom, logger };
  const controller = await startController(ofController.config, ofController.controllerListeners, environment);
  config.set('controller.quorum.voters', `${CONTROLLER_ID}@127.0.0.1:${controller.port}`);
  const activity = new Activity();
  const nodes = Array.from({ length: brokers }, (_, index) => {
    const nodeId = index + 1;
    const interceptor = activity.observed((_frame, _connection, run) => run());
    return new ClusterNode({ nodeId, config, logger, interceptor, onKilled: () => controller.brokerEnded(nodeId) });
  });
  const cluster = new MemoryCluster(controller, nodes, activity);
  try {
    await Promise.all(nodes.map((node) => node.start()));
    await cluster.fill(options);
    return cluster;
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

class MemoryCluster implements TestCluster {
  readonly clusterId: string;
  readonly #controller: Controller;
  readonly #nodes: readonly ClusterNode[];
  readonly #requests: ClusterRequests;
  readonly #target: TestTarget;
  readonly #activity: Activity;
  readonly #waits: WaitMethods;
  readonly produce: RecordMethods['produce'];
  readonly records: RecordMethods['records'];
  readonly waitForRecords: RecordMethods['waitForRecords'];
  #stopping: Promise<void> | undefined;

  constructor(controller: Controller, nodes: readonly ClusterNode[], activity: Activity) {
    this.#controller = controller;
    this.#nodes = nodes;
    this.#activity = activity;
    this.clusterId = controller.clusterId;
    const requests = new ClusterRequests(() => controller.image(), nodes);
    this.#requests = requests;
    this.#target = { current: requests, ready: () => requests.ready(), clock: systemClock };
    ({
      produce: this.produce,
      records: this.records,
      waitForRecords: this.waitForRecords,
    } = recordMethods(this.#target, activity));
    this.#waits = new WaitMethods(this.#target, activity, () => []);
  }

  fill(options: TestClusterOptions): Promise<void> {
    return fill(this.#target, [options]);
  }

  get brokers(): readonly ClusterBroker[] {
    return this.#nodes;
  }

  get bootstrapServers(): string {
    return this.#nodes.map(({ port }) => `127.0.0.1:${port}`).join(',');
  }

  async leader(topic: string, partition = 0): Promise<ClusterBroker> {
    return this.#activity.until(async () => (await this.#requests.ready()).leader(topic, partition), {
      missing: () => `${topic}-${partition} has no running leader`,
    });
  }

  async waitForReplicas(topic?: string, { timeout }: WaitOptions = {}): Promise<void> {
    const behind = (): string[] =>
      [...this.#controller.image().topics]
        .filter(({ name }) => topic === undefined || topic === name)
        .flatMap(({ name, partitions }) =>
          partitions.filter(({ isr, replicas }) => isr.length < replicas.length).map(({ index }) => `${name}-${index}`),
        );
    await this.#activity.until(async () => (behind().length === 0 ? true : undefined), {
      timeout,
      missing: () => `replicas are not in sync: ${behind().join(', ')}`,
    });
  }

  async createTopics(...topics: readonly TopicToCreate[]): Promise<void> {
    await createTopics(this.#target, topics);
    const names = topics.map((topic) => (typeof topic === 'string' ? topic : topic.name));
    const isKnown = (name: string): boolean =>
      this.#nodes.every(({ broker }) => broker === undefined || broker.image().topics.byName(name) !== undefined);
    while (!names.every(isKnown)) await retryDelay();
  }

  waitForGroup(
    group: string,
    options: WaitOptions & { readonly members?: number } = {},
  ): Promise<readonly GroupMember[]> {
    return this.#waits.group(group, options);
  }

  stop(): Promise<void> {
    return (this.#stopping ??= this.#stop());
  }

  async #stop(): Promise<void> {
    this.#requests.stop();
    this.#activity.stop();
    await Promise.all(this.#nodes.map((node) => node.close({ handsOver: false })));
    await this.#controller.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
