/** The data folder is in a user's project: it has other files, an unusual path, or is deleted. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { afterAll, afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { startCluster, type TestBrokerOptions } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { DescribeConfigs, InitProducerId } from '../../src/wire/messages/index.ts';
import { cloneOf } from '../clone/stage.ts';
import { batchOf, broker, client, createTopic, deleteTopic, produceTo } from '../support/broker.ts';
import { endAll, ottla, printed, type Run } from '../support/command.ts';
import { until } from '../support/until.ts';

const root = mkdtempSync(join(tmpdir(), 'ottla-project-'));
let project: string;
let dataDir: string;
beforeEach(() => {
  project = mkdtempSync(join(root, 'shop'));
  dataDir = join(project, 'data');
});
afterEach(endAll);
afterAll(() => rmSync(root, { recursive: true, force: true }));

const start = (...flags: string[]): Run =>
  ottla([
    'start',
    '--port',
    '0',
    '--no-metrics',
    '--no-console',
    '--no-schema-registry',
    '--data-dir',
    dataDir,
    ...flags,
  ]);

async function startAndStop(...flags: string[]): Promise<void> {
  const run = start(...flags);
  await printed(run, /^Ottla is ready/m);
  run.process.kill();
  expect(await run.ended).toBe(0);
}

describe("the user's files", () => {
  const FILES = ['sales-2025/q1.csv', 'batch-0/run.log', 'report-1', 'model-checkpoint', 'dump-1.sql', 'README.md'];
  function write(names: readonly string[]): void {
    for (const name of names) {
      mkdirSync(dirname(join(dataDir, name)), { recursive: true });
      writeFileSync(join(dataDir, name), name);
    }
  }
  const read = (names: readonly string[]): string[] => names.map((name) => readFileSync(join(dataDir, name), 'utf8'));

  test('stay at a first start, at a later one, and when the node becomes a cluster', async () => {
    write(FILES);
    await startAndStop();
    mkdirSync(join(dataDir, 'empty-7'));
    await startAndStop();
    await startAndStop('--brokers', '1');
    expect(read(FILES)).toEqual(FILES);
    const others = readdirSync(dataDir).filter((name) => !FILES.some((file) => file.startsWith(name)));
    expect(others).toEqual(['.lock', 'broker1', 'controller', 'empty-7']);
  });

  test('stay when a test resets its broker', async () => {
    const kafka = await broker({ dataDir });
    write(FILES);
    await kafka.reset();
    expect(read(FILES)).toEqual(FILES);
  });

  test('stay when a clone is brought up to date', async () => {
    const clone = cloneOf(await broker({ records: { orders: ['a'] } }), dataDir);
    await clone.execute();
    write(FILES);
    await clone.execute();
    expect(read(FILES)).toEqual(FILES);
  });

  test('do not become the folder of a partition', async () => {
    write(FILES);
    const wire = await client(await broker({ dataDir }));
    await createTopic(wire, 'batch', 2);
    expect((await produceTo(wire, 'batch', batchOf(['x']))).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect((await produceTo(wire, 'batch', batchOf(['x']), { partition: 1 })).errorCode).toBe(ErrorCode.NONE);
    await deleteTopic(wire, 'batch');
    expect(read(FILES)).toEqual(FILES);
  });

  test.each([
    ['.lock', '--data-dir'],
    ['dump-0/00000000000000000000.log', '--data-dir'],
    ['client.py', '--secure'],
  ])('make a first start refuse a folder with %s, and name %s', async (name, flag) => {
    write([name]);
    const run = start(flag, dataDir);
    expect(await run.ended).not.toBe(0);
    expect([run.output(), ...read([name])]).toEqual([expect.stringContaining(flag), name]);
  });
});

describe('a comma in the path', () => {
  test.each([[[]], [['--brokers', '1']], [['--brokers', '1', '--control', '127.0.0.1:0']]])(
    'is part of the name, with the flags %j',
    async (flags) => {
      dataDir = join(project, 'Acme, Inc', 'data');
      await startAndStop(...flags);
      expect(readdirSync(project)).toEqual(['Acme, Inc']);
    },
  );

  test('works in dataDir and from, and clients see it', async () => {
    dataDir = join(project, 'Acme, Inc');
    await (await broker({ dataDir, records: { orders: ['a'] } })).stop();
    const copy = await broker({ from: dataDir });
    expect(await copy.records('orders')).toHaveLength(1);
    const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: ['log.dirs'] }];
    const { results } = await (await client(copy)).request(DescribeConfigs, 4, { resources, includeSynonyms: true });
    expect(results[0]?.configs).toMatchObject([{ value: dataDir, synonyms: [{ value: dataDir }] }]);
  });

  test('still separates folders that were formatted as a list, also after the loss of one', async () => {
    const folders = [join(project, 'a'), join(project, 'b')] as const;
    await (await broker({ dataDir: folders.join(), records: { orders: ['a'] } })).stop();
    rmSync(folders[1], { recursive: true });
    await (await broker({ dataDir: folders.map((path) => relative('.', path)).join() })).stop();
    expect(readdirSync(project)).toEqual(['a', 'b']);
  });
});

describe('a data folder that disappears', () => {
  test.each([[[]], [['--brokers', '1']]])('stops the command, with the flags %j', async (flags) => {
    const run = start(...flags);
    await printed(run, /^Ottla is ready/m);
    renameSync(dataDir, join(project, 'trash'));
    expect([await run.ended, run.output()]).toEqual([1, expect.stringContaining('was deleted, moved or replaced')]);
  });

  test('ends the acknowledgements of a test broker, also if another broker has made a new one', async () => {
    const wire = await client(await broker({ dataDir, records: { orders: ['a'] } }));
    rmSync(dataDir, { recursive: true });
    await broker({ dataDir });
    const send = async (): Promise<number> => (await produceTo(wire, 'orders', batchOf(['x']))).errorCode;
    await until(async () => (await send()) !== ErrorCode.NONE);
    expect(await send()).not.toBe(ErrorCode.NONE);
  });
});

describe('a producer that outlives a cluster shares its id with no producer of the next', () => {
  async function firstId(options: TestBrokerOptions, brokers?: number): Promise<number> {
    const kafka = await (brokers === undefined ? broker(options) : startCluster({ ...options, brokers }));
    const wire = await client({ port: Number(kafka.bootstrapServers.split(':').at(-1)) });
    const { producerId } = await wire.request(InitProducerId, 2, { transactionalId: null, transactionTimeoutMs: 1000 });
    await kafka.stop();
    return producerId;
  }

  test.each([undefined, 1])('in memory, and from the same folder, with brokers: %s', async (brokers) => {
    const ids = new Set<number>();
    for (const options of [{}, {}, { dataDir }, { from: dataDir }, { from: dataDir }])
      ids.add(await firstId(options, brokers));
    expect(ids.size).toBe(5);
  });

  test('in a second clone', async () => {
    const source = await broker();
    const [one, other] = [cloneOf(source), cloneOf(source)];
    await Promise.all([one.execute(), other.execute()]);
    expect(await firstId({ dataDir: one.folder })).not.toBe(await firstId({ dataDir: other.folder }));
  });
});
