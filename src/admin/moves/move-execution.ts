import {
  allSucceeded,
  byPartition,
  checkSameTopics,
  electPreferredLeaders,
  listReassignments,
  partitionName,
  reassign,
  type Client,
  type Outcome,
  type TopicPartition,
} from '../../client/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { readLayout } from '../health/layout.ts';
import { checkNoneHidden, planMoves, type MoveGoal, type MovePlan, type SizedMove } from './move-plan.ts';
import { throttled } from './throttle.ts';

export interface MoveExecution {
  /** Bytes per second that each broker copies at most. */
  readonly throttle: number | undefined;
  /** Cancels the unfinished reassignments. */
  readonly stopped: AbortSignal;
  /** @param obstacle why the moves cannot end now */
  readonly onProgress: (moved: number, total: number, obstacle: string | undefined) => void;
}

/** Limits the disk space that old and new replicas need together, and the size of a request. */
const PARTITIONS_AT_ONCE = 200;

/** A drain plans again for partitions that were created meanwhile, at most this many times in all. */
const DRAIN_PASSES = 10;

const inRounds = <T>(items: readonly T[]): T[][] =>
  Array.from({ length: Math.ceil(items.length / PARTITIONS_AT_ONCE) }, (_, i) =>
    items.slice(i * PARTITIONS_AT_ONCE, (i + 1) * PARTITIONS_AT_ONCE),
  );

/** Like `planMoves`, but also rejects if a drain would leave replicas behind. */
export async function previewMoves(client: Client, goal: MoveGoal): Promise<MovePlan> {
  const plan = await planMoves(client, goal);
  if (goal.kind === 'drain') await checkNoneHidden(client, goal.brokers);
  return plan;
}

/** Resolves to all moves and the results of the elections, when the new replicas are in sync. */
export async function executeMoves(
  client: Client,
  goal: MoveGoal,
  plan: MovePlan,
  execution: MoveExecution,
): Promise<{ readonly moves: SizedMove[]; readonly elections: (TopicPartition & Outcome)[] }> {
  const passes: (readonly SizedMove[])[] = [];
  for (let { moves } = plan; moves.length > 0;) {
    if (passes.push(moves) > DRAIN_PASSES)
      throw new Error(`clients keep creating partitions; these are left: ${moves.map(partitionName).join(', ')}`);
    await moveAll(client, moves, execution);
    moves = goal.kind === 'drain' ? (await planMoves(client, goal)).moves : [];
  }
  if (goal.kind === 'drain') await checkNoneHidden(client, goal.brokers);
  const elections: (TopicPartition & Outcome)[] = [];
  for (const round of inRounds(plan.elections)) elections.push(...(await electPreferredLeaders(client, round)));
  return { moves: passes.flat(), elections };
}

async function moveAll(
  client: Client,
  moves: readonly SizedMove[],
  { throttle, stopped, onProgress }: MoveExecution,
): Promise<void> {
  let begun = 0;
  for (const round of inRounds(moves)) {
    begun += round.length;
    const work = (): Promise<void> =>
      moveTogether(client, round, stopped, (left, obstacle) => onProgress(begun - left, moves.length, obstacle));
    await (throttle === undefined ? work() : throttled(client, round, throttle, work));
  }
}

async function moveTogether(
  client: Client,
  moves: readonly SizedMove[],
  stopped: AbortSignal,
  onProgress: (left: number, obstacle: string | undefined) => void,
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
    const running = new Set((await client.metadata([])).brokers.map(({ nodeId }) => nodeId));
    const down = left.flatMap(({ adding }) => adding).find((id) => !running.has(id));
    onProgress(left.length, down === undefined ? undefined : `Waiting for broker ${down}, which is down.`);
  }
  // The broker's metadata can lag behind the controller's, and another client can cancel a reassignment.
  for (const deadline = client.deadline(); ;) {
    const wrong = (await readLayout(client)).partitions.find(
      (each) => (moveOf(each)?.to ?? each.replicas).join() !== each.replicas.join(),
    );
    checkSameTopics(client, moves, '; run the command again');
    if (wrong === undefined) return;
    if (stopped.aborted)
      throw new Error(`stopped before ${partitionName(wrong)} was seen on its new brokers; run the command again`);
    if (!(await deadline.backOff()))
      throw new Error(`the reassignment of ${partitionName(wrong)} was cancelled or replaced; run the command again`);
  }
}
