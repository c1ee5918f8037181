/** `ottla cluster resend` sends the saved records that a partition lacks, and no others. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { buildBatch, markerBatch, type BatchInput } from '../../src/wire/records/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';

const TIME = Date.now() - 60_000;
let parent: string;

beforeEach(() => void (parent = mkdtempSync(join(tmpdir(), 'ottla-resend-'))));
afterEach(() => rmSync(parent, { recursive: true, force: true }));

/** The first letter of each value is its key. */
function batchOf(baseOffset: number, values: readonly string[], more: Partial<BatchInput> = {}): Buffer {
  const records = values.map((value) => ({
    timestampMs: TIME,
    key: Buffer.from(value.slice(0, 1)),
    value: Buffer.from(value),
  }));
  return buildBatch({ baseOffset, records, ...more });
}

/** Each argument is the content of a file. */
function strayWith(...files: readonly Buffer[][]): string {
  const folder = join(parent, `orders-0.${'0'.repeat(32)}-stray`);
  mkdirSync(folder);
  for (const [at, batches] of files.entries())
    writeFileSync(join(folder, `former-${'0'.repeat(20)}.${at + 1}`), Buffer.concat(batches));
  return folder;
}

async function topicWith(values: readonly string[], config = {}, timestamp = TIME) {
  const started = await broker({ topics: [{ name: 'orders', config }] });
  for (const value of values) await started.produce('orders', { key: value.slice(0, 1), value, timestamp });
  const valuesNow = async (): Promise<unknown[]> => (await started.records('orders')).map(({ value }) => value);
  return { ...commandsFor(started.bootstrapServers), valuesNow };
}

test('only the missing records are sent, once, and a preview sends none', async () => {
  const { run, valuesNow } = await topicWith(['a', 'x', 'b']);
  const batch = batchOf(1, ['a', 'b', 'b', 'c'], { compressionType: 'gzip' });
  const folder = strayWith([batch], [batch]);
  expect((await run(`cluster resend ${folder}`)).out).toMatch(
    /has 1 saved record already, and lacks 3.\nThis is a preview/,
  );
  expect(await valuesNow()).toHaveLength(3);
  for (const count of [3, 0])
    expect(await run(`cluster resend ${folder} --execute`)).toMatchObject({
      code: 0,
      out: expect.stringContaining(`Sent ${count} records`),
    });
  expect((await valuesNow()).sort()).toEqual(['a', 'a', 'b', 'b', 'c', 'x']);
});

test('a second run finds the records also if they got lower offsets than before', async () => {
  const dataDir = join(parent, 'data');
  const first = await broker({ dataDir, topics: ['orders'] });
  await first.produce('orders', { key: 'a', value: 'a', timestamp: TIME });
  await first.stop();
  const { json } = commandsFor((await broker({ dataDir })).bootstrapServers);
  const folder = strayWith([batchOf(10, ['a', 'b'], { partitionLeaderEpoch: 0 })]);
  for (const missing of [2, 0]) expect(await json(`cluster resend ${folder} --execute`)).toMatchObject({ missing });
});

test('binary content, tombstones, headers and timestamps stay as they are', async () => {
  const { json, run } = await topicWith([]);
  const record = {
    timestampMs: TIME,
    key: Buffer.of(0xff),
    value: null,
    headers: [{ key: 'h', value: Buffer.of(0xfe) }],
  };
  await json(`cluster resend ${strayWith([buildBatch({ baseOffset: 0, records: [record] })])} --execute`);
  const sent = JSON.parse((await run('consume orders --json')).out) as { timestamp: string | number };
  expect(sent).toMatchObject({ keyBase64: '/w==', value: null, headers: [{ key: 'h', valueBase64: '/g==' }] });
  expect(new Date(sent.timestamp).getTime()).toBe(TIME);
});

test('aborted transactions are never sent, and unfinished ones only on request', async () => {
  const { json, valuesNow } = await topicWith([]);
  const producer = { producerId: 7, producerEpoch: 0, isTransactional: true };
  const marker = (type: 'COMMIT' | 'ABORT', baseOffset: number): Buffer =>
    markerBatch(type, { ...producer, baseOffset, coordinatorEpoch: 0, timestampMs: TIME });
  const folder = strayWith([
    batchOf(0, ['aborted'], producer),
    marker('ABORT', 1),
    batchOf(2, ['committed'], producer),
    marker('COMMIT', 3),
    batchOf(4, ['open'], producer),
  ]);
  expect(await json(`cluster resend ${folder} --execute`)).toMatchObject({ missing: 1, uncertain: 1 });
  expect(await valuesNow()).toEqual(['committed']);
  await json(`cluster resend ${folder} --execute --uncertain`);
  expect(await valuesNow()).toEqual(['committed', 'open']);
});

test('in a compacted topic, a saved record does not replace a newer value', async () => {
  const { json, valuesNow } = await topicWith(['a: new'], { 'cleanup.policy': 'compact' }, TIME + 1);
  const folder = strayWith([batchOf(0, ['a: old', 'b: old'])]);
  expect(await json(`cluster resend ${folder} --execute`)).toMatchObject({ missing: 1, replaced: 1 });
  expect(await valuesNow()).toEqual(['a: new', 'b: old']);
});

test('damaged batches fail the command, and the others are sent', async () => {
  const { run, valuesNow } = await topicWith([]);
  const folder = strayWith([batchOf(0, ['a']).fill(0xff, 65), batchOf(1, ['b'])]);
  expect(await run(`cluster resend ${folder} --execute`)).toMatchObject({
    code: 1,
    err: expect.stringContaining('damaged batches'),
  });
  expect(await valuesNow()).toEqual(['b']);
});

test.each([
  ['absent', 'is no folder on this machine'],
  ['copy', 'does not tell its partition'],
  ['__consumer_offsets-3', 'is an internal topic'],
  ['orders-0', 'has no saved records'],
])('the folder %s is refused', async (name, message) => {
  const { run } = await topicWith([]);
  if (name !== 'absent') mkdirSync(join(parent, name));
  expect(await run(`cluster resend ${join(parent, name)}`)).toMatchObject({
    code: 2,
    err: expect.stringContaining(message),
  });
});

test('a second run sends nothing to a topic with LogAppendTime', async () => {
  const { run, valuesNow } = await topicWith(['a'], { 'message.timestamp.type': 'LogAppendTime' });
  const folder = strayWith([batchOf(1, ['b', 'b', 'c'])]);
  for (const count of [3, 0])
    expect((await run(`cluster resend ${folder} --execute`)).out).toMatch(
      new RegExp(`LogAppendTime.*\nSent ${count} records`),
    );
  expect(await valuesNow()).toEqual(['a', 'b', 'b', 'c']);
});
