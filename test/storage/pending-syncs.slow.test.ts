import { afterEach, expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom, SimulatedClock } from '../../src/base/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { batchOf, client, createTopic, deleteTopic, fetchFrom, produceTo } from '../support/broker.ts';
import { TransactionalClient } from '../support/transactional-client.ts';

const SYNCED = { 'log.flush.interval.messages': '1', 'transaction.state.log.num.partitions': '1' };

const cleanups: (() => void | Promise<void>)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

async function start(fs: MemoryFileSystem, configs: Record<string, string> = {}) {
  const clock = new SimulatedClock(undefined, setImmediate);
  const { broker, port } = await startBrokerIn({ fs, clock }, configs);
  cleanups.push(() => broker.close());
  return { clock, port, wire: await client({ port }) };
}

async function settle(): Promise<void> {
  for (let turn = 0; turn < 200; turn++) await new Promise((done) => setImmediate(done));
}

/** Delays the asynchronous syncs of these paths until the returned function is called. */
function holdSyncs(fs: MemoryFileSystem, paths: RegExp): () => void {
  let release = (): void => {};
  const released = new Promise<void>((done) => (release = done));
  fs.slowSync = (path) => (paths.test(path) ? released : undefined);
  cleanups.unshift(release);
  return release;
}

test('a transaction stays atomic after a kill before the sync of its commit and a power failure', async () => {
  const fs = new MemoryFileSystem({ simulateCrashes: true });
  const { wire } = await start(fs, SYNCED);
  const producer = new TransactionalClient(wire, 'writer');
  await producer.init();
  for (const topic of ['a', 'b']) {
    await createTopic(wire, topic);
    await producer.send(topic, ['value']);
  }
  holdSyncs(fs, /__transaction_state/);
  producer.end(true).catch(() => undefined);
  await settle();
  const killed = fs.afterKill();
  holdSyncs(killed, /\/b-0/);
  await start(killed, SYNCED);
  await settle();
  for (let seed = 0; seed < 8; seed++) {
    const last = await start(killed.afterPowerLoss(new SeededRandom(seed)), SYNCED);
    await new TransactionalClient(last.wire, 'writer').init();
    const aborted = async (topic: string) =>
      (await fetchFrom(last.wire, topic, 0, { isolationLevel: 1 })).abortedTransactions?.length;
    expect([await aborted('a'), await aborted('b')]).toEqual([0, 0]);
  }
});

test('the verification of a transaction outlasts the periodic checks of retention and producers', async () => {
  const fs = new MemoryFileSystem();
  const { wire, clock } = await start(fs, SYNCED);
  await createTopic(wire, 'a');
  const producer = new TransactionalClient(wire, 'writer');
  await producer.init();
  // By default, both checks are due after ten minutes.
  clock.advance(599_999);
  await settle();
  const release = holdSyncs(fs, /__transaction_state/);
  const sent = producer.send('a', ['value']);
  await settle();
  clock.advance(1);
  await settle();
  release();
  expect((await sent).errorCode).toBe(0);
});

test('a new topic does not get the unsynced folder of a deleted one after a power failure', async () => {
  const fs = new MemoryFileSystem({ simulateCrashes: true });
  const { wire, port } = await start(fs);
  await createTopic(wire, 'a');
  await produceTo(wire, 'a', batchOf(['deleted']));
  fs.syncDirectory('/data');
  holdSyncs(fs, /^\/data$/);
  deleteTopic(wire, 'a').catch(() => undefined);
  await settle();
  createTopic(await client({ port }), 'a').catch(() => undefined);
  await settle();
  for (let seed = 0; seed < 40; seed++) {
    const last = await start(fs.afterPowerLoss(new SeededRandom(seed)));
    expect((await fetchFrom(last.wire, 'a', 0)).highWatermark).toBe(0);
  }
});
