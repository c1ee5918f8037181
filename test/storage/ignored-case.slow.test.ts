/** The usual disks of macOS and Windows ignore case. */
import { existsSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { ErrorCode } from '../../src/wire/index.ts';
import { CreateTopics, Metadata } from '../../src/wire/messages/index.ts';
import { batchOf, broker, client, createTopic, deleteTopic, fetchFrom, produceTo } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { ottla, printed, type Run } from '../support/command.ts';
import { until } from '../support/until.ts';
import { newFolder, savedAt, start } from '../restore/stage.ts';

const PRELOAD = fileURLToPath(new URL('../support/ignoring-case.cjs', import.meta.url));
const REASON = /would share its folders with topic '.rders', because the disk ignores case/;

function onSuchDisk(dataDir: string, ...args: string[]): Run {
  const env = { IGNORING_CASE: dirname(dataDir), NODE_OPTIONS: `--require ${JSON.stringify(PRELOAD)}` };
  return ottla([...args, '--data-dir', dataDir], { env });
}

async function started(dataDir: string, ...flags: string[]) {
  const run = onSuchDisk(
    dataDir,
    'start',
    '--port',
    '0',
    '--no-metrics',
    '--no-console',
    '--no-schema-registry',
    ...flags,
  );
  const port = Number((await printed(run, /Ottla is ready.* on \S+:(\d+),/))[1]);
  return { run, port, wire: await client({ port }) };
}

test.each([[[]], [['--brokers', '1']]])(
  'with the flags %j, a name is refused while a topic has it in another case',
  async (flags) => {
    const { wire } = await started(newFolder(), ...flags);
    const topics = ['Orders', 'orders'].map((name) => ({
      name,
      numPartitions: 1,
      replicationFactor: 1,
      assignments: [],
      configs: [],
    }));
    expect(
      (await wire.request(CreateTopics, 7, { topics, timeoutMs: 30_000, validateOnly: false })).topics,
    ).toMatchObject([
      { errorCode: ErrorCode.NONE },
      { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, errorMessage: expect.stringMatching(REASON) },
    ]);
    const automatic = await wire.request(Metadata, 9, { topics: [{ name: 'orders' }], allowAutoTopicCreation: true });
    expect(automatic.topics).toMatchObject([{ errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION }]);

    await produceTo(wire, 'Orders', batchOf(['old']));
    await deleteTopic(wire, 'Orders');
    await createTopic(wire, 'orders');
    await until(async () => (await fetchFrom(wire, 'orders', 0)).errorCode === ErrorCode.NONE);
    expect(await produceTo(wire, 'orders', batchOf(['new']))).toMatchObject({ errorCode: 0, baseOffset: 0 });
    await expect(createTopic(wire, 'ORDERS')).rejects.toThrow(REASON);
  },
);

test('`produce` says why it cannot create the second name', async () => {
  const { port, wire } = await started(newFolder());
  await createTopic(wire, 'Orders');
  const { code, err } = await commandsFor(`127.0.0.1:${port}`).run('produce orders', { input: 'x' });
  expect([code, err]).toEqual([1, expect.stringMatching(REASON)]);
});

test('no topic gets the folder of the metadata log', async () => {
  const { wire } = await started(newFolder());
  await expect(createTopic(wire, '__Cluster_Metadata')).rejects.toThrow("with topic '__cluster_metadata'");
});

(process.platform === 'linux' ? test : test.skip)(
  'of a pair in a copied folder, the second is reported and takes no records',
  async () => {
    const dataDir = newFolder();
    await (await broker({ dataDir, topics: ['orders'], records: { Orders: ['kept'] } })).stop();
    const { run, wire } = await started(dataDir, '--log-format', 'text');
    await printed(run, /orders-0 is also the folder of Orders-0, because the disk ignores case/);
    expect(run.output()).not.toContain('choose a directory');
    expect((await produceTo(wire, 'orders', batchOf(['x']))).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    await deleteTopic(wire, 'orders');
    expect((await fetchFrom(wire, 'Orders', 0)).highWatermark).toBe(1);
    expect(existsSync(`${dataDir}/Orders-0`)).toBe(true);
  },
);

test('clone and restore refuse a pair before they write anything', async () => {
  const [store, project] = [newFolder(), newFolder()];
  const dataDir = `${project}/data`;
  mkdirSync(`${project}/src`, { recursive: true });
  const source = await start(store, { topics: ['Orders', 'orders'] });
  await until(() => savedAt(store) > 0);
  const clone = onSuchDisk(dataDir, 'clone', '-b', source.bootstrapServers, '--execute');
  await clone.ended;
  await source.stop();
  const restore = onSuchDisk(dataDir, 'restore', '--remote-storage', store, '--read-only', '--execute');
  for (const run of [clone, restore])
    expect([await run.ended, run.output()]).toEqual([1, expect.stringMatching(REASON)]);
  expect(existsSync(dataDir)).toBe(false);
});
