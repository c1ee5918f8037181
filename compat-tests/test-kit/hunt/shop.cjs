// Programs with kafkajs. The argument selects one.
const { setTimeout: sleep } = require('node:timers/promises');
const { Kafka, logLevel, Partitioners } = require('kafkajs');

const [program] = process.argv.slice(2);
const kafka = new Kafka({
  clientId: program.startsWith('commit') ? 'billing' : 'shop',
  brokers: process.env.KAFKA_BROKERS.split(','),
  logLevel: logLevel.NOTHING,
  connectionTimeout: 30_000,
  retry: { initialRetryTime: 50, maxRetryTime: 1_000 },
});
const producer = kafka.producer({
  createPartitioner: Partitioners.DefaultPartitioner,
  idempotent: program === 'orders',
});

async function send(topic, messages) {
  for (;;)
    try {
      await producer.connect();
      return await producer.send({ topic, messages });
    } catch {
      await sleep(200);
    }
}

/** The input of the services. */
async function orders() {
  for (let number = 0; number < 20; number++) {
    await send('orders', [{ key: `order-${number}`, value: `coffee ${number}` }]);
    await sleep(50);
  }
  await producer.disconnect();
}

async function events(isOneByOne) {
  for (let number = 0; number < 15; number++) {
    const messages = [0, 1, 2].map((partition) => ({ partition, value: `event ${number} of ${partition}` }));
    for (const part of isOneByOne ? messages.map((message) => [message]) : [messages]) await send('events', part);
  }
  await producer.disconnect();
}

async function billing(awaitsWorker) {
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100, heartbeatInterval: 500 });
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  let worker = Promise.resolve();
  await consumer.run({
    autoCommitThreshold: 1,
    eachMessage: async ({ message: { key, value } }) => {
      worker = worker.then(() => sleep(30)).then(() => send('bills', [{ key, value: `bill for ${value}` }]));
      if (awaitsWorker) await worker;
    },
  });
}

void {
  orders,
  'all-partitions': () => events(false),
  'one-partition': () => events(true),
  'commit-early': () => billing(false),
  'commit-late': () => billing(true),
}[program]();
