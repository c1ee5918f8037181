import { nextTurn, within } from '../base/index.ts';
import { configSource, unsupportedConfigs } from '../config/index.ts';
import {
  type Cluster,
  ConfigResourceType,
  type MetadataDelta,
  type MetadataImage,
  MetadataLogError,
} from '../metadata/index.ts';
import { recoveredPartitions } from '../replication/index.ts';
import type { BrokerContext } from './context.ts';
import { coordinatorTopicProblems, missingBrokers } from './coordinators.ts';
import { LOGGERS } from './loggers.ts';
import type { OpenedPartitions } from './open-partitions.ts';
import { UnusableConfigError } from './settings.ts';
import { readImitation } from '../server/index.ts';

/** A stop waits this long for the metadata updates in progress. */
const STOP_WAIT_MS = 5_000;

/** Applies the metadata to configs, replicas and coordinators, in this order. Resolves when the current metadata is applied. */
export async function followMetadata(
  { nodeId, current, networkClock, cleanups }: BrokerContext,
  cluster: Cluster,
  { replicas, coordinators }: Pick<OpenedPartitions, 'replicas' | 'coordinators'>,
  onConfigs: (change: { readonly isOfThisBroker: boolean }) => Promise<void> | undefined,
): Promise<void> {
  await coordinators.prepareCodecs(cluster.image());
  let applying: Promise<unknown> | undefined;
  const apply = (delta: MetadataDelta, image: MetadataImage): Promise<void> | undefined => {
    // The roles in these metadata belong to another process that has registered with this broker's id.
    if (isReplaced(cluster, image, nodeId)) return void replicas.close();
    const follow = (): Promise<void> | undefined => {
      const busy = replicas.apply(delta, image);
      applying = busy?.catch(() => undefined);
      coordinators.follow(delta, image);
      return busy;
    };
    const { changed } = delta.configs;
    if (changed.length === 0) return follow();
    current.update(image);
    const applied = onConfigs({
      isOfThisBroker: changed.some(({ type, name }) => type === ConfigResourceType.broker && name === String(nodeId)),
    });
    const codecs = coordinators.prepareCodecs(image);
    return (codecs ?? applied) === undefined ? follow() : Promise.all([codecs, applied]).then(follow);
  };
  const unsubscribe = cluster.subscribe(apply);
  cleanups.add(unsubscribe);
  // An interrupted deletion of a topic would leave stray folders.
  const untilApplied = async (): Promise<void> => {
    for (let awaited; applying !== awaited; await nextTurn(networkClock)) await (awaited = applying);
  };
  cleanups.add(() => applying && within(networkClock, STOP_WAIT_MS, untilApplied(), undefined));
}

const isReplaced = ({ brokerEpoch }: Cluster, { brokers }: MetadataImage, nodeId: number): boolean =>
  (brokers.get(nodeId)?.epoch ?? -1) > brokerEpoch;

/** Calls `fail` when another process has registered with the id of this broker, for example while this one was suspended. */
export function failWhenReplaced(
  { nodeId, cleanups }: BrokerContext,
  cluster: Cluster,
  fail: (error: Error) => void,
): void {
  const message = `another process has registered with node.id ${nodeId} and replaces this one: do not start this one again while the other is in use`;
  cleanups.add(
    cluster.subscribe((_, image) => {
      if (isReplaced(cluster, image, nodeId)) fail(new MetadataLogError(message));
    }),
  );
}

/**
 * For a broker with its own controller: reports the partitions that have recovered after an unclean election, and checks whether the
 * internal topics can be created. Rejects with UnusableConfigError.
 * @param mayBeJoined whether other brokers can join the controller
 */
export async function checkClusterAtStart(
  { nodeId, current, levels }: BrokerContext,
  cluster: Cluster,
  mayBeJoined: boolean,
): Promise<void> {
  const recovered = recoveredPartitions(cluster.image(), nodeId, cluster.brokerEpoch);
  if (recovered.topics.length > 0) await cluster.request('alterPartition', recovered);
  const problems = coordinatorTopicProblems(current.value, cluster.image());
  const tooFew = missingBrokers(current.value, cluster.image());
  // Apache Kafka starts, and serves the clients that do not need that coordinator.
  const { isStrict } = readImitation(current.value.layer(configSource.staticBroker)).settings;
  if (!mayBeJoined && !isStrict) problems.push(...tooFew);
  else
    for (const { message } of tooFew)
      levels.logger(LOGGERS.broker).warn(mayBeJoined ? `${message} before other brokers join` : message);
  if (problems.length > 0) throw new UnusableConfigError(problems);
}

/** The names of the dynamic configs that Ottla stores but does not implement. */
export function unsupportedDynamicConfigs({ configs }: MetadataImage): string[] {
  const kinds = new Map<number, 'broker' | 'topic' | 'group'>([
    [ConfigResourceType.broker, 'broker'],
    [ConfigResourceType.topic, 'topic'],
    [ConfigResourceType.group, 'group'],
  ]);
  const names = new Set<string>();
  for (const [{ type }, values] of configs) {
    const kind = kinds.get(type);
    if (kind !== undefined) for (const name of unsupportedConfigs(values, kind)) names.add(name);
  }
  return [...names].sort();
}
