import type { GroupDescription } from '../../client/index.ts';

/** A change of members causes further rebalances for this time, as with cooperative assignors, ms. */
const SETTLING_MS = 10_000;
/** Limit of the times in one list, and of the members that wait for a successor. */
const MAX_KEPT = 100;

export const isRebalancing = (state: string): boolean => /Rebalance|Assigning|Reconciling/.test(state);

/**
 * Tells a loop from ordinary rebalances. A start, a stop or a rolling restart causes many, but replaces each member at most once. A new
 * member therefore counts as the successor of the last one that has left.
 */
export class RebalanceHistory {
  /** By member id: the times at which it and its predecessors have replaced a member. */
  #restarts = new Map<string, readonly number[]>();
  /** The same for the members that have left and have no successor yet. */
  #vacancies: (readonly number[])[] = [];
  /** The times of the rebalances that no change of members explains. */
  #unexplained: readonly number[] = [];
  #changedMs = -Infinity;
  #last: Pick<GroupDescription, 'state' | 'epoch'> | undefined;

  add({ state, epoch, members }: GroupDescription, atMs: number): void {
    const last = this.#last;
    this.#last = { state, ...(epoch !== undefined && { epoch }) };
    const before = this.#restarts;
    const ids = new Set(members.map(({ memberId }) => memberId));
    const left = [...before].filter(([id]) => !ids.has(id)).map(([, times]) => times);
    if (last !== undefined && (left.length > 0 || ids.size !== before.size)) this.#changedMs = atMs;
    this.#vacancies = [...this.#vacancies, ...left].slice(-MAX_KEPT);
    const inherited = (): readonly number[] => this.#vacancies.pop()?.concat(atMs).slice(-MAX_KEPT) ?? [];
    this.#restarts = new Map([...ids].map((id) => [id, before.get(id) ?? inherited()]));
    const hasBegun = last !== undefined && !isRebalancing(last.state) && (isRebalancing(state) || epoch !== last.epoch);
    if (hasBegun && atMs > this.#changedMs + SETTLING_MS)
      this.#unexplained = [...this.#unexplained, atMs].slice(-MAX_KEPT);
  }

  /** The most restarts of one member, or the number of unexplained rebalances if that is higher. */
  repeatsSince(sinceMs: number): number {
    return [this.#unexplained, ...this.#vacancies, ...this.#restarts.values()].reduce(
      (most, times) => Math.max(most, times.filter((ms) => ms >= sinceMs).length),
      0,
    );
  }
}
