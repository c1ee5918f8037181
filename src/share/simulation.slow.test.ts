/** A share partition with its coordinator, while members crash, requests are lost or late, and leaders and coordinators change. */
import { expect, test } from '@jest/globals';
import { SeededRandom, SimulatedClock, ZERO_UUID } from '../base/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { failure, isFailed } from './failure.ts';
import { AcknowledgeType } from './partition/acknowledgements.ts';
import { SharePartition } from './partition/share-partition.ts';
import type { OffsetRange } from './partition/spans.ts';
import type { GroupSettings } from './settings.ts';
import { stateMachine, stateSerializer, type StateRequest } from './state/state-machine.ts';
import type { StateResult } from './state/state-requests.ts';

const SEEDS = Number(process.env['OTTLA_SHARE_SEEDS'] ?? 30);
const key = { groupId: 'workers', topicId: ZERO_UUID, partition: 0 };
const NO_PRODUCER = { producerId: -1, producerEpoch: -1, isControl: false };
const { accept, release, reject, renew } = AcknowledgeType;

const offsetsIn = ({ firstOffset, lastOffset }: OffsetRange): number[] =>
  Array.from({ length: lastOffset - firstOffset + 1 }, (_, i) => firstOffset + i);

/** The state machine on a log of encoded records. */
class Coordinator {
  readonly #machine = stateMachine({ updatesPerSnapshot: 7, partitionCount: () => 1 });
  readonly #log: ReturnType<typeof stateSerializer.toRecord>[] = [];
  #hard = this.#machine.hard();

  request(request: StateRequest): StateResult {
    const input = { kind: 'request', requestId: 1, request } as const;
    const { records = [], replies = [] } = this.#machine.handle(this.#hard, null, input, { now: 0, elapsed: 0 });
    for (const record of records)
      this.#machine.replay(this.#hard, record, { offset: this.#log.push(stateSerializer.toRecord(record)) - 1 });
    return replies[0]?.[1] as StateResult;
  }

  /** Loads the state again from the part of the log that pruning keeps. */
  failOver(): void {
    const { startOffset } = this.request({ api: 'firstNeededOffset' });
    this.#hard = this.#machine.hard();
    for (const [offset, written] of this.#log.entries()) {
      const record = stateSerializer.fromRecord(written.key, written.value, NO_PRODUCER);
      if (offset >= startOffset && record !== undefined) this.#machine.replay(this.#hard, record, { offset });
    }
  }
}

class Simulation {
  readonly problems: string[] = [];
  readonly coordinator = new Coordinator();
  /** The batches of the log, with holes from compaction between them. */
  readonly batches: (OffsetRange & { readonly isAborted: boolean })[] = [];
  /** Offsets that a member has tried to accept, and offsets in the dead-letter topic. */
  readonly accepted = new Set<number>();
  readonly dead = new Set<number>();
  redeliveries = 0;
  readonly #confirmed = new Set<number>();
  /** The locks of the current leader. */
  readonly #locks = new Map<number, { readonly memberId: string; readonly until: number }>();
  readonly #random: SeededRandom;
  readonly #clock = new SimulatedClock();
  readonly #settings: GroupSettings;
  #leaderEpoch = 0;
  #partition: SharePartition;
  #isCalm = false;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
    this.#settings = {
      ...{ lockDurationMs: 1_000, deliveryLimit: 2 + this.#below(5), maxRecordLocks: 20 + this.#below(60) },
      ...{ offsetReset: 'earliest', isolation: 'read committed', allowsRenew: true },
      deadLetters: { topic: 'dlq.jobs', copiesRecords: false },
    };
    for (let next = 0; next < 600;) {
      const firstOffset = next + (this.#below(8) === 0 ? this.#below(30) : 0);
      next = firstOffset + 1 + this.#below(12);
      this.batches.push({ firstOffset, lastOffset: next - 1, isAborted: this.#below(10) === 0 });
    }
    this.coordinator.request({ api: 'initialize', key, arguments: { stateEpoch: 1, dataEpoch: 0, startOffset: 0 } });
    this.#partition = this.#elect();
  }

  async run(): Promise<void> {
    for (let step = 0; step < 500; step++) {
      const memberId = `member ${this.#below(4)}`;
      const choice = this.#below(100);
      if (choice < 35) this.#fetch(memberId);
      else if (choice < 90) this.#acknowledge(memberId, [accept, accept, accept, release, reject, renew]);
      else if (choice < 95) this.#crash(memberId);
      else if (choice < 98) this.coordinator.failOver();
      else this.#replaceLeader();
      await this.#pass(this.#below(60));
    }
    this.#isCalm = true;
    await this.#pass(2_000);
    this.#replaceLeader();
    for (let step = 0; step < 1_000 && this.#partition.inFlight + this.#unread().length > 0; step++) {
      this.#fetch('last');
      this.#acknowledge('last', [accept]);
      await this.#pass(50);
    }
    await this.#pass(2_000);
  }

  #below(limit: number): number {
    return this.#random.below(limit);
  }

  async #pass(ms: number): Promise<void> {
    for (let left = ms; left >= 0; left -= 25) {
      this.#clock.advance(Math.min(left, 25));
      for (let i = 0; i < 8; i++) await Promise.resolve();
    }
  }

  #later<T>(limitMs: number, result: () => T): Promise<T> {
    return new Promise((resolve) => this.#clock.after(this.#below(limitMs), () => resolve(result())));
  }

  #elect(): SharePartition {
    const leaderEpoch = ++this.#leaderEpoch;
    const { startOffset, stateBatches, stateId } = this.coordinator.request({
      api: 'read',
      key,
      arguments: { leaderEpoch },
    });
    return new SharePartition({
      ...{ startOffset, stateBatches, clock: this.#clock, onAvailable: () => undefined },
      counts: { acquired: 0, accept: 0, release: 0, reject: 0, renew: 0, gap: 0, expired: 0 },
      settings: () => this.#settings,
      store: (state) => {
        const write = () =>
          this.coordinator.request({
            api: 'write',
            key,
            arguments: { ...state, stateEpoch: 1, stateId, dataEpoch: 0, leaderEpoch },
          });
        if (this.#isCalm || this.#below(8) > 0) return this.#later(40, write);
        // The request is lost, or arrives when the leader has given up.
        if (this.#below(2) === 0) void this.#later(500, write);
        return this.#later(100, () => failure(ErrorCode.COORDINATOR_NOT_AVAILABLE));
      },
      writeDeadLetters: (ranges) =>
        this.#later(100, () => {
          for (const offset of ranges.flatMap(offsetsIn)) this.dead.add(offset);
          return true;
        }),
    });
  }

  #replaceLeader(): void {
    void this.#partition.close();
    this.#locks.clear();
    this.#partition = this.#elect();
  }

  #crash(memberId: string): void {
    this.#partition.release(memberId);
    for (const [offset, lock] of this.#locks) if (lock.memberId === memberId) this.#locks.delete(offset);
  }

  #unread() {
    return this.batches.filter(({ lastOffset }) => lastOffset >= this.#partition.nextOffset);
  }

  #fetch(memberId: string): void {
    const partition = this.#partition;
    const demand = { memberId, maxRecords: 1 + this.#below(30), batchSize: 10, isRecordLimit: this.#below(2) === 0 };
    const wanted = partition.lastWantedOffset(demand);
    const batches = this.#unread().filter(({ firstOffset }, i) => i === 0 || firstOffset <= wanted);
    if (batches.length === 0 || !partition.canAcquire) return;
    const aborted = batches.filter(({ isAborted }) => isAborted);
    const acquired = partition.acquire(demand, { from: partition.nextOffset, batches, aborted });
    const offsets = acquired.flatMap(offsetsIn);
    const now = this.#clock.elapsed();
    if (demand.isRecordLimit && offsets.length > demand.maxRecords) this.problems.push('more than the limit');
    for (const { deliveryCount } of acquired) {
      if (deliveryCount > 1) this.redeliveries++;
      if (deliveryCount > this.#settings.deliveryLimit) this.problems.push('delivered too often');
    }
    for (const offset of offsets) {
      if (this.#confirmed.has(offset)) this.problems.push(`${offset} is delivered after its confirmation`);
      if ((this.#locks.get(offset)?.until ?? 0) > now) this.problems.push(`${offset} is locked twice`);
      if (aborted.some((batch) => offsetsIn(batch).includes(offset))) this.problems.push(`${offset} is aborted`);
      this.#locks.set(offset, { memberId, until: now + this.#settings.lockDurationMs });
    }
  }

  #acknowledge(memberId: string, types: readonly number[]): void {
    const now = this.#clock.elapsed();
    const chosen = [...this.#locks]
      .filter(([, lock]) => lock.memberId === memberId && lock.until > now && (this.#isCalm || this.#below(4) > 0))
      .map(([offset]) => ({ offset, type: types[this.#below(types.length)] as number }))
      .sort((one, other) => one.offset - other.offset);
    for (const { offset, type } of chosen) {
      if (type === accept) this.accepted.add(offset);
      if (type === renew) this.#locks.set(offset, { memberId, until: now + this.#settings.lockDurationMs });
      else this.#locks.delete(offset);
    }
    const batches = chosen.map(({ offset, type }) => ({
      firstOffset: offset,
      lastOffset: offset,
      acknowledgeTypes: [type],
    }));
    void Promise.resolve(this.#partition.acknowledge(memberId, batches)).then((result) => {
      if (result.errorCode === ErrorCode.INVALID_RECORD_STATE) this.problems.push('a valid lock is refused');
      if (isFailed(result)) return;
      for (const { offset, type } of chosen) if (type === accept || type === reject) this.#confirmed.add(offset);
    });
  }
}

/** The last leader finds an acknowledgement that its predecessor has not counted. */
const UNCOUNTED_SEED = 155;

test.each([...new Set([...Array.from({ length: SEEDS }, (_, i) => i + 1), UNCOUNTED_SEED])])(
  'every record is accepted or a dead letter, and none is delivered after its confirmation (seed %i)',
  async (seed) => {
    const simulation = new Simulation(seed);
    await simulation.run();
    const { batches, accepted, dead, coordinator } = simulation;
    expect(simulation.problems).toEqual([]);
    expect(simulation.redeliveries).toBeGreaterThan(0);
    const records = batches.filter(({ isAborted }) => !isAborted).flatMap(offsetsIn);
    expect(records.filter((offset) => !accepted.has(offset) && !dead.has(offset))).toEqual([]);
    const stored = coordinator.request({ api: 'summary', key, arguments: { leaderEpoch: 0 } });
    expect(stored.startOffset + stored.deliveryCompleteCount).toBe((batches.at(-1)?.lastOffset ?? 0) + 1);
  },
  60_000,
);
