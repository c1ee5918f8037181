// Runs under `bun test`, in a folder beside a copy of dist/.
import { expect, test } from 'bun:test';
import { Kafka, logLevel } from 'kafkajs';
import { matchers, startBroker, startCluster } from '../dist/testing/index.js';

expect.extend(matchers);

const PATIENT = 60_000;
const ORDER = { type: 'record', name: 'Order', fields: [{ name: 'drink', type: 'string' }] };

async function billsAnOrder(broker, options = {}) {
  const kafka = new Kafka({ brokers: broker.addresses, logLevel: logLevel.NOTHING, ...options });
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: 'billing' });
  await producer.connect();
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: ({ message }) => producer.send({ topic: 'bills', messages: [message] }) });
  await broker.waitForGroup('billing', { timeout: PATIENT });
  await broker.produce('orders', 'tea');
  await expect(broker).toHaveRecord('bills', 'tea', { timeout: PATIENT });
  await expect(broker).toHaveZeroLag('billing', { timeout: PATIENT });
  await expect(broker).not.toHaveRecord('bills', 'coffee');
  await Promise.all([consumer.disconnect(), producer.disconnect()]);
}

test(
  'a broker serves a client, forgets old records, and is reset',
  async () => {
    const broker = await startBroker({ topics: ['orders', 'bills'] });
    await billsAnOrder(broker);
    await broker.clock.advance('8 days');
    expect(await broker.records('bills')).toEqual([]);
    await broker.reset();
    await billsAnOrder(broker);
    await broker.stop();
  },
  PATIENT,
);

test(
  'a cluster outlives a broker',
  async () => {
    const cluster = await startCluster({ topics: ['orders', 'bills'] });
    await (await cluster.leader('orders')).kill();
    await billsAnOrder(cluster);
    await cluster.stop();
  },
  PATIENT,
);

test(
  'a client signs in over TLS',
  async () => {
    const broker = await startBroker({ topics: ['orders', 'bills'], security: true });
    const { ca, username, password } = broker.security;
    await billsAnOrder(broker, { ssl: { ca }, sasl: { mechanism: 'scram-sha-512', username, password } });
    await broker.stop();
  },
  PATIENT,
);

test(
  'the registry encodes records, and refuses an incompatible schema',
  async () => {
    const broker = await startBroker({ schemas: { 'orders-value': { schema: ORDER } } });
    await broker.produce('orders', { value: { drink: 'tea' }, schema: true });
    await expect(broker).toHaveRecord('orders', { value: { drink: 'tea' } }, { timeout: PATIENT });
    const response = await fetch(`${broker.schemaRegistryUrl}/subjects/orders-value/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema: '"int"' }),
    });
    expect(response.status).toBe(409);
    await broker.stop();
  },
  PATIENT,
);

test(
  'a wait has its whole time in a test with a longer limit',
  async () => {
    const broker = await startBroker({ topics: ['orders'] });
    const error = await broker.waitForRecords('orders', 'tea').catch((thrown) => thrown);
    expect(error.message).toMatch(/^after 10000 ms: orders has 0/);
    await broker.stop();
  },
  PATIENT,
);

test(
  'a matcher fails for a missing record',
  async () => {
    const broker = await startBroker({ records: { orders: ['tea'] } });
    const failing = async () => await expect(broker).toHaveRecord('orders', 'coffee', { timeout: 0 });
    expect((await failing().catch((thrown) => thrown)).message).toContain('orders has 0 of 1');
    await broker.stop();
  },
  PATIENT,
);
