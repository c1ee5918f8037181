import { describe, expect, test } from '@jest/globals';
import { SeededRandom, SimulatedClock } from '../../base/index.ts';
import { emptyImage, type Broker, type MetadataImage } from '../../metadata/index.ts';
import { ReplicationThrottle } from '../../replication/index.ts';
import { brokerOf, LeaderFixture, partitionOf, TOPIC_ID } from '../../replication/leader-fixture.ts';
import { codec, ErrorCode, Reader, Writer, type Infer, type Input } from '../../wire/index.ts';
import { FetchRequest, FetchResponse } from '../../wire/messages/index.ts';
import { FIELD } from '../../wire/records/index.ts';
import { BufferPool } from '../connections/buffer-pool.ts';
import { ConnectionContext } from '../connections/connection-context.ts';
import { FetchSessions } from '../fetch/fetch-sessions.ts';
import { fetch } from './fetch.ts';

type Answer = Infer<typeof FetchResponse>;
type PartitionRequest = Partial<Input<typeof FetchRequest>['topics'][number]['partitions'][number]>;

const VERSION = 17;

/** The Fetch API of broker 1, which leads a partition with replicas on brokers 1, 2 and 3. */
class Stage {
  readonly fixture: LeaderFixture;
  readonly clock: SimulatedClock;
  readonly throttle: ReplicationThrottle;
  /** The error code of the partition when this broker no longer leads it. */
  refusal: number | undefined;
  /** How often Fetch has looked up a partition. */
  lookups = 0;
  readonly #route;
  readonly #connection = new ConnectionContext({ id: 1, listener: 'PLAINTEXT', clientAddress: '::1' });

  constructor(
    fixture = new LeaderFixture(partitionOf({ replicas: [1, 2, 3] })),
    image: MetadataImage = emptyImage('c'),
  ) {
    this.fixture = fixture;
    this.clock = fixture.clock;
    const { clock, leader } = fixture;
    this.throttle = new ReplicationThrottle({
      nodeId: 1,
      clock,
      bytesPerSecond: () => 50,
      windowMs: 1000,
      windows: 11,
    });
    this.#route = fetch({
      replicas: {
        replica: () => {
          this.lookups++;
          return this.refusal ?? leader;
        },
        topicName: () => 'orders',
      },
      sessions: new FetchSessions({ maxSessions: 10, clock, random: new SeededRandom(1) }),
      clock,
      nodeId: 1,
      image: () => image,
      pool: new BufferPool(1 << 20, clock),
      maxBytes: () => 1 << 20,
      selectsByRack: true,
      throttle: this.throttle,
    });
  }

  /** Sends a request; several turns of the event loop pass. */
  async fetch(request: Partial<Input<typeof FetchRequest>>, partition: PartitionRequest | undefined): Promise<Answer> {
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20, logStartOffset: 0, ...partition }];
    const writer = new Writer();
    codec(FetchRequest, VERSION).encode(writer, {
      maxWaitMs: 0,
      minBytes: 1,
      topics: partition === undefined ? [] : [{ topicId: TOPIC_ID, partitions }],
      forgottenTopicsData: [],
      ...request,
    });
    const context = { version: VERSION, clientId: 'b', connection: this.#connection, maxReplyBytes: 1 << 20 };
    const decoded = this.#route.read(new Reader(writer.finishWhole()), VERSION);
    return (await this.#route.handle(decoded, context, undefined)) as Answer;
  }

  /** A request of broker `id` for all records from `fetchOffset` on. */
  async follow(id: number, partition: PartitionRequest | undefined, request: Partial<Input<typeof FetchRequest>> = {}) {
    const answer = await this.fetch({ replicaState: { replicaId: id, replicaEpoch: 100 + id }, ...request }, partition);
    return { ...answer, partition: answer.responses[0]?.partitions[0] };
  }
}

describe('Fetch by a follower', () => {
  test('returns records that are not committed yet, and commits those before the fetch offset', async () => {
    const stage = new Stage();
    const { leader } = stage.fixture;
    stage.fixture.write(2);
    const { partition } = await stage.follow(2, { fetchOffset: 0, currentLeaderEpoch: 5 });
    expect(partition).toMatchObject({ errorCode: ErrorCode.NONE, highWatermark: 0, logStartOffset: 0 });
    expect(partition?.records?.length).toBeGreaterThan(0);
    await stage.follow(2, { fetchOffset: 2 });
    expect(leader.highWatermark).toBe(0);
    await stage.follow(3, { fetchOffset: 2 });
    expect(leader.highWatermark).toBe(2);
  });

  test('makes the leader verify its own records if the follower keeps asking for them', async () => {
    const stage = new Stage();
    const { fs, leader } = stage.fixture;
    stage.fixture.write(2);
    const errorOfFetch = async () => {
      // Requests of consecutive turns would share one read.
      stage.fixture.endTurn();
      return (await stage.follow(2, { fetchOffset: 0 })).partition?.errorCode;
    };
    for (let i = 0; i < 3; i++) expect(await errorOfFetch()).toBe(ErrorCode.NONE);
    fs.open(`${leader.log.directory}/${'0'.repeat(20)}.log`).write([Buffer.from('?')], FIELD.records);
    for (let i = 0; i < 2; i++) expect(await errorOfFetch()).toBe(ErrorCode.NONE);
    expect(leader.log.isDamaged).toBe(false);
    expect(await errorOfFetch()).toBe(ErrorCode.CORRUPT_MESSAGE);
    expect(leader.log.isDamaged).toBe(true);
  });

  test('returns where the logs diverge, without recording the position', async () => {
    const stage = new Stage();
    const { leader } = stage.fixture;
    stage.fixture.write(2);
    leader.update(partitionOf({ replicas: [1, 2, 3], leaderEpoch: 8, partitionEpoch: 9 }));
    stage.fixture.write(1);
    const { partition } = await stage.follow(2, { fetchOffset: 3, currentLeaderEpoch: 8, lastFetchedEpoch: 7 });
    expect(partition).toMatchObject({ errorCode: ErrorCode.NONE, divergingEpoch: { epoch: 5, endOffset: 2 } });
    await stage.follow(3, { fetchOffset: 3, lastFetchedEpoch: 8 });
    expect(leader.highWatermark).toBe(0);
  });

  test.each([
    ['an older leader epoch', 2, { currentLeaderEpoch: 4 }, 'FENCED_LEADER_EPOCH'],
    ['a newer leader epoch', 2, { currentLeaderEpoch: 6 }, 'UNKNOWN_LEADER_EPOCH'],
    ['a broker without a replica', 4, { currentLeaderEpoch: 5 }, 'UNKNOWN_LEADER_EPOCH'],
    ['a broker with neither a replica nor a leader epoch', 4, {}, 'NOT_LEADER_OR_FOLLOWER'],
    ['a position beyond the log end', 2, { fetchOffset: 9 }, 'OFFSET_OUT_OF_RANGE'],
    ['a position before the log start', 2, { fetchOffset: -1, lastFetchedEpoch: 5 }, 'OFFSET_OUT_OF_RANGE'],
  ] as const)('%s returns an error', async (_what, brokerId, position, error) => {
    const stage = new Stage();
    stage.fixture.write(1);
    expect((await stage.follow(brokerId, position)).partition?.errorCode).toBe(ErrorCode[error]);
  });

  test('with the epoch of an earlier registration returns NOT_LEADER_OR_FOLLOWER', async () => {
    const stage = new Stage();
    stage.fixture.brokers.set(2, brokerOf(2, { epoch: 300 }));
    expect((await stage.follow(2, {})).partition?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });

  test('waits for new records, and ends when the leadership ends', async () => {
    const stage = new Stage();
    const first = stage.follow(2, {}, { maxWaitMs: 500 });
    const second = stage.follow(3, {}, { maxWaitMs: 500 });
    stage.fixture.write(1);
    expect((await first).partition?.records?.length).toBeGreaterThan(0);
    expect((await second).partition?.records?.length).toBeGreaterThan(0);
    const third = stage.follow(2, { fetchOffset: 1 }, { maxWaitMs: 500 });
    stage.refusal = ErrorCode.NOT_LEADER_OR_FOLLOWER;
    stage.fixture.leader.end(stage.refusal);
    expect((await third).partition?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });

  test('a session request without partitions counts as a fetch of its idle partitions', async () => {
    const stage = new Stage();
    const { leader } = stage.fixture;
    stage.fixture.write(1);
    const open = async (id: number): Promise<number> =>
      (await stage.follow(id, { fetchOffset: 1 }, { sessionEpoch: 0 })).sessionId;
    const [two, three] = [await open(2), await open(3)];
    for (let epoch = 1; epoch < 100; epoch++) {
      await stage.follow(2, undefined, { sessionId: two, sessionEpoch: epoch });
      // Broker 3 fetches only in the first half of the time.
      if (epoch < 50) await stage.follow(3, undefined, { sessionId: three, sessionEpoch: epoch });
      stage.clock.advance(1000);
    }
    leader.replicas?.removeLagging();
    expect(stage.fixture.proposals).toHaveLength(0);
    stage.fixture.write(1);
    leader.replicas?.removeLagging();
    expect(stage.fixture.proposals[0]?.change.isr.map(({ brokerId }) => brokerId)).toEqual([1, 2]);
  });

  test.each([
    ['is idle in its session', 2],
    ['waits in its session', 0],
  ])('commits its records although an older request arrives late, while it %s', async (_, earlierRequests) => {
    const stage = new Stage();
    stage.fixture.write(2);
    const { sessionId } = await stage.follow(2, { fetchOffset: 0 }, { sessionEpoch: 0 });
    let sessionEpoch = 1;
    const inSession = (maxWaitMs = 0) =>
      stage.follow(2, sessionEpoch === 1 ? { fetchOffset: 2 } : undefined, {
        sessionId,
        sessionEpoch: sessionEpoch++,
        maxWaitMs,
      });
    for (let left = earlierRequests; left > 0; left--) await inSession();
    const waiting = inSession(500);
    await stage.follow(2, { fetchOffset: 0 });
    stage.clock.advance(500);
    stage.fixture.endTurn();
    await waiting;
    await stage.follow(3, { fetchOffset: 2 });
    await inSession();
    expect(stage.fixture.leader.highWatermark).toBe(2);
  });

  test('that waits examines its partitions at most twice when many of them change in one turn', async () => {
    const stage = new Stage();
    const count = 60;
    const partitions = Array.from({ length: count }, (_, partition) => ({
      partition,
      fetchOffset: 0,
      partitionMaxBytes: 1 << 20,
      logStartOffset: 0,
    }));
    const topics = [{ topicId: TOPIC_ID, partitions }];
    const { sessionId } = await stage.follow(2, undefined, { sessionEpoch: 0, topics });
    await stage.follow(2, undefined, { sessionId, sessionEpoch: 1 });
    const waiting = stage.follow(2, undefined, { sessionId, sessionEpoch: 2, minBytes: 1 << 20, maxWaitMs: 500 });
    stage.lookups = 0;
    // All partitions of this stage have the same leader, so one record changes all of them.
    stage.fixture.write(1);
    await new Promise(setImmediate);
    expect(stage.lookups).toBeGreaterThanOrEqual(count);
    expect(stage.lookups).toBeLessThanOrEqual(2 * count);
    stage.clock.advance(500);
    expect((await waiting).responses[0]?.partitions).toHaveLength(count);
  });

  test('returns no records above the throttled rate, unless the follower is in sync (KIP-73)', async () => {
    const stage = new Stage(new LeaderFixture(partitionOf({ replicas: [1, 2, 3], isr: [1, 2] })));
    stage.throttle.configure('orders', '0:1');
    stage.fixture.write(3);
    const records = async (id: number): Promise<boolean> =>
      ((await stage.follow(id, { fetchOffset: 0 })).partition?.records?.length ?? 0) > 0;
    expect([await records(3), await records(3), await records(2)]).toEqual([true, false, true]);
    stage.clock.advance(60_000);
    expect(await records(3)).toBe(true);
  });

  test('a higher high watermark does not complete a waiting request, but is in its response', async () => {
    const stage = new Stage();
    stage.fixture.write(1);
    const { sessionId } = await stage.follow(2, { fetchOffset: 1 }, { sessionEpoch: 0 });
    await stage.follow(2, undefined, { sessionId, sessionEpoch: 1 });
    let isAnswered = false;
    const waiting = stage.follow(2, undefined, { sessionId, sessionEpoch: 2, maxWaitMs: 500 }).then((answer) => {
      isAnswered = true;
      return answer;
    });
    await stage.follow(3, { fetchOffset: 1 });
    expect(stage.fixture.leader.highWatermark).toBe(1);
    await Promise.resolve();
    expect(isAnswered).toBe(false);
    stage.clock.advance(500);
    expect((await waiting).partition).toMatchObject({ highWatermark: 1 });
  });

  test('new records complete a waiting request, even after the high watermark has risen', async () => {
    const stage = new Stage();
    stage.fixture.write(1);
    const { sessionId } = await stage.follow(2, { fetchOffset: 1 }, { sessionEpoch: 0 });
    await stage.follow(2, undefined, { sessionId, sessionEpoch: 1 });
    const waiting = stage.follow(2, undefined, { sessionId, sessionEpoch: 2, maxWaitMs: 500 });
    await stage.follow(3, { fetchOffset: 1 });
    stage.fixture.write(1);
    expect((await waiting).partition?.records?.length).toBeGreaterThan(0);
  });
});

describe('Fetch by a consumer with a rack (KIP-392)', () => {
  const endpoints = [{ listener: 'PLAINTEXT', host: 'h', port: 1, securityProtocol: 0 }];
  const racks: readonly (readonly [number, Partial<Broker>])[] = [
    [1, { rack: 'a', endpoints }],
    [2, { rack: 'b', endpoints }],
    [3, { rack: 'c', endpoints }],
  ];
  const image: MetadataImage = {
    ...emptyImage('c'),
    brokers: new Map(racks.map(([id, changes]) => [id, brokerOf(id, changes)])),
  };

  /** The broker to which the leader sends the consumer; undefined if it answers itself. */
  async function preferred(rackId: string, fetchOffset: number): Promise<number | undefined> {
    const stage = new Stage(undefined, image);
    stage.fixture.write(3);
    await stage.follow(2, { fetchOffset: 3 });
    await stage.follow(3, { fetchOffset: 1 });
    const answer = await stage.fetch({ rackId }, { fetchOffset });
    return answer.responses[0]?.partitions[0]?.preferredReadReplica;
  }

  test('is sent to the in-sync replica in its rack', async () => {
    expect(await preferred('b', 0)).toBe(2);
    expect(await preferred('c', 1)).toBe(3);
  });

  test('is sent there while it waits, when that replica joins the ISR', async () => {
    const stage = new Stage(new LeaderFixture(partitionOf({ replicas: [1, 2], isr: [1] })), image);
    const waiting = stage.fetch({ rackId: 'b', maxWaitMs: 60_000 }, { fetchOffset: 0 });
    await stage.follow(2, { fetchOffset: 0 });
    stage.fixture.leader.update(partitionOf({ replicas: [1, 2], partitionEpoch: 9 }));
    stage.fixture.endTurn();
    expect((await waiting).responses[0]?.partitions[0]?.preferredReadReplica).toBe(2);
  });

  test('reads from the leader if that is in its rack, or no replica there has the record', async () => {
    expect(await preferred('a', 0)).toBeUndefined();
    expect(await preferred('c', 2)).toBeUndefined();
    expect(await preferred('elsewhere', 0)).toBeUndefined();
    expect(await preferred('', 0)).toBeUndefined();
  });
});
