/** The preview and the execution of the commands that move replicas. */
import type { Command } from 'commander';
import {
  executeMoves,
  planMoves,
  previewMoves,
  retiredVotersNote,
  type MoveGoal,
  type SizedMove,
} from '../../admin/index.ts';
import { bytesText, counted } from '../output/text.ts';
import { PREVIEW } from '../session/action.ts';
import { wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';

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

export const balance = (session: Session, options: MoveOptions): Promise<void> =>
  carryOut(session, { kind: 'balance' }, options);

export async function noteVoters(session: Session, brokers: readonly number[]): Promise<void> {
  const note = await retiredVotersNote(await session.client(), brokers);
  if (note !== undefined) session.output.note(note);
}

export async function drain(session: Session, brokers: readonly number[], options: MoveOptions): Promise<void> {
  await noteVoters(session, brokers);
  await carryOut(session, { kind: 'drain', brokers }, options);
}

/** Shows the plan, and executes it with --execute. */
export async function carryOut(session: Session, goal: MoveGoal, options: MoveOptions): Promise<void> {
  const client = await session.client();
  if (options.execute !== true) {
    const { moves, elections, warning } = await previewMoves(client, goal);
    if (warning !== undefined) session.output.note(warning);
    return report(session, moves, elections.length, options);
  }
  const plan = await planMoves(client, goal);
  if (plan.warning !== undefined) session.output.note(plan.warning);
  let noted: string | undefined;
  const { moves, elections } = await executeMoves(client, goal, plan, {
    throttle: options.throttle,
    stopped: session.stopSignal(),
    onProgress(moved, total, obstacle) {
      if (obstacle !== undefined && obstacle !== noted) {
        session.progress.clear();
        session.output.note(obstacle);
      }
      noted = obstacle;
      session.progress.show(`Moved ${moved} of ${counted(total, 'partition')}`);
    },
  });
  session.progress.clear();
  const failed = elections.length - session.output.succeeded(elections).length;
  await report(session, moves, plan.elections.length - failed, options);
}

async function report(
  { output, terminal }: Session,
  planned: readonly SizedMove[],
  elections: number,
  { execute: executed = false }: MoveOptions,
): Promise<void> {
  const moves = planned.map(({ topicId: _, ...move }) => move);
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
