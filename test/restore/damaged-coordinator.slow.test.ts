import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { silentLogger } from '../../src/base/index.ts';
import { FIELD } from '../../src/wire/records/index.ts';
import { commandsFor } from '../support/client-command.ts';
import { until } from '../support/until.ts';
import { newFolder, restored, savedAt, start, TIERED } from './stage.ts';

function nextSnapshot(store: string): Promise<void> {
  const now = Date.now();
  return until(() => savedAt(store) > now);
}

test('while a coordinator is damaged, snapshots get the other groups, and lose its offsets of deleted topics', async () => {
  const [store, dataDir] = [newFolder(), newFolder()];
  const options = { dataDir, logger: { ...silentLogger }, config: { 'offsets.topic.num.partitions': 2 } };
  const topics = [{ name: 'orders', config: TIERED }, 'clicks'];
  // Partition 0 has the group `b`, but not `a`.
  const first = await start(store, { ...options, topics, groups: { b: { orders: 0, clicks: 0 } } });
  await nextSnapshot(store);
  await first.stop();
  const segment = join(dataDir, '__consumer_offsets-0', `${'0'.repeat(20)}.log`);
  writeFileSync(segment, readFileSync(segment).fill(0xff, FIELD.magic, FIELD.magic + 1));

  const second = await start(store, options);
  for (const command of ['topics delete clicks', 'topics create clicks', 'groups reset a -t clicks --to 0 --execute'])
    await commandsFor(second.bootstrapServers).json(command);
  await nextSnapshot(store);
  await second.stop();

  const { output, ...folder } = await restored(store);
  expect(output).toContain('the latest committed offsets are not all known');
  const third = await start(store, folder);
  const { json } = commandsFor(third.bootstrapServers);
  expect(await json('groups describe a')).toMatchObject({ partitions: [{ topic: 'clicks' }] });
  expect(await json('groups describe b')).toMatchObject({ partitions: [{ topic: 'orders' }] });
}, 120_000);
