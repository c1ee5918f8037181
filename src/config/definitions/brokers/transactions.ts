import { boolean, int, short } from '../definition.ts';

/** Transactions and the transaction coordinator. */
export const transactionsConfigs = {
  'transaction.max.timeout.ms': int({
    default: 900000,
    min: 1,
    supported: true,
    affects: 'clients',
    doc: 'Maximum transaction timeout of a producer.',
  }),
  'transactional.id.expiration.ms': int({
    default: 604800000,
    min: 1,
    supported: true,
    affects: 'clients',
    doc: 'A transactional id that is not used for this long expires.',
  }),
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': int({
    default: 10000,
    min: 1,
    supported: true,
    affects: 'clients',
    doc: 'How often the coordinator checks for transactions that timed out.',
  }),
  'transaction.remove.expired.transaction.cleanup.interval.ms': int({
    default: 3600000,
    min: 1,
    supported: true,
    affects: 'clients',
    doc: 'How often the coordinator checks for expired transactional ids.',
  }),
  'transaction.partition.verification.enable': boolean({
    default: true,
    scope: 'cluster-wide',
    supported: true,
    affects: 'clients',
    since: '3.6',
    doc: 'Check that a partition was added to the transaction before writing its records.',
  }),
  'transaction.two.phase.commit.enable': boolean({
    default: false,
    affects: 'clients',
    since: '4.1',
    doc: 'Allow an external coordinator to commit and abort transactions (two-phase commit).',
  }),
  'transaction.state.log.num.partitions': int({
    // Kafka's default. The broker of a test starts with 1: ../node-defaults.ts.
    default: 50,
    min: 1,
    supported: true,
    affects: 'broker',
    doc: 'Partitions of __transaction_state; cannot be changed later.',
  }),
  'transaction.state.log.replication.factor': short({
    // Kafka's default. A single node starts with 1: ../node-defaults.ts.
    default: 3,
    min: 1,
    supported: true,
    affects: 'clients',
    doc: 'Replicas of __transaction_state.',
  }),
  'transaction.state.log.min.isr': int({
    // Kafka's default. A single node starts with 1: ../node-defaults.ts.
    default: 2,
    min: 1,
    supported: true,
    affects: 'clients',
    doc: 'min.insync.replicas of __transaction_state.',
  }),
  'transaction.state.log.segment.bytes': int({
    default: 104857600,
    min: 1,
    supported: true,
    affects: 'broker',
    doc: 'Segment size of __transaction_state; small helps compaction and loading.',
  }),
  'transaction.state.log.load.buffer.size': int({
    default: 5242880,
    min: 1,
    affects: 'broker',
    doc: 'Bytes read at a time when transactions are loaded; a larger batch is read whole.',
  }),
  'add.partitions.to.txn.retry.backoff.ms': int({
    default: 20,
    min: 1,
    supported: true,
    affects: 'broker',
    doc: 'Initial delay before the server retries to add partitions to a transaction.',
  }),
  'add.partitions.to.txn.retry.backoff.max.ms': int({
    default: 100,
    min: 0,
    supported: true,
    affects: 'broker',
    doc: 'Timeout for adding partitions to a transaction.',
  }),
};
