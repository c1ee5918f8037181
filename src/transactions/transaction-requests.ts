/** Requests to, and responses of, the transaction coordinator of one `__transaction_state` partition. */
import type { Input } from '../wire/index.ts';
import type {
  DescribeTransactionsResponse,
  ListTransactionsRequest,
  ListTransactionsResponse,
} from '../wire/messages/index.ts';
import type { Partitions, Transaction } from './transaction.ts';

/** The broker's transaction configs. */
export interface TransactionsConfig {
  /** `transaction.max.timeout.ms` */
  readonly maxTimeoutMs: number;
  /** `transaction.abort.timed.out.transaction.cleanup.interval.ms` */
  readonly abortTimedOutIntervalMs: number;
  /** `transactional.id.expiration.ms` */
  readonly idExpirationMs: number;
  /** `transaction.remove.expired.transaction.cleanup.interval.ms` */
  readonly removeExpiredIntervalMs: number;
  /** The level of the feature `transaction.version`. */
  readonly transactionVersion: number;
  /** `max.message.bytes` of `__transaction_state` */
  readonly maxRecordBytes: number;
}

/** The producer of a transaction. */
export interface Producer {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface ProducerAnswer {
  readonly errorCode: number;
  /** -1 if there is an error. */
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The request had no effect and must be repeated with a new producer id. */
  readonly needsProducerId?: true;
}

/** A transaction in PrepareCommit or PrepareAbort, whose markers must be written to these partitions. */
export interface DecidedTransaction extends Producer {
  readonly isCommit: boolean;
  readonly clientTransactionVersion: number;
  readonly partitions: Partitions;
}

export interface FoundTransaction {
  readonly transactionalId: string;
  readonly transaction: Transaction;
}

type Element<A> = A extends readonly (infer E)[] ? E : never;

/** Request and response type of each API. */
export interface TransactionApis {
  initProducerId: {
    request: {
      readonly transactionalId: string;
      readonly timeoutMs: number;
      /** Producer id and epoch that the client sends (KIP-360). */
      readonly expected: { readonly producerId: number; readonly producerEpoch: number } | undefined;
      readonly freshProducerId: number | undefined;
    };
    response: ProducerAnswer;
  };
  addPartitions: {
    request: Producer & { readonly partitions: Partitions; readonly clientTransactionVersion: number };
    response: { readonly errorCode: number };
  };
  /** Returns an error for all partitions, or the partitions that are not in the transaction. */
  verifyPartitions: {
    request: Producer & { readonly partitions: Partitions };
    response: { readonly errorCode: number; readonly missing: Partitions };
  };
  endTxn: {
    request: Producer & {
      readonly isCommit: boolean;
      readonly clientTransactionVersion: number;
      readonly freshProducerId: number | undefined;
    };
    response: ProducerAnswer;
  };
  /** The response is an entry of `DescribeTransactionsResponse.transactionStates`. */
  describeTransaction: {
    request: { readonly transactionalId: string };
    response: Element<Input<typeof DescribeTransactionsResponse>['transactionStates']>;
  };
  /** Lists the transactions of this shard. `matches` is the request's pattern. */
  listTransactions: {
    request: Omit<ListTransactionsRequest, 'transactionalIdPattern'> & {
      readonly matches: (transactionalId: string) => boolean;
    };
    response: { readonly transactionStates: Input<typeof ListTransactionsResponse>['transactionStates'] };
  };
  /** Request of the marker writer: waits for transactions that need markers. Returns each once. */
  getDecidedTransactions: {
    request: Record<string, never>;
    response: { readonly transactions: readonly DecidedTransaction[] };
  };
  /** Request of the marker writer: all markers of a transaction are written. */
  completeTransaction: {
    request: Producer & { readonly freshProducerId: number | undefined };
    response: Pick<ProducerAnswer, 'needsProducerId'>;
  };
  /** Requests of the recovery after a crash. */
  findTransactions: {
    request: { readonly producerIds: ReadonlySet<number> };
    response: { readonly found: readonly FoundTransaction[] };
  };
  removeTransactionalId: { request: { readonly transactionalId: string }; response: Record<string, never> };
}

export type TransactionApi = keyof TransactionApis;

/** A request such as `{ api: 'endTxn', request }`, already routed to the shard of its transactional id. */
export type TransactionRequest<A extends TransactionApi = TransactionApi> = {
  [K in A]: { readonly api: K; readonly request: TransactionApis[K]['request'] };
}[A];

/** A response, with the `api` of its request. */
export type TransactionReply<A extends TransactionApi = TransactionApi> = {
  [K in A]: { readonly api: K; readonly response: TransactionApis[K]['response'] };
}[A];
