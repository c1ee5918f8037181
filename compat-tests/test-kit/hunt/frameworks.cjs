/** Services of NestJS, kafkajs and @platformatic/kafka that write to PostgreSQL. The first argument selects one, and the second is `bug` or `twin`. */
const { appendFileSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { Pool } = require('pg');

const [service, variant] = process.argv.slice(2);
const hasBug = variant === 'bug';
const brokers = process.env.KAFKA_BROKERS.split(',');
const pool = new Pool({ connectionString: process.env.DATABASE_URL });
const log = (error) => console.log(error.message);
pool.on('error', log).on('connect', (client) => client.on('error', log));

const noteDelivery = (partition, offset) =>
  appendFileSync(process.env.SERVICE_LOG, `${JSON.stringify({ atMs: Date.now(), got: `${partition} ${offset}` })}\n`);

async function insist(work) {
  for (; ; await sleep(300))
    try {
      return await work();
    } catch (error) {
      log(error);
    }
}

/** Logs the error of its handler, so that the offset is committed. */
async function catching() {
  const { Controller, Module } = require('@nestjs/common');
  const { NestFactory } = require('@nestjs/core');
  const { Ctx, EventPattern, Payload, Transport } = require('@nestjs/microservices');
  class Orders {
    async store(order, context) {
      noteDelivery(context.getPartition(), context.getMessage().offset);
      if (order?.id === undefined) return;
      const insert = () =>
        pool.query('insert into results values ($1, $2) on conflict do nothing', [order.id, order.amount]);
      await (hasBug ? insert().catch(log) : insist(insert));
    }
  }
  Payload()(Orders.prototype, 'store', 0);
  Ctx()(Orders.prototype, 'store', 1);
  EventPattern('orders')(Orders.prototype, 'store', Object.getOwnPropertyDescriptor(Orders.prototype, 'store'));
  Controller()(Orders);
  class App {}
  Module({ controllers: [Orders] })(App);
  const client = { brokers, connectionTimeout: 30_000 };
  const options = { client, consumer: { groupId: 'rows' }, subscribe: { fromBeginning: true } };
  const app = await NestFactory.createMicroservice(App, { transport: Transport.KAFKA, options, logger: false });
  await app.enableShutdownHooks().listen();
}

/** Repeats a batch without its bad record, and does not roll back what the first attempt has added. */
async function resuming() {
  const { Consumer } = require('@platformatic/kafka');
  const ADD = `insert into results values ($1, $2) on conflict (name) do update set amount = results.amount + excluded.amount`;
  const DONE = 'select coalesce(max(position), -1) as done from seen where part = $1';
  async function add(partition, messages) {
    const client = await pool.connect();
    try {
      for (let batch = messages, isOpen = false; ; isOpen = hasBug) {
        if (!isOpen) await client.query('rollback; begin; lock seen');
        const [{ done }] = (await client.query(DONE, [partition])).rows;
        let bad;
        for (const message of batch.filter(({ offset }) => offset > done)) {
          const order = await Promise.try(JSON.parse, message.value ?? '').catch(log);
          if (order === undefined) bad = message;
          if (order === undefined) break;
          await client.query(ADD, [order.account, order.amount]);
        }
        if (bad === undefined) break;
        batch = batch.filter((message) => message !== bad);
      }
      await client.query(
        `insert into seen values (${partition}, ${messages.at(-1).offset}) on conflict do nothing; commit`,
      );
    } finally {
      client.release(true);
    }
  }
  const consumer = new Consumer({ groupId: 'rows', clientId: 'rows', bootstrapBrokers: brokers, maxWaitTime: 500 });
  const stream = await consumer.consume({
    topics: ['orders'],
    autocommit: false,
    mode: 'committed',
    fallbackMode: 'earliest',
  });
  for await (const first of stream) {
    const messages = [first];
    while (stream.readableLength > 0) messages.push(stream.read());
    for (const [partition, batch] of Map.groupBy(messages, (message) => message.partition)) {
      for (const { offset } of batch) noteDelivery(partition, offset);
      await insist(() => add(partition, batch));
      await batch.at(-1).commit();
    }
  }
}

/** Stores the records of a batch side by side, and resolves each offset when its write has ended. */
async function resolving() {
  const { Kafka } = require('kafkajs');
  const consumer = new Kafka({ brokers, logLevel: 0, connectionTimeout: 30_000 }).consumer({
    groupId: 'rows',
    heartbeatInterval: 500,
  });
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1));
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({
    eachBatchAutoResolve: false,
    eachBatch: async ({ batch, resolveOffset }) => {
      const writes = batch.messages.map(async ({ offset, value }) => {
        noteDelivery(batch.partition, offset);
        const order = await Promise.try(JSON.parse, value ?? '').catch(log);
        if (order)
          await pool.query('insert into results values ($1, $2) on conflict do nothing', [order.id, order.amount]);
        if (hasBug) resolveOffset(offset);
      });
      for (const { reason } of await Promise.allSettled(writes)) if (reason) throw reason;
      resolveOffset(batch.lastOffset());
    },
  });
}

void { catching, resuming, resolving }[service]();
