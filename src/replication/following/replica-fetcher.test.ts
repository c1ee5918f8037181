import { describe, expect, jest, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom, silentLogger, SimulatedClock } from '../../base/index.ts';
import { NodeUnavailableError, type NodeClient } from '../../adapters/network/index.ts';
import { defaultLogConfig, defaultTiering, PartitionLog } from '../../storage/index.ts';
import { encodeRequestFrame, ErrorCode, type Input } from '../../wire/index.ts';
import {
  Fetch,
  type FetchRequest,
  type FetchResponse,
  ListOffsets,
  OffsetForLeaderEpoch,
} from '../../wire/messages/index.ts';
import { buildBatch } from '../../wire/records/index.ts';
import { partitionOf, TOPIC_ID } from '../leader-fixture.ts';
import type { RemoteStart, RemoteTier } from '../remote-tier.ts';
import { ReplicationThrottle } from '../replication-throttle.ts';
import { BrokerTraffic, TopicTraffic } from '../topic-traffic.ts';
import { PartitionFollower } from './follower.ts';
import { ReplicaFetcher } from './replica-fetcher.ts';
import { ResponseBuffer } from './response-buffer.ts';

const BACKOFF_MS = 1_000;

type PartitionAnswer = FetchResponse['responses'][number]['partitions'][number];

/** Broker 1 follows partitions of broker 2, whose responses come from the test. */
class FetcherFixture {
  readonly #turns: (() => void)[] = [];
  readonly clock = new SimulatedClock(1_000_000, (then) => this.#turns.push(then));
  readonly #fs = new MemoryFileSystem({ clock: this.clock });
  /** The latest version of Fetch that the leader supports. */
  version = 18;
  /** 0 while the leader has no room for a session. */
  sessionId = 0;
  /** Number of times that the recovery points were written. */
  checkpoints = 0;
  /** The answer to ListOffsets; undefined if the leader is killed before it. */
  leaderOffset: number | undefined;
  remoteStarts: RemoteStart[] = [];
  readonly requests: Input<typeof FetchRequest>[] = [];
  #answer: (response: FetchResponse) => void = () => {};
  readonly fetcher = new ReplicaFetcher({
    nodeId: 1,
    brokerEpoch: () => 101,
    leaderId: 2,
    client: {
      close: () => undefined,
      versionOf: () => Promise.resolve(this.version),
      send: (api: unknown, request: Input<typeof FetchRequest>) => {
        if (api === ListOffsets && this.leaderOffset !== undefined) {
          const partitions = [{ partitionIndex: 0, errorCode: ErrorCode.NONE, offset: this.leaderOffset }];
          return Promise.resolve({ topics: [{ name: 'orders', partitions }] });
        }
        if (api === OffsetForLeaderEpoch) {
          const partitions = [{ errorCode: ErrorCode.NONE, leaderEpoch: 0, endOffset: Infinity }];
          return Promise.resolve({ topics: [{ partitions }] });
        }
        if (api !== Fetch) return Promise.reject(new NodeUnavailableError('closed', 'the leader was killed'));
        this.requests.push(request);
        return new Promise<FetchResponse>((resolve) => (this.#answer = resolve));
      },
    } as unknown as NodeClient,
    buffer: new ResponseBuffer(),
    config: {
      minBytes: 1,
      maxWaitMs: 500,
      partitionMaxBytes: 1_048_576,
      maxBytes: 10_485_760,
      backoffMs: BACKOFF_MS,
      timeoutMs: 30_000,
    },
    throttle: new ReplicationThrottle({
      nodeId: 1,
      clock: this.clock,
      bytesPerSecond: () => undefined,
      windowMs: 1_000,
      windows: 11,
    }),
    remoteTier: () => ({ startsNear: () => this.remoteStarts }) as unknown as RemoteTier,
    storeLogStarts: async () => {},
    checkpointRecovery: () => {
      this.checkpoints++;
      return Promise.resolve();
    },
    clock: this.clock,
    logger: silentLogger,
  });

  follower(partition: number): PartitionFollower {
    const directory = `/data/orders-${partition}`;
    if (partition === 0) this.#fs.makeDirectory('/data');
    const log = PartitionLog.open({
      fs: this.#fs,
      clock: this.clock,
      random: new SeededRandom(1),
      logger: silentLogger,
      directory,
      topic: 'orders',
      topicId: TOPIC_ID,
      partition,
      config: defaultLogConfig,
      producerIdExpirationMs: () => 86_400_000,
      cleanShutdown: true,
    });
    return new PartitionFollower({
      log,
      partition: partitionOf({ index: partition, replicas: [2, 1], leader: 2 }),
      clock: this.clock,
      traffic: { topic: new TopicTraffic(), broker: new BrokerTraffic() },
      keepsCommitted: () => true,
      onTruncated: () => undefined,
      onDamaged: () => undefined,
    });
  }

  async settle(): Promise<void> {
    for (let i = 0; i < 10; i++) {
      await new Promise((resolve) => setImmediate(resolve));
      this.#turns.splice(0).forEach((then) => then());
    }
  }

  /** Answers the request in progress. Returns before the records are written. */
  async answer(...partitions: readonly Partial<PartitionAnswer>[]): Promise<void> {
    const answers = partitions.map((partition, partitionIndex) => ({
      partitionIndex,
      errorCode: ErrorCode.NONE,
      highWatermark: 0,
      logStartOffset: 0,
      divergingEpoch: { epoch: -1, endOffset: -1 },
      records: null,
      ...partition,
    }));
    this.#answer({
      errorCode: ErrorCode.NONE,
      sessionId: this.sessionId,
      responses: [{ topicId: TOPIC_ID, partitions: answers }],
    } as unknown as FetchResponse);
    await new Promise((resolve) => setImmediate(resolve));
  }

  /** The partitions in the last request. */
  get requestedPartitions(): readonly number[] {
    return (this.requests.at(-1)?.topics ?? []).flatMap(({ partitions }) => partitions.map((each) => each.partition));
  }
}

const RECORDS = buildBatch({
  baseOffset: 0,
  records: [{ timestampMs: 1_000_000, key: null, value: Buffer.from('x'), headers: [] }],
  compressionType: 'none',
});

const TWO_RECORDS = buildBatch({
  baseOffset: 0,
  records: [0, 1].map(() => ({ timestampMs: 1_000_000, key: null, value: null, headers: [] })),
  compressionType: 'none',
});

describe('a response with thousands of batches', () => {
  const BATCHES = 2_200;

  /** Returns after the first of them are appended. */
  async function received({ epochOf = (_offset: number): number => 0, pieceMs = 5 } = {}) {
    const fixture = new FetcherFixture();
    const [follower, next] = [fixture.follower(0), fixture.follower(1)];
    for (const each of [follower, next]) fixture.fetcher.add(each);
    await fixture.settle();
    const batches = Array.from({ length: BATCHES }, (_, baseOffset) =>
      buildBatch({
        baseOffset,
        partitionLeaderEpoch: epochOf(baseOffset),
        records: [{ timestampMs: 1_000_000, key: null, value: null }],
      }),
    );
    const append = follower.append.bind(follower);
    follower.append = (fetched) => {
      fixture.clock.advance(pieceMs);
      return append(fetched);
    };
    await fixture.answer({ records: Buffer.concat(batches), highWatermark: BATCHES }, { records: RECORDS });
    return { fixture, follower, next, firstEnd: follower.log.logEndOffset };
  }

  test('is appended in several turns, without a further request', async () => {
    const { fixture, follower, firstEnd } = await received();
    await fixture.settle();
    expect(firstEnd).toBeLessThan(BATCHES / 2);
    expect([...follower.log.batches(0)]).toHaveLength(BATCHES);
    expect([follower.log.highWatermark, fixture.requests.length]).toEqual([BATCHES, 2]);
  });

  test('is appended in one turn if that is quick', async () => {
    expect((await received({ pieceMs: 0 })).firstEnd).toBe(BATCHES);
  });

  test('leaves no gap if an append stops early', async () => {
    const { fixture, follower } = await received({ epochOf: (offset) => (offset === 7 ? 99 : 0) });
    await fixture.settle();
    expect(follower.log.logEndOffset).toBe(7);
  });

  test('is not continued for a follower that was removed', async () => {
    const { fixture, follower, next, firstEnd } = await received();
    fixture.fetcher.remove(follower);
    await fixture.settle();
    expect([follower.log.logEndOffset, next.log.logEndOffset]).toEqual([firstEnd, 1]);
  });

  test('is not continued by a fetcher that was closed', async () => {
    const { fixture, follower, next, firstEnd } = await received();
    fixture.fetcher.close();
    await fixture.settle();
    expect([follower.log.logEndOffset, next.log.logEndOffset]).toEqual([firstEnd, 0]);
  });
});

describe('a replica fetcher', () => {
  test('fetches from a partition again after an error and replica.fetch.backoff.ms', async () => {
    const fixture = new FetcherFixture();
    for (const partition of [0, 1]) fixture.fetcher.add(fixture.follower(partition));
    await fixture.settle();
    expect(fixture.requestedPartitions).toEqual([0, 1]);
    await fixture.answer({}, { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
    await fixture.settle();
    expect(fixture.requestedPartitions).toEqual([0]);
    fixture.clock.advance(BACKOFF_MS);
    await fixture.answer({});
    await fixture.settle();
    expect(fixture.requestedPartitions).toEqual([0, 1]);
  });

  test('does not fetch from a partition again if its leader has changed since the error', async () => {
    const fixture = new FetcherFixture();
    const moved = fixture.follower(1);
    fixture.fetcher.add(fixture.follower(0));
    fixture.fetcher.add(moved);
    await fixture.settle();
    await fixture.answer({ records: RECORDS }, { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
    // New metadata arrive while the records of the other partition are written.
    fixture.fetcher.remove(moved);
    await fixture.settle();
    fixture.clock.advance(BACKOFF_MS);
    await fixture.answer({});
    await fixture.settle();
    expect(fixture.requests).toHaveLength(3);
    expect(fixture.requestedPartitions).toEqual([0]);
  });
  test('writes the recovery points after a truncation, also if the leader is killed before it returns its offsets', async () => {
    const fixture = new FetcherFixture();
    for (const partition of [0, 1]) fixture.fetcher.add(fixture.follower(partition));
    await fixture.settle();
    await fixture.answer({ divergingEpoch: { epoch: 4, endOffset: 0 } }, { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE });
    await fixture.settle();
    expect(fixture.checkpoints).toBe(1);
  });
  test.each([
    ['ends before the log of its leader', 0, { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }, 9],
    ['starts within a batch', 1, { records: TWO_RECORDS }, 2],
  ])('waits for the syncs of a move before it restarts a log that %s', async (_, start, answer, end) => {
    const fixture = new FetcherFixture();
    fixture.leaderOffset = 9;
    const follower = fixture.follower(0);
    follower.restartAt(start);
    fixture.fetcher.add(follower);
    await fixture.settle();
    let completeSync = (): void => {};
    const sync = jest.fn();
    follower.log.syncReopened({ sync, syncLater: () => new Promise((done) => (completeSync = done)) });
    await fixture.answer(answer);
    await fixture.settle();
    completeSync();
    await fixture.settle();
    expect([sync.mock.calls, follower.log.logEndOffset]).toEqual([[], end]);
  });
  test('waits for the syncs of a move before it starts a log after the records in remote storage', async () => {
    const fixture = new FetcherFixture();
    fixture.leaderOffset = 0;
    const follower = fixture.follower(0);
    follower.log.config = { ...defaultLogConfig, tiering: defaultTiering };
    const prefix = { ...follower.log.tiers.localPrefix(), offset: 9 };
    fixture.remoteStarts = [{ offset: 9, leaderEpoch: 0, load: () => Promise.resolve(prefix) }];
    fixture.fetcher.add(follower);
    await fixture.settle();
    let completeSync = (): void => {};
    const sync = jest.fn();
    follower.log.syncReopened({ sync, syncLater: () => new Promise((done) => (completeSync = done)) });
    await fixture.answer({ errorCode: ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE });
    await fixture.settle();
    completeSync();
    await fixture.settle();
    expect([sync.mock.calls, follower.log.logEndOffset]).toEqual([[], 9]);
  });
  test('does not empty a log whose role ends during that wait', async () => {
    const fixture = new FetcherFixture();
    fixture.leaderOffset = 9;
    const follower = fixture.follower(0);
    fixture.fetcher.add(follower);
    await fixture.settle();
    let completeSync = (): void => {};
    follower.log.syncReopened({ sync: () => {}, syncLater: () => new Promise((done) => (completeSync = done)) });
    await fixture.answer({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE });
    await fixture.settle();
    follower.end();
    completeSync();
    await fixture.settle();
    expect(follower.log.logEndOffset).toBe(0);
  });
  test.each([
    [15, { replicaState: { replicaId: 1, replicaEpoch: 101 } }],
    [14, { replicaId: 1 }],
  ])('sends its broker id in Fetch version %i, with its broker epoch from version 15 on', async (version, replica) => {
    const fixture = new FetcherFixture();
    fixture.version = version;
    fixture.fetcher.add(fixture.follower(0));
    await fixture.settle();
    const [request = {}] = fixture.requests;
    expect(request).toMatchObject(replica);
    const frame = encodeRequestFrame(Fetch.request, version, { correlationId: 1, clientId: null }, request as never);
    expect(frame).not.toHaveLength(0);
  });
  test('begins a new session after an unused response, so that the leader sends its high watermark again', async () => {
    const fixture = new FetcherFixture();
    fixture.sessionId = 77;
    const follower = fixture.follower(0);
    fixture.fetcher.add(follower);
    await fixture.settle();
    await fixture.answer({});
    await fixture.settle();
    expect(fixture.requests.at(-1)).toMatchObject({ sessionId: 77, sessionEpoch: 1 });
    // Metadata with a new leader epoch arrive before the response.
    follower.update(partitionOf({ replicas: [2, 1], leader: 2, leaderEpoch: 6 }));
    fixture.fetcher.add(follower);
    await fixture.answer({ highWatermark: 1 });
    await fixture.settle();
    expect(fixture.requests.at(-1)).toMatchObject({ sessionId: 77, sessionEpoch: 0 });
  });
});
