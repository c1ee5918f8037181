/** Common errors at start result in one or two lines with the reason and a solution, and in an exit code. */
import { once } from 'node:events';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { readNodeSettings, UnusableConfigError } from '../../src/broker/index.ts';
import { encodeMetadataRecord, FeatureLevelRecord } from '../../src/wire/messages/index.ts';
import { buildBatch, scanBatches } from '../../src/wire/records/index.ts';
import { endAll, ottla, ready, type Run } from '../support/command.ts';
import { until } from '../support/until.ts';

jest.setTimeout(120_000);

const NOBODY = 65_534;
const isRoot = process.getuid?.() === 0;

let folder: string;
let running: Run;
let port: number;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-newcomer-'));
  running = ottla(start('--port', '0', '--data-dir', join(folder, 'running')));
  port = await ready(running);
});
afterAll(async () => {
  await endAll();
  rmSync(folder, { recursive: true, force: true });
});

/** Runs the command until it ends, and checks its exit code and that it prints at most two lines. */
async function fails(args: readonly string[], code: number, ...words: readonly RegExp[]): Promise<void> {
  const run = ottla(args);
  expect([await run.ended, run.output()]).toEqual([code, expect.any(String)]);
  const lines = run.output().trim().split('\n');
  expect(lines.length).toBeLessThanOrEqual(2);
  for (const word of words) expect(run.output()).toMatch(word);
}

const start = (...args: string[]): string[] => ['start', '--host', 'localhost', ...args];
/** Arguments for a broker that would start without these configs. */
const inMemory = (...configs: string[]): string[] => ['start', '--memory', ...configs.flatMap((each) => ['-c', each])];

describe('a broker that cannot start exits with code 1', () => {
  test('a port in use', () =>
    fails(start('--port', String(port), '--memory'), 1, /the port is in use; stop .* or choose/));

  test('a port in use that was chosen for the schema registry', () =>
    fails(
      start('--port', '0', '--memory', '--no-metrics', '--schema-registry-port', String(port)),
      1,
      /schema-registry cannot listen on localhost:\d+: the port is in use/,
    ));

  test('a data directory that another broker uses', () =>
    fails(
      start('--port', '0', '--data-dir', join(folder, 'running')),
      1,
      /in use by another broker: stop that one, or/,
    ));

  test('a host address of another machine', () =>
    fails(inMemory('listeners=PLAINTEXT://203.0.113.7:0'), 1, /the host is no address of this machine/));

  test('a file in the path of the data directory', async () => {
    const file = join(folder, 'file');
    writeFileSync(file, 'not a folder');
    await fails(
      start('--port', '0', '--data-dir', file),
      1,
      /file is a file, not a folder: choose another path with --data-dir/,
    );
    await fails(start('--port', '0', '--data-dir', join(file, 'data')), 1, /a part of .* is a file, not a folder/);
  });

  test('a data directory of a later format, or of another node', async () => {
    for (const [name, meta, why] of [
      ['later', 'version=2\ncluster.id=c\nnode.id=1\n', /has version 2, and only version 1 is known: use a broker of/],
      ['other', 'version=1\ncluster.id=c\nnode.id=7\n', /belongs to node 7, and this is node 1: set node.id to 7, or/],
    ] as const) {
      mkdirSync(join(folder, name));
      writeFileSync(join(folder, name, 'meta.properties'), meta);
      await fails(start('--port', '0', '--data-dir', join(folder, name)), 1, why);
    }
  });

  (isRoot ? test : test.skip)('a data directory without write permission', async () => {
    const own = join(folder, 'own');
    mkdirSync(own, { mode: 0o700 });
    const run = ottla(start('--port', '0', '--data-dir', join(own, 'data')), { as: NOBODY });
    // Skip the check if that user cannot read the sources.
    const code = await run.ended;
    if (/Cannot find|EACCES.*open/.test(run.output())) return;
    expect([code, run.output()]).toEqual([
      1,
      expect.stringMatching(/permission denied; grant this user access, or choose/),
    ]);
  });
});

test('ottla explain names the missing --control flag if no broker has a control API at the address', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const address = `127.0.0.1:${(other.address() as AddressInfo).port}`;
  await new Promise((closed) => other.close(closed));
  await fails(['explain', 'group', 'kitchen', '--control', address], 1, new RegExp(`--control ${address}\\n$`));
});

describe('metadata of a later release', () => {
  const data = (): string => join(folder, 'data');
  const log = (): string => join(data(), '__cluster_metadata-0', '00000000000000000000.log');

  /** Appends a batch with this record to the metadata log, as a later release could have done. */
  function append(before: Buffer, value: Buffer): void {
    const { batches } = scanBatches(before);
    const last = [...batches].at(-1);
    const batch = buildBatch({
      baseOffset: (last?.lastOffset ?? -1) + 1,
      partitionLeaderEpoch: last?.partitionLeaderEpoch ?? 0,
      records: [{ timestampMs: 1000, key: null, value, headers: [] }],
    });
    writeFileSync(log(), before);
    appendFileSync(log(), batch);
  }

  test.each([
    [
      'a feature level',
      /metadata.version is finalized at 99; this release supports levels .*: use the release that wrote it, or/,
      level(99),
    ],
    [
      'a record type',
      /by a later release .*: use the release that wrote it, or another directory/,
      Buffer.from([1, 127, 0, 0]),
    ],
  ] as const)('an unknown %s', async (_, why, record) => {
    const first = ottla(start('--port', '0', '--data-dir', data()));
    await ready(first);
    first.process.kill('SIGTERM');
    await first.ended;
    const before = readFileSync(log());
    append(before, record);
    await fails(start('--port', '0', '--data-dir', data()), 1, why);
    writeFileSync(log(), before);
  });
});

function level(featureLevel: number): Buffer {
  return encodeMetadataRecord(FeatureLevelRecord, 0, { name: 'metadata.version', featureLevel });
}

describe('invalid options exit with code 2', () => {
  test.each([
    ['an invalid value', inMemory('num.partitions=none'), /num.partitions cannot be 'none': it must be a whole/],
    [
      'a port that two options set',
      start('--memory', '--port', '1', '-c', 'listeners=PLAINTEXT://:2'),
      /--port and .*listeners both set the/,
    ],
    ['an unknown flag', start('--flag-nobody-has'), /unknown option/],
    [
      'a port without its flag, as npm start --port 9192 passes it on',
      ['start', '9192'],
      /npm start -- --port 9192\n$/,
    ],
    ['an unknown command', ['strat'], /unknown command .*\n.*start/],
    [
      'a folder that two options set',
      start('--data-dir', 'a', '-c', 'log.dirs=b'),
      /--data-dir and .*log.dirs both set the/,
    ],
    [
      'a missing file',
      start('--properties', '/nowhere/at-all.properties'),
      /cannot be read: the file or directory does not exist/,
    ],
  ] as const)('%s', (_, args, why) => fails(args, 2, why));

  test.each([
    ['two ids', { 'node.id': '1', 'broker.id': '2' }, /node.id: broker.id and node.id must be equal/],
    [
      'a broker without controllers',
      { 'process.roles': 'broker', 'node.id': '2' },
      /controller.quorum.bootstrap.servers must name the controllers of the cluster/,
    ],
    ['a broker without a node.id', { 'process.roles': 'broker' }, /node.id must be set/],
    [
      'a broker that is named as a controller',
      { 'process.roles': 'broker', 'node.id': '2', 'controller.quorum.voters': '1@a:1,2@b:1' },
      /controller.quorum.voters names this node, 2, .*: give it a node.id of its own/,
    ],
    [
      'a quorum',
      { 'controller.quorum.voters': '1@a:1,2@b:1' },
      /controller.quorum.voters names 2 controllers, .* name this node only/,
    ],
    [
      'an advertised address that clients cannot use',
      { listeners: 'PLAINTEXT://:0', 'advertised.listeners': 'PLAINTEXT://0.0.0.0:1' },
      /clients cannot connect to 0.0.0.0/,
    ],
  ] as const)('%s', (_, configs, why) => {
    const given = new Map(Object.entries(configs));
    expect(() => readNodeSettings(given, { wildcardHost: 'localhost' })).toThrow(UnusableConfigError);
    expect(() => readNodeSettings(given, { wildcardHost: 'localhost' })).toThrow(why);
  });
});

test('an advertised address that cannot be reached causes only a warning', async () => {
  const configs = ['listeners=PLAINTEXT://127.0.0.1:0', 'advertised.listeners=PLAINTEXT://no-such-host.invalid:9092'];
  const run = ottla(inMemory(...configs));
  await ready(run);
  await until(() => run.output().includes('advertised.listeners'));
  expect(run.output()).toMatch(
    /no-such-host.invalid:9092, but this machine cannot: there is no such host; set advertised/,
  );
});
