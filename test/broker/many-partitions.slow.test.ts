import { afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { AdvancingClock, MemoryFileSystem } from '../../src/base/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { DescribeLogDirs } from '../../src/wire/messages/index.ts';
import { startBrokerIn, type RunningBroker } from '../support/broker-in.ts';
import { getPage } from '../support/metrics-page.ts';
import { batchOf, createTopic, deleteTopic, fetchFrom, produceTo } from '../support/requests.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { until } from '../support/until.ts';
import { WireClient } from '../support/wire-client.ts';

const PARTITIONS = 300;
const LAST = PARTITIONS - 1;
/** The time on the broker's clock that each log takes to open. */
const OPEN_MS = 5;
const FIRST_SEGMENT = `/data/orders-0/${'0'.repeat(20)}.log`;

const stopped = new MemoryFileSystem();
let crashed: MemoryFileSystem;
let running: (RunningBroker & { readonly wire: WireClient }) | undefined;

/** Starts a broker. Returns the partitions in the order in which their logs are opened. */
async function start(
  fs: MemoryFileSystem,
  fileLimit = 10 * PARTITIONS,
): Promise<{ readonly opened: number[]; readonly wire: WireClient; readonly port: number }> {
  const clock = new AdvancingClock();
  const opened: number[] = [];
  fs.fault = (operation, path) => {
    const [, partition] = /orders-(\d+)\/\d+\.log$/.exec(path) ?? [];
    if (operation !== 'open' || partition === undefined) return;
    opened.push(Number(partition));
    clock.advance(OPEN_MS);
  };
  const broker = await startBrokerIn(
    { fs, clock, openFileLimit: () => fileLimit },
    { 'ottla.metrics.listener': '127.0.0.1:0' },
  );
  running = { ...broker, wire: await WireClient.connect(broker.port) };
  return { opened, wire: running.wire, port: running.port };
}

async function stop(): Promise<void> {
  running?.wire.close();
  await running?.broker.close();
  running = undefined;
}

beforeAll(async () => {
  const { wire } = await start(stopped);
  await createTopic(wire, 'orders', PARTITIONS, { 'segment.ms': String(Number.MAX_SAFE_INTEGER) });
  for (let partition = 0; partition < PARTITIONS; partition++)
    await produceTo(wire, 'orders', batchOf(['first']), { partition });
  crashed = stopped.copy();
  await stop();
});

afterEach(stop);

describe('a single broker whose logs take long to open', () => {
  test('answers before all are open, opens a requested one first, and the others by itself', async () => {
    const { opened, wire } = await start(stopped.copy());
    const answer = await produceTo(wire, 'orders', batchOf(['second']), { partition: LAST });
    expect(answer).toMatchObject({ errorCode: 0, baseOffset: 1 });
    await until(() => opened.length === PARTITIONS, 'all logs are open');
    expect(opened.indexOf(LAST)).toBeLessThan(LAST);
  });

  test('lists all logs from the start on', async () => {
    const { wire } = await start(stopped.copy());
    const { results } = await wire.request(DescribeLogDirs, 4, { topics: null });
    expect(results[0]?.topics[0]?.partitions.filter(({ partitionSize }) => partitionSize > 0)).toHaveLength(PARTITIONS);
  });

  test('answers other clients while a list of all logs waits for them', async () => {
    const { opened, wire, port } = await start(stopped.copy());
    const listed = wire.request(DescribeLogDirs, 4, { topics: null });
    const other = await WireClient.connect(port);
    await produceTo(other, 'orders', batchOf(['second']), { partition: LAST });
    other.close();
    await listed;
    expect(opened.indexOf(LAST)).toBeLessThan(LAST);
  });

  test('deletes all folders of a topic that is deleted at once', async () => {
    const fs = stopped.copy();
    await deleteTopic((await start(fs)).wire, 'orders');
    expect(fs.list('/data').filter((name) => /^orders-\d+$/.test(name))).toEqual([]);
  });

  test.each(['stops', 'is killed'])('keeps all records if it %s at once', async (how) => {
    const fs = stopped.copy();
    await start(fs);
    const killed = fs.copy();
    await stop();
    const { wire } = await start(how === 'stops' ? fs : killed);
    for (const partition of [LAST, 0])
      expect(await produceTo(wire, 'orders', batchOf(['second']), { partition })).toMatchObject({ baseOffset: 1 });
  });

  test('keeps the commit of a first transaction whose marker a power loss takes', async () => {
    const fs = stopped.copy();
    const first = new TransactionalClient((await start(fs)).wire, 'billing', 'v1');
    await first.init();
    await stop();
    const producer = new TransactionalClient((await start(fs)).wire, 'billing', 'v1');
    Object.assign(producer, { producerId: first.producerId, producerEpoch: 0 });
    // Without pauses, in which the other logs would be opened.
    const begin = async (): Promise<void> => {
      while ((await producer.add('orders')) !== ErrorCode.NONE);
    };
    await begin();
    await producer.send('orders', ['paid']);
    const withoutMarker = fs.readFile(FIRST_SEGMENT);
    await producer.end(true);
    await begin();
    const afterLoss = fs.copy();
    afterLoss.replaceFile(FIRST_SEGMENT, withoutMarker);
    await stop();
    const { wire } = await start(afterLoss);
    await new TransactionalClient(wire, 'billing', 'v1').init();
    const { lastStableOffset, abortedTransactions } = await fetchFrom(wire, 'orders', 0, { isolationLevel: 1 });
    expect(lastStableOffset).toBeGreaterThan(1);
    expect(abortedTransactions).toEqual([]);
  });

  test.each(['/health', '/ready'])('answers %s when all logs are open', async (path) => {
    const { opened } = await start(stopped.copy());
    const { status } = await getPage(running?.broker.metricsPort, path);
    expect([status, opened.length]).toEqual([200, PARTITIONS]);
  });

  test('opens all logs before it answers, near the limit of open files', async () => {
    const { opened } = await start(stopped.copy(), PARTITIONS + 80);
    expect(opened).toHaveLength(PARTITIONS);
  });

  test('recovers all logs before it answers, after a crash', async () => {
    const { opened } = await start(crashed.copy());
    expect(opened).toHaveLength(PARTITIONS);
  });
});
