import { sleep, type Clock } from '../../base/index.ts';
import {
  errorForAll,
  NO_ERRORS,
  type PartitionErrors,
  type Partitions,
  type PartitionsOfTransaction,
  type Producer,
} from '../../transactions/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { TransactionCoordinator } from './transaction-coordinator.ts';

/**
 * How the broker ensures that a partition is part of a transaction before it writes records. With transactions v1, the
 * client has added the partition and the broker verifies it with the coordinator. With v2, the broker adds the
 * partition.
 */
export type Membership = 'verify' | 'verify, abortable' | 'add';

export interface TransactionMembership {
  /** Whether a check is needed. `transaction.partition.verification.enable` affects only 'verify', not 'add'. */
  isNeeded(membership: Membership): boolean;
  /** Resolves to the error codes of the partitions to which the producer must not write. */
  check(producer: Producer, partitions: Partitions, membership: Membership): Promise<PartitionErrors>;
}

/** The transaction coordinators on other brokers. */
export interface OtherCoordinators {
  /** The broker that coordinates the transactional id; undefined if it is this broker, or if there is none. */
  brokerOf(transactionalId: string): number | undefined;
  /** Resolves to the errors of the coordinator on another broker. */
  addOrVerify(brokerId: number, partitions: PartitionsOfTransaction): Promise<PartitionErrors>;
}

export interface MembershipConfig {
  /** `transaction.partition.verification.enable` */
  readonly isVerified: boolean;
  /** `add.partitions.to.txn.retry.backoff.ms` */
  readonly retryBackoffMs: number;
  /** `add.partitions.to.txn.retry.backoff.max.ms` */
  readonly retryForMs: number;
}

/** Mirrors Kafka's AddPartitionsToTxnManager and its use in ReplicaManager. */
export function transactionMembership(services: {
  readonly transactions: TransactionCoordinator;
  readonly others: OtherCoordinators;
  readonly clock: Clock;
  readonly config: () => MembershipConfig;
}): TransactionMembership {
  const { transactions, others, clock, config } = services;

  const verify = async (producer: Producer, partitions: Partitions): Promise<PartitionErrors> => {
    const request = { ...producer, partitions };
    const elsewhere = others.brokerOf(producer.transactionalId);
    if (elsewhere !== undefined) return others.addOrVerify(elsewhere, { ...request, verifyOnly: true });
    const answer = await transactions.request('verifyPartitions', producer.transactionalId, request);
    if (typeof answer === 'number') return errorForAll(partitions, answer);
    if (answer.errorCode !== ErrorCode.NONE) return errorForAll(partitions, answer.errorCode);
    return errorForAll(answer.missing, ErrorCode.TRANSACTION_ABORTABLE);
  };

  const addOnce = async (producer: Producer, partitions: Partitions): Promise<PartitionErrors> => {
    const request = { ...producer, partitions };
    const elsewhere = others.brokerOf(producer.transactionalId);
    if (elsewhere !== undefined) return others.addOrVerify(elsewhere, { ...request, verifyOnly: false });
    const withVersion = { ...request, clientTransactionVersion: 2 };
    const answer = await transactions.request('addPartitions', producer.transactionalId, withVersion);
    const errorCode = typeof answer === 'number' ? answer : answer.errorCode;
    return errorCode === ErrorCode.NONE ? NO_ERRORS : errorForAll(partitions, errorCode);
  };

  /** Retries while the previous transaction is incomplete: EndTxn is answered before the markers are written. */
  const add = async (producer: Producer, partitions: Partitions): Promise<PartitionErrors> => {
    const { retryBackoffMs, retryForMs } = config();
    const giveUpMs = clock.elapsed() + retryForMs;
    for (;;) {
      const errors = await addOnce(producer, partitions);
      if (!isConcurrent(errors) || clock.elapsed() >= giveUpMs) return errors;
      await sleep(clock, retryBackoffMs);
    }
  };

  return {
    isNeeded: (membership) => membership === 'add' || config().isVerified,
    async check(producer, partitions, membership) {
      const errors = await (membership === 'add' ? add : verify)(producer, partitions);
      return errors.size === 0 ? errors : errorsForClient(errors, membership);
    },
  };
}

const isConcurrent = (errors: PartitionErrors): boolean =>
  [...errors.values()].some((ofTopic) => [...ofTopic.values()].includes(ErrorCode.CONCURRENT_TRANSACTIONS));

function errorsForClient(errors: PartitionErrors, membership: Membership): PartitionErrors {
  const codeOf = (errorCode: number): number => {
    // Produce and TxnOffsetCommit report a fenced producer as INVALID_PRODUCER_EPOCH.
    if (errorCode === ErrorCode.PRODUCER_FENCED) return ErrorCode.INVALID_PRODUCER_EPOCH;
    // INVALID_TXN_STATE is fatal for older clients. Newer clients support TRANSACTION_ABORTABLE: they abort and continue.
    return errorCode === ErrorCode.TRANSACTION_ABORTABLE && membership === 'verify'
      ? ErrorCode.INVALID_TXN_STATE
      : errorCode;
  };
  return new Map(
    [...errors].map(([topic, ofTopic]) => [topic, new Map([...ofTopic].map(([id, code]) => [id, codeOf(code)]))]),
  );
}
