import { NodeUnavailableError, type Peers } from '../adapters/network/index.ts';
import { ErrorCode, WireError } from '../wire/index.ts';
import { AddPartitionsToTxn, type AddPartitionsToTxnResponse } from '../wire/messages/index.ts';
import { GroupedRequests } from './grouped-requests.ts';
import type { Partitions } from './transaction.ts';
import type { Producer } from './transaction-requests.ts';

/** Error codes by topic and partition. Partitions without error are left out. */
export type PartitionErrors = ReadonlyMap<string, ReadonlyMap<number, number>>;

/** Partitions that must be added to a transaction, or be part of it already. */
export interface PartitionsOfTransaction extends Producer {
  readonly partitions: Partitions;
  readonly verifyOnly: boolean;
}

/**
 * Adds or verifies partitions with coordinators on other brokers: AddPartitionsToTxn 4 and 5 (Kafka's AddPartitionsToTxnManager).
 */
export class RemoteCoordinators {
  readonly #requests: GroupedRequests<PartitionsOfTransaction, PartitionErrors>;

  constructor(options: {
    readonly peers: Pick<Peers, 'to'>;
    /** `request.timeout.ms` */
    readonly requestTimeoutMs: () => number;
  }) {
    this.#requests = new GroupedRequests({
      peers: options.peers,
      keyOf: ({ transactionalId }) => transactionalId,
      async send(client, items) {
        const request = { transactions: items.map(requested) };
        const response = await client.send(AddPartitionsToTxn, request, { timeoutMs: options.requestTimeoutMs() });
        return items.map((item) => errorsOf(item, response));
      },
    });
  }

  /** Resolves to the errors of the coordinator on a broker; NETWORK_EXCEPTION if it does not answer. */
  async addOrVerify(brokerId: number, item: PartitionsOfTransaction): Promise<PartitionErrors> {
    try {
      const errors = await this.#requests.send(brokerId, item);
      return errors ?? errorForAll(item.partitions, ErrorCode.COORDINATOR_NOT_AVAILABLE);
    } catch (error) {
      // Brokers before 3.6 do not support these versions. As in Apache Kafka, the records are then written without verification.
      if (error instanceof WireError) return NO_ERRORS;
      if (!(error instanceof NodeUnavailableError)) throw error;
      return error.reason === 'no common version'
        ? NO_ERRORS
        : errorForAll(item.partitions, ErrorCode.NETWORK_EXCEPTION);
    }
  }
}

export const NO_ERRORS: PartitionErrors = new Map();

export function errorForAll(partitions: Partitions, errorCode: number): PartitionErrors {
  return new Map([...partitions].map(([topic, ids]) => [topic, new Map([...ids].map((id) => [id, errorCode]))]));
}

const requested = ({ partitions, ...transaction }: PartitionsOfTransaction) => ({
  ...transaction,
  topics: [...partitions].map(([name, ids]) => ({ name, partitions: [...ids] })),
});

function errorsOf(
  { transactionalId, partitions }: PartitionsOfTransaction,
  { errorCode, resultsByTransaction }: AddPartitionsToTxnResponse,
): PartitionErrors {
  // The client must not get an authorization error that concerns this broker.
  if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return errorForAll(partitions, ErrorCode.INVALID_TXN_STATE);
  if (errorCode !== ErrorCode.NONE) return errorForAll(partitions, errorCode);
  const errors = new Map<string, Map<number, number>>();
  const results = resultsByTransaction.find((result) => result.transactionalId === transactionalId)?.topicResults ?? [];
  for (const { name, resultsByPartition } of results)
    for (const { partitionIndex, partitionErrorCode } of resultsByPartition)
      if (partitionErrorCode !== ErrorCode.NONE)
        errors.set(name, (errors.get(name) ?? new Map<number, number>()).set(partitionIndex, partitionErrorCode));
  return errors;
}
