/**
 * Gives the internal topics their replicas when a cluster grows. They were created with the factor of a single node or of a smaller
 * cluster, so one lost broker would take groups, transactions, schemas and the records in remote storage with it.
 */
import type { Logger } from '../base/index.ts';
import { BrokerConfig, topicConfig } from '../config/index.ts';
import {
  acceptsReplicas,
  ConfigResourceType,
  NO_LEADER,
  type Broker,
  type Cluster,
  type MetadataDelta,
  type MetadataImage,
  type Partition,
  type Topic,
} from '../metadata/index.ts';
import { SCHEMAS_TOPIC } from '../schemas/registry/index.ts';
import { REMOTE_METADATA_TOPIC } from '../replication/index.ts';
import { configPrefixOf, GROUPS_TOPIC, SHARE_STATE_TOPIC, topicToCreate, TRANSACTIONS_TOPIC } from '../server/index.ts';
import { ErrorCode, errorName } from '../wire/index.ts';
import { effectiveConfig } from './effective-configs.ts';
import { SCHEMAS_REPLICAS } from './schema-registry.ts';

const COORDINATOR_TOPICS = [GROUPS_TOPIC, TRANSACTIONS_TOPIC, SHARE_STATE_TOPIC];
const TOPICS = [...COORDINATOR_TOPICS, REMOTE_METADATA_TOPIC, SCHEMAS_TOPIC];
const MIN_ISR = 'min.insync.replicas';
/** Apache Kafka's default for each internal topic. */
const USUAL_FACTOR = 3;
const REASSIGN_TIMEOUT_MS = 30_000;
/** The operation SET of IncrementalAlterConfigs. */
const SET = 0;

interface Target {
  readonly replicas: number;
  readonly minIsr: number;
}

/**
 * Runs beside the controller. Adds replicas at the start, when a broker begins to serve and when a partition without a leader gets
 * one, so it does not undo a reassignment while the operator works. Never removes a replica or moves a leader.
 * Returns a function that stops it.
 */
export function replicateInternalTopics(
  cluster: Pick<Cluster, 'image' | 'request' | 'subscribe'>,
  config: BrokerConfig,
  logger: Logger,
): () => void {
  /** The topics that have got their last replicas. Their `min.insync.replicas` follows when these are in sync. */
  const catchingUp = new Map<string, Target>();
  let isStopped = false;
  let work = Promise.resolve();
  const enqueue = (step: () => Promise<void>): void => {
    work = work.then(step).catch((error: unknown) => {
      if (!isStopped) logger.warn('the internal topics cannot get further replicas', { error });
    });
  };

  async function addReplicas(name: string, image: MetadataImage): Promise<void> {
    if (image.topics.byName(name) === undefined) return;
    const target = await targetOf(name, config);
    // The metadata may have changed during the wait.
    const newest = cluster.image().position.offset > image.position.offset ? cluster.image() : image;
    const topic = newest.topics.byName(name);
    if (topic === undefined || target === undefined || isStopped) return;
    // An earlier controller may have added the replicas.
    const isGrowing = ({ replicas, addingReplicas, removingReplicas }: Partition): boolean =>
      addingReplicas.length > 0 && removingReplicas.length === 0 && replicas.length === target.replicas;
    if (topic.partitions.some(isGrowing)) catchingUp.set(name, target);
    const partitions = withMoreReplicas(topic, newest, target.replicas, minIsrOf(name, newest, config));
    if (partitions.length === 0) return;
    const { responses } = await cluster.request('alterPartitionReassignments', {
      timeoutMs: REASSIGN_TIMEOUT_MS,
      allowReplicationFactorChange: true,
      topics: [{ name, partitions }],
    });
    const refused = responses[0]?.partitions.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
    if (refused !== undefined)
      return logger.warn(
        `${name} cannot get further replicas: ${refused.errorMessage ?? errorName(refused.errorCode)}`,
      );
    const count = Math.min(...partitions.map(({ replicas }) => replicas.length));
    logger.info(`${name} gets ${count} replicas, because the cluster has grown`);
    if (count === target.replicas) catchingUp.set(name, target);
  }

  async function raiseMinIsr(name: string, { minIsr }: Target): Promise<void> {
    if (minIsrOf(name, cluster.image(), config) >= minIsr) return;
    const configs = [{ name: MIN_ISR, configOperation: SET, value: String(minIsr) }];
    const resources = [{ resourceType: ConfigResourceType.topic, resourceName: name, configs }];
    const { responses } = await cluster.request('incrementalAlterConfigs', { resources, validateOnly: false });
    if (responses[0]?.errorCode === ErrorCode.NONE) logger.info(`${MIN_ISR} of ${name} is now ${minIsr}`);
    else logger.warn(`${name} cannot get ${MIN_ISR}=${minIsr}: ${responses[0]?.errorMessage}`);
  }

  const unsubscribe = cluster.subscribe((delta, image) => {
    if (image.brokers.size < 2) return;
    for (const name of TOPICS) if (mayNeedReplicas(name, delta, image)) enqueue(() => addReplicas(name, image));
    for (const [name, target] of catchingUp) {
      if (image.topics.byName(name)?.partitions.some(({ isr }) => isr.length < target.replicas) !== false) continue;
      catchingUp.delete(name);
      enqueue(() => raiseMinIsr(name, target));
    }
  });
  return () => {
    isStopped = true;
    unsubscribe();
  };
}

const isUsable = (broker: Broker | undefined): boolean =>
  broker !== undefined && !broker.fenced && !broker.inControlledShutdown && acceptsReplicas(broker);

function mayNeedReplicas(name: string, { before, brokers }: MetadataDelta, image: MetadataImage): boolean {
  const [old, topic] = [before, image].map(({ topics }) => topics.byName(name));
  const getsLeader = ({ index, leader }: Partition): boolean =>
    leader !== NO_LEADER && (old?.partitions[index]?.leader ?? NO_LEADER) === NO_LEADER;
  if (old !== topic && topic?.partitions.some(getsLeader) === true) return true;
  return [...brokers.changed].some(([id, broker]) => isUsable(broker) && !isUsable(before.brokers.get(id)));
}

function minIsrOf(name: string, image: MetadataImage, config: BrokerConfig): number {
  const ofNode = effectiveConfig(config, image, config.get('node.id'));
  return topicConfig(ofNode, image.configs.of(ConfigResourceType.topic, name)).get(MIN_ISR);
}

/**
 * What a topic would get if it were created now. The factor 1 of a single node does not count unless the operator has set it. A
 * controller without a broker cannot know the configs of its brokers, so it follows only those that are set on it.
 */
async function targetOf(name: string, config: BrokerConfig): Promise<Target | undefined> {
  const factorOf = (topic: string): string =>
    `${configPrefixOf(topic) ?? configPrefixOf(GROUPS_TOPIC)}.replication.factor`;
  if (config.isNodeDefault(factorOf(name)) && !config.get('process.roles').includes('broker')) return undefined;
  if (name === SCHEMAS_TOPIC) return { replicas: SCHEMAS_REPLICAS, minIsr: 1 };
  const properties = new Map(config.layers.flatMap((layer) => [...layer.properties]));
  for (const factor of COORDINATOR_TOPICS.map(factorOf))
    if (config.isNodeDefault(factor)) properties.set(factor, String(USUAL_FACTOR));
  const create =
    name === REMOTE_METADATA_TOPIC
      ? (await import('../remote/tiered/index.ts')).metadataTopicOf
      : (from: BrokerConfig) => topicToCreate(name, from);
  const configured = create(config);
  const grown = create(BrokerConfig.from(properties).config);
  if ('message' in configured || 'message' in grown) return undefined;
  const minIsr = Number(configured.configs.find((each) => each.name === MIN_ISR)?.value ?? 1);
  return { replicas: grown.replicationFactor, minIsr };
}

/** The partitions that can get more replicas, with all their replicas. Prefers a new rack, then the broker with the fewest replicas. */
function withMoreReplicas(
  topic: Topic,
  { brokers }: MetadataImage,
  wanted: number,
  minIsr: number,
): { partitionIndex: number; replicas: number[] }[] {
  const usable = [...brokers.values()].filter(isUsable);
  const load = new Map<number, number>();
  const count = (id: number): void => void load.set(id, (load.get(id) ?? 0) + 1);
  for (const { replicas } of topic.partitions) replicas.forEach(count);
  return topic.partitions.flatMap(({ index, leader, replicas: present, removingReplicas }) => {
    if (leader === NO_LEADER || removingReplicas.length > 0) return [];
    const replicas = [...present];
    const inRack = ({ rack }: Broker): number =>
      rack === null ? 0 : replicas.filter((id) => brokers.get(id)?.rack === rack).length;
    while (replicas.length < wanted) {
      const [best] = usable
        .filter(({ id }) => !replicas.includes(id))
        .sort((a, b) => inRack(a) - inRack(b) || (load.get(a.id) ?? 0) - (load.get(b.id) ?? 0) || a.id - b.id);
      if (best === undefined) break;
      replicas.push(best.id);
      count(best.id);
    }
    // With no more replicas than min.insync.replicas, each added one would be a further broker whose loss stops the writes.
    const isFragile = replicas.length < wanted && replicas.length <= minIsr;
    return replicas.length === present.length || isFragile ? [] : [{ partitionIndex: index, replicas }];
  });
}
