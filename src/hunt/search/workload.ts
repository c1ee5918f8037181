/** The command and the input of one run. */
import { sleep, systemClock } from '../../base/index.ts';
import type { ActiveFaults } from '../faults/active-faults.ts';
import type { OpenHistory } from '../history/history.ts';
import type { Baseline, Plan } from '../results/run.ts';
import { sendInput, stepsOf, type Input } from '../service/input.ts';
import { Program } from '../service/program.ts';
import { commitsPromptly, isDue, LATE_COMMIT_MS, type Step } from './pace.ts';
import type { Site } from './site.ts';

const POLL_MS = 10;

const now = (): number => systemClock.elapsed();

const countsByRecord = ({ pacedFor, faults }: Plan): boolean =>
  (pacedFor ?? faults).some(({ kind }) => kind === 'broken connection');

interface Surroundings {
  readonly site: Site;
  readonly history: OpenHistory;
  readonly faults: ActiveFaults;
  readonly plan: Plan;
  readonly baseline: Baseline | undefined;
  readonly isOver: () => boolean;
}

export class Workload {
  readonly command: Program | undefined;
  readonly startMs = now();
  endMs = Infinity;
  /** That of the command, or 0 without one. Undefined until the command and the input have ended. */
  exitCode: number | undefined;
  /** Why the input could not be sent. */
  failure: Error | undefined;
  /** The last moment at which a step was sent, or waited. */
  activeMs = now();
  readonly #run: Surroundings;

  /** Starts both. */
  constructor(words: readonly string[], input: Input, run: Surroundings) {
    const { site, faults, history, plan, isOver } = run;
    this.#run = run;
    this.command = words.length > 0 ? new Program(words, site.variables) : undefined;
    for (const relay of site.relays.values()) relay.beginCounting();
    const steps = stepsOf(input, countsByRecord(plan));
    const feed = { steps, due: (index: number) => this.#due(index, steps), outgoing: faults.outgoing };
    Promise.all([this.command?.ended ?? 0, sendInput(site.kit.nodes, input, feed)]).then(
      ([code]) => {
        if (isOver()) return;
        this.exitCode = code;
        this.endMs = history.workMs = now();
      },
      (error: Error) => (this.failure = error),
    );
  }

  async #due(index: number, count: number): Promise<boolean> {
    const { site, faults, history, plan, baseline, isOver } = this.#run;
    let stepMs = now();
    const commitMs = (plan.pacedFor ?? plan.faults).some(({ aimsAtCommit }) => aimsAtCommit)
      ? (baseline?.commitMs ?? 0)
      : 0;
    const awaited = baseline && commitsPromptly(baseline.second.history, count) ? 'commit' : 'fetch';
    let fetchedMs: number | undefined;
    let committedMs: number | undefined;
    while (index > 0 && !isOver()) {
      await sleep(systemClock, POLL_MS);
      const { recorder } = site;
      const reads = baseline?.second.application.reads ?? recorder.fetchedTopics('any connection');
      this.activeMs = now();
      recorder.read(false);
      // After a restart, the new instance must fetch the records again.
      fetchedMs = recorder.isFetched(reads) ? (fetchedMs ?? now()) : undefined;
      committedMs ??= reads.size > 0 && recorder.isCommitted(reads) ? now() : undefined;
      const isHeld = faults.holdsInput(count - index);
      // The time to catch up begins when a deployment has ended.
      if (isHeld && index === count - 1) stepMs = now();
      const step: Step = {
        index,
        count,
        sinceStartMs: now() - this.startMs,
        sinceStepMs: now() - stepMs,
        sinceFetchMs: fetchedMs && now() - fetchedMs,
        sinceCommitMs: committedMs && now() - committedMs,
        // A fault can prevent commits.
        commitsPromptly: commitsPromptly(history, index) || (index === count - 1 && awaited === 'commit'),
        readyMs: baseline?.second.application.readyMs ?? 0,
        lateCommitMs: commitMs > LATE_COMMIT_MS ? commitMs : undefined,
        begun: this.#begun(),
        awaited: countsByRecord(plan) ? awaited : undefined,
        isInOutage: now() < faults.outageEndMs,
      };
      if (!isHeld && isDue(step)) break;
    }
    return !isOver();
  }

  #begun(): Step['begun'] {
    const { plan, faults } = this.#run;
    const aimed = plan.faults.filter((fault) =>
      fault.kind === 'request' ? fault.rule.call !== undefined : !fault.isBadInput,
    );
    const waiting = aimed.filter((fault) => faults.pending.includes(fault)).length;
    if (aimed.length === 0) return 'none planned';
    if (waiting === aimed.length) return 'none';
    const isOver = faults.pending.length === 0 && plan.turbulenceSeed === undefined;
    return isOver ? 'all' : 'some';
  }
}
