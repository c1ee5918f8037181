export { undescribedTransaction } from './describing.ts';
export { MarkersByLeader } from './markers-by-leader.ts';
export { writeMarkers, type MarkerChannel, type MarkerOutcome, type TransactionMarker } from './marker-writer.ts';
export {
  errorForAll,
  NO_ERRORS,
  RemoteCoordinators,
  type PartitionErrors,
  type PartitionsOfTransaction,
} from './remote-coordinators.ts';
export { OpenTransactions, type PartitionProducer } from './open-transactions.ts';
export { endOpenTransactions } from './recovery.ts';
export { raisesEpochs, TRANSACTION_STATUSES, type Partitions, type Position, type Transaction } from './transaction.ts';
export { transactionRecordSerializer } from './transaction-record-serializer.ts';
export type {
  FoundTransaction,
  Producer,
  ProducerAnswer,
  TransactionApi,
  TransactionApis,
  TransactionReply,
  TransactionRequest,
  TransactionsConfig,
} from './transaction-requests.ts';
export { transactionsMachine } from './transactions-machine.ts';
export { GroupedRequests } from './grouped-requests.ts';
