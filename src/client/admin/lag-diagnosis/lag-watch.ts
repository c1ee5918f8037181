import { partitionName, type TopicPartition } from '../../partitions.ts';
import type { GroupLag } from '../lag.ts';

/** Two intervals of `auto.commit.interval.ms`. An offset that stands for a shorter time means nothing. */
export const MIN_WATCH_MS = 10_000;
/** Rates and rebalances are those of this last time, ms. */
const WINDOW_MS = 120_000;

/** The sums count the offsets that were added or committed since the first point. */
interface Point {
  readonly atMs: number;
  readonly produced: number;
  readonly consumed: number;
  readonly rebalances: number;
}

interface PartitionState {
  readonly offset: number | undefined;
  readonly end: number | undefined;
  /** Since then the partition has had members, lag and this offset. */
  readonly standsSinceMs: number | undefined;
  readonly produced: number;
}

/** Records per second. */
export interface Rates {
  readonly produced: number;
  readonly consumed: number;
}

const isRebalancing = (state: string): boolean => /Rebalance|Assigning|Reconciling/.test(state);

/** Remembers how a group has changed. Kafka's APIs tell only its present state. */
export class LagWatch {
  #points: Point[] = [];
  #partitions = new Map<string, PartitionState>();
  #last: { readonly state: string; readonly members: string; readonly epoch: number | undefined } | undefined;
  #rebalancesSinceMs: number | undefined;

  /** @param atMs `Clock.elapsed` before the group was read */
  add(group: GroupLag, atMs: number): void {
    const before = this.#points.at(-1) ?? { atMs, produced: 0, consumed: 0, rebalances: 0 };
    if (atMs < before.atMs) return;
    const states = new Map<string, PartitionState>();
    let { produced, consumed } = before;
    // An unknown offset or a reset would look like a burst.
    let isBroken = group.total.error !== undefined;
    for (const each of group.partitions) {
      const old = this.#partitions.get(partitionName(each));
      const offset = each.committed?.offset;
      const added = difference(old?.end, each.end);
      const committed = difference(old?.offset, offset);
      isBroken ||=
        added < 0 || committed < 0 || (committed > 0 && this.#mayBeReset(group, each.committed?.leaderEpoch));
      produced += added;
      consumed += committed;
      const stands = (each.lag ?? 0) > 0 && group.members.length > 0;
      const since = old?.offset === offset ? old?.standsSinceMs : undefined;
      states.set(partitionName(each), {
        offset,
        end: each.end,
        standsSinceMs: stands ? (since ?? atMs) : undefined,
        produced: (old?.produced ?? 0) + Math.max(0, added),
      });
    }
    this.#partitions = states;
    const rebalances = before.rebalances + Number(this.#beginsRebalance(group, atMs));
    const kept = isBroken ? [] : this.#points.filter((point) => point.atMs >= atMs - WINDOW_MS);
    this.#points = [...kept, { atMs, produced, consumed, rebalances }];
  }

  get watchedMs(): number {
    return this.#nowMs - (this.#points[0]?.atMs ?? 0);
  }

  /** The number of rebalances that were seen to begin in `watchedMs`. */
  get rebalances(): number {
    return (this.#points.at(-1)?.rebalances ?? 0) - (this.#points[0]?.rebalances ?? 0);
  }

  get rebalancingMs(): number {
    return this.#nowMs - (this.#rebalancesSinceMs ?? this.#nowMs);
  }

  /** Undefined before MIN_WATCH_MS. Offsets advance in bursts, so the rates are those between two commits if it can. */
  get rates(): Rates | undefined {
    if (this.watchedMs < MIN_WATCH_MS) return undefined;
    const commits = this.#points.filter((point, at) => point.consumed > (this.#points[at - 1] ?? point).consumed);
    const spanMs = (commits.at(-1)?.atMs ?? 0) - (commits[0]?.atMs ?? 0);
    const isSteady = spanMs >= MIN_WATCH_MS / 3 && this.#nowMs - (commits.at(-1)?.atMs ?? 0) < MIN_WATCH_MS;
    const points = isSteady ? commits : this.#points;
    const first = points[0] as Point;
    const last = points.at(-1) as Point;
    const seconds = (last.atMs - first.atMs) / 1000;
    return {
      produced: (last.produced - first.produced) / seconds,
      consumed: (last.consumed - first.consumed) / seconds,
    };
  }

  /** For how long the partition has had members and lag, but no commit. */
  standsForMs(partition: TopicPartition): number {
    return this.#nowMs - (this.#partitions.get(partitionName(partition))?.standsSinceMs ?? this.#nowMs);
  }

  /** The offsets that the partition has gained while it was watched. */
  producedTo(partition: TopicPartition): number {
    return this.#partitions.get(partitionName(partition))?.produced ?? 0;
  }

  get #nowMs(): number {
    return this.#points.at(-1)?.atMs ?? 0;
  }

  #mayBeReset({ members }: GroupLag, leaderEpoch = -1): boolean {
    return isReset(this.#last?.members !== '' && members.length > 0, leaderEpoch);
  }

  #beginsRebalance({ state, epoch, ...group }: GroupLag, atMs: number): boolean {
    const members = group.members
      .map(({ memberId }) => memberId)
      .sort()
      .join();
    const last = this.#last;
    this.#last = { state, members, epoch };
    this.#rebalancesSinceMs = isRebalancing(state) ? (this.#rebalancesSinceMs ?? atMs) : undefined;
    if (last === undefined || isRebalancing(last.state)) return false;
    return isRebalancing(state) || members !== last.members || epoch !== last.epoch;
  }
}

const difference = (before: number | undefined, now: number | undefined): number =>
  before === undefined || now === undefined ? 0 : now - before;

/**
 * Whether an offset that has advanced was probably set by a tool. A reset needs a group without members. Consumers that assign
 * partitions themselves are no members either, but most of them commit the leader epoch of their last record.
 */
export const isReset = (hasMembers: boolean, leaderEpoch: number): boolean => !hasMembers && leaderEpoch < 0;
