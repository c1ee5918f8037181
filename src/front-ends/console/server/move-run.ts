import { messageOf, randomUuid, systemClock, systemRandom } from '../../../base/index.ts';
import { allSucceeded, type Client } from '../../../client/index.ts';
import { executeMoves, type MoveGoal, type MovePlan } from '../../../admin/index.ts';
import type { MoveProgress } from '../api.ts';
import { Refusal } from './refusal.ts';

/** A failure stays until the next plan, and a success for this time, ms. */
const DONE_MS = 600_000;

/** The one plan that a console executes at a time. It outlasts the page and the session that began it. */
export class MoveRun {
  progress: MoveProgress | null = null;
  #stopping = new AbortController();

  /** @param client is closed at the end */
  start(client: Client, goal: MoveGoal, plan: MovePlan, throttle: number | undefined): void {
    if (this.progress?.state === 'running') throw new Refusal('invalid', 'the console is still moving other replicas');
    this.#stopping = new AbortController();
    let progress: MoveProgress = {
      id: randomUuid(systemRandom),
      goal,
      state: 'running',
      moved: 0,
      total: plan.moves.length,
    };
    const update = (change: Partial<MoveProgress>): void =>
      void (this.progress = progress = { ...progress, ...change });
    update({});
    const onProgress = (moved: number, total: number, reason = ''): void => update({ moved, total, reason });
    void executeMoves(client, goal, plan, { throttle, stopped: this.#stopping.signal, onProgress })
      .then(({ moves, elections }) => {
        allSucceeded(elections);
        update({ state: 'done', moved: moves.length, total: moves.length });
        systemClock.after(DONE_MS, () => {
          if (this.progress === progress) this.progress = null;
        });
      })
      .catch((error: unknown) => {
        const reason = messageOf(error).replace('run the command again', 'start it again');
        update({ state: 'failed', reason });
      })
      .finally(() => client.close());
  }

  /** Cancels the unfinished reassignments, and removes the throttle. */
  stop(): void {
    this.#stopping.abort();
  }
}
