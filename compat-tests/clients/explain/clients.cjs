// Arguments: bootstrap servers, and one actor each, as main.ts describes them.
const { randomBytes } = require('node:crypto');
const { Kafka, logLevel } = require('kafkajs');

const [servers, ...actors] = process.argv.slice(2);

async function act([role, username, password, topic, option]) {
  const sasl = { mechanism: 'plain', username, password };
  const kafka = new Kafka({ brokers: servers.split(','), sasl, logLevel: logLevel.NOTHING, connectionTimeout: 60_000 });
  if (role === 'consume') {
    const consumer = kafka.consumer({ groupId: username, ...(option === 'session' && { sessionTimeout: 4_000 }) });
    await consumer.subscribe({ topic, fromBeginning: option !== 'latest' });
    return consumer.run({ eachMessage: async () => undefined });
  }
  const producer = kafka.producer(option === 'transaction' ? { transactionalId: username } : {});
  await producer.connect();
  const sender = option === 'transaction' ? await producer.transaction() : producer;
  await sender.send({ topic, messages: [{ value: randomBytes(option === 'large' ? 5_000 : 5) }] });
  await sender.commit?.();
}

for (const actor of actors) act(actor.split(',')).catch(console.error);
