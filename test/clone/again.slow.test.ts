/** Later runs, failures, and `--verify`. */
import { mkdirSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import type { Producer, Transaction } from 'kafkajs';
import { startCluster, type FaultRequest, type TestBroker } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { endAll, ottla, ready } from '../support/command.ts';
import { Clients } from '../support/kafkajs-clients.ts';
import { until } from '../support/until.ts';
import { cloneOf, contentOf, difference, EQUAL, failure, newFolder, numbered, type Clone } from './stage.ts';

afterEach(endAll);

const SEGMENT = 'orders-0/00000000000000000000.log';
const isCopying = ({ body }: FaultRequest): boolean => body['isolationLevel'] === 1;
const copiedBytes = async (clone: Clone, flags = ''): Promise<number> =>
  (JSON.parse(await clone.execute(`--json ${flags}`)) as { copiedBytes: number }).copiedBytes;

async function expectEqual(clone: Clone, source: TestBroker): Promise<void> {
  expect(await clone.run('--verify')).toMatchObject(EQUAL);
  expect(await (await broker({ from: clone.folder })).records('orders')).toEqual(await source.records('orders'));
}

async function cloned(): Promise<{ source: TestBroker; clone: Clone }> {
  const source = await broker({ records: { orders: numbered(0, 5) }, groups: { kitchen: { orders: 1 } } });
  const clone = cloneOf(source);
  await clone.execute();
  return { source, clone };
}

/** 40 batches of 10 KB. */
async function largeSource(): Promise<TestBroker> {
  const source = await broker();
  for (const { value } of numbered(0, 40)) await source.produce('orders', { value: value.padEnd(10_000) });
  return source;
}

test('a folder with only a .gitignore counts as empty, and each run keeps that file', async () => {
  const source = await broker({ records: { orders: numbered(0, 5) } });
  const folder = newFolder();
  mkdirSync(folder);
  writeFileSync(join(folder, '.gitignore'), '*\n');
  const clone = cloneOf(source, folder);
  await clone.execute();
  await source.produce('orders', { value: 'new' });
  await clone.execute();
  expect(readFileSync(join(folder, '.gitignore'), 'utf8')).toBe('*\n');
  await expectEqual(clone, source);
});

test('a folder that a clone creates keeps itself out of git', async () => {
  const folder = newFolder();
  await cloneOf(await broker({ topics: ['orders'] }), folder).execute();
  expect(readFileSync(join(folder, '.gitignore'), 'utf8')).toMatch(/^\*$/m);
});

test('a second run copies only what is new', async () => {
  const source = await largeSource();
  const clone = cloneOf(source);
  expect(await copiedBytes(clone)).toBeGreaterThan(400_000);
  expect(await copiedBytes(clone)).toBe(0);
  await source.produce('orders', { value: 'new' });
  expect(await copiedBytes(clone)).toBeLessThan(100);
  await expectEqual(clone, source);
});

test.each([
  ['produce orders', /orders-0: the folder ends at offset 5, and the source at 6/],
  ['topics create later', /only the source has the topic later/],
  ['topics grow orders -p 2', /only the source has the partition orders-1/],
  [
    'configs set -t orders retention.ms=86400000',
    /only the source has the config retention.ms=86400000 of topic orders/,
  ],
  ['groups reset kitchen --to 3 --execute', /only the source has the offset 3 of group kitchen/],
  ['quotas set -u alice consumer_byte_rate=5', /only the source has the quota consumer_byte_rate=5 of user alice/],
])('after `%s` at the source, --verify fails until the next run', async (line, expected) => {
  const { source, clone } = await cloned();
  expect(await commandsFor(source.bootstrapServers).run(line, { input: 'new\n' })).toMatchObject({ code: 0 });
  expect(await clone.run('--verify')).toMatchObject(difference(expected));
  await clone.execute();
  await expectEqual(clone, source);
});

describe('a source with another history', () => {
  test.each([
    ['4.4', 'the topic was deleted and created again'],
    ['with the same id', 'the source was truncated'],
  ])('a topic that was made again (%s) is copied again', async (kind, reason) => {
    const { source, clone } = await cloned();
    await commandsFor(source.bootstrapServers).json('topics delete orders --execute');
    await source.produce('orders', numbered(10, 15));
    await source.produce('orders', numbered(15, 20));
    if (kind !== '4.4') {
      const file = join(clone.folder, 'ottla-clone.json');
      const { id } = await commandsFor(source.bootstrapServers).json<{ id: string }>('topics describe orders');
      writeFileSync(file, readFileSync(file, 'utf8').replace(/"sourceId":"[^"]+"/, `"sourceId":"${id}"`));
    }
    expect(await clone.run('--verify')).toMatchObject({ code: 1 });
    expect(await clone.execute()).toContain(`Copied again from the start:\n  orders-0: ${reason}`);
    await expectEqual(clone, source);
  });

  test.each([0, 2, 3])('a truncated partition with %i new records is copied again', async (count) => {
    const source = await broker({ records: { orders: numbered(0, 3) } });
    await source.produce('orders', numbered(3, 5));
    const clone = cloneOf(source);
    await clone.execute();
    await source.reset();
    for (const record of numbered(20, 20 + count)) await source.produce('orders', record);
    expect(await clone.run('--verify')).toMatchObject({ code: 1 });
    expect(await clone.execute()).toContain('orders-0: the source was truncated');
    await expectEqual(clone, source);
  });

  test('a deleted topic is removed', async () => {
    const { source, clone } = await cloned();
    await commandsFor(source.bootstrapServers).json('topics delete orders --execute');
    expect(await clone.run('--verify')).toMatchObject(difference(/only the folder has the topic orders/));
    expect(await clone.execute()).toMatch(/source has deleted them:\n {2}orders/);
    expect(await commandsFor((await broker({ from: clone.folder })).bootstrapServers).json('topics')).toEqual([]);
  });

  test('records that the source deletes during the copy move the log start offset', async () => {
    const source = await largeSource();
    const clone = cloneOf(source);
    const fault = source.addFault({
      api: 'Fetch',
      when: (request) => isCopying(request) && JSON.stringify(request.body).includes('"fetchOffset":1,'),
      close: 'before',
    });
    const copying = clone.execute('--throttle 100000');
    await until(() => fault.count > 0);
    await commandsFor(source.bootstrapServers).json('topics empty orders --execute --before 38');
    fault.remove();
    await copying;
    await expectEqual(clone, source);
  });
});

describe('compaction', () => {
  async function compacted(deleteRetentionMs: number) {
    const config = {
      'cleanup.policy': 'compact',
      'segment.ms': 1000,
      'min.cleanable.dirty.ratio': 0,
      'delete.retention.ms': deleteRetentionMs,
    };
    const source = await broker({ stampRecords: true, topics: [{ name: 'orders', config }] });
    const produce = (...records: string[]) =>
      source.produce(
        'orders',
        records.map((text) => ({ key: text.slice(0, 1), value: text.slice(1) || null })),
      );
    const compact = async (): Promise<void> => {
      for (const value of ['1', '2', '3']) {
        await source.clock.advance('2d');
        await produce(`z${value}`);
      }
      await source.clock.advance('1m');
    };
    return { source, produce, compact, clone: cloneOf(source) };
  }

  test('gaps are copied, and what the source compacts later is no difference', async () => {
    const { source, produce, compact, clone } = await compacted(10 ** 12);
    await produce('a1', 'b1', 'a2');
    await compact();
    await clone.execute();
    await expectEqual(clone, source);
    await produce('c1', 'd1');
    await clone.execute();
    await produce('c2', 'b');
    await compact();
    expect(await clone.run('--verify')).toMatchObject(failure(/to update it/));
    expect(await clone.execute()).not.toContain('Copied again');
    expect(await contentOf(source, 'orders')).not.toContain('1:1');
    expect(await clone.run('--verify')).toMatchObject(EQUAL);
  });

  test.each([
    ['another pass reads their new values', 1, { code: 0, err: '' }],
    ['the third pass names the partition', 3, failure(/keys may be missing in orders-0/)],
  ])('if keys are compacted away before they are read, %s', async (_, compactions, result) => {
    const { source, produce, compact, clone } = await compacted(10 ** 12);
    await produce('a1', 'b1');
    let left = compactions;
    const marks: boolean[] = [];
    // A pass prints its preview between its plan and its reads.
    const beforeOutput = async (text: string): Promise<void> => {
      if (text.includes('Another pass')) marks.push(readdirSync(clone.folder).includes('ottla-clone.unfinished'));
      if (!text.includes('From cluster') || left-- <= 0) return;
      await produce('a2');
      await compact();
    };
    expect(await clone.run('--execute', { beforeOutput })).toMatchObject(result);
    expect(new Set(marks)).toEqual(new Set([true]));
    if (compactions === 3) await clone.execute();
    await expectEqual(clone, source);
  });

  /** A clone that ends between an aborted record and its marker. */
  async function beforeMarker() {
    const { source, compact, clone } = await compacted(10 ** 12);
    const clients = new Clients(source);
    const producerOf = (transactionalId: string) => clients.producer({ transactionalId, idempotent: true });
    const begin = async (producer: Producer, key: string): Promise<Transaction> => {
      const transaction = await producer.transaction();
      await transaction.send({ topic: 'orders', messages: [{ key, value: key }] });
      return transaction;
    };
    const producer = await producerOf('first');
    const aborted = await begin(producer, 'aborted');
    const open = await begin(await producerOf('second'), 'late');
    await aborted.abort();
    await source.waitForTransaction('first');
    await clone.execute();
    const commitAndCompact = async (): Promise<void> => {
      await open.commit();
      await (await begin(producer, 'later')).commit();
      await compact();
    };
    return { source, clone, commitAndCompact };
  }

  test('a partition is copied again if the marker of an aborted record is gone', async () => {
    const { source, clone, commitAndCompact } = await beforeMarker();
    const keepMarkers = (ms: number) =>
      commandsFor(source.bootstrapServers).json(`configs set -t orders delete.retention.ms=${ms} --execute`);
    await keepMarkers(1);
    await commitAndCompact();
    await keepMarkers(10 ** 12);
    expect(await clone.run('--execute')).toMatchObject(failure(/has removed the marker of an aborted transaction/));
    await clone.execute();
    await expectEqual(clone, source);
  });

  test('a partition with gaps is copied again if it was read for longer than delete.retention.ms', async () => {
    const { produce, compact, clone } = await compacted(1);
    await produce('a1', 'a'.padEnd(600));
    await compact();
    expect(await clone.run('--execute --throttle 1024')).toMatchObject(failure(/tombstones may be missing/));
    expect((await clone.run()).out).toContain('the last run took longer than delete.retention.ms');
  });

  test('an aborted record stays aborted if the source compacts it before its marker is copied', async () => {
    const { clone, commitAndCompact } = await beforeMarker();
    const beforeOutput = async (text: string): Promise<void> => {
      if (text.includes('From cluster')) await commitAndCompact();
    };
    expect(await clone.run('--execute', { beforeOutput })).toMatchObject({ code: 0 });
    expect(await contentOf(await broker({ from: clone.folder }), 'orders')).toEqual([]);
  });

  test('a partition is copied again if a tombstone may have come and gone', async () => {
    const { source, produce, compact, clone } = await compacted(0);
    await produce('a1', 'b1');
    await clone.run('--execute');
    await produce('a');
    await compact();
    expect((await clone.run('--execute')).out).toContain('tombstones may be gone');
    await expectEqual(clone, source);
  });

  test('a partition that was read for longer than delete.retention.ms is named, and the exit code is 1', async () => {
    const { produce, clone } = await compacted(1);
    await produce('a'.padEnd(300));
    await produce('b'.padEnd(300));
    expect(await clone.run('--execute --throttle 1024')).toMatchObject(
      failure(/tombstones may be missing in orders-0/),
    );
    expect(await clone.execute()).not.toContain('may be missing');
  });

  test('--verify finds records after the last copied batch, which the source has not sent', async () => {
    const { source, produce, clone } = await compacted(10 ** 12);
    await produce('a1');
    await clone.execute();
    await produce('b1');
    const file = join(clone.folder, 'ottla-clone.json');
    writeFileSync(file, readFileSync(file, 'utf8').replace('"end":1,"copied"', '"end":2,"copied"'));
    expect(await clone.run('--verify')).toMatchObject(difference(/the folder lacks offset 1/));
    await clone.execute();
    await expectEqual(clone, source);
  });

  test('--verify finds a key whose tombstone was never copied', async () => {
    // The clock of the source runs ahead, so the clone does not know that a day has passed.
    const { source, produce, compact, clone } = await compacted(86_400_000);
    await produce('a1', 'b1');
    await clone.execute();
    await produce('a');
    await compact();
    await clone.execute();
    expect(await clone.run('--verify')).toMatchObject(difference(/the source has deleted the key of offset 0/));
    await clone.execute();
    await expectEqual(clone, source);
  });
});

describe('an incomplete clone', () => {
  const INCOMPLETE = /is an incomplete clone/;

  test('after a kill, no broker starts from it, and the next run continues', async () => {
    const source = await largeSource();
    const clone = cloneOf(source);
    const running = ottla([
      'clone',
      '-b',
      source.bootstrapServers,
      '-d',
      clone.folder,
      '--execute',
      '--throttle',
      '20000',
    ]);
    await until(() =>
      /"copied":\{"start":0,"end":([2-9]|\d\d)/.test(readIfPresent(join(clone.folder, 'ottla-clone.json'))),
    );
    expect(await clone.run('--execute')).toMatchObject(failure(/in use by a broker or by another clone/));
    await endAll();
    expect(running.output()).not.toContain('ottla start');
    await expect(broker({ dataDir: clone.folder })).rejects.toThrow(INCOMPLETE);
    await expect(broker({ from: clone.folder })).rejects.toThrow(INCOMPLETE);
    const start = ottla(['start', '--data-dir', clone.folder, '--brokers', '2', '-p', '0']);
    expect([await start.ended, start.output()]).toEqual([1, expect.stringMatching(INCOMPLETE)]);
    expect(await clone.run('--verify')).toMatchObject(failure(INCOMPLETE));
    expect(await copiedBytes(clone)).toBeLessThan(395_000);
    await expectEqual(clone, source);
    const preloaded = await ready(
      ottla(['start', '--from', clone.folder, '-p', '0', '--no-metrics', '--no-schema-registry', '--no-console']),
    );
    expect((await commandsFor(`127.0.0.1:${preloaded}`).run('consume orders --last 1')).out).toContain('v39');
  });

  test.each([
    [{ error: 'CORRUPT_MESSAGE' }, /CORRUPT_MESSAGE/],
    [{ close: 'before' }, /NETWORK_EXCEPTION/],
  ] as const)('a source that fails with %j leaves it unstartable', async (effect, message) => {
    const source = await broker({ records: { orders: numbered(0, 5) } });
    const clone = cloneOf(source);
    const fault = source.addFault({ api: 'Fetch', when: isCopying, ...effect });
    const failed = await clone.run('--execute --brokers 2 --timeout 2s');
    expect(failed).toMatchObject(failure(message));
    expect(failed.err).toContain('is incomplete');
    await expect(startCluster({ dataDir: clone.folder, brokers: 2 })).rejects.toThrow(INCOMPLETE);
    fault.remove();
    await clone.execute();
    expect(await clone.run('--verify')).toMatchObject(EQUAL);
  });

  test('a topic that keeps failing can be excluded', async () => {
    const source = await broker({ records: { orders: numbered(0, 5) } });
    const clone = cloneOf(source);
    await source.produce('broken', { value: 'x' });
    source.addFault({ api: 'Fetch', topic: 'broken', when: isCopying, error: 'CORRUPT_MESSAGE' });
    expect(await clone.run('--execute --timeout 1s')).toMatchObject(failure(/--exclude-topic leaves out/));
    expect(await clone.execute('--exclude-topic broken')).toMatch(/Removed from the folder.*\n {2}broken/);
    await expectEqual(clone, source);
  });

  test('Ctrl-C ends the run with the exit code 130', async () => {
    const source = await largeSource();
    const clone = cloneOf(source);
    const once = (_: string, listener: () => void): void => listener();
    expect(await clone.run('--execute --throttle 20000', { once })).toMatchObject(
      failure(/interrupted\n.*is incomplete/, 130),
    );
  });
});

function readIfPresent(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

describe('damage in the folder', () => {
  const flip = (path: string): void => {
    const bytes = readFileSync(path);
    writeFileSync(path, bytes.fill(0x55, 70, 71));
  };

  test.each([
    ['a changed byte', flip, /orders-0: the batch at offset 0 differs/],
    ['a shorter segment', (path: string) => truncateSync(path, 30), /orders-0: the folder lacks offset 0/],
    ['a missing segment', (path: string) => rmSync(path), /orders-0: the folder lacks offset 0/],
  ])(
    '--verify finds %s in a follower, and no broker starts until the next run has repaired it',
    async (_, damage, expected) => {
      const source = await startCluster({ brokers: 2, records: { orders: numbered(0, 5) } });
      try {
        const clone = cloneOf(source);
        await clone.execute('--brokers 2');
        damage(join(clone.folder, 'broker2', SEGMENT));
        expect(await clone.run('--verify')).toMatchObject(difference(expected));
        await expect(startCluster({ from: clone.folder, brokers: 2 })).rejects.toThrow(/incomplete/);
        await clone.execute();
        expect(await clone.run('--verify')).toMatchObject(EQUAL);
      } finally {
        await source.stop();
      }
    },
  );

  test('--verify finds committed offsets that one replica lacks, or that have expired', async () => {
    const clone = cloneOf(await broker({ topics: ['orders'], groups: { kitchen: { orders: 0 } } }));
    await clone.execute('--brokers 2');
    const folder = join(clone.folder, 'broker1');
    for (const name of readdirSync(folder))
      if (name.startsWith('__consumer_offsets')) rmSync(join(folder, name), { recursive: true });
    const file = join(clone.folder, 'ottla-clone.json');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/"offsetsExpireAt":\d+/, '"offsetsExpireAt":1'));
    expect(await clone.run('--verify')).toMatchObject(
      difference(/have expired since the last run\n.*a replica lacks the offset 0 of group kitchen/),
    );
    await clone.execute();
    expect(await clone.run('--verify')).toMatchObject(EQUAL);
  });

  test('a run copies a lost partition again', async () => {
    const { source, clone } = await cloned();
    rmSync(join(clone.folder, 'orders-0'), { recursive: true });
    await clone.execute();
    await expectEqual(clone, source);
  });
});

describe('refusals', () => {
  test.each([
    ['produce orders', /orders-0 has new records/],
    ['groups reset kitchen --to 3 --execute', /group kitchen has committed offsets/],
    ['groups delete kitchen', /offsets of group kitchen were deleted/],
    ['topics empty orders --execute --before 2', /records of orders-0 were deleted/],
    ['configs set -t orders retention.ms=86400000', /topics, configs, ACLs, quotas or users have changed/],
    ['topics create later', /topics, configs, ACLs, quotas or users have changed/],
    ['quotas set -u alice consumer_byte_rate=5', /topics, configs, ACLs, quotas or users have changed/],
  ])('a folder that has served `%s`', async (line, reason) => {
    const { clone } = await cloned();
    const copy = await broker({ dataDir: clone.folder });
    expect(await clone.run('--execute')).toMatchObject(failure(/in use by a broker/));
    await commandsFor(copy.bootstrapServers).run(line, { input: 'new\n' });
    await copy.stop();
    for (const flag of ['--execute', '--verify']) expect(await clone.run(flag)).toMatchObject(failure(reason));
    expect(await contentOf(await broker({ dataDir: clone.folder }), 'orders')).toContain('4:v4');
  });

  test.each([
    [['topics empty orders --execute'], /records of orders-0 were deleted/],
    [
      ['topics delete orders --execute', 'produce orders --without-schema'],
      /topics, configs, ACLs, quotas or users have changed/,
    ],
    [['configs set -t _schemas segment.ms=86400000'], /topics, configs, ACLs, quotas or users have changed/],
  ])('a folder without groups that has served %j', async (lines, reason) => {
    const schemas = { 'orders-value': { schema: '"string"' } };
    const clone = cloneOf(await broker({ records: { orders: numbered(0, 5) }, schemas }));
    await clone.execute();
    await (await broker({ dataDir: clone.folder, schemaRegistry: true })).stop();
    await clone.execute();
    const copy = await broker({ dataDir: clone.folder });
    for (const line of lines)
      expect(await commandsFor(copy.bootstrapServers).run(line, { input: 'new\n' })).toMatchObject({ code: 0 });
    await copy.stop();
    expect(await clone.run('--execute')).toMatchObject(failure(reason));
  });

  test('a folder in which records and offsets have expired is not refused', async () => {
    const topics = [{ name: 'orders', config: { 'retention.ms': 86_400_000 } }];
    const source = await broker({ topics, groups: { kitchen: { orders: 0 } } });
    await source.produce('orders', { value: 'old', timestamp: Date.now() - 2 * 86_400_000 });
    const clone = cloneOf(source);
    await clone.execute();
    const copy = await broker({ dataDir: clone.folder });
    const { json } = commandsFor(copy.bootstrapServers);
    expect(await json('groups')).toHaveLength(1);
    await copy.clock.advance('8d');
    expect([await copy.records('orders'), await json('groups')]).toEqual([[], []]);
    await copy.stop();
    await clone.execute();
    expect(await clone.run('--verify')).toMatchObject(EQUAL);
  });

  test('a damaged folder that was made startable by hand', async () => {
    const { clone } = await cloned();
    truncateSync(join(clone.folder, SEGMENT), 0);
    await clone.run('--verify');
    rmSync(join(clone.folder, 'ottla-clone.unfinished'));
    expect(await clone.run('--execute')).toMatchObject(failure(/was removed, so Ottla may have served writes/));
  });

  test.each([undefined, 2])('a folder that was only read (brokers: %s) is not refused', async (brokers) => {
    const source = await broker({ records: { orders: numbered(0, 5) }, groups: { kitchen: { orders: 1 } } });
    const clone = cloneOf(source);
    await clone.execute(brokers === undefined ? '' : `--brokers ${brokers}`);
    for (const count of [5, 6]) {
      const options = { dataDir: clone.folder, schemaRegistry: true };
      const copy = await (brokers === undefined ? broker(options) : startCluster({ ...options, brokers }));
      await fetch(`${copy.schemaRegistryUrl}/subjects`);
      const records = await copy.records('orders');
      await copy.stop();
      expect(records).toHaveLength(count);
      await source.produce('orders', { value: 'new' });
      await clone.execute();
    }
    expect(await clone.run('--verify')).toMatchObject(EQUAL);
  });

  test('another source, another layout, and flags that would remove what was copied', async () => {
    const { source, clone } = await cloned();
    await source.createTopics('other');
    expect(await cloneOf(await broker(), clone.folder).run('--execute')).toMatchObject(
      failure(/is a clone of cluster .*, but the source is/),
    );
    expect(await clone.run('--execute --brokers 3')).toMatchObject(failure(/was cloned without --brokers/));
    expect(await clone.run('--execute --last 1')).toMatchObject(failure(/--last 1 could remove some of them/));
    expect(await clone.run('--execute --topic other')).toMatchObject(failure(/no longer selected.*: orders/));
    expect(await contentOf(await broker({ from: clone.folder }), 'orders')).toHaveLength(5);
  });

  test('a sample can become the whole', async () => {
    const source = await broker({ records: { orders: numbered(0, 5) } });
    const clone = cloneOf(source);
    await clone.execute('--last 2');
    expect(await clone.execute()).toContain('orders-0: older records are selected');
    await expectEqual(clone, source);
  });

  test.each([
    ['notes.txt', /is not empty, and is not a clone/],
    ['ottla-clone.json', /ottla-clone.json is damaged/],
  ])('a folder with a foreign %s', async (name, message) => {
    const folder = newFolder();
    mkdirSync(folder);
    writeFileSync(join(folder, name), '{}');
    expect(await cloneOf(await broker(), folder).run('--execute')).toMatchObject(failure(message));
  });

  test.each([
    '--last 1 --since 1d',
    '--last 1 --no-records',
    '--last 2000000',
    '--since yesterday',
    '--topic (',
    '--verify --execute',
  ])('the flags %s', async (flags) => expect(await cloneOf(await broker()).run(flags)).toMatchObject({ code: 2 }));
});

test('--verify --json names what it could not compare', async () => {
  const clone = cloneOf(await broker({ records: { orders: ['tea'] } }));
  await clone.execute();
  const { missing } = JSON.parse((await clone.run('--verify --json')).out) as { missing: object };
  expect(Object.keys(missing)).toContainEqual(expect.stringContaining('schemas, if the source has a registry'));
});
