import { describe, expect, test } from '@jest/globals';
import { RecordingLogger, SimulatedClock, TurnLimit } from '../base/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { writeMarkers, type MarkerOutcome, type TransactionMarker } from './marker-writer.ts';
import { partitionsOf } from './simulated-transactions-fixture.ts';
import type { DecidedTransaction, TransactionReply, TransactionRequest } from './transaction-requests.ts';

/** A simulated shard and marker channel with scripted responses. */
class Fixture {
  readonly clock = new SimulatedClock();
  readonly logger = new RecordingLogger();
  readonly written: TransactionMarker[] = [];
  readonly marked: string[] = [];
  /** Error codes by partition. Partitions without an entry accept the marker. */
  readonly errors = new Map<string, number>();
  /** Thrown instead of the next outcomes. */
  fault: Error | undefined;
  /** Scripted results of `newProducerId`, in order. While there are any, the shard requires a new producer id. */
  readonly producerIds: (number | undefined)[] = [];
  readonly over: Promise<void>;
  #handOut: (transactions: readonly DecidedTransaction[]) => void = () => {};
  #close: (error: Error) => void = () => {};

  constructor() {
    this.over = writeMarkers({
      shard: (request) => this.#request(request),
      channel: {
        write: (marker) => {
          this.written.push(marker);
          const { fault } = this;
          this.fault = undefined;
          if (fault !== undefined) return Promise.reject(fault);
          return Promise.resolve(this.#outcomes(marker));
        },
      },
      coordinatorEpoch: () => 4,
      newProducerId: () => Promise.resolve(this.producerIds.shift()),
      turns: new TurnLimit(this.clock, 100),
      clock: this.clock,
      logger: this.logger,
    });
  }

  decide(transactionalId: string, partitions: string): Promise<void> {
    const decided = { producerId: 7, producerEpoch: 3, isCommit: true, clientTransactionVersion: 2 };
    this.#handOut([{ transactionalId, ...decided, partitions: partitionsOf(partitions) }]);
    return settled();
  }

  close(): void {
    this.#close(new Error('the shard is closed'));
  }

  #request(request: TransactionRequest): Promise<TransactionReply> {
    if (request.api === 'completeTransaction') {
      const { transactionalId, freshProducerId } = request.request;
      if (this.producerIds.length > 0)
        return Promise.resolve({ api: 'completeTransaction', response: { needsProducerId: true } });
      this.marked.push(freshProducerId === undefined ? transactionalId : `${transactionalId} ${freshProducerId}`);
      return Promise.resolve({ api: 'completeTransaction', response: {} });
    }
    return new Promise((resolve, reject) => {
      this.#handOut = (transactions) => resolve({ api: 'getDecidedTransactions', response: { transactions } });
      this.#close = reject;
    });
  }

  #outcomes({ partitions }: TransactionMarker): MarkerOutcome[] {
    return [...partitions].flatMap(([topic, ids]) =>
      [...ids].map((partition) => ({ topic, partition, errorCode: this.errors.get(`${topic}-${partition}`) ?? 0 })),
    );
  }
}

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe('the marker writer', () => {
  test('completes a transaction when all its partitions have the marker', async () => {
    const fixture = new Fixture();
    await fixture.decide('app', 'orders-0 orders-1 payments-0');
    expect(fixture.written).toEqual([
      {
        producerId: 7,
        producerEpoch: 3,
        isCommit: true,
        coordinatorEpoch: 4,
        transactionVersion: 2,
        partitions: partitionsOf('orders-0 orders-1 payments-0'),
      },
    ]);
    expect(fixture.marked).toEqual(['app']);
  });

  test('writes markers again to partitions with retriable errors', async () => {
    const fixture = new Fixture();
    fixture.errors.set('orders-1', 6);
    await fixture.decide('app', 'orders-0 orders-1');
    expect(fixture.marked).toEqual([]);
    fixture.clock.advance(100);
    await settled();
    fixture.errors.clear();
    fixture.clock.advance(100);
    await settled();
    expect(fixture.written.map(({ partitions }) => partitions).slice(1)).toEqual([
      partitionsOf('orders-1'),
      partitionsOf('orders-1'),
    ]);
    expect(fixture.marked).toEqual(['app']);
  });

  test('writes markers again after errors that do not make the marker unnecessary', async () => {
    const fixture = new Fixture();
    fixture.errors
      .set('orders-0', ErrorCode.UNKNOWN_SERVER_ERROR)
      .set('orders-1', ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    await fixture.decide('app', 'orders-0 orders-1');
    expect(fixture.marked).toEqual([]);
    fixture.errors.clear();
    fixture.clock.advance(100);
    await settled();
    expect(fixture.written.at(-1)?.partitions).toEqual(partitionsOf('orders-0 orders-1'));
    expect(fixture.marked).toEqual(['app']);
  });

  test('does not retry deleted partitions and partitions with a newer producer epoch', async () => {
    const fixture = new Fixture();
    fixture.errors.set('orders-0', 3).set('orders-1', 47);
    await fixture.decide('app', 'orders-0 orders-1 orders-2');
    expect(fixture.marked).toEqual(['app']);
  });

  test('continues with other transactions while one is retried', async () => {
    const fixture = new Fixture();
    fixture.errors.set('orders-0', 56);
    await fixture.decide('stuck', 'orders-0');
    await fixture.decide('quick', 'orders-1');
    expect(fixture.marked).toEqual(['quick']);
  });

  test('completes a transaction with a new producer id if the shard requires one', async () => {
    const fixture = new Fixture();
    fixture.producerIds.push(undefined, 1_001);
    await fixture.decide('app', 'orders-0');
    expect(fixture.marked).toEqual([]);
    fixture.clock.advance(100);
    await settled();
    expect(fixture.marked).toEqual(['app 1001']);
  });

  test('reports an unexpected error, and writes the markers again', async () => {
    const fixture = new Fixture();
    fixture.fault = new TypeError('unexpected');
    await fixture.decide('app', 'orders-0');
    fixture.clock.advance(100);
    await settled();
    expect(fixture.marked).toEqual(['app']);
    expect(fixture.logger.lines).toMatchObject([
      { level: 'error', fields: { transactionalId: 'app', error: new TypeError('unexpected') } },
    ]);
  });

  test('reports a partition without a leader once, not with each attempt', async () => {
    const fixture = new Fixture();
    fixture.errors.set('orders-0', ErrorCode.LEADER_NOT_AVAILABLE);
    await fixture.decide('app', 'orders-0 orders-1');
    for (let i = 0; i < 20; i++) {
      fixture.clock.advance(100);
      await settled();
    }
    fixture.errors.set('orders-0', ErrorCode.NOT_ENOUGH_REPLICAS);
    fixture.clock.advance(100);
    await settled();
    expect(fixture.written).toHaveLength(22);
    expect(fixture.logger.lines.map(({ fields }) => fields)).toMatchObject([
      { topic: 'orders', partition: 0, errorCode: ErrorCode.LEADER_NOT_AVAILABLE },
      { topic: 'orders', partition: 0, errorCode: ErrorCode.NOT_ENOUGH_REPLICAS },
    ]);
  });

  test('stops when the shard closes', async () => {
    const fixture = new Fixture();
    fixture.errors.set('orders-0', 6);
    await fixture.decide('app', 'orders-0');
    fixture.close();
    await fixture.over;
    fixture.clock.advance(1_000);
    await settled();
    expect(fixture.written).toHaveLength(1);
    expect(fixture.marked).toEqual([]);
    expect(fixture.clock.untilNext()).toBeUndefined();
  });
});
