import { expect, test } from '@jest/globals';
import { DeleteRecords } from '../../src/wire/messages/index.ts';
import { batchOf, createTopic, produceTo } from '../support/requests.ts';
import { TIERED, TieredStage, TOPIC } from './stage.ts';

test('a segment is not copied if its records are deleted while it waits for another copy', async () => {
  const { broker, store, wire } = await TieredStage.start({}, { 'remote.log.manager.copier.thread.pool.size': '1' });
  await createTopic(wire, 'other', 1, TIERED);
  const topics = [TOPIC, 'other'].map((name) => ({ name, partitions: [{ partitionIndex: 0, offset: 1 }] }));
  for (const { name } of topics) for (const value of ['deleted', 'kept']) await produceTo(wire, name, batchOf([value]));
  const upload = store.upload.bind(store);
  const uploaded: string[] = [];
  store.upload = async (key, source) => {
    uploaded.push(key);
    await wire.request(DeleteRecords, 2, { topics, timeoutMs: 60_000 });
    return upload(key, source);
  };
  await broker.cleanLogs();
  expect(uploaded).toHaveLength(1);
});

test('a tiered topic that inherits `compact` from the cluster takes records without keys, and goes on copying', async () => {
  const stage = await TieredStage.start();
  await stage.configure({ 'log.cleanup.policy': 'compact' }, 'broker');
  await stage.produce('first', 'second');
  await stage.broker.cleanLogs();
  expect(stage.copiedOffsets).toEqual([0]);
});
