/** `ottla cluster damage` shows what an operator can do about a damaged partition, and its advice works. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { MemoryFileSystem, systemClock } from '../../src/base/index.ts';
import { startCluster, type TestCluster } from '../../src/test-kit/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { commandsFor } from '../support/client-command.ts';
import { COMMAND, endAll, ottla, ready } from '../support/command.ts';
import { batchOf, createTopic, produceTo } from '../support/requests.ts';
import { WireClient } from '../support/wire-client.ts';

const SEGMENT = `orders-0/${'0'.repeat(20)}.log`;
let folder: string;
let cluster: TestCluster | undefined;

beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'ottla-damage-'))));
afterEach(async () => {
  await endAll();
  await cluster?.stop();
  cluster = undefined;
  rmSync(folder, { recursive: true, force: true });
});

test('for a deleted segment, the first choice loses nothing, and one command accepts the listed losses', async () => {
  const dataDir = join(folder, 'data');
  async function start() {
    const run = ottla([
      'start',
      '-p',
      '0',
      '--data-dir',
      dataDir,
      '--no-console',
      '--no-metrics',
      '--no-schema-registry',
    ]);
    const port = await ready(run);
    const stop = () => (run.process.kill(), run.ended);
    return { port, stop, ...commandsFor(`127.0.0.1:${port}`) };
  }
  const first = await start();
  await first.json('topics create orders payments --partitions 1 --config segment.bytes=1048576');
  const wire = await WireClient.connect(first.port);
  for (const topic of ['orders', 'payments'])
    for (let count = 0; count < 3; count++) await produceTo(wire, topic, batchOf(['a'.repeat(600_000), 'b']));
  wire.close();
  await first.stop();
  const segmentOf = (topic: string): string => join(dataDir, `${topic}-0`, `${'2'.padStart(20, '0')}.log`);
  const backup = readFileSync(segmentOf('orders'));
  for (const topic of ['orders', 'payments']) rmSync(segmentOf(topic));

  const second = await start();
  const { code, out } = await second.run('cluster damage');
  expect(code).toBe(1);
  expect(out).toMatch(
    /Found missing: some or all of the offsets 2 to 3[^]*1\. .*only those files[^]*2\. .*resend[^]*3\. Accept[^]*4\. .*whole data folder/,
  );
  await second.stop();
  writeFileSync(segmentOf('orders'), backup);

  const { run, json } = await start();
  expect((await run('consume orders')).out.match(/b$/gm)).toHaveLength(3);
  expect(await json('cluster accept-loss')).toMatchObject({
    executed: false,
    losses: [{ topic: 'orders' }, { topic: 'payments' }],
  });
  expect(await run('cluster accept-loss order --execute')).toMatchObject({
    code: 1,
    err: expect.stringContaining('topic order'),
  });
  expect((await run('cluster accept-loss orders --execute')).out).toContain('Accepted 1 loss');
  expect(await run('cluster health')).toMatchObject({ code: 1, out: expect.stringContaining('payments-0: run') });
  expect((await run('cluster accept-loss --execute')).code).toBe(0);
  expect([(await run('cluster health')).code, (await run('cluster damage')).code]).toEqual([0, 0]);
}, 60_000);

test('a loss on another machine is not accepted, and its broker and offsets are named', async () => {
  const fs = new MemoryFileSystem();
  const first = await startBrokerIn({ fs, clock: systemClock }, {});
  const wire = await WireClient.connect(first.port);
  await createTopic(wire, 'orders');
  await produceTo(wire, 'orders', batchOf(['a']));
  wire.close();
  await first.broker.close();
  fs.remove(`/data/${SEGMENT}`);

  const { broker, port } = await startBrokerIn({ fs, clock: systemClock }, {});
  const { run } = commandsFor(`127.0.0.1:${port}`);
  const [accepted, damage] = [await run('cluster accept-loss --execute'), await run('cluster damage')];
  await broker.close();
  expect(accepted).toMatchObject({ code: 1, out: expect.stringContaining('on the machine of broker 1') });
  expect(damage).toMatchObject({ code: 1, out: expect.stringContaining('1. The log is empty. If its disk') });
  expect(damage.out).toContain('Found missing: the offsets 0 to at least 0.');
  expect(damage.out).toContain('If a power cut caused the loss, no backup has these records');
});

test('a disk that is missing at the start gets the choice that loses nothing', async () => {
  const [fs, configs] = [new MemoryFileSystem(), { 'log.dirs': '/a,/b' }];
  const first = await startBrokerIn({ fs, clock: systemClock }, configs);
  const wire = await WireClient.connect(first.port);
  await createTopic(wire, 'orders', 2);
  for (const partition of [0, 1]) await produceTo(wire, 'orders', batchOf(['a']), { partition });
  wire.close();
  await first.broker.close();
  fs.rename('/b', '/away');
  fs.replaceFile('/b', '');

  const { broker, port } = await startBrokerIn({ fs, clock: systemClock }, configs);
  const { code, out } = await commandsFor(`127.0.0.1:${port}`).run('cluster damage');
  await broker.close();
  expect(code).toBe(1);
  expect(out).toContain('1. If a disk of broker 1 is full, not mounted or failing');
  expect(out).not.toContain('unclean');
});

test('a damaged leader beside a complete replica loses nothing in a repair, and is not drained before', async () => {
  const dataDir = join(folder, 'data');
  const start = async () => {
    cluster = await startCluster({ brokers: 3, dataDir });
    const commands = commandsFor(cluster.bootstrapServers);
    await commands.run('cluster health --wait');
    return commands;
  };
  const { json } = await start();
  await json('topics create orders --partitions 1 --replication-factor 2');
  await json('topics move orders -p 0 --to 1,2 --execute');
  for (const value of ['first', 'second', 'third']) await cluster?.produce('orders', { value });
  await cluster?.stop();
  const path = join(dataDir, 'broker1', SEGMENT);
  writeFileSync(path, readFileSync(path, 'latin1').replace('second', 'secand'), 'latin1');

  let { run } = await start();
  await run('topics move orders -p 0 --to 1,2 --execute');
  expect((await run('consume orders --timeout 2s')).code).toBe(1);
  expect((await run('cluster damage')).out).toContain('Loses nothing: it copies the records from broker 2');
  expect(await run('cluster drain 2')).toMatchObject({ code: 1, err: expect.stringContaining('orders-0 is damaged') });
  await cluster?.stop();
  expect(spawnSync(process.execPath, [COMMAND, 'log', 'repair', join(dataDir, 'broker1')]).status).toBe(0);

  ({ run } = await start());
  expect(await run('cluster health --wait')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/Broker 1 has 1 stray folder with \d+ B/),
  });
  expect((await run('cluster damage')).code).toBe(0);
  expect((await cluster?.records('orders'))?.map(({ value }) => value)).toEqual(['first', 'second', 'third']);
});

test('health and damage name one command, which elects the longest running log although it is withheld', async () => {
  const dataDir = join(folder, 'data');
  const started = (cluster = await startCluster({ brokers: 3, dataDir }));
  const { run, json } = commandsFor(started.bootstrapServers);
  await json('topics create orders --partitions 1 --replication-factor 3 --config min.insync.replicas=1');
  await json('topics move orders -p 0 --to 1,2,3 --execute');
  const [shorter, absent, longest] = started.brokers;
  await started.produce('orders', { value: 'first' });
  for (const broker of [shorter, absent]) await broker?.stop();
  await started.produce('orders', { value: 'second' });
  const path = join(dataDir, 'broker3', SEGMENT);
  const { size } = statSync(path);
  await started.produce('orders', { value: 'lost' });
  await longest?.stop();
  truncateSync(path, size);
  for (const broker of [shorter, longest]) await broker?.restart();

  const messages = [await run('cluster health'), await run('cluster damage')];
  const named = messages.map(({ out }) => [...out.matchAll(/`ottla ([^`]+)`/g)].map(([, words]) => words));
  expect(named).toEqual([['cluster recover --execute'], ['cluster recover --execute']]);
  expect(await json(named[0]?.[0] ?? '')).toMatchObject({ elections: [{ leader: 3, endOffset: 2, down: [2] }] });
  expect((await started.records('orders')).map(({ value }) => value)).toEqual(['first', 'second']);
});
