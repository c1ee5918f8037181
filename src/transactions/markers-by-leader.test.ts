import { describe, expect, test } from '@jest/globals';
import type { MetadataImage } from '../metadata/index.ts';
import { NodeUnavailableError, type NodeClient } from '../adapters/network/index.ts';
import { ErrorCode } from '../wire/index.ts';
import type { WriteTxnMarkersRequest } from '../wire/messages/index.ts';
import type { TransactionMarker } from './marker-writer.ts';
import { MarkersByLeader } from './markers-by-leader.ts';
import { partitionsOf } from './simulated-transactions-fixture.ts';

/** This is broker 1. Broker 2 records its requests and answers them with `errorCode`. */
class Fixture {
  /** The leader of each partition. */
  readonly leaders = new Map([
    ['orders-0', 1],
    ['orders-1', 2],
    ['orders-2', 2],
    ['payments-0', 3],
    ['payments-1', -1],
  ]);
  readonly requests: WriteTxnMarkersRequest[] = [];
  readonly local: TransactionMarker[] = [];
  errorCode: number = ErrorCode.NONE;
  localErrorCode: number = ErrorCode.NONE;
  /** If set, broker 2 answers only after this promise is resolved. */
  gate: Promise<void> | undefined;
  readonly brokers = new Map([[2, { fenced: false }]]);
  readonly image = {
    brokers: this.brokers,
    topics: {
      partition: (topic: string, partition: number) => {
        const leader = this.leaders.get(`${topic}-${partition}`);
        return leader === undefined ? undefined : { leader };
      },
    },
  } as unknown as MetadataImage;
  readonly #node = {
    send: async (_api: unknown, request: WriteTxnMarkersRequest) => {
      this.requests.push(request);
      await this.gate;
      const { errorCode } = this;
      return {
        markers: request.markers.map(({ producerId, topics }) => ({
          producerId,
          topics: topics.map(({ name, partitionIndexes }) => ({
            name,
            partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode })),
          })),
        })),
      };
    },
  } as unknown as NodeClient;
  readonly #unreachable = {
    send: () => Promise.reject(new NodeUnavailableError('closed', 'closed')),
  } as unknown as NodeClient;
  readonly markers = new MarkersByLeader({
    nodeId: 1,
    image: () => this.image,
    local: {
      write: (marker) => {
        this.local.push(marker);
        return Promise.resolve([{ topic: 'orders', partition: 0, errorCode: this.localErrorCode }]);
      },
    },
    peers: { to: (id) => (id === 2 ? this.#node : this.#unreachable) },
    requestTimeoutMs: () => 1_000,
  });

  write(partitions: string, producerId = 7, transactionVersion = 2) {
    const marker = { producerId, producerEpoch: 3, isCommit: true, coordinatorEpoch: 4, transactionVersion };
    return this.markers.write({ ...marker, partitions: partitionsOf(partitions) });
  }
}

describe('markers by leader', () => {
  test('each leader gets the marker for its partitions', async () => {
    const fixture = new Fixture();
    expect(await fixture.write('orders-0 orders-1 orders-2')).toEqual([
      { topic: 'orders', partition: 0, errorCode: ErrorCode.NONE },
      { topic: 'orders', partition: 1, errorCode: ErrorCode.NONE },
      { topic: 'orders', partition: 2, errorCode: ErrorCode.NONE },
    ]);
    expect(fixture.local).toMatchObject([{ partitions: partitionsOf('orders-0') }]);
    expect(fixture.requests).toMatchObject([
      {
        markers: [
          {
            producerId: 7,
            producerEpoch: 3,
            transactionResult: true,
            coordinatorEpoch: 4,
            transactionVersion: 2,
            topics: [{ name: 'orders', partitionIndexes: [1, 2] }],
          },
        ],
      },
    ]);
  });

  test('markers that are written during a request share the next one, which has one marker for each producer', async () => {
    const fixture = new Fixture();
    let open: () => void = () => {};
    fixture.gate = new Promise((resolve) => (open = resolve));
    const written = [7, 8, 9, 8].map((producerId) => fixture.write('orders-1', producerId));
    open();
    await Promise.all(written);
    expect(fixture.requests.map(({ markers }) => markers.map(({ producerId }) => producerId))).toEqual([
      [7],
      [8, 9],
      [8],
    ]);
  });

  test.each([
    ['without a leader', 'payments-1', ErrorCode.LEADER_NOT_AVAILABLE],
    ['whose leader does not answer', 'payments-0', ErrorCode.NOT_LEADER_OR_FOLLOWER],
    ['that does not exist', 'gone-0', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
  ])('a partition %s (%s) gets error code %i', async (_, partition, errorCode) => {
    expect(await new Fixture().write(partition)).toMatchObject([{ errorCode }]);
  });

  test('the error is retriable if the leader does not have the partition yet', async () => {
    const fixture = new Fixture();
    fixture.errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    expect(await fixture.write('orders-1')).toMatchObject([{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }]);
  });

  test('a request to a suspended broker ends when the broker no longer leads any of the partitions', async () => {
    const fixture = new Fixture();
    fixture.gate = new Promise(() => {});
    const written = fixture.write('orders-1 orders-2');
    fixture.leaders.set('orders-1', 3);
    fixture.markers.follow(fixture.image);
    await new Promise((resolve) => setImmediate(resolve));
    fixture.leaders.set('orders-2', 3);
    let isSettled = false;
    void written.then(() => (isSettled = true));
    await new Promise((resolve) => setImmediate(resolve));
    expect(isSettled).toBe(false);
    fixture.markers.follow(fixture.image);
    expect(await written).toMatchObject([
      { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER },
      { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER },
    ]);
  });

  test('a marker of transactions v1 is not repeated while a former leader that is not fenced may still receive it', async () => {
    const fixture = new Fixture();
    fixture.gate = new Promise(() => {});
    const written = fixture.write('orders-1', 7, 1);
    fixture.leaders.set('orders-1', 3);
    fixture.markers.follow(fixture.image);
    expect(await Promise.race([written, new Promise((resolve) => setImmediate(resolve, 'waits'))])).toBe('waits');
    fixture.brokers.set(2, { fenced: true });
    fixture.markers.follow(fixture.image);
    expect(await written).toMatchObject([{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }]);
  });

  test('a suspended broker gets no markers after a change of leader, even if `image` still returns older metadata', async () => {
    const fixture = new Fixture();
    fixture.gate = new Promise(() => {});
    const written = fixture.write('orders-1');
    const partition = () => ({ leader: 1 });
    fixture.markers.follow({ topics: { partition } } as unknown as MetadataImage);
    expect(await written).toMatchObject([{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }]);
    expect(await fixture.write('orders-1')).toMatchObject([{ errorCode: ErrorCode.NONE }]);
    expect(fixture.requests).toHaveLength(1);
  });

  test('a marker is not sent after a change of leader, because it could end the next transaction of its producer', async () => {
    const fixture = new Fixture();
    let open: () => void = () => {};
    fixture.gate = new Promise((resolve) => (open = resolve));
    const first = fixture.write('orders-2', 6);
    const written = fixture.write('orders-1', 7);
    fixture.leaders.set('orders-1', 3);
    fixture.markers.follow(fixture.image);
    expect(await written).toMatchObject([{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }]);
    open();
    await first;
    await fixture.write('orders-2', 8);
    expect(fixture.requests.flatMap(({ markers }) => markers.map(({ producerId }) => producerId))).toEqual([6, 8]);
  });

  test('the error is retriable if this broker is the leader and does not have the partition yet', async () => {
    const fixture = new Fixture();
    fixture.localErrorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    expect(await fixture.write('orders-0')).toMatchObject([{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }]);
  });
});
