// Copies `orders` to `bills`. Arguments: library, its folder, bootstrap servers, group protocol. All else has its default.
const { createRequire } = require('node:module');

const [library, folder, servers, protocol] = process.argv.slice(2);
const load = createRequire(`${folder}/`);
const brokers = servers.split(',');

async function likeKafkajs(producer, consumer) {
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topics: ['orders'] });
  await consumer.run({
    eachMessage: ({ message }) => producer.send({ topic: 'bills', messages: [{ value: message.value }] }),
  });
}

const applications = {
  kafkajs() {
    const kafka = new (load('kafkajs').Kafka)({ brokers });
    return likeKafkajs(kafka.producer(), kafka.consumer({ groupId: 'billing' }));
  },
  confluent() {
    const kafka = new (load('@confluentinc/kafka-javascript').KafkaJS.Kafka)({ 'bootstrap.servers': servers });
    return likeKafkajs(kafka.producer(), kafka.consumer({ 'group.id': 'billing', 'group.protocol': protocol }));
  },
  async platformatic() {
    const { Consumer, Producer } = await import(load.resolve('@platformatic/kafka'));
    const common = { clientId: 'billing', bootstrapBrokers: brokers };
    const producer = new Producer(common);
    const consumer = new Consumer({ ...common, groupId: 'billing', groupProtocol: protocol });
    for await (const { value } of await consumer.consume({ topics: ['orders'] }))
      await producer.send({ messages: [{ topic: 'bills', value }] });
  },
};

void applications[library]();
