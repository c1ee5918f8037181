/** The stored (hard) state of transactions, and the only code that changes it: the replay of records. */

/** Kafka's TransactionState. The index of a status is its number in the log. */
export const TRANSACTION_STATUSES = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
] as const;

export type TransactionStatus = (typeof TRANSACTION_STATUSES)[number];

/** Partitions by topic. Topics without partitions are left out. */
export type Partitions = ReadonlyMap<string, ReadonlySet<number>>;

/** The state of a transactional id. Each record replaces it completely. */
export interface Transaction {
  readonly producerId: number;
  /** The producer id before this record, or -1. */
  readonly previousProducerId: number;
  /** The producer id after completion if the epochs are exhausted, otherwise -1. */
  readonly nextProducerId: number;
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  readonly status: TransactionStatus;
  /** Partitions of the transaction, which need a marker. */
  readonly partitions: Partitions;
  /** Wall-clock ms; -1 before the first transaction. */
  readonly startMs: number;
  readonly lastUpdateMs: number;
  /** 2 if each transaction increases the producer's epoch (KIP-890), otherwise 0. */
  readonly clientTransactionVersion: number;
}

/**
 * Where a transaction begins in a partition, or the log end offset if it has no batch there. The topic id and the leader epoch tell
 * records apart that got the same offset after a deletion of the topic or a power loss.
 */
export interface Position {
  readonly topicId: string;
  readonly leaderEpoch: number;
  readonly offset: number;
}

/** A null transaction removes the transactional id. */
export interface TransactionRecord {
  readonly transactionalId: string;
  readonly transaction: Transaction | null;
  /** For a record from the log: the position at the time of its write, if it has one. */
  readonly positionIn?: (topic: string, partition: number) => Position | undefined;
}

export interface Transactions {
  readonly byId: Map<string, Transaction>;
  /** Ids of ongoing transactions, which can time out. */
  readonly ongoing: Set<string>;
}

export function noTransactions(): Transactions {
  return { byId: new Map(), ongoing: new Set() };
}

export function replayTransactionRecord(hard: Transactions, { transactionalId, transaction }: TransactionRecord): void {
  if (transaction === null) hard.byId.delete(transactionalId);
  else hard.byId.set(transactionalId, transaction);
  if (transaction?.status === 'Ongoing') hard.ongoing.add(transactionalId);
  else hard.ongoing.delete(transactionalId);
}

/** Whether the markers are being written. Until completion, requests get CONCURRENT_TRANSACTIONS as in Apache Kafka. */
export const isDecided = (status: TransactionStatus): status is 'PrepareCommit' | 'PrepareAbort' =>
  status === 'PrepareCommit' || status === 'PrepareAbort';

export const NO_PRODUCER_ID = -1;
export const NO_PRODUCER_EPOCH = -1;
export const NO_PARTITIONS: Partitions = new Map();

const MAX_PRODUCER_EPOCH = 2 ** 15 - 1;

/** The highest epoch is reserved for fencing; producers never get it. */
export const LAST_USABLE_EPOCH = MAX_PRODUCER_EPOCH - 1;

export const isEpochExhausted = (producerEpoch: number): boolean => producerEpoch >= LAST_USABLE_EPOCH;

/** The epoch that fences the producer; at most the highest epoch. */
export const fencingEpoch = (producerEpoch: number): number => Math.min(producerEpoch + 1, MAX_PRODUCER_EPOCH);

/** Whether each transaction increases the producer's epoch (transactions v2). */
export const raisesEpochs = (clientTransactionVersion: number): boolean => clientTransactionVersion >= 2;
