/** A start that is killed while it loads its contents. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, expect, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { endAll, ottla, printed } from '../support/command.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-killed-contents-'));
const [data, contents, killer] = [join(folder, 'data'), join(folder, 'kafka.json'), join(folder, 'killer.cjs')];
const mark = join(data, 'ottla-contents.unfinished');
const [RECORDS, VERSIONS] = [4_000, 8];
const KEYS = Array.from({ length: RECORDS }, (_, at) => `k${at}`);
const writeOrders = (value: string): void =>
  writeFileSync(
    join(folder, 'orders.jsonl'),
    KEYS.map((key) => JSON.stringify({ key, value: value.repeat(300) })).join('\n'),
  );
const fieldsOf = (version: number): object[] =>
  Array.from({ length: version + 1 }, (_, at) => ({ name: `field${at}`, type: 'int', default: 0 }));
const CONTENTS = {
  schemas: {
    'bills-value': Array.from({ length: VERSIONS }, (_, at) => ({
      schema: { type: 'record', name: 'Bill', fields: fieldsOf(at) },
    })),
  },
  topics: [{ name: 'orders', partitions: 2 }],
  records: { orders: { file: 'orders.jsonl' }, bills: [{ value: { field0: 1 }, schema: true }] },
  groups: { kitchen: { orders: 1 } },
  acls: [{ principal: 'ANONYMOUS', operations: ['All'], topic: '*' }],
  users: { ada: 'password of ada' },
};

beforeEach(() => {
  rmSync(data, { recursive: true, force: true });
  writeOrders('tea');
  writeFileSync(contents, JSON.stringify(CONTENTS));
});
afterEach(endAll);
afterAll(() => rmSync(folder, { recursive: true }));

const START = [
  'start',
  '--data-dir',
  data,
  ...'--port 0 --schema-registry-port 0 --no-metrics --no-console'.split(' '),
];

/** The check runs in the broker's process after each write, so that the load cannot pass it. */
async function killAfter(written: string, ...flags: string[]): Promise<void> {
  writeFileSync(
    killer,
    `const fs = require('node:fs');
    for (const name of ['writeSync', 'writevSync', 'write', 'writev']) {
      const write = fs[name];
      fs[name] = (file, bytes, ...rest) => {
        const result = write(file, bytes, ...rest);
        if ([bytes].flat().some((each) => Buffer.from(each).includes(${JSON.stringify(written)})) && file > 2)
          process.kill(process.pid, 'SIGKILL');
        return result;
      };
    }
    require('node:module').syncBuiltinESMExports();`,
  );
  const env = { NODE_OPTIONS: `--require ${JSON.stringify(killer)}` };
  await ottla([...START, '--contents', contents, '--no-audit-log', ...flags], { env }).ended;
  expect(existsSync(mark)).toBe(true);
}

test.each([
  ['a part of the versions', 'field3', []],
  ['the topics', 'orders', []],
  ['a part of the records', 'k1500', []],
  ['a part of the records, with --control', 'k1500', ['--control', '127.0.0.1:0']],
  ['the offsets', 'kitchen', []],
  ['the ACLs', 'User:ANONYMOUS', []],
])(
  'after a kill that follows %s, the next start loads the rest',
  async (_, written, flags) => {
    await killAfter(written, ...flags);
    const next = await broker({ dataDir: data, files: [contents] });
    expect((await next.records('orders')).map(({ key }) => key).sort()).toEqual(KEYS.toSorted());
    const [bill, ...others] = await next.records('bills');
    expect([Object.keys(bill?.decodedValue ?? {}).length, others]).toEqual([VERSIONS, []]);
    expect(existsSync(mark)).toBe(false);
  },
  60_000,
);

test('a start without the contents says that they are incomplete, and a later one completes them', async () => {
  writeFileSync(contents, JSON.stringify({ ...CONTENTS, acls: undefined }));
  await killAfter('k1500');
  const bare = ottla(START);
  await printed(
    bare,
    /an earlier start ended while it loaded its contents[^]*Ottla is ready|Ottla is ready[^]*an earlier start ended/,
  );
  bare.process.kill();
  await bare.ended;
  const logger = new RecordingLogger();
  await (await broker({ dataDir: data, logger })).stop();
  expect(logger.lines.map(({ message }) => message)).toContainEqual(expect.stringContaining('an earlier start ended'));
  const next = await broker({ dataDir: data, files: [contents] });
  expect(await next.records('orders')).toHaveLength(RECORDS);
  expect(JSON.stringify(await commandsFor(next.bootstrapServers).json('groups'))).toContain('kitchen');
}, 60_000);

test('other records than those of the killed start are refused, with advice that works', async () => {
  await killAfter('k1500');
  writeOrders('ale');
  await expect(broker({ dataDir: data, files: [contents] })).rejects.toThrow(
    `To keep the topic as it is, delete ${mark}`,
  );
  rmSync(mark);
  expect((await (await broker({ dataDir: data, files: [contents] })).records('orders')).length).toBeLessThan(RECORDS);
}, 60_000);

test.each([
  ['too large', { value: 'x'.repeat(1_500_000), key: 'k' }],
  ['without the key that compaction needs', { value: 'tea', key: null }],
  ['for a partition that does not exist', { value: 'tea', key: 'k', partition: 7 }],
  ['for a negative partition', { value: 'tea', key: 'k', partition: -2 }],
  ['dated ambiguously', { value: 'tea', key: 'k', timestamp: '03/04/2026' }],
])('a record that is %s is refused with its place', async (_, record) => {
  const records = [{ key: 'a', value: 'tea' }, record, { key: 'b', value: 'tea' }];
  const [file, topics] = [
    join(folder, 'bad.jsonl'),
    [{ name: 'orders', partitions: 2, config: { 'cleanup.policy': 'compact' } }],
  ];
  writeFileSync(file, records.map((each) => `\n${JSON.stringify(each)}`).join(''));
  await expect(broker({ topics, records: { orders: { file } } })).rejects.toThrow('bad.jsonl, line 3: ');
  await expect(broker({ topics, records: { orders: records } })).rejects.toThrow('records.orders, record 2: ');
  const yaml = join(folder, 'bad.yaml');
  writeFileSync(yaml, `records:\n  orders:${records.map((each) => `\n    - ${JSON.stringify(each)}`).join('')}`);
  await expect(broker({ topics, files: [yaml] })).rejects.toThrow('bad.yaml, line 4: records.orders, record 2: ');
});
