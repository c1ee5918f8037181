/** One partition on three brokers and their controller, on simulated time, with a network that delays, reorders and loses messages. */
import { assert, MemoryFileSystem, SeededRandom, silentLogger, SimulatedClock } from '../base/index.ts';
import type { MetadataImage, Partition } from '../metadata/index.ts';
import { assigned, Controller } from '../metadata/controller/controller-fixture.ts';
import { defaultLogConfig, PartitionLog } from '../storage/index.ts';
import { ErrorCode } from '../wire/index.ts';
import type { AlterPartitionRequest } from '../wire/messages/index.ts';
import { buildBatch, recordsOf } from '../wire/records/index.ts';
import { IsrChanges } from './isr-changes.ts';
import { PartitionLeader } from './leader.ts';

const TOPIC = 'orders';
const BROKERS = [1, 2, 3];
const MAX_LAG_MS = 300;
/** A follower repeats a fetch without an answer after this time. */
const FETCH_TIMEOUT_MS = 60;
const HEARTBEAT_MS = 100;
export const SESSION_MS = 400;

interface FetchRequest {
  readonly brokerId: number;
  readonly brokerEpoch: number;
  readonly leaderEpoch: number;
  readonly offset: number;
  readonly lastFetchedEpoch: number;
}

type FetchResponse =
  | { readonly kind: 'records'; readonly records: Buffer; readonly highWatermark: number }
  | { readonly kind: 'diverged'; readonly leaderEpoch: number; readonly endOffset: number }
  | { readonly kind: 'error' };

export class SimulatedPartition {
  readonly clock: SimulatedClock;
  readonly random: SeededRandom;
  readonly controller = new Controller({ 'broker.session.timeout.ms': String(SESSION_MS) }, BROKERS);
  readonly brokers: readonly SimulatedBroker[];
  /** Acknowledged values by offset. */
  readonly acknowledged = new Map<number, string>();
  /** Chance in percent that a message is lost. */
  lossPercent = 5;
  maxDelayMs = 30;
  #sequence = 0;
  #lastAcknowledged = -1;

  constructor(seed: number) {
    this.random = new SeededRandom(seed);
    this.clock = new SimulatedClock(1_700_000_000_000, (then) => void this.clock.after(0, then));
    this.controller.create({
      name: TOPIC,
      assignments: assigned(BROKERS),
      configs: [{ name: 'min.insync.replicas', value: '2' }],
    });
    this.brokers = BROKERS.map((id) => new SimulatedBroker(this, id));
    this.publish();
  }

  get partition(): Partition {
    return this.controller.partition(TOPIC);
  }

  broker(id: number): SimulatedBroker {
    const broker = this.brokers[id - 1];
    assert(broker !== undefined, `there is a broker ${id}`);
    return broker;
  }

  /** Delivers a message, perhaps late, after others, or never. */
  send(deliver: () => void): void {
    if (this.random.below(100) >= this.lossPercent) this.clock.after(this.random.below(this.maxDelayMs), deliver);
  }

  /** Sends the latest metadata to all brokers. */
  publish(): void {
    for (const broker of this.brokers) broker.publish(this.controller.image);
  }

  /** A producer with acks=all sends a record to a broker, which may no longer lead. */
  produce(to: SimulatedBroker): void {
    const { leader } = to;
    if (leader === undefined) return;
    const value = `record ${this.#sequence++}`;
    const records = [{ timestampMs: 0, key: null, value: Buffer.from(value), headers: [] }];
    const outcome = leader.appendForAll(buildBatch({ baseOffset: 0, records, compressionType: 'none' }), 'client');
    if (outcome.kind === 'refused') return;
    leader.whenCommitted(outcome.lastOffset + 1, (errorCode) => {
      if (errorCode !== ErrorCode.NONE) return;
      this.acknowledged.set(outcome.baseOffset, value);
      this.#lastAcknowledged = Math.max(this.#lastAcknowledged, outcome.baseOffset);
    });
  }

  async pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed++) {
      this.clock.advance(1);
      const before = this.controller.image;
      this.controller.wait(1);
      if (this.controller.image !== before) this.publish();
      for (let i = 0; i < 4; i++) await Promise.resolve();
      this.#check();
    }
  }

  /** Checks what must hold at any time. */
  #check(): void {
    for (const id of this.partition.isr)
      assert(
        this.broker(id).log.logEndOffset > this.#lastAcknowledged,
        `broker ${id} is in sync, and has all acknowledged records`,
      );
    for (const broker of this.brokers) broker.checkHighWatermark();
  }

  close(): void {
    for (const broker of this.brokers) broker.close();
  }
}

class SimulatedBroker {
  readonly id: number;
  readonly log: PartitionLog;
  readonly #world: SimulatedPartition;
  #isrChanges: IsrChanges;
  leader: PartitionLeader | undefined;
  isUp = true;
  #partition: Partition | undefined;
  #image: MetadataImage | undefined;
  /** Published metadata that have not arrived yet. They arrive in order. */
  readonly #arriving: MetadataImage[] = [];
  /** The id of the last fetch. Responses to earlier ones are ignored. */
  #fetchId = 0;
  #epoch: number;
  #crashedMs = 0;
  #lastHighWatermark = 0;
  #isClosed = false;

  constructor(world: SimulatedPartition, id: number) {
    this.#world = world;
    this.id = id;
    const { clock, controller } = world;
    this.#epoch = controller.image.brokers.get(id)?.epoch ?? -1;
    const fs = new MemoryFileSystem({ clock });
    fs.makeDirectory('/data');
    this.log = PartitionLog.open({
      fs,
      clock,
      random: new SeededRandom(id),
      logger: silentLogger,
      directory: `/data/${TOPIC}-0`,
      topic: TOPIC,
      topicId: controller.image.topics.byName(TOPIC)?.id,
      partition: 0,
      config: { ...defaultLogConfig, minInSyncReplicas: 2 },
      producerIdExpirationMs: () => 86_400_000,
      cleanShutdown: true,
    });
    this.#isrChanges = this.#newIsrChanges();
    this.#every(MAX_LAG_MS / 2, () => this.leader?.replicas?.removeLagging());
    this.#every(FETCH_TIMEOUT_MS, () => this.#fetch());
    this.#every(HEARTBEAT_MS, () => this.#heartbeat());
  }

  #newIsrChanges(): IsrChanges {
    return new IsrChanges({
      nodeId: this.id,
      brokerEpoch: () => this.#epoch,
      alterPartition: (request) => this.#alterPartition(request),
      clock: this.#world.clock,
      logger: silentLogger,
    });
  }

  #every(periodMs: number, job: () => void): void {
    this.#world.clock.after(periodMs, () => {
      if (this.#isClosed) return;
      if (this.isUp) job();
      this.#every(periodMs, job);
    });
  }

  /** The channel to the controller repeats lost requests. */
  #alterPartition(
    request: AlterPartitionRequest,
  ): ReturnType<ConstructorParameters<typeof IsrChanges>[0]['alterPartition']> {
    const { clock, controller } = this.#world;
    return new Promise((resolve) => {
      let isAnswered = false;
      const sendRequest = (): void => {
        if (isAnswered || !this.isUp || this.#isClosed) return;
        this.#world.send(() => {
          const response = controller.request('alterPartition', request);
          this.#world.publish();
          this.#world.send(() => {
            isAnswered = true;
            resolve(response);
          });
        });
        clock.after(2 * this.#world.maxDelayMs, sendRequest);
      };
      sendRequest();
    });
  }

  publish(image: MetadataImage): void {
    this.#arriving.push(image);
    this.#world.clock.after(this.#world.random.below(3 * this.#world.maxDelayMs), () => {
      const next = this.#arriving.shift();
      if (next !== undefined && this.isUp) this.#apply(next);
    });
  }

  #apply(image: MetadataImage): void {
    const { clock } = this.#world;
    const partition = image.topics.partition(TOPIC, 0);
    assert(partition !== undefined, 'the partition exists');
    this.#image = image;
    const before = this.#partition;
    this.#partition = partition;
    if (partition.leader !== this.id) {
      this.leader?.end(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      this.leader = undefined;
      if (before?.leaderEpoch !== partition.leaderEpoch) this.#fetch();
    } else if (this.leader !== undefined) {
      this.leader.update(partition);
    } else {
      this.leader = new PartitionLeader(this.log, partition, {
        nodeId: this.id,
        clock,
        logger: silentLogger,
        broker: (id) => this.#image?.brokers.get(id),
        isrChanges: this.#isrChanges,
        brokerEpoch: () => this.#epoch,
        maxLagMs: () => MAX_LAG_MS,
      });
    }
  }

  /** Stops without losing written records. */
  crash(): void {
    this.isUp = false;
    this.#crashedMs = this.#world.clock.elapsed();
    this.#isrChanges.close();
    this.leader?.end(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    this.leader = this.#partition = undefined;
    this.#fetchId++;
  }

  /** Starts again, unless the controller still has a session of the former process. */
  restart(): void {
    const { controller } = this.#world;
    if (this.isUp || this.#world.clock.elapsed() - this.#crashedMs <= SESSION_MS) return;
    this.isUp = true;
    this.#isrChanges = this.#newIsrChanges();
    this.#epoch = controller.register(this.id, {
      incarnationId: `${this.id}-${this.#fetchId}`.padEnd(22, 'A'),
      previousBrokerEpoch: this.#epoch,
    });
    this.#heartbeat();
  }

  /** Unfences the broker if the controller has fenced it. */
  #heartbeat(): void {
    const { controller } = this.#world;
    const before = controller.image;
    controller.heartbeat(this.id, 'in');
    if (controller.image !== before) this.#world.publish();
  }

  // Following

  #fetch(): void {
    const partition = this.#partition;
    if (!this.isUp || partition === undefined || partition.leader < 0 || partition.leader === this.id) return;
    const fetchId = ++this.#fetchId;
    const request: FetchRequest = {
      brokerId: this.id,
      brokerEpoch: this.#epoch,
      leaderEpoch: partition.leaderEpoch,
      offset: this.log.logEndOffset,
      lastFetchedEpoch: this.log.latestEpoch,
    };
    const leader = this.#world.broker(partition.leader);
    this.#world.send(() => {
      const response = leader.answer(request);
      this.#world.send(() => {
        if (fetchId === this.#fetchId && this.#partition?.leaderEpoch === request.leaderEpoch) this.#fetched(response);
      });
    });
  }

  #fetched(response: FetchResponse): void {
    if (response.kind === 'error') return;
    if (response.kind === 'diverged') this.log.truncateTo(this.log.divergenceFrom(response));
    else {
      const leaderEpoch = this.#partition?.leaderEpoch ?? -1;
      const outcome = this.log.append(response.records, { leaderEpoch, origin: 'replication' });
      assert(outcome.kind === 'appended', 'a follower can append what it has fetched');
      this.log.setHighWatermark(Math.max(this.log.highWatermark, response.highWatermark));
    }
    this.#fetch();
  }

  answer({ leaderEpoch, offset, lastFetchedEpoch, brokerId, brokerEpoch }: FetchRequest): FetchResponse {
    const { leader } = this;
    if (!this.isUp || leader === undefined || leader.checkEpoch(leaderEpoch) !== ErrorCode.NONE)
      return { kind: 'error' };
    if (lastFetchedEpoch >= 0) {
      const end = this.log.endOffsetForEpoch(lastFetchedEpoch);
      if (end.leaderEpoch < lastFetchedEpoch || end.endOffset < offset) return { kind: 'diverged', ...end };
    }
    const plan = leader.plan({ from: offset, maxBytes: 300, isolation: 'log end', minOneBatch: true });
    if (plan.kind === 'refused') return { kind: 'error' };
    const { highWatermark } = leader;
    const atMs = this.#world.clock.elapsed();
    const errorCode = leader.followerFetched({ brokerId, brokerEpoch, offset, logStartOffset: 0, atMs });
    if (errorCode !== ErrorCode.NONE) return { kind: 'error' };
    return { kind: 'records', records: this.log.read(plan), highWatermark };
  }

  checkHighWatermark(): void {
    const { highWatermark } = this.log;
    assert(highWatermark >= this.#lastHighWatermark, `the high watermark of broker ${this.id} never decreases`);
    this.#lastHighWatermark = highWatermark;
  }

  /** The value of each record below the high watermark. */
  committed(): ReadonlyMap<number, string> {
    const values = new Map<number, string>();
    for (const batch of this.log.batches(0, this.log.highWatermark))
      for (const { offset, value } of recordsOf(batch, { maxBytes: 1000 })) values.set(offset, String(value));
    return values;
  }

  close(): void {
    this.#isClosed = true;
    this.#isrChanges.close();
    this.leader?.end(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    this.log.close();
  }
}
