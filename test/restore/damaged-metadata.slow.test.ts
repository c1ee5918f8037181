import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { silentLogger } from '../../src/base/index.ts';
import { batchesOf } from '../../src/wire/records/index.ts';
import { commandsFor } from '../support/client-command.ts';
import { ottla } from '../support/command.ts';
import { consoleFor } from '../support/console.ts';
import { until } from '../support/until.ts';
import { append, filesIn, newFolder, restore, restored, savedAt, start, TIERED, valuesAt, valuesOf } from './stage.ts';

jest.setTimeout(120_000);

/**
 * A stopped broker with three remote segments and a damaged batch in `__remote_log_metadata-0`.
 * @param index of that batch: the first names the holder, and each copy has two
 * @param localStart 0 keeps the copied segments on the disk
 */
async function damagedAt(index: number, localStart = 3) {
  const [store, dataDir] = [newFolder(), newFolder()];
  const config = { 'rlmm.config.remote.log.metadata.topic.num.partitions': 1, 'log.retention.check.interval.ms': 50 };
  const options = { dataDir, logger: { ...silentLogger }, config: { ...config, 'log.index.interval.bytes': 1 } };
  const ofTopic = { ...TIERED, ...(localStart === 0 && { 'local.retention.ms': -2, 'local.retention.bytes': -2 }) };
  const first = await start(store, { ...options, topics: [{ name: 'orders', config: ofTopic }] });
  await append(first, 'orders', [0, 1, 2, 3]);
  const segmentsIn = (folder: string): number => filesIn(folder).filter((name) => name.endsWith('.log')).length;
  await until(() => segmentsIn(store) === 3 && segmentsIn(join(dataDir, 'orders-0')) === 4 - localStart);
  await first.stop();
  const segment = join(dataDir, '__remote_log_metadata-0', `${'0'.repeat(20)}.log`);
  const bytes = readFileSync(segment);
  const batch = [...batchesOf(bytes)][index];
  assert(batch !== undefined);
  const end = batch.at + batch.sizeInBytes;
  writeFileSync(segment, bytes.fill(0xff, end - 1, end));
  return { store, options };
}

test.each(['has a leader', 'is offline'])(
  'a restore refuses the store of a cluster whose damaged metadata partition %s, until it stops',
  async (state) => {
    const { store, options } = await damagedAt(3);
    if (state === 'is offline') rmSync(join(options.dataDir, '.kafka_cleanshutdown'));
    const before = filesIn(store).length;
    const broker = await start(store, options);
    await until(() => filesIn(store).length > before);
    expect((await restore(store, newFolder(), '--execute')).output).toContain('a cluster still writes');
    await broker.stop();
    await restored(store);
  },
);

test.each([3, 0])('topics describe and the console show unknown remote offsets (local from %i)', async (localStart) => {
  const { store, options } = await damagedAt(3, localStart);
  const { bootstrapServers } = await start(store, options);
  const { call } = await consoleFor(bootstrapServers);
  expect(await call('topic', { topic: 'orders' })).toMatchObject({ partitions: [{ tiers: null }] });
  const { run } = commandsFor(bootstrapServers);
  expect(await run('topics describe orders --timeout 3s')).toEqual({
    code: 1,
    out: expect.stringMatching(`unknown +${localStart}-3`),
    err: expect.stringContaining('orders-0'),
  });
});

test.each([
  ['end of the first copy', 2],
  ['end of a later copy', 4],
  ['start of a later copy', 3],
])('all records are served after a repair has cut out the %s', async (_, index) => {
  const { store, options } = await damagedAt(index);
  await ottla(['log', 'repair', options.dataDir]).ended;
  const repairedAt = Date.now();
  // As by default, the first snapshot precedes the first search for missing offsets.
  const config = { ...options.config, 'remote.log.manager.task.interval.ms': 30_000 };
  const broker = await start(store, { ...options, config });
  await until(() => savedAt(store) > repairedAt);
  expect(await valuesOf(broker, 'orders')).toEqual(valuesAt(0, 1, 2, 3));
});
