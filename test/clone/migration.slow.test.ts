/** The steps around the copy: the check before the switch, a run that fails, and sources that are managed services. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { diskFileSystem, systemClock, systemRandom } from '../../src/base/index.ts';
import {
  alterShareOffsets,
  Client,
  networkTransport,
  parseBootstrapServers,
  shareOffsets,
} from '../../src/client/index.ts';
import type { FaultRequest, TestBroker } from '../../src/test-kit/index.ts';
import { CloneFolder, executeClone, planClone, type Selection } from '../../src/operations/clone/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { endAll, ottla } from '../support/command.ts';
import { until } from '../support/until.ts';
import { cloneOf, contentOf, difference, EQUAL, failure, filesIn, numbered, type Clone } from './stage.ts';

const clients: Client[] = [];
afterEach(endAll);
afterEach(() => clients.splice(0).forEach((client) => client.close()));

function clientOf({ bootstrapServers }: TestBroker): Client {
  const transport = networkTransport(parseBootstrapServers(bootstrapServers), connectTcp, 'client');
  const client = new Client({ transport, clock: systemClock });
  clients.push(client);
  return client;
}

async function cloned(flags = ''): Promise<{ source: TestBroker; clone: Clone }> {
  const source = await broker({ records: { orders: numbered(0, 5) }, groups: { kitchen: { orders: 1 } } });
  const clone = cloneOf(source);
  await clone.execute(flags);
  return { source, clone };
}

async function produceLarge(source: TestBroker, count: number): Promise<void> {
  for (const { value } of numbered(0, count)) await source.produce('orders', { value: value.padEnd(10_000) });
}

const passes = (line: RegExp) => ({ code: 0, out: expect.stringMatching(line) });

describe('--verify', () => {
  const comparedBytes = async (clone: Clone, flag: string): Promise<number> =>
    (JSON.parse((await clone.run(`${flag} --json`)).out) as { comparedBytes: number }).comparedBytes;

  test.each([
    ['topics empty orders --execute --before 2', /No difference:\n.*has deleted.*: orders-0 before offset 2/],
    ['topics empty orders --execute', /No difference:\n.*: orders-0 before offset 5/],
    ['groups delete kitchen', /No difference:\n.*no longer has, of the groups: kitchen/],
    ['produce __amazon_msk_canary', /No difference:\n.*vendor's own topics: __amazon_msk_canary/],
  ])('names the result of `%s` at the source, and passes', async (line, named) => {
    const { source, clone } = await cloned();
    expect(await commandsFor(source.bootstrapServers).run(line, { input: 'new\n' })).toMatchObject({ code: 0 });
    expect(await clone.run('--verify')).toMatchObject(passes(named));
    await clone.execute();
    expect(await (await broker({ from: clone.folder })).records('orders')).toEqual(await source.records('orders'));
  });

  test('fails for records that have expired before they were copied', async () => {
    const { source, clone } = await cloned();
    await source.produce('orders', { value: 'new' });
    await commandsFor(source.bootstrapServers).json('topics empty orders --execute');
    expect(await clone.run('--verify')).toMatchObject(difference(/the folder ends at offset 5, and the source at 6/));
  });

  test('leaves out a topic that is excluded later, and the next run removes it', async () => {
    const { source, clone } = await cloned();
    await source.produce('orders', { value: 'new' });
    expect(await clone.run('--verify --exclude-topic orders')).toMatchObject(passes(/excluded topics: orders/));
    expect(await clone.execute('--exclude-topic orders')).toMatch(/Removed from the folder.*\n {2}orders/);
    expect(await clone.run('--verify')).toMatchObject(EQUAL);
  });

  test('reads only what it has not compared, also if it has failed because of newer records', async () => {
    const { source, clone } = await cloned();
    await produceLarge(source, 10);
    await clone.execute();
    await source.produce('orders', { value: 'new' });
    expect(await clone.run('--verify')).toMatchObject({ code: 1 });
    await clone.execute();
    expect(await comparedBytes(clone, '--verify')).toBeLessThan(100);
    expect(await comparedBytes(clone, '--verify')).toBe(0);
    expect(await clone.run('--verify')).toMatchObject(passes(/Verified before: 16 offsets/));
    expect(await comparedBytes(clone, '--verify-all')).toBeGreaterThan(100_000);
  });

  test.each([
    ['--verify-all', (bytes: Buffer) => bytes.fill(0x55, 70, 71), /the batch at offset 0 differs/],
    ['--verify', (bytes: Buffer) => bytes.subarray(0, -10), /the folder lacks offset 7/],
  ])('%s finds later damage', async (flag, damaged, line) => {
    const { source, clone } = await cloned();
    await produceLarge(source, 3);
    await clone.execute();
    expect(await clone.run('--verify')).toMatchObject(EQUAL);
    const segment = join(clone.folder, 'orders-0/00000000000000000000.log');
    writeFileSync(segment, damaged(readFileSync(segment)));
    expect(await clone.run(flag)).toMatchObject(difference(line));
    await clone.execute();
    expect(await comparedBytes(clone, '--verify')).toBeGreaterThan(30_000);
  });
});

describe('a later run', () => {
  const fetchesFrom =
    (offset: number) =>
    ({ body }: FaultRequest): boolean =>
      body['isolationLevel'] === 1 && JSON.stringify(body).includes(`"fetchOffset":${offset},`);

  test('that fails changes no file, although it would remove a topic', async () => {
    const { source, clone } = await cloned();
    await source.produce('gone', { value: 'x' });
    await clone.execute();
    const files = filesIn(clone.folder);
    await commandsFor(source.bootstrapServers).json('topics delete gone --execute');
    await produceLarge(source, 3);
    const fault = source.addFault({ api: 'Fetch', when: fetchesFrom(6), error: 'CORRUPT_MESSAGE' });
    expect(await clone.run('--execute --throttle 100000 --timeout 1s')).toMatchObject(
      failure(/CORRUPT_MESSAGE.*\n.*a broker can start from it/),
    );
    expect(filesIn(clone.folder)).toEqual(files);
    fault.remove();
    await clone.execute();
    expect(await clone.run('--verify')).toMatchObject(EQUAL);
  });

  test('that is killed leaves the last complete one', async () => {
    const { source, clone } = await cloned();
    await produceLarge(source, 3);
    const fault = source.addFault({ api: 'Fetch', when: fetchesFrom(6), close: 'before' });
    ottla(['clone', '-b', source.bootstrapServers, '-d', clone.folder, '--execute', '--throttle', '100000']);
    await until(() => fault.count > 0);
    await endAll();
    const copy = await broker({ dataDir: clone.folder });
    expect(await contentOf(copy, 'orders')).toEqual(['0:v0', '1:v1', '2:v2', '3:v3', '4:v4']);
    expect((await commandsFor(copy.bootstrapServers).run('groups describe kitchen')).out).toMatch(/orders +0 +1 +5 /);
  });

  test('keeps the ids of --voters', async () => {
    const { clone } = await cloned('--voters 2,0,1');
    expect(await clone.run('--brokers 3')).toMatchObject(failure(/was cloned with --voters 0,1,2/));
    await clone.execute();
    expect(await clone.run('--verify')).toMatchObject(EQUAL);
    expect(await clone.run('--voters 1,1')).toMatchObject({ code: 2 });
  });

  test('changes no file if the disk has no room for the new metadata', async () => {
    const { source, clone } = await cloned();
    const files = filesIn(clone.folder);
    const fs = { ...diskFileSystem, space: () => ({ totalBytes: 2 ** 30, freeBytes: 8192 }) };
    const services = { fs, clock: systemClock, random: systemRandom };
    const node = { nodeId: 1, folder: clone.folder };
    const folder = new CloneFolder(services, clone.folder, {}, () => ({ brokers: [node], controller: node }));
    const from = { client: clientOf(source), registry: undefined, onThrottled: () => {} };
    const plan = await planClone(from, folder, folder.earlier?.selection as Selection, services, 'copy');
    const { signal } = new AbortController();
    const pass = {
      ...from,
      signal,
      bytesPerSecond: Infinity,
      onProgress: () => {},
      onComplete: () => {},
      isLastPass: true,
    };
    await expect(executeClone(from.client, plan, folder, services, pass)).rejects.toThrow(/the disk has 8192 free/);
    folder.close();
    expect(filesIn(clone.folder)).toEqual(files);
  });
});

describe('the folder of --voters', () => {
  const named = /has its data in node1, node2, node3/;

  test.each([[[]], [['--brokers', '3']]])('starts no empty cluster with the flags %j', async (flags) => {
    const { clone } = await cloned('--voters 1,2,3');
    const start = ottla(['start', '--data-dir', clone.folder, '--port', '0', ...flags]);
    expect(await start.ended).toBe(1);
    expect(start.output()).toMatch(named);
  });

  test('is refused as the start of a test broker', async () => {
    const { clone } = await cloned('--voters 1,2,3');
    await expect(broker({ from: clone.folder })).rejects.toThrow(named);
  });
});

describe('a managed service', () => {
  const describes =
    (type: number) =>
    ({ body }: FaultRequest): boolean =>
      JSON.stringify(body).includes(`"resourceType":${type},`);
  const [TOPIC, BROKER] = [2, 4];

  test.each([
    [{ api: 'DescribeConfigs', when: describes(BROKER), error: 'INVALID_REQUEST' }, /configs of the brokers.* refuses/],
    [{ api: 'DescribeConfigs', when: describes(TOPIC), error: 'INVALID_REQUEST' }, /no retention.* refuses.*: orders/],
    [{ api: 'DescribeAcls', close: 'before' }, /ACLs; the source refuses/],
    [{ api: 'DescribeClientQuotas', error: 'UNKNOWN_SERVER_ERROR' }, /quotas; the source refuses/],
    [{ api: 'ListGroups', error: 'INVALID_REQUEST' }, /all groups; the source refuses/],
    [{ api: 'DescribeLogDirs', error: 'INVALID_REQUEST' }, /does not show: its sizes/],
  ] as const)('that answers with %j is cloned, and the preview names what it lacks', async (fault, named) => {
    const source = await broker({ records: { orders: numbered(0, 1) } });
    source.addFault(fault);
    const clone = cloneOf(source);
    expect(await clone.execute('--timeout 1s')).toMatch(named);
    expect(await clone.run('--verify --timeout 1s')).toMatchObject({ code: 0 });
    expect(await contentOf(await broker({ from: clone.folder }), 'orders')).toEqual(['0:v0']);
  });

  test('a new refusal removes nothing from the folder, and fails --verify', async () => {
    const { source, clone } = await cloned();
    source.addFault({ api: 'ListGroups', error: 'UNKNOWN_SERVER_ERROR' });
    expect(await clone.run('--execute')).toMatchObject(failure(/nothing was written/));
    expect(await clone.run('--verify')).toMatchObject(difference(/Different:\n.*all groups/));
  });

  test('the preview names the defaults that new topics will not get', async () => {
    const source = await broker({ config: { 'log.retention.hours': 1000, 'num.partitions': 6 }, topics: ['orders'] });
    expect((await cloneOf(source).run()).out).toMatch(
      /new topics will not get.*: log.retention.hours=1000, num.partitions=6/,
    );
  });

  test('a run that a quota pauses says so', async () => {
    const source = await broker();
    await produceLarge(source, 3);
    await commandsFor(source.bootstrapServers).json('quotas set --client-id ottla consumer_byte_rate=2800');
    const { code, err } = await cloneOf(source).run('--execute');
    expect({ code, err }).toMatchObject({
      code: 0,
      err: expect.stringMatching(/A quota of the source pauses the reading/),
    });
  });
});

test('the preview fails if the disk is too small', async () => {
  const source = await broker({ records: { orders: numbered(0, 1) } });
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, partitionSize: 2 ** 52 }] }];
  source.addFault({ api: 'DescribeLogDirs', answer: { results: [{ logDir: '/data', topics }] } });
  expect(await cloneOf(source).run()).toMatchObject(failure(/the disk has .* free, and the run needs about/));
});

test('a share group keeps its start offsets, and a folder in which it has moved is refused', async () => {
  const source = await broker({ records: { jobs: numbered(0, 5) } });
  const reset = (at: TestBroker, offset: number) =>
    alterShareOffsets(clientOf(at), 'workers', [{ topic: 'jobs', partition: 0, offset }]);
  await reset(source, 2);
  const clone = cloneOf(source);
  await clone.execute();
  await reset(source, 3);
  expect(await clone.run('--verify')).toMatchObject(
    difference(/only the source has the offset 3 of share group workers/),
  );
  await clone.execute();
  const idle = await broker({ dataDir: clone.folder });
  expect(await shareOffsets(clientOf(idle), 'workers')).toMatchObject([{ topic: 'jobs', offset: 3 }]);
  await idle.clock.advance('1h');
  await idle.stop();
  expect(await clone.run('--verify')).toMatchObject(EQUAL);
  await clone.execute();
  const copy = await broker({ dataDir: clone.folder });
  await reset(copy, 4);
  await copy.stop();
  expect(await clone.run('--execute')).toMatchObject(failure(/the state of share group workers has changed/));
});
