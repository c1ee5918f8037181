/** Plans where replicas go. A plan uses as many racks as it can keep. */
import { counted } from '../../base/index.ts';
import { partitionName, type TopicPartition } from '../../client/index.ts';

export interface Placed extends TopicPartition {
  /** The first is the preferred leader. */
  readonly replicas: readonly number[];
}

export interface Move extends TopicPartition {
  readonly from: readonly number[];
  readonly to: readonly number[];
}

/** The brokers that may get replicas, with their racks. */
export type Targets = ReadonlyMap<number, string | null>;

interface Draft extends Move {
  readonly to: number[];
}

/** Moves only the replicas on the drained brokers. Throws if too few brokers remain. */
export function planDrain(partitions: readonly Placed[], targets: Targets, drained: readonly number[]): Move[] {
  const plan = new Plan(partitions, targets);
  for (const draft of plan.drafts)
    for (const broker of draft.from.filter((id) => drained.includes(id))) {
      const [best] = plan.candidates(draft, broker);
      if (best === undefined)
        throw new Error(
          `${partitionName(draft)} has ${counted(draft.to.length, 'replica')}, and ${counted(targets.size, 'running broker')} would remain; add a broker first`,
        );
      plan.move(draft, broker, best);
    }
  return plan.moves();
}

/** Adds or removes replicas of a topic. It removes those that are out of sync first, and keeps the leaders. Throws if too few brokers run. */
export function planReplicationFactor(
  partitions: readonly (Placed & { readonly leader: number; readonly isr: readonly number[] })[],
  targets: Targets,
  topic: string,
  factor: number,
): Move[] {
  const plan = new Plan(partitions, targets);
  for (const [at, draft] of plan.drafts.entries()) {
    const { leader, isr } = partitions[at] as (typeof partitions)[number];
    while (draft.topic === topic && draft.to.length < factor)
      if (!plan.grow(draft))
        throw new Error(
          `${factor} replicas need ${factor} brokers, and ${counted(targets.size, 'broker')} can take them`,
        );
    while (draft.topic === topic && draft.to.length > factor) {
      const followers = draft.to.filter((id) => id !== leader);
      const behind = followers.filter((id) => !isr.includes(id));
      plan.shrink(draft, behind.length > 0 ? behind : followers);
    }
  }
  return plan.moves();
}

/** Evens out the number of replicas of each topic, then of all topics, then the number of preferred leaders. */
export function planBalance(partitions: readonly Placed[], targets: Targets): Move[] {
  const plan = new Plan(partitions, targets);
  untilStable(plan.drafts, (draft) =>
    plan.fullestFirst(draft).some((broker) => {
      const better = plan.candidates(draft, broker).find((other) => plan.improves(draft, broker, other));
      if (better !== undefined) plan.move(draft, broker, better);
      return better !== undefined;
    }),
  );
  balanceLeaders(plan.drafts);
  return plan.moves();
}

function balanceLeaders(drafts: readonly Draft[]): void {
  const leaders = new Counts();
  for (const { topic, to } of drafts) leaders.add(topic, to[0] ?? -1, 1);
  untilStable(drafts, ({ topic, to }) => {
    const [first = -1] = to;
    const [better] = to.filter((other) => leaders.evensOut(topic, first, other)).sort(leaders.ascending(topic));
    if (better === undefined) return false;
    to[to.indexOf(better)] = first;
    to[0] = better;
    leaders.move(topic, first, better);
    return true;
  });
}

/** Ends, because each improvement adds a rack or lowers a sum of squared counts. */
function untilStable(drafts: readonly Draft[], improve: (draft: Draft) => boolean): void {
  while (drafts.filter(improve).length > 0);
}

/** Replicas or leaders on each broker, by topic and in total. */
class Counts {
  readonly #total = new Map<number, number>();
  readonly #byTopic = new Map<string, Map<number, number>>();

  add(topic: string, broker: number, count: number): void {
    const ofTopic = this.#byTopic.get(topic) ?? new Map<number, number>();
    this.#byTopic.set(topic, ofTopic);
    for (const counts of [ofTopic, this.#total]) counts.set(broker, (counts.get(broker) ?? 0) + count);
  }

  move(topic: string, from: number, to: number): void {
    this.add(topic, from, -1);
    this.add(topic, to, 1);
  }

  ascending(topic: string): (one: number, other: number) => number {
    return (one, other) => excess(this.#byTopic.get(topic), one, other) || excess(this.#total, one, other);
  }

  evensOut(topic: string, from: number, to: number): boolean {
    const inTopic = excess(this.#byTopic.get(topic), from, to);
    return inTopic > 1 || (inTopic === 1 && excess(this.#total, from, to) > 1);
  }
}

const excess = (counts: ReadonlyMap<number, number> | undefined, one: number, other: number): number =>
  (counts?.get(one) ?? 0) - (counts?.get(other) ?? 0);

class Plan {
  readonly drafts: readonly Draft[];
  readonly #targets: Targets;
  readonly #replicas = new Counts();

  constructor(partitions: readonly Placed[], targets: Targets) {
    this.drafts = partitions.map(({ topic, partition, replicas }) => ({
      topic,
      partition,
      from: replicas,
      to: [...replicas],
    }));
    this.#targets = targets;
    for (const { topic, replicas } of partitions) for (const broker of replicas) this.#replicas.add(topic, broker, 1);
  }

  fullestFirst({ topic, to }: Draft): number[] {
    return to.toSorted(this.#replicas.ascending(topic)).reverse();
  }

  /** The brokers that can replace `broker`, the best first. */
  candidates(draft: Draft, broker: number): number[] {
    const byCount = this.#replicas.ascending(draft.topic);
    return [...this.#targets.keys()]
      .filter((id) => !draft.to.includes(id))
      .sort((one, other) => this.#racks(draft, broker, other) - this.#racks(draft, broker, one) || byCount(one, other));
  }

  improves(draft: Draft, from: number, to: number): boolean {
    const moreRacks = this.#racks(draft, from, to) - this.#racks(draft, from, from);
    return moreRacks > 0 || (moreRacks === 0 && this.#replicas.evensOut(draft.topic, from, to));
  }

  move(draft: Draft, from: number, to: number): void {
    draft.to[draft.to.indexOf(from)] = to;
    this.#replicas.move(draft.topic, from, to);
  }

  /** Adds the best broker. Returns false if there is none. */
  grow(draft: Draft): boolean {
    const racks = new Set(draft.to.map((id) => this.#targets.get(id)));
    const isUsed = (id: number): number => Number(racks.has(this.#targets.get(id)));
    const byCount = this.#replicas.ascending(draft.topic);
    const [best] = [...this.#targets.keys()]
      .filter((id) => !draft.to.includes(id))
      .sort((one, other) => isUsed(one) - isUsed(other) || byCount(one, other));
    if (best === undefined) return false;
    draft.to.push(best);
    this.#replicas.add(draft.topic, best, 1);
    return true;
  }

  /** Removes the fullest of these brokers whose rack has another replica, or else the fullest. */
  shrink(draft: Draft, removable: readonly number[]): void {
    const racksWithout = (id: number): number =>
      new Set(draft.to.filter((other) => other !== id).map((other) => this.#targets.get(other))).size;
    const byCount = this.#replicas.ascending(draft.topic);
    const [worst = -1] = removable.toSorted(
      (one, other) => racksWithout(other) - racksWithout(one) || byCount(other, one),
    );
    draft.to.splice(draft.to.indexOf(worst), 1);
    this.#replicas.add(draft.topic, worst, -1);
  }

  moves(): Move[] {
    return this.drafts.filter(({ from, to }) => from.join() !== to.join());
  }

  /** The number of racks with a replica after a move. */
  #racks(draft: Draft, from: number, to: number): number {
    return new Set(draft.to.map((id) => this.#targets.get(id === from ? to : id))).size;
  }
}
