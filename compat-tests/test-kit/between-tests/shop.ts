/** Copies `orders` to `receipts` with kafkajs until it is killed. main.ts describes the arguments. */
import kafkajs from 'kafkajs';

const [servers = '', , mode] = process.argv.slice(2);
const hasTransactions = mode === 'transactions';

const kafka = new kafkajs.Kafka({
  brokers: servers.split(','),
  logLevel: kafkajs.logLevel.ERROR,
  connectionTimeout: 20_000,
});
const producer = kafka.producer({ idempotent: true, ...(hasTransactions && { transactionalId: 'shop' }) });
const consumer = kafka.consumer({ groupId: 'shop', maxWaitTimeInMs: 100 });
await producer.connect();
await consumer.connect();
await consumer.subscribe({ topic: 'orders' });
await consumer.run({
  autoCommit: !hasTransactions,
  async eachMessage({ topic, partition, message: { value, offset } }) {
    const transaction = hasTransactions ? await producer.transaction() : undefined;
    await (transaction ?? producer).send({ topic: 'receipts', messages: [{ value }] });
    const partitions = [{ partition, offset: String(Number(offset) + 1) }];
    await transaction?.sendOffsets({ consumerGroupId: 'shop', topics: [{ topic, partitions }] });
    await transaction?.commit();
  },
});
