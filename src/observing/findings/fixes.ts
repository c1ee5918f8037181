/** The fix for each finding, in the terms of the client's library. */
import type { Library } from '../traffic/clients.ts';

export type Fix = Readonly<Partial<Record<Library, string>>> & { readonly other: string };

export const FIXES = {
  partitioner: {
    java: 'Remove partitioner.class, so that the producer hashes keys with murmur2.',
    librdkafka: "Set partitioner=murmur2_random, which places keys as Java's default does.",
    kafkajs: 'Create the producer with createPartitioner: Partitioners.DefaultPartitioner, not with LegacyPartitioner.',
    'franz-go': 'Use kgo.RecordPartitioner(kgo.StickyKeyPartitioner(nil)), which is the default.',
    sarama: "Set Producer.Partitioner to one that hashes with murmur2, as Java's default does.",
    'kafka-go': 'Set Balancer: kafka.Murmur2Balancer{} in the Writer.',
    other: "Give all producers of the topic the same partitioner; Java's default hashes keys with murmur2.",
  },
  ownPartition: {
    other:
      'If the order of a key matters, let the key choose the partition: name no partition, and use no round robin.',
  },
  idempotence: {
    java: 'Set enable.idempotence=true and acks=all, and leave retries to the producer.',
    librdkafka: 'Set enable.idempotence=true, and leave retries to the producer.',
    kafkajs: 'Create the producer with idempotent: true and maxInFlightRequests: 1.',
    'franz-go': 'Remove kgo.DisableIdempotentWrite().',
    sarama: 'Set Producer.Idempotent = true, Producer.RequiredAcks = sarama.WaitForAll and Net.MaxOpenRequests = 1.',
    'kafka-go':
      'kafka-go has no idempotent producer. Let consumers drop repeated records, or use a library that has one, such as franz-go.',
    other: 'Turn on idempotence in the producer, if its library has it; most call it enable.idempotence.',
  },
  sendAgain: {
    java: 'Check the result of each send(), and send a failed record again. Leave retries at its default.',
    librdkafka: 'Check each delivery report, send a failed record again, and call flush() before the end.',
    kafkajs: 'Await each send(), and repeat it if it rejects. Send to one partition with each call.',
    sarama: 'Read Errors(), send a failed record again, and raise Producer.Retry.Max.',
    other: 'Check the result of each send, and send a failed record again.',
  },
  size: { other: 'Send smaller records or batches, or raise max.message.bytes of the topic.' },
  record: { other: 'Correct the record, or the config of the topic that refuses it.' },
  timestamp: { other: 'Correct the timestamp of the record, or the limits of the topic for timestamps.' },
  missingTopic: { other: 'Correct the name of the topic, or create it.' },
  producerConfig: { other: 'Correct the config of the producer.' },
  acl: { other: 'Give the user the missing right with `ottla acls create`, or delete the ACL that denies it.' },
  sequences: {
    kafkajs: 'Await each send() before the next one, and create a new producer after one has rejected.',
    other: 'The library has used a sequence number twice. Upgrade it, and create a new producer after a failed send.',
  },
  oneSession: {
    other:
      'Idempotence ends with the id and epoch of a producer. Leave retries to one producer, write in transactions, or let consumers drop repeated records.',
  },
  goBack: {
    other:
      'After an abort, seek the consumer back to the committed offsets, or repeat the transaction with the same input.',
  },
  commit: {
    other:
      'Commit only the offset after the last processed record. If the application seeks forward on purpose, allow this kind.',
  },
  earliest: {
    kafkajs: 'Subscribe with fromBeginning: true.',
    'franz-go': 'Use kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()).',
    sarama: 'Set Consumer.Offsets.Initial = sarama.OffsetOldest.',
    'kafka-go': 'Set StartOffset: kafka.FirstOffset in the ReaderConfig.',
    other: 'Set auto.offset.reset=earliest.',
  },
  readCommitted: {
    kafkajs: 'Create the consumer without readUncommitted: true.',
    'franz-go': 'Use kgo.FetchIsolationLevel(kgo.ReadCommitted()).',
    sarama: 'Set Consumer.IsolationLevel = sarama.ReadCommitted.',
    'kafka-go': 'Set IsolationLevel: kafka.ReadCommitted in the ReaderConfig.',
    other: 'Set isolation.level=read_committed.',
  },
  pollInterval: {
    java: 'Call poll() more often: lower max.poll.records, or raise max.poll.interval.ms.',
    kafkajs:
      'Call heartbeat() during long work in eachMessage or eachBatch, or raise sessionTimeout and rebalanceTimeout.',
    'franz-go': 'Process fewer records between polls (PollRecords), or raise kgo.RebalanceTimeout.',
    sarama: 'Return from ConsumeClaim when the session ends, or raise Consumer.Group.Rebalance.Timeout.',
    other: 'Poll more often, or raise max.poll.interval.ms.',
  },
  leave: {
    java: 'Call consumer.close() before the process ends, also after SIGTERM.',
    kafkajs: 'Await consumer.disconnect() before the process ends, also after SIGTERM.',
    other: 'Close the consumer before the process ends, also after SIGTERM.',
  },
  endTransaction: {
    java: 'Call commitTransaction() or abortTransaction() on every path, within transaction.timeout.ms.',
    kafkajs: 'Await transaction.commit() or transaction.abort() on every path, within transactionTimeout.',
    'franz-go': 'Call EndTransaction on every path, within kgo.TransactionTimeout.',
    sarama: 'Call CommitTxn or AbortTxn on every path, within Producer.Transaction.Timeout.',
    other: 'Commit or abort the transaction on every path, within transaction.timeout.ms.',
  },
  acks: {
    kafkajs: 'Send with acks: -1, which is the default.',
    'franz-go': 'Use kgo.RequiredAcks(kgo.AllISRAcks()).',
    sarama: 'Set Producer.RequiredAcks = sarama.WaitForAll.',
    'kafka-go': 'Set RequiredAcks: kafka.RequireAll in the Writer.',
    other: 'Set acks=all.',
  },
  topicName: {
    kafkajs: 'Correct the name, or create the topic. With allowAutoTopicCreation: false, a wrong name is an error.',
    other:
      'Correct the name, or create the topic. With auto.create.topics.enable=false in the broker, a wrong name is an error.',
  },
  createTopic: {
    other:
      'Create the topic before the client starts, in production and in the test. With strict, the test fails as it would there.',
  },
  oneProducer: {
    kafkajs: 'Connect one producer at the start, and use it for all records.',
    other: 'Create one producer at the start, and use it for all records.',
  },
  serializer: {
    java: "Set key.serializer or value.serializer to the registry's serializer, such as KafkaAvroSerializer, with the topic's schema.",
    kafkajs: "Encode it with registry.encode() and the id of the topic's schema.",
    other: "Write it with the registry's serializer and the topic's schema.",
  },
  newerClient: {
    librdkafka: 'Set api.version.request=true, remove broker.version.fallback, and use librdkafka 1.8.2 or newer.',
    sarama: 'Set Config.Version to sarama.V2_1_0_0 or newer.',
    other: 'Upgrade the client, and remove a setting that fixes the version of the broker.',
  },
} as const satisfies Record<string, Fix>;
