// Services of kafkajs. The first argument selects one, and the second is `bug` or `twin`.
const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { Kafka, logLevel, Partitioners } = require('kafkajs');

const [service, variant] = process.argv.slice(2);
const hasBug = variant === 'bug';
const kafka = new Kafka({
  clientId: 'invoices',
  brokers: process.env.KAFKA_BROKERS.split(','),
  logLevel: logLevel.NOTHING,
  connectionTimeout: 30_000,
  retry: { initialRetryTime: 50, maxRetryTime: 1_000, retries: 1_000 },
});
const consumer = kafka.consumer({ groupId: 'invoices', heartbeatInterval: 500 });
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });

async function insist(work) {
  for (;;)
    try {
      return await work();
    } catch (error) {
      console.error(`retrying: ${error.message}`);
      await sleep(500);
    }
}

const bill = ({ id, amount }) =>
  insist(() =>
    producer.connect().then(() => producer.send({ topic: 'bills', messages: [{ key: id, value: `${amount}` }] })),
  );

function parse(value) {
  try {
    return JSON.parse(value);
  } catch {
    return null;
  }
}

/** Remembers the lookup of each schema, also one that has failed. */
function caching() {
  const types = new Map();
  const load = async (id) => {
    const response = await fetch(`${process.env.SCHEMA_REGISTRY_URL}/schemas/ids/${id}`);
    return require('avsc').Type.forSchema(JSON.parse((await response.json()).schema));
  };
  const typeOf = (id) => {
    if (!types.has(id)) types.set(id, load(id));
    if (!hasBug) types.get(id).catch(() => types.delete(id));
    return types.get(id);
  };
  return {
    eachMessage: async ({ message: { value } }) => {
      if (value?.[0] !== 0) return;
      const type = await insist(() => typeOf(value.readInt32BE(1)));
      await bill(type.fromBuffer(value.subarray(5)));
    },
  };
}

/** Keeps the totals that it has loaded at its start, although another instance may have had the partition since. */
function remembering() {
  const load = () =>
    fs
      .readFileSync(process.env.STATE, 'utf8')
      .split('\n')
      .filter(Boolean)
      .map((line) => line.split(' '));
  let rows = load();
  return {
    eachMessage: async ({ message: { value, offset } }) => {
      const order = parse(value);
      if (!hasBug) rows = load();
      const [, total = 0, done = -1] = rows.find(([account]) => account === order?.account) ?? [];
      if (order === null || Number(offset) <= Number(done)) return;
      rows = [
        ...rows.filter(([account]) => account !== order.account),
        [order.account, Number(total) + order.amount, offset],
      ];
      fs.writeFileSync(`${process.env.STATE}.${process.pid}`, rows.map((row) => row.join(' ')).join('\n'));
      fs.renameSync(`${process.env.STATE}.${process.pid}`, process.env.STATE);
    },
  };
}

/** At SIGTERM, commits all that it has received, and does not wait for its worker. */
function closing() {
  let worker = Promise.resolve();
  const received = new Map();
  const commit = (...positions) => consumer.commitOffsets(positions).catch(() => {});
  process.on('SIGTERM', async () => {
    if (hasBug) await commit(...received.values());
    process.exit();
  });
  return {
    autoCommit: false,
    eachMessage: async ({ topic, partition, message: { value, offset } }) => {
      const order = parse(value);
      const position = { topic, partition, offset: String(Number(offset) + 1) };
      received.set(partition, position);
      worker = worker
        .then(() => sleep(40))
        .then(() => order && bill(order))
        .then(() => commit(position));
    },
  };
}

const handlers = { caching, remembering, closing }[service]();
void consumer.subscribe({ topic: 'orders', fromBeginning: true }).then(() => consumer.run(handlers));
