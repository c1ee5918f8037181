// Arguments: bootstrap servers, and the name of the topic and the group. All else has its default.
const { Kafka } = require('kafkajs');

const [servers, name] = process.argv.slice(2);
const consumer = new Kafka({ brokers: servers.split(',') }).consumer({ groupId: name });

async function eachMessage({ message }) {
  if (String(message.value) === 'crash') throw new Error('crash');
  if (String(message.value) === 'hang') await new Promise(() => setInterval(() => undefined, 60_000));
}

void consumer.subscribe({ topic: name }).then(() => consumer.run({ eachMessage }));
