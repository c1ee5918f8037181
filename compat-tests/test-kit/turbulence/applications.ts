/** The applications of pairs.ts with kafkajs. worker.ts describes the input and the output. */
import { createInterface } from 'node:readline';
import { setImmediate as otherWork } from 'node:timers/promises';
import kafkajs, { type Kafka, type Producer } from 'kafkajs';
import { ORDERS } from './pairs.ts';

const LAST = ORDERS.length - 1;
/** Applications with a buffer write it after this many orders. */
const BULK = 4;

interface Job {
  readonly name: string;
  readonly hasMistake: boolean;
  readonly kafka: Kafka;
  readonly database: number[];
}

interface Handlers {
  readonly isDone?: () => boolean;
  /** kafkajs has no event for a revocation: each join of the group revokes all partitions. */
  readonly onJoined?: () => void;
  /** @param commit rejects if the group is rebalancing, which ends the batch */
  readonly onOrder: (order: number, commit: (offset: number) => Promise<void>) => Promise<void>;
}

const offsetsOf = ({ name }: Job, offset: number) => ({
  topics: [{ topic: `${name}-orders`, partitions: [{ partition: 0, offset: String(offset) }] }],
});

const recordOf = ({ name }: Job, topic: string, order: number) => ({
  topic: `${name}-${topic}`,
  messages: [{ value: String(order) }],
});

async function consume(job: Job, { isDone = () => job.database.includes(LAST), onJoined, onOrder }: Handlers) {
  // With the default of 5 s, each rebalance on a cluster waits that long for the idle fetches.
  const consumer = job.kafka.consumer({ groupId: job.name, maxWaitTimeInMs: 500 });
  consumer.on('consumer.group_join', () => onJoined?.());
  await consumer.connect();
  await consumer.subscribe({ topic: `${job.name}-orders`, fromBeginning: true });
  await new Promise<void>((done, failed) => {
    consumer.on('consumer.crash', ({ payload }) => (payload.restart ? undefined : failed(payload.error)));
    const running = consumer.run({
      autoCommit: false,
      eachBatchAutoResolve: false,
      async eachBatch(payload) {
        const commit = (offset: number): Promise<void> =>
          payload.commitOffsetsIfNecessary(offsetsOf(job, offset)).catch((error: unknown) => {
            // The next commit makes up for one that has failed for another reason than a rebalance.
            if (!/closed connection|coordinator is loading/i.test(String(error))) throw error;
          });
        for (const { offset } of payload.batch.messages) {
          if (isDone()) return;
          await onOrder(Number(offset), commit).finally(() => isDone() && done());
          payload.resolveOffset(offset);
          await payload.heartbeat();
        }
      },
    });
    running.catch(failed);
  }).finally(() => consumer.disconnect());
}

async function withProducer(producer: Producer, work: (producer: Producer) => Promise<void>): Promise<void> {
  await producer.connect();
  // A retry that is still running can make `disconnect` fail.
  await work(producer).finally(() => producer.disconnect().catch(() => {}));
}

/** Writes orders in bulk. The mistake: it commits orders that are only in the buffer. */
function archive(job: Job): Promise<void> {
  let buffer: number[] = [];
  return consume(job, {
    onJoined: () => (buffer = []),
    async onOrder(order, commit) {
      if (job.hasMistake) await commit(order + 1);
      buffer.push(order);
      if (order % BULK < BULK - 1) return;
      job.database.push(...buffer.splice(0));
      if (!job.hasMistake) await commit(order + 1);
    },
  });
}

/** Bills each order. The mistake: it does not look whether it has billed the order before. */
function billing(job: Job): Promise<void> {
  return consume(job, {
    async onOrder(order, commit) {
      if (job.hasMistake || !job.database.includes(order)) job.database.push(order);
      await commit(order + 1);
    },
  });
}

/** Sends a receipt for each order. The mistake: the producer is not idempotent. */
function checkout(job: Job): Promise<void> {
  return withProducer(job.kafka.producer({ idempotent: !job.hasMistake }), async (producer) => {
    for (const order of ORDERS) await producer.send(recordOf(job, 'receipts', order));
  });
}

/** Writes new orders in bulk, and commits what it has written. The mistake: its buffer outlasts a revocation. */
function report(job: Job): Promise<void> {
  let buffer: number[] = [];
  return consume(job, {
    onJoined: () => (buffer = job.hasMistake ? buffer : []),
    async onOrder(order, commit) {
      if (!job.database.includes(order)) buffer.push(order);
      if (order % BULK === BULK - 1) job.database.push(...buffer.splice(0));
      await commit(buffer[0] ?? order + 1);
    },
  });
}

/** Sends a receipt and an audit record for each order, and exits. The mistake: it waits only for the audit record. */
function exportOrders(job: Job): Promise<void> {
  return withProducer(job.kafka.producer({ idempotent: true }), async (producer) => {
    for (const order of ORDERS) {
      const sent = producer.send(recordOf(job, 'receipts', order));
      if (job.hasMistake) sent.catch(() => {});
      else await sent;
      await otherWork();
      await producer.send(recordOf(job, 'audit', order));
    }
  });
}

/** Copies each order in a transaction. The mistake: it commits the offset after the transaction. */
async function copy(job: Job): Promise<void> {
  const { name, kafka, hasMistake } = job;
  const admin = kafka.admin();
  let producer: Producer | undefined;
  let next = 0;

  /** kafkajs repeats neither `sendOffsets` nor `commit`. A new producer ends the old transaction, and the offset tells how. */
  async function copyOnce(order: number): Promise<void> {
    const isNew = producer === undefined;
    producer ??= kafka.producer({ transactionalId: name, idempotent: true, maxInFlightRequests: 1 });
    if (isNew) await producer.connect();
    const transaction = await producer.transaction();
    if (isNew && !hasMistake) {
      const [orders] = await admin.fetchOffsets({ groupId: name, topics: [`${name}-orders`] });
      next = Math.max(Number(orders?.partitions[0]?.offset), 0);
    }
    if (!hasMistake && order < next) return transaction.abort();
    await transaction.send(recordOf(job, 'receipts', order));
    if (!hasMistake) await transaction.sendOffsets({ consumerGroupId: name, ...offsetsOf(job, order + 1) });
    await transaction.commit();
    next = order + 1;
  }

  async function onOrder(order: number, commit: (offset: number) => Promise<void>): Promise<void> {
    for (let tries = 1; ; tries++) {
      try {
        await copyOnce(order);
        break;
      } catch (error) {
        await producer?.disconnect();
        producer = undefined;
        if (tries === 10) throw error;
      }
    }
    if (hasMistake) await commit(order + 1);
  }

  await admin.connect();
  await consume(job, { isDone: () => next > LAST, onOrder }).finally(async () => {
    await Promise.all([admin.disconnect(), producer?.disconnect()]);
  });
}

const APPLICATIONS = { archive, billing, checkout, report, export: exportOrders, copy };

for await (const line of createInterface({ input: process.stdin })) {
  const [name = '', application, version, servers = ''] = line.split(' ');
  const kafka = new kafkajs.Kafka({
    clientId: name,
    brokers: servers.split(','),
    logLevel: kafkajs.logLevel.NOTHING,
    // The default of 1 s is too short for a loaded machine.
    connectionTimeout: 30_000,
  });
  const job: Job = { name, kafka, hasMistake: version === 'mistake', database: [] };
  APPLICATIONS[application as keyof typeof APPLICATIONS](job).then(
    () => console.log(`${name} ended ${job.database.join()}`),
    (error: unknown) => console.log(`${name} failed ${String(error)}`),
  );
}
process.exit();
