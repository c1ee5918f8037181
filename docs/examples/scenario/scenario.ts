/** Faults and a moved clock, in the test process: `node scenario.ts`. */
import assert from 'node:assert/strict';
import { Kafka, logLevel } from 'kafkajs';
import { startBroker } from 'ottla/testing';

const broker = await startBroker();
const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING });
const producer = kafka.producer({ idempotent: true });
const send = (value: string) => producer.send({ topic: 'orders', messages: [{ value }] });
await producer.connect();

const moved = broker.addFault({ api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER', times: 2 });
await send('coffee');
await moved.wait(2);
console.log('coffee was sent again after 2 errors');

const lost = broker.addFault({ api: 'Produce', close: 'after', times: 1 });
await send('tea');
await lost.wait();
console.log('tea was sent again after its answer was lost');
await producer.disconnect();

const written = await broker.records('orders');
console.log('written:', written.map(({ value }) => value).join(', '));

const read: string[] = [];
const consumer = kafka.consumer({ groupId: 'kitchen' });
await consumer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({ eachMessage: async ({ message }) => void read.push(String(message.value)) });
await broker.waitForZeroLag('kitchen', { timeout: 20_000 });
console.log('read:', read.join(', '));

const before = await broker.waitForGroup('kitchen');
await broker.clock.advance('8 days'); // retention.ms is 7 days
const after = await broker.waitForGroup('kitchen');
assert.deepEqual(after, before);
console.log('the consumer is still a member after 8 days');
console.log('records left:', (await broker.records('orders')).length);

await broker.produce('orders', 'cake');
await broker.waitForZeroLag('kitchen', { timeout: 20_000 });
console.log('read:', read.at(-1));
await consumer.disconnect();

await broker.reset();
const admin = kafka.admin();
await admin.connect();
console.log('topics after the reset:', (await admin.listTopics()).length);
await admin.disconnect();
await broker.stop();
