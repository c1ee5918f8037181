/** `ottla cluster balance` and `drain`: the preview of a plan, and its execution. */
import type { Command } from 'commander';
import {
  allSucceeded,
  byPartition,
  describeLogDirs,
  electPreferredLeaders,
  listReassignments,
  partitionName,
  readLayout,
  reassign,
  type BrokerLoad,
  type Client,
  type Layout,
  type TopicPartition,
} from '../../client/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { bytesText, counted } from '../output/text.ts';
import { PREVIEW } from '../session/action.ts';
import { wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';
import { planBalance, planDrain, type Move, type Targets } from './placement.ts';
import { addedBy, throttled } from './throttle.ts';

export interface MoveOptions {
  readonly execute?: boolean;
  readonly throttle?: number;
}

export const moveFlags = (command: Command): Command =>
  command
    .option('--execute', 'move the replicas, and wait until they are in sync')
    .option(
      '--throttle <bytes>',
      'bytes per second that each broker copies at most',
      wholeNumber(1024, Number.MAX_SAFE_INTEGER),
    );

/** Limits the disk space that old and new replicas need together, and the size of a request. */
const PARTITIONS_AT_ONCE = 200;

/** A drain plans again for partitions that were created meanwhile, at most this many times in all. */
const DRAIN_PASSES = 10;
/** A broker removes the replicas of a deleted topic within this time, ms. */
const REMOVAL_MS = 5_000;

const inRounds = <T>(items: readonly T[]): T[][] =>
  Array.from({ length: Math.ceil(items.length / PARTITIONS_AT_ONCE) }, (_, i) =>
    items.slice(i * PARTITIONS_AT_ONCE, (i + 1) * PARTITIONS_AT_ONCE),
  );

export const targetsOf = (brokers: readonly BrokerLoad[]): Targets =>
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
  await carryOut(session, layout, { moves, elections }, options);
}

/** Shows a plan, and executes it with --execute. */
export async function carryOut(
  session: Session,
  layout: Layout,
  { moves, elections }: { readonly moves: readonly Move[]; readonly elections: readonly TopicPartition[] },
  options: MoveOptions,
): Promise<void> {
  const sized = await withSizes(await session.client(), layout, moves);
  if (options.execute === true) await moveAll(session, moves, options.throttle);
  const elected = options.execute === true ? await electAll(session, elections) : elections.length;
  await report(session, sized, elected, options);
}

export async function drain(session: Session, ids: readonly number[], options: MoveOptions): Promise<void> {
  const client = await session.client();
  let layout = await settledLayout(client);
  const known = layout.brokers.map(({ id }) => id);
  const unknown = ids.find((id) => !known.includes(id));
  if (unknown !== undefined) throw new Error(`there is no broker ${unknown}; the brokers are ${known.join(', ')}`);
  const all: SizedMove[][] = [];
  for (;;) {
    const moves = planDrain(layout.partitions, targetsOf(layout.brokers.filter(({ id }) => !ids.includes(id))), ids);
    if (moves.length === 0) break;
    if (all.length === DRAIN_PASSES)
      throw new Error(`clients keep creating partitions; these are left: ${moves.map(partitionName).join(', ')}`);
    all.push(await withSizes(client, layout, moves));
    if (options.execute !== true) break;
    await moveAll(session, moves, options.throttle);
    layout = await settledLayout(client);
  }
  await checkNoneHidden(client, ids);
  await report(session, all.flat(), 0, options);
}

/** The metadata omits the topics that the user may not describe, but the log directories have their replicas. */
async function checkNoneHidden(client: Client, ids: readonly number[]): Promise<void> {
  for (const deadline = client.deadline(REMOVAL_MS); ;) {
    const directories = (await describeLogDirs(client)).filter(({ nodeId }) => ids.includes(nodeId));
    const visible = new Set((await readLayout(client)).partitions.map(({ topic }) => topic));
    const hidden = directories.flatMap(({ replicas }) => replicas).filter(({ topic }) => !visible.has(topic));
    if (hidden.length === 0) return;
    if (!(await deadline.backOff()))
      throw new Error(
        `these replicas stay, because no ACL allows describing their topics: ${hidden.map(partitionName).join(', ')}`,
      );
  }
}

/** During a reassignment a partition lists its old and its new replicas, so a plan would raise its replication factor. */
export async function settledLayout(client: Client): Promise<Layout> {
  const running = await listReassignments(client);
  if (running.length > 0)
    throw new Error(
      `wait for ${counted(running.length, 'reassignment')} in progress, or run \`ottla cluster reassignments --cancel\``,
    );
  return readLayout(client);
}

interface SizedMove extends Move {
  /** Of all copies. */
  readonly bytes: number;
}

/** Throws if a partition cannot be copied. */
async function withSizes(client: Client, layout: Layout, moves: readonly Move[]): Promise<SizedMove[]> {
  const stateOf = byPartition(layout.partitions);
  const offline = moves.find((move) => stateOf(move)?.leader === -1);
  if (offline !== undefined)
    throw new Error(`${partitionName(offline)} has no leader to copy from; start broker ${offline.from.join(' or ')}`);
  const sizeOf = await replicaSizes(client, moves);
  return moves.map((move) => ({ ...move, bytes: addedBy(move).length * sizeOf(move, stateOf(move)?.leader ?? -1) }));
}

async function report(
  { output, terminal }: Session,
  moves: readonly SizedMove[],
  elections: number,
  { execute: executed = false }: MoveOptions,
): Promise<void> {
  const bytes = moves.reduce((sum, move) => sum + move.bytes, 0);
  const summary = `${counted(moves.length, 'reassignment')}, ${counted(elections, 'leader election')}, ${bytesText(bytes)} of copies`;
  const hasFailed = terminal.exitCode === 1;
  const ending = executed ? `${hasFailed ? 'Partly done' : 'Done'}: ${summary}.` : `${summary}.\n${PREVIEW}`;
  await output.result(
    { executed, moves, elections },
    moves.map(({ bytes, ...move }) => ({ ...move, copies: bytesText(bytes) })),
    moves.length + elections === 0 && !hasFailed ? 'Nothing needs to move.' : ending,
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

async function moveAll(session: Session, moves: readonly Move[], throttle: number | undefined): Promise<void> {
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
}

/** Makes the first replicas the leaders. Reports the failures, and returns the number of the other partitions. */
async function electAll(session: Session, partitions: readonly TopicPartition[]): Promise<number> {
  let failed = 0;
  for (const round of inRounds(partitions)) {
    const results = await electPreferredLeaders(await session.client(), round);
    failed += results.length - session.output.succeeded(results).length;
  }
  return partitions.length - failed;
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
      const cancelled = await reassign(
        client,
        left.map((each) => ({ ...each, replicas: null })),
      );
      allSucceeded(cancelled.filter(({ error }) => error?.code !== ErrorCode.NO_REASSIGNMENT_IN_PROGRESS));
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
