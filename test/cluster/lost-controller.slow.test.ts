/** A controller whose folder is lost or comes from an older backup, with brokers on other machines. */
import { describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, RecordingLogger, SeededRandom, systemClock, systemRandom } from '../../src/base/index.ts';
import type { Controller } from '../../src/broker/index.ts';
import { metadataEndOffset } from '../../src/metadata/index.ts';
import { executeRebuild, planRebuild } from '../../src/metadata/rebuild/index.ts';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { InitProducerId } from '../../src/wire/messages/index.ts';
import { startBrokerIn, type RunningBroker } from '../support/broker-in.ts';
import { batchOf, client, createTopic, fetchFrom, produceTo } from '../support/broker.ts';
import { controller, member } from '../support/quorum.ts';
import { until } from '../support/until.ts';

const LOG = '/data/__cluster_metadata-0';
const environment = { clock: systemClock, random: systemRandom };
const folderOn = (fs: MemoryFileSystem) => ({ fs, path: '/data' });
const plan = (target: MemoryFileSystem, sources: readonly MemoryFileSystem[], without: readonly number[] = []) =>
  planRebuild({ target: folderOn(target), nodeId: 100, sources: sources.map(folderOn), without });
const restart = ({ port }: Controller, fs: MemoryFileSystem, configs = {}): Promise<Controller> =>
  controller({ listeners: `CONTROLLER://127.0.0.1:${port}`, ...configs }, { fs });
const ordersOf = ({ broker }: RunningBroker) => broker.image().topics.byName('orders')?.partitions[0];

async function producerId({ broker }: RunningBroker): Promise<number> {
  for (;;) {
    const response = await broker.request(InitProducerId, { transactionalId: null, transactionTimeoutMs: 1 });
    if (response.errorCode === 0) return response.producerId;
  }
}

/** A broker with one record, and folders of its controller from before the topic was created. */
async function cluster() {
  const [controllerFs, brokerFs, logger] = [new MemoryFileSystem(), new MemoryFileSystem(), new RecordingLogger()];
  const first = await controller({}, { fs: controllerFs });
  const one = await member(1, first, { fs: brokerFs, logger });
  await first.close();
  const cold = controllerFs.copy();
  const active = await restart(first, controllerFs);
  const wire = await client(one);
  await createTopic(wire, 'earlier');
  const [hot, empty, olderBrokerFs] = [controllerFs.copy(), controllerFs.copy(), brokerFs.copy()];
  empty.removeTree(LOG);
  await createTopic(wire, 'orders');
  await until(() => ordersOf(one) !== undefined);
  expect((await produceTo(wire, 'orders', batchOf(['a']))).errorCode).toBe(0);
  const folders = { 'an empty folder': empty, 'a backup from a stop': cold, 'a backup from a run': hot };
  return { active, controllerFs, one, wire, brokerFs, olderBrokerFs, logger, folders };
}

describe.each(['an empty folder', 'a backup from a stop', 'a backup from a run'] as const)(
  'a controller with %s',
  (name) => {
    test('stops at the first broker, which keeps its metadata and continues with the right folder', async () => {
      const { active, controllerFs, wire, logger, folders } = await cluster();
      await active.close();
      const wrong = await restart(active, folders[name]);
      expect((await wrong.failed).message).toMatch(/broker 1 has metadata .*`ottla controller rebuild`/);
      await until(() => logger.lines.some(({ message }) => message.includes('ottla controller rebuild')));
      await wrong.close();
      await restart(active, controllerFs);
      await createTopic(wire, 'later');
      expect((await fetchFrom(wire, 'orders', 0)).highWatermark).toBe(1);
    });

    test('is also found after its log has outgrown the copy, with snapshots and a restart', async () => {
      const { active, one, brokerFs, folders } = await cluster();
      await one.broker.close();
      await active.close();
      const end = metadataEndOffset(brokerFs, '/data');
      const alone = await controller({ 'metadata.log.max.record.bytes.between.snapshots': '1' }, { fs: folders[name] });
      await alone.brokerEnded(1);
      for (let i = 0; i <= end; i++) await alone.setClusterConfig('log.retention.ms', String(1_000 + i));
      await alone.close();
      const wrong = await controller({}, { fs: folders[name] });
      const configs = { 'initial.broker.registration.timeout.ms': '300' };
      await expect(member(1, wrong, { fs: brokerFs, configs })).rejects.toThrow('could not join');
      expect(metadataEndOffset(brokerFs, '/data')).toBe(end);
      expect(brokerFs.list('/data')).toContain('orders-0');
    });
  },
);

test('a controller with an older folder that a new broker has joined gives no producer ids to the others', async () => {
  const [fs, logger] = [new MemoryFileSystem(), new RecordingLogger()];
  const active = await controller({}, { fs });
  let { port } = active;
  const one = await member(1, active, { logger, connect: (to, events) => connectTcp({ ...to, port }, events) });
  const older = fs.copy();
  await createTopic(await client(one), 'orders');
  await until(() => ordersOf(one) !== undefined);
  const wrong = await controller({}, { fs: older });
  await member(2, wrong);
  port = wrong.port;
  await active.close();
  await until(() => logger.lines.some(({ message }) => message.includes('ottla controller rebuild')));
  const response = await one.broker.request(InitProducerId, { transactionalId: null, transactionTimeoutMs: 1 });
  expect(response.producerId).toBe(-1);
  expect(ordersOf(one)).toBeDefined();
});

describe('a rebuild', () => {
  test('lets a running broker continue, and gives out no epoch or producer id that a lost broker had', async () => {
    const { active, one, wire, brokerFs, folders } = await cluster();
    const copy = brokerFs.copy();
    const lost = await member(2, active);
    const [lostId, lostEpoch] = [await producerId(lost), active.image().position.offset];
    await lost.broker.close();
    await active.close();
    // Also a copy that has never seen the lost broker leads beyond its numbers.
    const early = plan(new MemoryFileSystem(), [copy]);
    expect(early.nextProducerId).toBeGreaterThan(lostId + 1_000);
    expect(early.snapshot.endOffset).toBeGreaterThan(lostEpoch);

    const target = folders['a backup from a stop'];
    const before = ordersOf(one);
    expect(() => plan(target, [brokerFs])).toThrow('--without 2');
    const former = executeRebuild(plan(target, [copy, brokerFs], [2]), environment);
    expect(target.list(former ?? '')).toContain('00000000000000000000.log');
    const rebuilt = await restart(active, target);
    await until(() => (ordersOf(one)?.leaderEpoch ?? 0) > (before?.leaderEpoch ?? 0));
    expect(await produceTo(wire, 'orders', batchOf(['b']))).toMatchObject({ errorCode: 0, baseOffset: 1 });
    expect(await producerId(one)).toBeGreaterThan(lostId + 1_000);
    await member(3, rebuilt);
    expect(rebuilt.image().brokers.get(3)?.epoch).toBeGreaterThan(lostEpoch);
  });

  test('finds all that a broker had applied before a power loss', async () => {
    const fs = new MemoryFileSystem({ simulateCrashes: true });
    const one = await member(1, await controller(), { fs });
    await createTopic(await client(one), 'orders');
    await until(() => ordersOf(one) !== undefined);
    for (let seed = 1; seed <= 20; seed++) {
      const { newest } = plan(new MemoryFileSystem(), [fs.afterPowerLoss(new SeededRandom(seed))]);
      expect(newest.image.topics.byName('orders')).toBeDefined();
    }
  });

  test('into a new folder survives a power loss', async () => {
    const { active, brokerFs } = await cluster();
    await active.close();
    const target = new MemoryFileSystem({ simulateCrashes: true });
    const rebuild = plan(target, [brokerFs]);
    executeRebuild(rebuild, environment);
    for (let seed = 1; seed <= 20; seed++)
      expect(metadataEndOffset(target.afterPowerLoss(new SeededRandom(seed)), '/data')).toBe(
        rebuild.snapshot.endOffset,
      );
  });

  test('from an outdated copy does not replace the newer one, and can be repeated', async () => {
    const { active, one, wire, brokerFs, olderBrokerFs } = await cluster();
    await active.close();
    const target = new MemoryFileSystem();
    executeRebuild(plan(target, [olderBrokerFs]), environment);
    const wrong = await restart(active, target);
    await wrong.failed;
    await wrong.close();
    executeRebuild(plan(target, [brokerFs]), environment);
    await restart(active, target);
    await createTopic(wire, 'later');
    expect(ordersOf(one)).toBeDefined();
  });

  test('from an outdated copy refuses the newer one also after another broker has joined, and a restart', async () => {
    const { active, one, logger, olderBrokerFs } = await cluster();
    await active.close();
    const target = new MemoryFileSystem();
    executeRebuild(plan(target, [olderBrokerFs]), environment);
    const elsewhere = await controller({}, { fs: target });
    await (await member(2, elsewhere)).broker.close();
    await elsewhere.close();
    const failures: Error[] = [];
    void (await restart(active, target)).failed.then((error) => failures.push(error));
    await until(() => logger.lines.some(({ message }) => message.includes('ottla controller rebuild')));
    expect([ordersOf(one), failures]).toEqual([expect.anything(), []]);
  });

  test('replaces the new cluster of a controller that has started on an empty disk', async () => {
    const { active, brokerFs } = await cluster();
    await active.close();
    const target = new MemoryFileSystem();
    await (await restart(active, target)).close();
    executeRebuild(plan(target, [brokerFs]), environment);
    expect((await restart(active, target)).clusterId).toBe(active.clusterId);
  });

  test('refuses wrong folders, and copies that contradict each other', async () => {
    const [{ active, controllerFs, brokerFs, folders }, other] = await Promise.all([cluster(), cluster()]);
    const [target, forked] = [new MemoryFileSystem(), new MemoryFileSystem()];
    await active.close();
    expect(() => plan(controllerFs, [brokerFs])).toThrow('needs no rebuild');
    expect(() => plan(brokerFs, [brokerFs])).toThrow('belongs to node 1');
    expect(() => plan(other.controllerFs, [brokerFs])).toThrow('belongs to another cluster');
    expect(() => plan(target, [brokerFs, other.brokerFs])).toThrow('different clusters');
    expect(() => plan(target, [new MemoryFileSystem()])).toThrow('no readable meta.properties');
    await member(2, await controller({}, { fs: folders['a backup from a stop'] }), { fs: forked });
    expect(() => plan(target, [brokerFs, forked])).toThrow('contradict each other');
    expect(plan(target, [brokerFs, forked], [2]).newest.nodeId).toBe(1);
  });

  test('prefers an intact copy to one with a changed byte', async () => {
    const { active, brokerFs } = await cluster();
    await active.close();
    const path = `${LOG}/00000000000000000000.log`;
    const damaged = brokerFs.copy();
    const { snapshot } = plan(new MemoryFileSystem(), [brokerFs]);
    for (let at = 0; at < brokerFs.readFile(path).length; at += 3) {
      const bytes = Buffer.from(brokerFs.readFile(path));
      bytes.writeUInt8(bytes.readUInt8(at) ^ 0x40, at);
      damaged.replaceFile(path, bytes);
      try {
        expect(plan(new MemoryFileSystem(), [damaged, brokerFs]).snapshot).toEqual(snapshot);
      } catch (error) {
        // No crc covers the epoch of a batch.
        expect(String(error)).toContain('contradict each other');
      }
    }
  });
});

test('a single node with partitions does not start without its metadata log', async () => {
  const fs = new MemoryFileSystem();
  const single = await startBrokerIn({ fs, clock: systemClock });
  const wire = await client(single);
  await createTopic(wire, 'orders');
  await produceTo(wire, 'orders', batchOf(['a']));
  await single.broker.close();
  fs.rename(LOG, '/saved');
  await expect(startBrokerIn({ fs, clock: systemClock })).rejects.toThrow(
    '/data has partitions, but their metadata log',
  );
  fs.rename('/saved', LOG);
  const again = await startBrokerIn({ fs, clock: systemClock });
  expect((await fetchFrom(await client(again), 'orders', 0)).highWatermark).toBe(1);
  await again.broker.close();
});
