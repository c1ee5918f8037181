import type { Moment, DeepReadonly, RequestId } from '../coordinator/index.ts';
import type { Transaction, TransactionRecord, Transactions } from './transaction.ts';
import type { TransactionApi, TransactionApis, TransactionReply, TransactionsConfig } from './transaction-requests.ts';

/** The in-memory (soft) state of the transaction coordinator. */
export interface TransactionsSoftState {
  /** The previous epoch by transactional id, to recognize a retry of the request that increased the epoch. */
  readonly lastEpochs: Map<string, number>;
  /** Transactional ids whose markers have not been passed to the marker writer yet. */
  decided: string[];
  /** The marker writer's pending request. */
  markerWriter: RequestId | undefined;
  /** Times of the next checks for timed-out transactions and for expired ids, on the monotonic clock. */
  nextTimeoutCheckMs: number;
  nextExpiryCheckMs: number;
}

/** The context of one handled input: state, clocks, and the resulting records and responses. */
export class Step {
  readonly config: TransactionsConfig;
  readonly hard: DeepReadonly<Transactions>;
  readonly soft: TransactionsSoftState;
  /** Wall clock, for timestamps. */
  readonly now: number;
  /** Monotonic clock, for deadlines. */
  readonly elapsed: number;
  readonly records: TransactionRecord[] = [];
  readonly replies: (readonly [RequestId, TransactionReply])[] = [];

  constructor(from: Pick<Step, 'config' | 'hard' | 'soft'> & { readonly moment: Moment }) {
    this.config = from.config;
    this.hard = from.hard;
    this.soft = from.soft;
    this.now = from.moment.now;
    this.elapsed = from.moment.elapsed;
  }

  answer<A extends TransactionApi>(requestId: RequestId, api: A, response: TransactionApis[A]['response']): void {
    this.replies.push([requestId, { api, response } as TransactionReply]);
  }

  find(transactionalId: string): Transaction | undefined {
    return this.hard.byId.get(transactionalId);
  }

  remove(transactionalId: string): void {
    this.records.push({ transactionalId, transaction: null });
    this.soft.lastEpochs.delete(transactionalId);
  }

  /** Writes the new state of a transactional id, with the previous producer id. */
  write(
    transactionalId: string,
    before: Transaction | undefined,
    after: Omit<Transaction, 'previousProducerId'>,
  ): void {
    const previousProducerId = before?.producerId ?? after.producerId;
    this.records.push({ transactionalId, transaction: { ...after, previousProducerId } });
  }
}
