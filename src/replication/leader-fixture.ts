import { MemoryFileSystem, SeededRandom, silentLogger, SimulatedClock } from '../base/index.ts';
import type { Broker, Partition } from '../metadata/index.ts';
import { defaultLogConfig, PartitionLog, type Appended, type LogConfig } from '../storage/index.ts';
import { buildBatch } from '../wire/records/index.ts';
import type { IsrChange, IsrChanged } from './isr-changes.ts';
import { PartitionLeader } from './leader.ts';

export const TOPIC_ID = 'T6x2k3m4Qd-9zW1yVb7c_A';

/** Partition metadata as after a first election: broker 1 leads. */
export function partitionOf(changes: Partial<Partition> = {}): Partition {
  const { replicas = [1] } = changes;
  return {
    index: 0,
    replicas,
    isr: replicas,
    removingReplicas: [],
    addingReplicas: [],
    eligibleLeaderReplicas: [],
    lastKnownEligibleLeaderReplicas: [],
    leader: 1,
    leaderRecoveryState: 0,
    completeSinceEpoch: 0,
    leaderEpoch: 5,
    partitionEpoch: 7,
    directories: replicas.map(() => 'AAAAAAAAAAAAAAAAAAAAAA'),
    ...changes,
  };
}

export function brokerOf(id: number, changes: Partial<Broker> = {}): Broker {
  return {
    id,
    epoch: 100 + id,
    incarnationId: TOPIC_ID,
    endpoints: [],
    supportedFeatures: [],
    rack: null,
    fenced: false,
    inControlledShutdown: false,
    directories: [],
    cordonedDirectories: [],
    ...changes,
  };
}

/** An ISR change that waits for the controller's answer. */
export interface Proposal {
  readonly change: IsrChange;
  readonly answer: (answer: IsrChanged | number) => void;
}

/** Broker 1 as leader of a partition, on simulated disk and time. */
export class LeaderFixture {
  readonly #turns: (() => void)[] = [];
  readonly clock = new SimulatedClock(1_000_000, (then) => this.#turns.push(then));
  readonly fs = new MemoryFileSystem({ clock: this.clock });
  readonly brokers = new Map([1, 2, 3].map((id) => [id, brokerOf(id)]));
  readonly proposals: Proposal[] = [];
  readonly leader: PartitionLeader;

  constructor(partition: Partition = partitionOf(), config: Partial<LogConfig> = {}) {
    const { fs, clock } = this;
    fs.makeDirectory('/data');
    const log = PartitionLog.open({
      fs,
      clock,
      random: new SeededRandom(1),
      logger: silentLogger,
      directory: '/data/orders-0',
      topic: 'orders',
      topicId: TOPIC_ID,
      partition: 0,
      config: { ...defaultLogConfig, ...config },
      producerIdExpirationMs: () => 86_400_000,
      cleanShutdown: true,
    });
    this.leader = new PartitionLeader(log, partition, {
      nodeId: 1,
      clock,
      logger: silentLogger,
      broker: (id) => this.brokers.get(id),
      isrChanges: { submit: (change, answer) => void this.proposals.push({ change, answer }) },
      brokerEpoch: () => this.brokers.get(1)?.epoch ?? -1,
      maxLagMs: () => 30_000,
    });
  }

  endOneTurn(): void {
    this.#turns.splice(0).forEach((then) => then());
  }

  endTurn(): void {
    while (this.#turns.length > 0) this.endOneTurn();
  }

  append(): Appended {
    const records = [{ offset: 0, timestampMs: 1_000_000, key: null, value: Buffer.from('x'), headers: [] }];
    const outcome = this.leader.append(buildBatch({ baseOffset: 0, records, compressionType: 'none' }), 'client');
    if (outcome.kind === 'refused') throw new Error(outcome.errorMessage);
    return outcome;
  }

  /** Appends and writes `count` records. */
  write(count: number): void {
    for (let i = 0; i < count; i++) this.append();
    this.endTurn();
  }

  /** A Fetch request of a follower. Returns the error code. */
  fetch(brokerId: number, offset: number, brokerEpoch = 100 + brokerId): number {
    return this.leader.followerFetched({
      brokerId,
      brokerEpoch,
      offset,
      logStartOffset: 0,
      atMs: this.clock.elapsed(),
    });
  }
}
