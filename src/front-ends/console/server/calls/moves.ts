import { createHash } from 'node:crypto';
import {
  clusterRights,
  describeLogDirs,
  listReassignments,
  partitionName,
  type Client,
} from '../../../../client/index.ts';
import {
  leftThrottle,
  mayHaveThrottle,
  previewMoves,
  retiredVotersNote,
  type MovePlan,
} from '../../../../admin/index.ts';
import type { Handlers } from '../call.ts';
import { checking, leftOut, Refusal } from '../refusal.ts';

/** Plans with the same digest do the same. Sizes change all the time. */
const digestOf = ({ moves }: MovePlan): string =>
  createHash('sha256')
    .update(
      moves.map((move) => `${partitionName(move)} ${move.topicId} ${move.from.join()} ${move.to.join()}`).join('\n'),
    )
    .digest('base64url');

/** A refusal comes before the run, which would report it only later. */
async function checkAlter(client: Client): Promise<void> {
  if (!(await clusterRights(client))('Alter')) throw new Refusal('denied', 'no ACL allows Alter on the cluster');
}

export const moveCalls: Handlers<
  'moves' | 'planMoves' | 'startMoves' | 'stopMoves' | 'leftThrottle' | 'removeThrottle'
> = {
  async moves({ client, moveRun }) {
    const running = await listReassignments(client);
    const directories = running.length === 0 ? [] : await describeLogDirs(client, running).catch(leftOut);
    const sizes = new Map(
      directories?.flatMap(({ nodeId, replicas }) =>
        replicas.map((each) => [`${partitionName(each)} ${nodeId}`, each.bytes]),
      ),
    );
    const reassignments = running.map((each) => {
      const sizeOn = (id: number): number => sizes.get(`${partitionName(each)} ${id}`) ?? 0;
      const whole = Math.max(...each.replicas.map(sizeOn));
      return { ...each, copied: whole === 0 ? null : Math.min(whole, ...each.adding.map(sizeOn)) / whole };
    });
    return { run: moveRun.progress, reassignments };
  },

  async planMoves({ actionClient: client }, { goal }) {
    const plan = await checking(() => previewMoves(client, goal));
    const note = goal.kind === 'drain' ? await retiredVotersNote(client, goal.brokers) : plan.warning;
    return { moves: plan.moves, elections: plan.elections.length, digest: digestOf(plan), note };
  },

  async startMoves(session, { goal, digest, throttle }) {
    await checkAlter(session.actionClient);
    const plan = await checking(() => previewMoves(session.actionClient, goal));
    if (digestOf(plan) !== digest)
      throw new Refusal('invalid', 'the cluster has changed since the preview: look at the new plan');
    session.moveRun.start(session.newActionClient(), goal, plan, throttle);
    return null;
  },

  async stopMoves({ actionClient, moveRun }, input) {
    await checkAlter(actionClient);
    if (moveRun.progress?.id !== input.id || moveRun.progress.state !== 'running')
      throw new Refusal('invalid', 'this move has ended already, so nothing was stopped');
    moveRun.stop();
    return null;
  },

  // Between two rounds, a run has a throttle and no reassignment.
  leftThrottle: async ({ client, moveRun }) =>
    moveRun.progress?.state === 'running' || !(await mayHaveThrottle(client))
      ? []
      : (await leftThrottle(client)).topics,

  async removeThrottle({ actionClient: client, moveRun }) {
    if (moveRun.progress?.state === 'running' || (await listReassignments(client)).length > 0)
      throw new Refusal('invalid', 'replicas are moving, so the throttle is in use');
    await (await leftThrottle(client)).remove();
    return null;
  },
};
