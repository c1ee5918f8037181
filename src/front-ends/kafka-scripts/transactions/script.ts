/** kafka-transactions (Kafka's TransactionsCommand). */
import { abortInPartition, hangingTransactions, type ProducerInPartition } from '../../../admin/index.ts';
import {
  allSucceeded,
  describeProducers,
  describeTopics,
  describeTransaction,
  fenceProducer,
  listTransactions,
  missingCoordinators,
  partitionName,
  type Client,
  type TopicPartition,
} from '../../../client/index.ts';
import { BROKER_FLAGS, connect } from '../connecting.ts';
import { fail, misuse } from '../failures.ts';
import { inPartitionOrder } from '../java/order.ts';
import { tabTable } from '../java/table.ts';
import type { Options } from '../options/options.ts';
import { scriptWithCommands, type Command } from '../script.ts';

const MINUTE_MS = 60_000;
const PARTITION_FLAGS = { 'topic <name>': 'required', 'partition <number>': 'required' };

const partitionIn = (options: Options): TopicPartition => ({
  topic: options.required('topic'),
  partition: options.integer('partition') ?? options.missing('partition'),
});

const list: Command = {
  purpose: 'Prints the transactional ids with their states.',
  flags: {
    'duration-filter <ms>': 'only transactions that have run for longer',
    'transactional-id-pattern <pattern>': 'only the ids that match this regular expression',
  },
  async run(options, session) {
    const durationFilter = options.integer('duration-filter', 64) ?? -1;
    const transactionalIdPattern = options.value('transactional-id-pattern') || null;
    const client = await connect(options, session);
    const listed = await listTransactions(client, { durationFilter, transactionalIdPattern });
    const gap = await missingCoordinators(client, 'transaction');
    if (gap !== undefined) session.warn(`WARN: ${gap.message}`);
    session.printAll(
      tabTable(
        listed.sort((one, other) => one.coordinatorId - other.coordinatorId),
        {
          TransactionalId: (each) => each.transactionalId,
          Coordinator: (each) => each.coordinatorId,
          ProducerId: (each) => each.producerId,
          TransactionState: (each) => each.transactionState,
        },
      ),
    );
  },
};

const describe: Command = {
  purpose: 'Prints the state of a transactional id.',
  flags: { 'transactional-id <id>': 'required' },
  async run(options, session) {
    const id = options.required('transactional-id');
    session.printAll(
      tabTable([await describeTransaction(await connect(options, session), id)], {
        CoordinatorId: (each) => each.coordinatorId,
        TransactionalId: () => id,
        ProducerId: (each) => each.producerId,
        ProducerEpoch: (each) => each.producerEpoch,
        TransactionState: (each) => each.state,
        TransactionTimeoutMs: (each) => each.timeoutMs,
        CurrentTransactionStartTimeMs: ({ startTimeMs }) => (startTimeMs < 0 ? 'None' : startTimeMs),
        TransactionDurationMs: ({ startTimeMs }) => (startTimeMs < 0 ? 'None' : session.clock.now() - startTimeMs),
        TopicPartitions: (each) => inPartitionOrder(each.partitions).map(partitionName).join(),
      }),
    );
  },
};

const producersOf = async (client: Client, partition: TopicPartition, nodeId?: number) =>
  allSucceeded(await describeProducers(client, [partition], nodeId)).flatMap(({ producers }) => producers);

const producers: Command = {
  purpose: 'Prints the producers that a partition knows.',
  flags: { ...PARTITION_FLAGS, 'broker-id <id>': 'asks this replica instead of the leader' },
  async run(options, session) {
    const partition = partitionIn(options);
    session.printAll(
      tabTable(await producersOf(await connect(options, session), partition, options.integer('broker-id')), {
        ProducerId: (each) => each.producerId,
        ProducerEpoch: (each) => each.producerEpoch,
        LatestCoordinatorEpoch: (each) => each.coordinatorEpoch,
        LastSequence: (each) => each.lastSequence,
        LastTimestamp: (each) => each.lastTimestamp,
        CurrentTransactionStartOffset: ({ currentTxnStartOffset: offset }) => (offset < 0 ? 'None' : offset),
      }),
    );
  },
};

const abort: Command = {
  purpose: 'Aborts a hanging transaction in one partition.',
  flags: {
    ...PARTITION_FLAGS,
    'start-offset <offset>': 'the first offset of the transaction',
    'producer-id <id>': 'with the two epochs, instead of --start-offset',
    'producer-epoch <epoch>': 'with --producer-id',
    'coordinator-epoch <epoch>': 'with --producer-id',
  },
  async run(options, session) {
    const partition = partitionIn(options);
    const client = await connect(options, session);
    await abortInPartition(client, { ...partition, ...(await producerIn(options, client, partition)) });
  },
};

async function producerIn(
  options: Options,
  client: Client,
  partition: TopicPartition,
): Promise<Omit<ProducerInPartition, keyof TopicPartition>> {
  const offset = options.integer('start-offset', 64);
  if (offset === undefined)
    return {
      producerId: options.integer('producer-id', 64) ?? misuse('abort needs --start-offset or --producer-id'),
      producerEpoch: options.integer('producer-epoch', 16) ?? options.missing('producer-epoch'),
      coordinatorEpoch: options.integer('coordinator-epoch') ?? options.missing('coordinator-epoch'),
    };
  return (
    (await producersOf(client, partition)).find((each) => offset >= 0 && each.currentTxnStartOffset === offset) ??
    fail(`Could not find any open transactions starting at offset ${offset} on partition ${partitionName(partition)}`)
  );
}

const findHanging: Command = {
  purpose: 'Prints the open transactions in partitions that no coordinator will end.',
  flags: {
    'broker-id <id>': 'searches the replicas of this broker',
    'topic <name>': 'searches this topic',
    'partition <number>': 'with --topic',
    'max-transaction-timeout <minutes>': 'ignores transactions with newer records; by default 15',
  },
  async run(options, session) {
    if (!options.has('broker-id', 'topic')) misuse('find-hanging needs --topic or --broker-id');
    options.needs('partition', 'topic');
    const nodeId = options.integer('broker-id');
    const idleMs = (options.integer('max-transaction-timeout') ?? 15) * MINUTE_MS;
    const topic = options.value('topic');
    const client = await connect(options, session);
    const partitions = options.has('partition')
      ? [partitionIn(options)]
      : allSucceeded(await describeTopics(client, topic === undefined ? undefined : [topic]))
          .flatMap((each) => each.partitions)
          .filter(({ replicas }) => nodeId === undefined || replicas.includes(nodeId));
    const hanging = await hangingTransactions(client, partitions, idleMs, nodeId);
    session.printAll(
      tabTable(
        hanging.sort((one, other) => one.producerId - other.producerId),
        {
          Topic: (each) => each.topic,
          Partition: (each) => each.partition,
          ProducerId: (each) => each.producerId,
          ProducerEpoch: (each) => each.producerEpoch,
          CoordinatorEpoch: (each) => each.coordinatorEpoch,
          StartOffset: (each) => each.currentTxnStartOffset,
          LastTimestamp: (each) => each.lastTimestamp,
          'Duration(min)': (each) => Math.trunc((session.clock.now() - each.lastTimestamp) / MINUTE_MS),
        },
      ),
    );
  },
};

const forceTerminate: Command = {
  purpose: 'Aborts the open transaction of a transactional id, and fences its producer.',
  flags: { 'transactionalId <id>': 'required' },
  async run(options, session) {
    const transactionalId = options.required('transactionalId');
    const client = await connect(options, session);
    await fenceProducer(client, { transactionalId, timeoutMs: client.requestTimeoutMs });
  },
};

export const kafkaTransactions = scriptWithCommands(
  {
    purpose: 'Shows transactions and producers, and finds and aborts hanging transactions.',
    flags: { ...BROKER_FLAGS, version: 'prints the matching release of Apache Kafka' },
    aliases: { v: 'version' },
  },
  {
    list,
    describe,
    'describe-producers': producers,
    abort,
    'find-hanging': findHanging,
    forceTerminateTransaction: forceTerminate,
  },
);
