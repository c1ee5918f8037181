/** The folder of `ottla start --brokers` over several starts: growth, and a lost or outdated controller. */
import { cpSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { ErrorCode } from '../../src/wire/index.ts';
import { DescribeConfigs } from '../../src/wire/messages/index.ts';
import { batchOf, client, createTopic, produceTo } from '../support/broker.ts';
import { endAll, ottla, printed } from '../support/command.ts';
import type { WireClient } from '../support/wire-client.ts';

const START = ['start', '--port', '0', '--host', '127.0.0.1', '--no-metrics', '--no-schema-registry'];
const TOPIC_CONFIG = 2;

let folder: string;
let data: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-cluster-folder-'));
  data = join(folder, 'data');
});
afterEach(async () => {
  await endAll();
  rmSync(folder, { recursive: true, force: true });
});

/** Starts Ottla, calls `use` with a connection to its first broker, and stops it. Returns its output. */
async function running(args: readonly string[], use: (wire: WireClient) => Promise<unknown>): Promise<string> {
  const run = ottla([...START, '--data-dir', data, ...args]);
  const [, port] = await printed(run, /Ottla is ready.* on 127.0.0.1:(\d+),/);
  await use(await client({ port: Number(port) }));
  run.process.kill('SIGTERM');
  expect(await run.ended).toBe(0);
  return run.output();
}

async function ended(...args: readonly string[]): Promise<string> {
  const run = ottla(args);
  return `${await run.ended} ${run.output()}`;
}

/** Writes a record to `orders` as soon as the broker leads it. Returns its offset. */
async function order(wire: WireClient): Promise<number> {
  for (;;) {
    const { errorCode, baseOffset } = await produceTo(wire, 'orders', batchOf(['a']));
    if (errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER && errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      return baseOffset;
  }
}

async function minIsr(wire: WireClient): Promise<string | null | undefined> {
  const resources = [
    { resourceType: TOPIC_CONFIG, resourceName: 'orders', configurationKeys: ['min.insync.replicas'] },
  ];
  return (await wire.request(DescribeConfigs, 4, { resources })).results[0]?.configs[0]?.value;
}

const files = (): string[] =>
  readdirSync(data, { recursive: true, encoding: 'utf8' }).map(
    (name) => `${name} ${statSync(join(data, name)).mtimeMs}`,
  );

test('a single node that grows to three brokers gets min.insync.replicas=2, or that of --config, and stays writable', async () => {
  await running([], (wire) => createTopic(wire, 'orders'));
  expect(await running(['--config', 'min.insync.replicas=2'], order)).toContain(
    'min.insync.replicas is 1 instead of 2',
  );
  await running(['--brokers', '3'], async (wire) => expect([await order(wire), await minIsr(wire)]).toEqual([1, '2']));
  await running(['--brokers', '3', '--config', 'min.insync.replicas=3'], async (wire) =>
    expect([await order(wire), await minIsr(wire)]).toEqual([2, '3']),
  );
}, 120_000);

test('with --control too, a grown cluster gets min.insync.replicas=2, or that of --config', async () => {
  const controlled = ['--brokers', '3', '--control', '127.0.0.1:0'];
  await running([], (wire) => createTopic(wire, 'orders'));
  await running(controlled, async (wire) => expect([await order(wire), await minIsr(wire)]).toEqual([0, '2']));
  await running([...controlled, '--config', 'min.insync.replicas=1'], async (wire) =>
    expect(await minIsr(wire)).toBe('1'),
  );
}, 120_000);

test('a cluster with a lost or older controller folder is refused unchanged, and starts after a rebuild', async () => {
  const [controller, backup] = [join(data, 'controller'), join(folder, 'backup')];
  await running(['--brokers', '1'], (wire) => createTopic(wire, 'earlier'));
  cpSync(controller, backup, { recursive: true });
  await running(['--brokers', '1'], (wire) => createTopic(wire, 'orders').then(() => order(wire)));
  expect(await ended('controller', 'rebuild', data, '--execute')).toMatch(/^1 .*needs no rebuild/);
  rmSync(controller, { recursive: true });
  for (const problem of ['missing or empty', 'outdated or damaged']) {
    const before = files();
    expect(await ended(...START, '--data-dir', data, '--brokers', '1')).toMatch(
      new RegExp(`^1 .*${problem}.*ottla controller rebuild`),
    );
    expect(await ended('controller', 'rebuild', data)).toMatch(/^0 .*topics: 2, .*Nothing was changed/s);
    expect(files()).toEqual(before);
    cpSync(backup, controller, { recursive: true });
  }
  expect(await ended('controller', 'rebuild', data, '--execute')).toMatch(/^0 .*is kept in .*Rebuilt/s);
  await running(['--brokers', '1'], async (wire) => expect(await order(wire)).toBe(1));
  expect(await ended('log', 'verify', data)).toMatch(/^0 /);
}, 120_000);

test.each([
  [[], '--from'],
  [['--from', 'broker'], '--node-id'],
  [['--without', 'three'], 'A node id is a whole number'],
])('a rebuild with the options %j names what it needs', async (options, needed) => {
  expect(await ended('controller', 'rebuild', data, ...options)).toMatch(new RegExp(`^2 .*${needed}`));
});
