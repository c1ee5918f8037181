/** Plans the reassignments and elections that reach a goal. The errors are sentences for the user. */
import { counted } from '../../base/index.ts';
import {
  allSucceeded,
  asValue,
  byPartition,
  canBeHidden,
  checkSameTopics,
  describeConfigs,
  describeLogDirs,
  describeTopics,
  isKafkaError,
  listReassignments,
  missingPartition,
  partitionName,
  type Client,
  type PartitionDescription,
  type TopicPartition,
  type WithTopicId,
} from '../../client/index.ts';
import { refuseDamaged } from '../health/damage.ts';
import { readLayout, type BrokerLoad, type Layout } from '../health/layout.ts';
import { planBalance, planDrain, planReplicationFactor, type Move, type Targets } from './placement.ts';
import { addedBy } from './throttle.ts';

export type MoveGoal =
  | { readonly kind: 'balance' }
  | { readonly kind: 'drain'; readonly brokers: readonly number[] }
  | (TopicPartition & WithTopicId & { readonly kind: 'move'; readonly to: readonly number[] })
  | (WithTopicId & { readonly kind: 'replicate'; readonly topic: string; readonly factor: number });

export interface SizedMove extends Move, WithTopicId {
  /** Of all copies. */
  readonly bytes: number;
}

export interface MovePlan<M extends Move = SizedMove> {
  readonly moves: readonly M[];
  /** The partitions whose first replica becomes the leader after the moves. */
  readonly elections: readonly TopicPartition[];
  readonly warning?: string | undefined;
}

/** A broker removes the replicas of a deleted topic within this time, ms. */
const REMOVAL_MS = 5_000;

const targetsOf = (brokers: readonly BrokerLoad[]): Targets =>
  new Map(brokers.filter(({ isUp }) => isUp).map(({ id, rack }) => [id, rack]));

/** Changes nothing: `executeMoves` carries the plan out. */
export async function planMoves(client: Client, goal: MoveGoal): Promise<MovePlan> {
  if ('topic' in goal) allSucceeded(await describeTopics(client, [goal.topic]));
  const layout = await settledLayout(client);
  if ('topic' in goal) checkSameTopics(client, [goal]);
  const { moves, elections } = draftOf(layout, goal);
  const warning = 'topic' in goal ? await checkMinInSync(client, goal.topic, moves) : undefined;
  const sized = await withSizes(client, layout, moves);
  const moveOf = byPartition(moves);
  const removesFollower = (each: PartitionDescription): boolean =>
    each.replicas.some((id) => id !== each.leader && moveOf(each)?.to.includes(id) === false);
  await refuseDamaged(client, layout.partitions.filter(removesFollower));
  return { moves: sized, elections, warning };
}

function draftOf(layout: Layout, goal: MoveGoal): MovePlan<Move> {
  const { partitions, brokers } = layout;
  switch (goal.kind) {
    case 'balance':
      return balanced(layout);
    case 'drain':
      return { moves: drained(layout, goal.brokers), elections: [] };
    case 'move':
      return moved(layout, goal, goal.to);
    case 'replicate':
      return { moves: planReplicationFactor(partitions, targetsOf(brokers), goal.topic, goal.factor), elections: [] };
  }
}

function balanced(layout: Layout): MovePlan<Move> {
  const down = layout.brokers.find(({ isUp, replicas }) => !isUp && replicas > 0);
  if (down !== undefined)
    throw new Error(
      `broker ${down.id} is down; start it, or move its replicas with \`ottla cluster drain ${down.id}\``,
    );
  const moves = planBalance(layout.partitions, targetsOf(layout.brokers));
  const moveOf = byPartition(moves);
  const elections = layout.partitions.filter((each) => each.leader !== (moveOf(each)?.to ?? each.replicas)[0]);
  return { moves, elections };
}

function drained({ partitions, brokers }: Layout, ids: readonly number[]): Move[] {
  const known = brokers.map(({ id }) => id);
  const unknown = ids.find((id) => !known.includes(id));
  if (unknown !== undefined) throw new Error(`there is no broker ${unknown}; the brokers are ${known.join(', ')}`);
  return planDrain(partitions, targetsOf(brokers.filter(({ id }) => !ids.includes(id))), ids);
}

function moved(layout: Layout, { topic, partition }: TopicPartition, to: readonly number[]): MovePlan<Move> {
  const partitions = layout.partitions.filter((each) => each.topic === topic);
  const state = partitions[partition];
  if (state === undefined) throw missingPartition({ topic, partition }, partitions.length);
  const running = targetsOf(layout.brokers);
  const absent = to.find((id) => !running.has(id));
  if (absent !== undefined)
    throw new Error(`broker ${absent} is not running; the running brokers are ${[...running.keys()].join(', ')}`);
  const moves = state.replicas.join() === to.join() ? [] : [{ topic, partition, from: state.replicas, to }];
  return { moves, elections: state.leader === to[0] ? [] : [state] };
}

/** Only the metadata has the replicas of a broker that is down, so the user must see all of it. */
export async function checkReplicasKnown(client: Client, downId: number): Promise<void> {
  if (await canBeHidden(client, 'Topic'))
    throw new Error(
      `cannot tell whether broker ${downId} is empty: it is down, and ACLs can hide topics from this user; this needs Describe on the cluster and on all topics`,
    );
}

/** The metadata omits the topics that the user may not describe, but the log directories have their replicas. */
export async function checkNoneHidden(client: Client, ids: readonly number[]): Promise<void> {
  for (const deadline = client.deadline(REMOVAL_MS); ;) {
    const directories = (await describeLogDirs(client)).filter(({ nodeId }) => ids.includes(nodeId));
    const visible = new Set((await readLayout(client)).partitions.map(({ topic }) => topic));
    const hidden = directories.flatMap(({ replicas }) => replicas).filter(({ topic }) => !visible.has(topic));
    const down = ids.find((id) => !directories.some(({ nodeId }) => nodeId === id));
    if (down !== undefined) await checkReplicasKnown(client, down);
    if (hidden.length === 0) return;
    if (!(await deadline.backOff()))
      throw new Error(
        `these replicas stay, because no ACL allows describing their topics: ${hidden.map(partitionName).join(', ')}`,
      );
  }
}

/** During a reassignment a partition lists its old and its new replicas, so a plan would raise its replication factor. */
async function settledLayout(client: Client): Promise<Layout> {
  const running = await listReassignments(client);
  if (running.length > 0)
    throw new Error(
      `wait for ${counted(running.length, 'reassignment')} in progress, or run \`ottla cluster reassignments --cancel\``,
    );
  // This ends when each broker has answered or is fenced. Until then, a frozen one counts as running.
  await describeLogDirs(client, []);
  return readLayout(client);
}

/** Throws if a partition cannot be copied. */
async function withSizes(client: Client, layout: Layout, moves: readonly Move[]): Promise<SizedMove[]> {
  const stateOf = byPartition(layout.partitions);
  const offline = moves.find((move) => stateOf(move)?.leader === -1);
  if (offline !== undefined)
    throw new Error(`${partitionName(offline)} has no leader to copy from; start broker ${offline.from.join(' or ')}`);
  const sizeOf = await replicaSizes(client, moves);
  return moves.map((move) => ({
    ...move,
    topicId: layout.topicIds.get(move.topic),
    bytes: addedBy(move).length * sizeOf(move, stateOf(move)?.leader ?? -1),
  }));
}

async function replicaSizes(
  client: Client,
  partitions: readonly TopicPartition[],
): Promise<(partition: TopicPartition, broker: number) => number> {
  const directories = await describeLogDirs(client, partitions);
  const sizes = new Map(
    directories.flatMap(({ nodeId, replicas }) =>
      replicas.map((each) => [`${partitionName(each)} ${nodeId}`, each.bytes]),
    ),
  );
  return (partition, broker) => sizes.get(`${partitionName(partition)} ${broker}`) ?? 0;
}

/** Rejects if the user may not describe the configs. */
async function minInSyncOf(client: Client, topic: string): Promise<number> {
  const [described] = allSucceeded(await describeConfigs(client, [{ type: 'topic', name: topic }]));
  return Number(described?.configs.find(({ name }) => name === 'min.insync.replicas')?.value ?? 1);
}

const noSpareText = (topic: string, replicas: number, required: number): string =>
  `With ${counted(replicas, 'replica')} and min.insync.replicas=${required}, ${topic} has no replica to spare: ` +
  'writes with acks=all fail while one of its brokers is down or restarts.';

/** The warning for a topic with this many replicas. A single replica that needs no other is the normal case of one broker. */
export async function spareReplicaWarning(
  client: Client,
  topic: string,
  replicas: number,
): Promise<string | undefined> {
  if (replicas < 2) return undefined;
  const required = await minInSyncOf(client, topic).catch(asValue);
  return isKafkaError(required) || replicas > required ? undefined : noSpareText(topic, replicas, required);
}

/**
 * Fewer replicas than `min.insync.replicas` break its promise, and older brokers then refuse every record with `acks=all`.
 * Resolves to a warning if the moves leave no replica above it.
 */
async function checkMinInSync(client: Client, topic: string, moves: readonly Move[]): Promise<string | undefined> {
  const fewest = moves.reduce(
    (least, { from, to }) => (to.length < from.length ? Math.min(least, to.length) : least),
    Infinity,
  );
  if (fewest === Infinity) {
    const grown = moves.find(({ from, to }) => to.length > from.length);
    return grown && spareReplicaWarning(client, topic, grown.to.length);
  }
  const required = await minInSyncOf(client, topic);
  if (required > fewest)
    throw new Error(
      `${topic} would have ${counted(fewest, 'replica')}, but its min.insync.replicas is ${required}; first run \`ottla configs set --topic ${topic} min.insync.replicas=${fewest}\``,
    );
  return required === fewest ? noSpareText(topic, fewest, required) : undefined;
}
