/** Brokers that replicate partitions, with simulated time, disks and network. The controller is the real one, called directly. */
import {
  assert,
  every,
  FileError,
  MemoryFileSystem,
  SeededRandom,
  silentLogger,
  SimulatedClock,
  type Logger,
} from '../../src/base/index.ts';
import { Controller } from '../../src/metadata/controller/controller-fixture.ts';
import { emptyImage } from '../../src/metadata/index.ts';
import { ImagePublisher } from '../../src/metadata/image-publisher.ts';
import type { Connect, LinkEvents } from '../../src/adapters/network/index.ts';
import { IsrChanges, PartitionLeader, Replicas, ReplicationThrottles } from '../../src/replication/index.ts';
import { BufferPool, FetchSessions, Pipeline, type Route } from '../../src/server/index.ts';
import { ConnectionContext } from '../../src/server/connections/connection-context.ts';
import { FirstFetches } from '../../src/server/fetch/first-fetches.ts';
import { apiVersions } from '../../src/server/handlers/api-versions.ts';
import { fetch } from '../../src/server/handlers/fetch.ts';
import { listOffsets } from '../../src/server/handlers/list-offsets.ts';
import { defaultLogConfig, LogDirectories, type LogConfig, type PartitionLog } from '../../src/storage/index.ts';
import { ErrorCode, isInMemory, type Chunk } from '../../src/wire/index.ts';
import { buildBatch, recordsOf } from '../../src/wire/records/index.ts';

const MAX_LAG_MS = 300;
const HEARTBEAT_MS = 50;
/** The controller fences a broker that sends no heartbeat for this time. */
const SESSION_MS = 200;
const FIRST_PORT = 9000;

export interface ReplicatedBrokersOptions {
  readonly seed?: number;
  readonly brokers?: number;
  /** Maximum latency of the network, ms. */
  readonly maxDelayMs?: number;
  readonly logConfig?: Partial<LogConfig>;
  /** Rate limit of throttled replicas in bytes per second. */
  readonly throttledRate?: number;
  /** Log directories. The first one also contains the metadata log. */
  readonly paths?: readonly string[];
  readonly logger?: Logger;
}

export class ReplicatedBrokers {
  readonly clock: SimulatedClock = new SimulatedClock(undefined, (then) => void this.clock.after(0, then));
  readonly random: SeededRandom;
  readonly controller: Controller;
  readonly brokers: readonly ReplicatedBroker[];
  readonly options: ReplicatedBrokersOptions;
  readonly links = new Set<SimulatedLink>();
  /** Acknowledged values by partition and offset. */
  readonly acknowledged = new Map<string, Map<number, string>>();
  #sequence = 0;

  static async start(options: ReplicatedBrokersOptions = {}): Promise<ReplicatedBrokers> {
    const world = new ReplicatedBrokers(options);
    for (const broker of world.brokers) await broker.start();
    return world;
  }

  private constructor(options: ReplicatedBrokersOptions) {
    this.options = options;
    this.random = new SeededRandom(options.seed ?? 1);
    const ids = Array.from({ length: options.brokers ?? 3 }, (_, i) => i + 1);
    this.controller = new Controller({ 'broker.session.timeout.ms': String(SESSION_MS) }, []);
    this.brokers = ids.map((id) => new ReplicatedBroker(this, id));
  }

  broker(id: number): ReplicatedBroker {
    const broker = this.brokers[id - 1];
    assert(broker !== undefined, `there is a broker ${id}`);
    return broker;
  }

  leaderOf(topic: string, partition = 0): ReplicatedBroker | undefined {
    return this.brokers[this.controller.partition(topic, partition).leader - 1];
  }

  /** Sends the latest metadata to all brokers. */
  publish(): void {
    for (const broker of this.brokers) broker.publish();
  }

  delayMs(): number {
    return this.random.below((this.options.maxDelayMs ?? 2) + 1);
  }

  /** Sends a record with acks=all to a broker that may be the leader. */
  produce(to: ReplicatedBroker, topic: string, partition = 0, valueBytes = 0): void {
    const leader = to.isUp ? to.replicas.leader(topic, partition) : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (typeof leader === 'number') return;
    const value = `record ${this.#sequence++}`.padEnd(valueBytes, '.');
    const records = [{ timestampMs: this.clock.now(), key: null, value: Buffer.from(value), headers: [] }];
    const outcome = leader.appendForAll(buildBatch({ baseOffset: 0, records, compressionType: 'none' }), 'client');
    if (outcome.kind === 'refused') return;
    leader.whenCommitted(outcome.lastOffset + 1, (errorCode) => {
      if (errorCode !== ErrorCode.NONE) return;
      const key = `${topic}-${partition}`;
      const values = this.acknowledged.get(key) ?? new Map<number, string>();
      this.acknowledged.set(key, values.set(outcome.baseOffset, value));
    });
  }

  async pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed++) {
      this.clock.advance(1);
      const before = this.controller.image;
      this.controller.wait(1);
      if (this.controller.image !== before) this.publish();
      for (let i = 0; i < 25; i++) await Promise.resolve();
    }
  }

  async stop(): Promise<void> {
    for (const broker of this.brokers) if (broker.isUp) broker.kill();
    await this.pass(1);
  }
}

export class ReplicatedBroker {
  readonly id: number;
  readonly #world: ReplicatedBrokers;
  #fs: MemoryFileSystem;
  #started = 0;
  #killedMs = -SESSION_MS;
  #publisher: ImagePublisher | undefined;
  #stops: (() => void)[] = [];
  pipeline!: Pipeline;
  directories!: LogDirectories;
  replicas!: Replicas;
  isUp = false;
  #isIsolated = false;

  constructor(world: ReplicatedBrokers, id: number) {
    this.#world = world;
    this.id = id;
    this.#fs = new MemoryFileSystem({ clock: world.clock, simulateCrashes: true });
  }

  /** The controller rejects the registration of a killed broker until its old session has expired. */
  async start(): Promise<void> {
    const { clock, random, controller, options } = this.#world;
    await this.#world.pass(Math.max(0, this.#killedMs + SESSION_MS + 1 - clock.elapsed()));
    const { logger = silentLogger } = options;
    this.directories = LogDirectories.open({
      fs: this.#fs,
      clock,
      random,
      logger,
      paths: options.paths ?? ['/data'],
      metadataPath: '/data',
      nodeId: this.id,
      newClusterId: controller.image.clusterId,
      producerIdExpirationMs: () => 86_400_000,
    });
    controller.register(this.id, {
      incarnationId: `${this.id}-${this.#started++}`.padEnd(22, 'A'),
      previousBrokerEpoch: this.directories.previousBrokerEpoch ?? -1,
    });
    const publisher = new ImagePublisher({ image: emptyImage(controller.image.clusterId), logger });
    publisher.replaceBySnapshot(controller.image, clock.now());
    const brokerEpoch = controller.image.brokers.get(this.id)?.epoch ?? -1;
    const isrChanges = new IsrChanges({
      nodeId: this.id,
      brokerEpoch: () => brokerEpoch,
      alterPartition: async (request) => {
        const response = controller.request('alterPartition', request);
        this.#world.publish();
        return response;
      },
      clock,
      logger,
    });
    const throttles = new ReplicationThrottles({
      nodeId: this.id,
      clock,
      windowMs: 1000,
      windows: 11,
      leaderBytesPerSecond: () => options.throttledRate,
      followerBytesPerSecond: () => options.throttledRate,
    });
    this.replicas = new Replicas({
      nodeId: this.id,
      brokerEpoch: () => brokerEpoch,
      allowsUncleanElection: () => false,
      isrChanges,
      maxLagMs: () => MAX_LAG_MS,
      directories: this.directories,
      clock,
      logger,
      assign: async () => {},
      moveBytesPerSecond: () => undefined,
      maxMoves: 1,
      logConfig: () => ({ ...defaultLogConfig, minInSyncReplicas: 2, ...options.logConfig }),
      following: {
        controller: { request: async (api, request) => controller.request(api, request) },
        connect: this.#connect,
        addressOf: (id, image) => image.brokers.get(id)?.endpoints[0],
        fetchersPerLeader: () => 1,
        config: {
          minBytes: 1,
          maxWaitMs: 50,
          partitionMaxBytes: 1 << 20,
          maxBytes: 10 << 20,
          backoffMs: 20,
          timeoutMs: 200,
        },
      },
      throttles,
    });
    const image = () => publisher.image;
    const list: Route[] = [
      fetch({
        replicas: this.replicas,
        throttle: throttles.leader,
        sessions: new FetchSessions({ maxSessions: 100, clock, random }),
        pool: new BufferPool(1 << 20, clock),
        clock,
        nodeId: this.id,
        image,
        maxBytes: () => 50 << 20,
        selectsByRack: false,
      }),
      listOffsets({ replicas: this.replicas, clock, firstFetches: new FirstFetches(this.replicas, clock) }),
      apiVersions({ routes: () => list, image, features: [] }),
    ];
    const limits = { metrics: undefined, maxReplyBytes: 1 << 26, maxUnsentBytes: 1 << 28 };
    this.pipeline = new Pipeline(list, { logger, clock, ...limits });
    publisher.subscribe((delta, image) => this.replicas.apply(delta, image));
    this.#publisher = publisher;
    this.#stops = [
      () => publisher.close(),
      () => isrChanges.close(),
      every(clock, MAX_LAG_MS / 2, () => this.replicas.removeLagging()),
      every(clock, HEARTBEAT_MS, () => this.#heartbeat()),
      every(clock, 5 * HEARTBEAT_MS, () => void this.directories.checkpointHighWatermarksLater()),
    ];
    this.isUp = true;
    this.#heartbeat();
  }

  /** Unfences the broker if the controller has fenced it. */
  #heartbeat(): void {
    if (!this.isReachable) return;
    const { controller } = this.#world;
    const before = controller.image;
    controller.heartbeat(this.id, 'in');
    if (controller.image !== before) this.#world.publish();
  }

  publish(): void {
    const { clock, controller } = this.#world;
    const publisher = this.#publisher;
    const { image } = controller;
    clock.after(this.#world.delayMs(), () => {
      if (!this.#isIsolated && publisher === this.#publisher && image === controller.image)
        publisher?.replaceBySnapshot(image, clock.now());
    });
  }

  readonly #connect: Connect = async ({ port }, events) => {
    const to = this.#world.broker(port - FIRST_PORT);
    await new Promise<void>((arrived) => this.#world.clock.after(this.#world.delayMs(), arrived));
    if (!to.isReachable || !this.isReachable) throw new Error('connection refused');
    return new SimulatedLink(this.#world, this, to, events);
  };

  get isReachable(): boolean {
    return this.isUp && !this.#isIsolated;
  }

  /** Closes all connections, including those to the controller, which elects other leaders when the session expires. */
  isolate(): void {
    this.#isIsolated = true;
    this.#closeLinks();
  }

  reconnect(): void {
    this.#isIsolated = false;
    this.#heartbeat();
  }

  #closeLinks(): void {
    for (const link of this.#world.links) if (link.from === this || link.to === this) link.close();
  }

  /** Ends the process. Data that was written but not synced survives, unless the power fails too. */
  kill({ power = false }: { readonly power?: boolean } = {}): void {
    this.isUp = false;
    this.#killedMs = this.#world.clock.elapsed();
    for (const stop of this.#stops.splice(0)) stop();
    this.#publisher = undefined;
    const { clock, random } = this.#world;
    const left = power ? this.#fs.afterPowerLoss(random, clock) : this.#fs;
    // Makes later writes of the dead process fail.
    this.#fs.fault = (_operation, path) => {
      throw new FileError('EIO', 'write', path);
    };
    this.replicas.close();
    this.directories.close();
    this.#fs = left;
    this.#fs.fault = undefined;
    this.#closeLinks();
  }

  /** The bytes of all committed batches. */
  committed(topic: string, partition = 0): Buffer {
    const log = this.#log(topic, partition);
    return Buffer.concat(
      [...log.batches(log.logStartOffset, log.highWatermark)].map(({ bytes }) => Buffer.from(bytes)),
    );
  }

  /** The value of each committed record, by offset. */
  values(topic: string, partition = 0): ReadonlyMap<number, string> {
    const log = this.#log(topic, partition);
    const values = new Map<number, string>();
    for (const batch of log.batches(log.logStartOffset, log.highWatermark))
      for (const { offset, value } of recordsOf(batch, { maxBytes: 1 << 20 })) values.set(offset, String(value));
    return values;
  }

  #log(topic: string, partition: number): PartitionLog {
    const log = this.directories.log(topic, partition);
    assert(log !== undefined, `broker ${this.id} has ${topic}-${partition}`);
    return log;
  }

  leads(topic: string, partition = 0): boolean {
    return this.replicas.leader(topic, partition) instanceof PartitionLeader;
  }
}

/** A connection between two brokers. It delays messages, but keeps their order. */
class SimulatedLink {
  readonly from: ReplicatedBroker;
  readonly to: ReplicatedBroker;
  readonly #world: ReplicatedBrokers;
  readonly #events: LinkEvents;
  readonly #context = new ConnectionContext({ id: 1, listener: 'PLAINTEXT', clientAddress: '::1' });
  readonly #lastArrivalMs = { request: 0, response: 0 };
  #isClosed = false;

  constructor(world: ReplicatedBrokers, from: ReplicatedBroker, to: ReplicatedBroker, events: LinkEvents) {
    this.#world = world;
    this.from = from;
    this.to = to;
    this.#events = events;
    world.links.add(this);
  }

  #deliver(direction: 'request' | 'response', message: () => void): void {
    const { clock } = this.#world;
    const now = clock.elapsed();
    const at = Math.max(this.#lastArrivalMs[direction], now + this.#world.delayMs());
    this.#lastArrivalMs[direction] = at;
    clock.after(at - now, () => {
      if (!this.#isClosed) message();
    });
  }

  write(frame: Buffer): void {
    this.#deliver('request', () => {
      const { reply } = this.to.pipeline.begin(frame.subarray(4), this.#context, this.#world.clock.elapsed());
      void Promise.resolve(reply).then(async (chunks) => {
        const bytes = await Promise.all(chunks.map(readWhole));
        // As on a real connection, a response cannot be sent if its data no longer exists.
        if (bytes.includes(undefined)) return this.close();
        this.#deliver('response', () => this.#events.data(Buffer.concat(bytes as Buffer[])));
      });
    });
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#world.links.delete(this);
    this.#context.closed();
    this.#events.closed();
  }
}

async function readWhole(chunk: Chunk): Promise<Buffer | undefined> {
  if (isInMemory(chunk)) return chunk;
  const whole = Buffer.alloc(chunk.length);
  for (let filled = 0; filled < whole.length;) {
    const read = await chunk.read(whole.subarray(filled));
    if (read === 0) return undefined;
    filled += read;
  }
  return whole;
}
