/** A transaction coordinator with simulated time and an encoded log, for tests. */
import { atOnce } from '../base/index.ts';
import type { DeepReadonly, RequestId } from '../coordinator/index.ts';
import type { TransactionsSoftState } from './step.ts';
import type { Partitions, Transaction, TransactionRecord, Transactions } from './transaction.ts';
import { transactionRecordSerializer } from './transaction-record-serializer.ts';
import type {
  DecidedTransaction,
  ProducerAnswer,
  TransactionApi,
  TransactionApis,
  TransactionReply,
  TransactionRequest,
  TransactionsConfig,
} from './transaction-requests.ts';
import { transactionsMachine, type TransactionsMachine } from './transactions-machine.ts';

export const MINUTE = 60_000;
export const HOUR = 60 * MINUTE;

const defaults: TransactionsConfig = {
  maxTimeoutMs: 15 * MINUTE,
  abortTimedOutIntervalMs: 10_000,
  idExpirationMs: 7 * 24 * HOUR,
  removeExpiredIntervalMs: HOUR,
  transactionVersion: 2,
  maxRecordBytes: 1_048_588,
};

export const ID = 'app';

export interface Known {
  readonly transactionalId?: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** Parses partitions in the format `orders-0 orders-1 payments-0`. */
export function partitionsOf(text: string): Partitions {
  const partitions = new Map<string, Set<number>>();
  for (const each of text.split(' ').filter((part) => part !== '')) {
    const [, topic = '', index] = /^(.*)-(\d+)$/.exec(each) ?? [];
    partitions.set(topic, (partitions.get(topic) ?? new Set()).add(Number(index)));
  }
  return partitions;
}

export class SimulatedTransactions {
  readonly config: TransactionsConfig;
  readonly log: TransactionRecord[] = [];
  /** Monotonic clock. */
  elapsed = 0;
  #wallOffsetMs = 1_700_000_000_000;
  wakeAt: number | undefined;
  hard: Transactions;
  soft: TransactionsSoftState;
  /** Transactions in PrepareCommit or PrepareAbort that need markers, oldest first. */
  readonly decided: DecidedTransaction[] = [];
  readonly #machine: TransactionsMachine;
  readonly #replies = new Map<RequestId, TransactionReply>();
  #requestId = 0;
  #freshId = 1_000;

  constructor(config: Partial<TransactionsConfig> = {}) {
    this.config = { ...defaults, ...config };
    this.#machine = transactionsMachine(() => this.config);
    this.hard = this.#machine.hard();
    this.soft = this.#machine.soft(this.#reading(), this);
    this.#begin();
  }

  request<A extends TransactionApi>(api: A, request: TransactionApis[A]['request']): TransactionApis[A]['response'] {
    const requestId = ++this.#requestId;
    this.#step({ kind: 'request', requestId, request: { api, request } as TransactionRequest });
    const reply = this.#replies.get(requestId);
    this.#replies.delete(requestId);
    if (reply === undefined) throw new Error(`${api} was not answered`);
    return reply.response;
  }

  /** Sends InitProducerId with an unused producer id. */
  init({
    transactionalId = ID,
    timeoutMs = MINUTE,
    expected,
  }: {
    readonly transactionalId?: string;
    readonly timeoutMs?: number;
    readonly expected?: { readonly producerId: number; readonly producerEpoch: number } | undefined;
  } = {}): ProducerAnswer {
    const request = { transactionalId, timeoutMs, expected, freshProducerId: undefined };
    const answer = this.request('initProducerId', request);
    return answer.needsProducerId
      ? this.request('initProducerId', { ...request, freshProducerId: this.#freshId++ })
      : answer;
  }

  /** Returns the error code. */
  add(producer: Known, partitions: string, clientTransactionVersion = 2): number {
    const added = { transactionalId: ID, ...producer, partitions: partitionsOf(partitions), clientTransactionVersion };
    return this.request('addPartitions', added).errorCode;
  }

  end(producer: Known, isCommit: boolean, clientTransactionVersion = 2): ProducerAnswer {
    const request = {
      transactionalId: ID,
      ...producer,
      isCommit,
      clientTransactionVersion,
      freshProducerId: undefined as number | undefined,
    };
    const answer = this.request('endTxn', request);
    return answer.needsProducerId ? this.request('endTxn', { ...request, freshProducerId: this.#freshId++ }) : answer;
  }

  /** Completes all transactions that need markers. */
  markAll(): void {
    for (const each of this.decided.splice(0)) this.mark(each);
  }

  /** Reports that all markers of a transaction are written. */
  mark({ transactionalId = ID, producerId, producerEpoch }: Known): void {
    const request = { transactionalId, producerId, producerEpoch, freshProducerId: undefined };
    const { needsProducerId } = this.request('completeTransaction', request);
    if (needsProducerId) this.request('completeTransaction', { ...request, freshProducerId: this.#freshId++ });
  }

  transaction(transactionalId = ID): Transaction {
    const found = this.hard.byId.get(transactionalId);
    if (found === undefined) throw new Error(`there is no ${transactionalId}`);
    return found;
  }

  /** Wall clock. */
  get now(): number {
    return this.#wallOffsetMs + this.elapsed;
  }

  /** Sets the wall clock forward or back by `ms`; the monotonic clock does not change. */
  setWallClock(ms: number): void {
    this.#wallOffsetMs += ms;
  }

  /** Advances both clocks, with a tick at each time that the coordinator requested. */
  advance(ms: number): void {
    const end = this.elapsed + ms;
    while (this.wakeAt !== undefined && this.wakeAt <= end) {
      this.elapsed = Math.max(this.elapsed, this.wakeAt);
      this.#step({ kind: 'tick' });
    }
    this.elapsed = end;
  }

  /** Restores the coordinator from the encoded log, as another broker does. */
  moveCoordinator(): void {
    this.hard = this.replayed();
    this.soft = this.#machine.soft(this.#reading(), this);
    this.decided.length = 0;
    this.#begin();
  }

  /** The state after a replay of the encoded log. */
  replayed(): Transactions {
    const serializer = transactionRecordSerializer(() => this.config.transactionVersion);
    const hard = this.#machine.hard();
    this.log.forEach((record, offset) => {
      const { key, value } = serializer.toRecord(record);
      const read = serializer.fromRecord(key, value, { producerId: -1, producerEpoch: -1, isControl: false });
      if (read !== undefined) this.#machine.replay(hard, read, { offset });
    });
    return hard;
  }

  #reading(): DeepReadonly<Transactions> {
    return this.hard;
  }

  #begin(): void {
    this.#step({ kind: 'tick' });
    this.#awaitDecided();
  }

  /** The marker writer's request always has id 0. */
  #awaitDecided(): void {
    this.#step({ kind: 'request', requestId: 0, request: { api: 'getDecidedTransactions', request: {} } });
  }

  #step(input: Parameters<TransactionsMachine['handling']>[2]): void {
    const {
      records = [],
      replies = [],
      wakeAt,
    } = atOnce(this.#machine.handling(this.#reading(), this.soft, input, this));
    for (const record of records) {
      this.#machine.replay(this.hard, record, { offset: this.log.length });
      this.log.push(record);
    }
    if (wakeAt !== undefined) this.wakeAt = wakeAt;
    for (const [requestId, reply] of replies) {
      if (reply.api !== 'getDecidedTransactions') this.#replies.set(requestId, reply);
      else {
        this.decided.push(...reply.response.transactions);
        this.#awaitDecided();
      }
    }
  }
}
