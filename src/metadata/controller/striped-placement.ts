import type { Random } from '../../base/index.ts';
import type { Broker } from '../brokers.ts';

type Candidate = Pick<Broker, 'id' | 'rack' | 'fenced'>;

/**
 * Places replicas as Kafka's StripedReplicaPlacer does: round-robin over the racks, and over the brokers of each rack.
 * Racks get equally many leaders, brokers equally many replicas, and the replicas of a partition are in as many racks
 * as possible. A fenced broker gets a replica only if its rack has no other broker left, and never the first replica.
 */
export class StripedPlacement {
  readonly #random: Random;
  readonly #racks: Rack[];
  readonly #unfencedCount: number;
  /** Number of partitions placed since the last shuffle. */
  #turn = 0;
  #firstRack: number;

  /** At least one broker must be unfenced. */
  constructor(brokers: readonly Candidate[], random: Random) {
    this.#random = random;
    const byRack = new Map<string | null, Candidate[]>();
    for (const broker of brokers) byRack.set(broker.rack, [...(byRack.get(broker.rack) ?? []), broker]);
    this.#racks = [...byRack]
      .sort(([a], [b]) => compare(a ?? '', b ?? ''))
      .map(([, members]) => new Rack(members, random));
    this.#unfencedCount = brokers.filter(({ fenced }) => !fenced).length;
    this.#firstRack = random.below(this.#racks.length);
  }

  /**
   * The replicas of the next partition, the preferred leader first. There must be at least `replicationFactor` brokers.
   */
  next(replicationFactor: number): number[] {
    if (this.#turn === this.#unfencedCount && this.#unfencedCount > 1) this.#shuffle();
    if (this.#firstRack === this.#racks.length) this.#firstRack = 0;
    const { leader, rack } = this.#nextLeader();
    const replicas = [leader];
    let leaderRack: Rack | undefined = rack;
    for (let at = this.#firstRack; replicas.length < replicationFactor; at = (at + 1) % this.#racks.length) {
      const candidate = this.#rackAt(at);
      // The rack of the leader already has a replica in the first round.
      if (candidate === leaderRack) {
        leaderRack = undefined;
        continue;
      }
      const replica = candidate.unfenced.next(this.#turn) ?? candidate.fenced.next(this.#turn);
      if (replica !== undefined) replicas.push(replica);
    }
    this.#turn++;
    this.#firstRack++;
    return replicas;
  }

  /** Chooses from the next rack that has an unfenced broker. */
  #nextLeader(): { leader: number; rack: Rack } {
    for (let at = this.#firstRack; ; at = (at + 1) % this.#racks.length) {
      const rack = this.#rackAt(at);
      const leader = rack.unfenced.next(this.#turn);
      if (leader !== undefined) return { leader, rack };
    }
  }

  #rackAt(place: number): Rack {
    return this.#racks[place] as Rack;
  }

  /**
   * Shuffles when every broker has been leader once; otherwise, the same brokers would always follow the same leader.
   */
  #shuffle(): void {
    shuffle(this.#racks, this.#random);
    for (const { unfenced, fenced } of this.#racks) {
      unfenced.shuffle();
      fenced.shuffle();
    }
    this.#turn = 0;
  }
}

class Rack {
  readonly unfenced: Ring;
  readonly fenced: Ring;

  constructor(brokers: readonly Candidate[], random: Random) {
    const ring = (wanted: boolean): Ring =>
      new Ring(
        brokers.filter(({ fenced }) => fenced === wanted).map(({ id }) => id),
        random,
      );
    this.unfenced = ring(false);
    this.fenced = ring(true);
  }
}

/** Returns brokers in round-robin order: each partition starts one broker further and uses none twice. */
class Ring {
  readonly #brokers: number[];
  readonly #random: Random;
  #turn = 0;
  #start: number;
  #taken = 0;

  constructor(brokers: readonly number[], random: Random) {
    this.#brokers = [...brokers].sort((a, b) => a - b);
    this.#random = random;
    this.#start = brokers.length === 0 ? 0 : random.below(brokers.length);
  }

  /** Undefined when this partition has used all brokers. */
  next(turn: number): number | undefined {
    const { length } = this.#brokers;
    if (turn !== this.#turn) {
      this.#turn = turn;
      this.#taken = 0;
      this.#start = (this.#start + 1) % Math.max(length, 1);
    }
    if (this.#taken >= length) return undefined;
    return this.#brokers[(this.#start + this.#taken++) % length];
  }

  shuffle(): void {
    shuffle(this.#brokers, this.#random);
  }
}

function shuffle(list: unknown[], random: Random): void {
  for (let end = list.length - 1; end > 0; end--) {
    const place = random.below(end + 1);
    [list[end], list[place]] = [list[place], list[end]];
  }
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
