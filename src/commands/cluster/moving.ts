/** `ottla cluster balance` and `drain`: the preview of a plan, and its execution. */
import {
  allSucceeded,
  byPartition,
  describeLogDirs,
  electPreferredLeaders,
  listReassignments,
  partitionName,
  reassign,
  type Client,
  type TopicPartition,
} from '../../client/index.ts';
import { bytesText, counted } from '../output/text.ts';
import { PREVIEW } from '../session/action.ts';
import type { Session } from '../session/session.ts';
import { readLayout, type BrokerLoad, type Layout } from './layout.ts';
import { planBalance, planDrain, type Move, type Targets } from './placement.ts';
import { addedBy, throttled } from './throttle.ts';

interface MoveOptions {
  readonly execute?: boolean;
  readonly throttle?: number;
}

/** Limits the disk space that old and new replicas need together, and the size of a request. */
const PARTITIONS_AT_ONCE = 200;

const inRounds = <T>(items: readonly T[]): T[][] =>
  Array.from({ length: Math.ceil(items.length / PARTITIONS_AT_ONCE) }, (_, i) =>
    items.slice(i * PARTITIONS_AT_ONCE, (i + 1) * PARTITIONS_AT_ONCE),
  );

const targetsOf = (brokers: readonly BrokerLoad[]): Targets =>
  new Map(brokers.filter(({ isUp }) => isUp).map(({ id, rack }) => [id, rack]));

export async function balance(session: Session, options: MoveOptions): Promise<void> {
  const layout = await settledLayout(await session.client());
  const down = layout.brokers.find(({ isUp, replicas }) => !isUp && replicas > 0);
  if (down !== undefined)
    throw new Error(
      `broker ${down.id} is down; start it, or move its replicas with \`ottla cluster drain ${down.id}\``,
    );
  const moves = planBalance(layout.partitions, targetsOf(layout.brokers));
  const moveOf = byPartition(moves);
  const elections = layout.partitions.filter((each) => each.leader !== (moveOf(each)?.to ?? each.replicas)[0]);
  await run(session, layout, { moves, elections }, options);
}

export async function drain(session: Session, ids: readonly number[], options: MoveOptions): Promise<void> {
  const layout = await settledLayout(await session.client());
  const known = layout.brokers.map(({ id }) => id);
  const unknown = ids.find((id) => !known.includes(id));
  if (unknown !== undefined) throw new Error(`there is no broker ${unknown}; the brokers are ${known.join(', ')}`);
  const moves = planDrain(layout.partitions, targetsOf(layout.brokers.filter(({ id }) => !ids.includes(id))), ids);
  await run(session, layout, { moves, elections: [] }, options);
}

/** During a reassignment a partition lists its old and its new replicas, so a plan would raise its replication factor. */
async function settledLayout(client: Client): Promise<Layout> {
  const running = await listReassignments(client);
  if (running.length > 0)
    throw new Error(
      `wait for ${counted(running.length, 'reassignment')} in progress, or run \`ottla cluster reassignments --cancel\``,
    );
  return readLayout(client);
}

interface Changes {
  readonly moves: readonly Move[];
  /** Partitions whose first replica becomes the leader afterwards. */
  readonly elections: readonly TopicPartition[];
}

async function run(
  session: Session,
  layout: Layout,
  changes: Changes,
  { execute: executed = false, throttle }: MoveOptions,
): Promise<void> {
  const client = await session.client();
  const stateOf = byPartition(layout.partitions);
  const offline = changes.moves.find((move) => stateOf(move)?.leader === -1);
  if (offline !== undefined)
    throw new Error(`${partitionName(offline)} has no leader to copy from; start broker ${offline.from.join(' or ')}`);
  const sizeOf = await replicaSizes(client, changes.moves);
  const moves = changes.moves.map((move) => ({
    ...move,
    bytes: addedBy(move).length * sizeOf(move, stateOf(move)?.leader ?? -1),
  }));
  const bytes = moves.reduce((sum, move) => sum + move.bytes, 0);
  if (executed) await execute(session, changes, throttle);
  const elections = changes.elections.length;
  const summary = `${counted(moves.length, 'reassignment')}, ${counted(elections, 'leader election')}, ${bytesText(bytes)} of copies`;
  const ending = executed ? `Done: ${summary}.` : `${summary}.\n${PREVIEW}`;
  await session.output.result(
    { executed, moves, elections },
    moves.map(({ bytes, ...move }) => ({ ...move, copies: bytesText(bytes) })),
    moves.length + elections === 0 ? 'Nothing needs to move.' : ending,
  );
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

async function execute(session: Session, { moves, elections }: Changes, throttle: number | undefined): Promise<void> {
  const client = await session.client();
  const stopped = session.stopSignal();
  let begun = 0;
  for (const round of inRounds(moves)) {
    begun += round.length;
    const work = (): Promise<void> =>
      moveTogether(client, round, stopped, (left) =>
        session.progress.show(`Moved ${begun - left} of ${counted(moves.length, 'partition')}`),
      );
    await (throttle === undefined ? work() : throttled(client, round, throttle, work));
  }
  session.progress.clear();
  for (const round of inRounds(elections)) session.output.succeeded(await electPreferredLeaders(client, round));
}

async function moveTogether(
  client: Client,
  moves: readonly Move[],
  stopped: AbortSignal,
  onProgress: (left: number) => void,
): Promise<void> {
  allSucceeded(
    await reassign(
      client,
      moves.map((move) => ({ ...move, replicas: move.to })),
    ),
  );
  const moveOf = byPartition(moves);
  for (const polling = client.deadline(Infinity); ; await polling.backOff()) {
    const left = (await listReassignments(client)).filter(moveOf);
    if (stopped.aborted) {
      await reassign(
        client,
        left.map((each) => ({ ...each, replicas: null })),
      );
      throw new Error('stopped, and cancelled the unfinished reassignments; run the command again to continue');
    }
    if (left.length === 0) break;
    onProgress(left.length);
  }
  // The broker's metadata can lag behind the controller's, and another client can cancel a reassignment.
  for (const deadline = client.deadline(); ;) {
    const wrong = (await readLayout(client)).partitions.find(
      (each) => (moveOf(each)?.to ?? each.replicas).join() !== each.replicas.join(),
    );
    if (wrong === undefined) return;
    if (!(await deadline.backOff()))
      throw new Error(`the reassignment of ${partitionName(wrong)} was cancelled or replaced; run the command again`);
  }
}
