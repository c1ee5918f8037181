import { isoTime, systemClock, type Clock } from '../../base/index.ts';
import { describeGroupChange, type GroupEvent } from '../../groups/index.ts';
import type { MemoryBudget, RecentMap } from '../../server/index.ts';
import { JoinGroup, SyncGroup } from '../../wire/messages/index.ts';
import { nameDoubt, type NameDoubt } from './wrong-topic.ts';
import type { Exchange } from './exchange.ts';

const MAX_EVENTS = 200;
/** The memory of a step or a request, with its member id. */
const EVENT_BYTES = 400;

interface Step {
  readonly at: string;
  /** Real time, ms. */
  readonly elapsedMs: number;
  readonly event: GroupEvent;
}

interface Request {
  readonly elapsedMs: number;
  readonly api: 'JoinGroup' | 'SyncGroup';
  readonly client: string;
}

interface History {
  readonly group: string;
  readonly steps: Step[];
  readonly requests: Request[];
}

/** Records the state changes of groups, and the requests of their members that led to them. */
export class GroupHistory {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #initialDelayMs: number;
  readonly #groups: RecentMap<History>;

  constructor(clock: Pick<Clock, 'now'>, initialDelayMs: number, budget: MemoryBudget) {
    this.#groups = budget.map(({ group, steps, requests }) => ({
      group,
      bytes: EVENT_BYTES * (steps.length + requests.length + 1),
    }));
    this.#clock = clock;
    this.#initialDelayMs = initialDelayMs;
  }

  clear(): void {
    this.#groups.clear();
  }

  readonly changed = (event: GroupEvent): void => {
    const { steps } = this.#of(event.groupId);
    steps.push({ at: isoTime(this.#clock.now()), elapsedMs: systemClock.elapsed(), event });
    if (steps.length > MAX_EVENTS) steps.shift();
  };

  requested(exchange: Exchange): void {
    const join = exchange.bodyOf(JoinGroup.request);
    const request = join ?? exchange.bodyOf(SyncGroup.request);
    if (request === undefined) return;
    const { requests } = this.#of(request.groupId);
    const client = `${exchange.clientId ?? 'a client'} (${request.memberId === '' ? 'new' : request.memberId})`;
    requests.push({ elapsedMs: systemClock.elapsed(), api: join === undefined ? 'SyncGroup' : 'JoinGroup', client });
    if (requests.length > MAX_EVENTS) requests.shift();
  }

  /**
   * The reason to doubt that the test means this group.
   * @param listed groups that exist, with or without a history
   */
  doubtOf(groupId: string, listed: readonly string[] = []): NameDoubt | undefined {
    const known = [...this.#groups.values().map(({ group }) => group), ...listed];
    return known.includes(groupId) ? undefined : nameDoubt('group', groupId, known);
  }

  /** One line for each change: time, reason, duration of the previous phase, and the member that ended it. */
  explain(groupId: string): readonly string[] {
    const { steps = [], requests = [] } = this.#groups.get(groupId) ?? {};
    return steps.map(({ at, elapsedMs, event }, i) => {
      const { from, to, generation, reason } = event;
      const change = from === to ? to : `${from} → ${to}`;
      const line = `${at} ${change}, generation ${generation}: ${describeGroupChange(reason)}`;
      const before = steps[i - 1];
      if (before === undefined || from === to) return line;
      const beganMs =
        steps.slice(0, i).findLast((step) => step.event.from !== step.event.to)?.elapsedMs ?? before.elapsedMs;
      return line + this.#phase(event, { beganMs, endedMs: elapsedMs }, requests);
    });
  }

  #phase(
    { from, reason }: GroupEvent,
    { beganMs, endedMs }: { readonly beganMs: number; readonly endedMs: number },
    requests: readonly Request[],
  ): string {
    const api = from === 'PreparingRebalance' ? 'JoinGroup' : from === 'CompletingRebalance' ? 'SyncGroup' : undefined;
    if (api === undefined) return '';
    const took = `. This took ${Math.round(endedMs - beganMs)} ms`;
    // The first JoinGroup starts the phase PreparingRebalance, so it arrives before the phase begins.
    const last = requests.findLast((each) => each.api === api && each.elapsedMs <= endedMs);
    if (last === undefined) return took;
    const lastMs = Math.max(Math.round(last.elapsedMs - beganMs), 0);
    const waited = endedMs - last.elapsedMs;
    const isInitialDelay =
      reason.kind === 'membersJoined' && this.#initialDelayMs > 0 && waited >= this.#initialDelayMs / 2;
    const why = isInitialDelay
      ? `; the broker waited for more members (group.initial.rebalance.delay.ms is ${this.#initialDelayMs})`
      : '';
    return `${took}; the last ${api} came from ${last.client} after ${lastMs} ms${why}`;
  }

  /** For one more step or request. */
  #of(group: string): History {
    return this.#groups.set(group, this.#groups.get(group) ?? { group, steps: [], requests: [] });
  }
}
