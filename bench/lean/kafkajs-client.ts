/** Produces or consumes with kafkajs. It has the flags and the line "ready" of bench/go/lean. */
import { once } from 'node:events';
import { parseArgs } from 'node:util';
import kafkajs from 'kafkajs';

/** kafkajs sends one request for each call, and does not join records itself. */
const RECORDS_PER_CALL = 100;

const text = { type: 'string', default: '' } as const;
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { brokers: text, topic: text, partitions: text, count: text, bytes: text },
});
const { topic } = values;
const kafka = new kafkajs.Kafka({ brokers: values.brokers.split(','), logLevel: kafkajs.logLevel.NOTHING });
let left = Number(values.count);

async function producing(): Promise<() => Promise<void>> {
  const producer = kafka.producer();
  const messages = Array.from({ length: RECORDS_PER_CALL }, () => ({ value: Buffer.alloc(Number(values.bytes), 'x') }));
  await producer.connect();
  await producer.send({ topic, messages });
  return async () => {
    for (; left > 0; left -= RECORDS_PER_CALL) await producer.send({ topic, messages });
  };
}

async function consuming(): Promise<() => Promise<void>> {
  const consumer = kafka.consumer({ groupId: topic });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  return () =>
    new Promise((done, failed) => {
      consumer
        .run({ eachBatch: async ({ batch }) => ((left -= batch.messages.length) > 0 ? undefined : done()) })
        .catch(failed);
    });
}

const work = await (positionals[0] === 'produce' ? producing() : consuming());
console.log('ready');
await once(process.stdin, 'data');
await work();
process.exit();
