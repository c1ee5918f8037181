/** A crash keeps or loses a batch as a whole, so each change of a group is one batch. */
import { expect, test } from '@jest/globals';
import { ErrorCode } from '../../src/wire/index.ts';
import { DeleteGroups, OffsetCommit } from '../../src/wire/messages/index.ts';
import { scanBatches } from '../../src/wire/records/index.ts';
import { broker, client, createTopic, fetchFrom, findCoordinator } from '../support/broker.ts';

async function coordinator(config: Readonly<Record<string, string>> = {}) {
  const limits = { 'message.max.bytes': '2000', 'offsets.topic.num.partitions': '1' };
  const wire = await client(await broker({ config: { ...limits, ...config } }));
  await createTopic(wire, 'orders', 120);
  await findCoordinator(wire, 'group', 'g');
  const commit = async (first: number, count: number): Promise<number[]> => {
    const partitions = Array.from({ length: count }, (_, i) => ({
      partitionIndex: first + i,
      committedOffset: 1,
      committedMetadata: '',
    }));
    const { topics } = await wire.request(OffsetCommit, 9, {
      groupId: 'g',
      memberId: '',
      topics: [{ name: 'orders', partitions }],
    });
    return [...new Set(topics[0]?.partitions.map(({ errorCode }) => errorCode))];
  };
  while ((await commit(0, 1))[0] === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  const recordCounts = async (): Promise<number[]> => {
    const { records } = await fetchFrom(wire, '__consumer_offsets', 1);
    return scanBatches(records!).batches.map(({ recordCount }) => recordCount);
  };
  return { wire, commit, recordCounts };
}

test('a commit above max.message.bytes is refused as a whole', async () => {
  const { commit, recordCounts } = await coordinator();
  expect(await commit(0, 60)).toEqual([ErrorCode.UNKNOWN_SERVER_ERROR]);
  expect(await commit(0, 28)).toEqual([ErrorCode.NONE]);
  expect(await recordCounts()).toEqual([28]);
});

test('the limit applies to the compressed commit', async () => {
  const { commit, recordCounts } = await coordinator({ 'offsets.topic.compression.codec': '1' });
  expect(await commit(0, 60)).toEqual([ErrorCode.NONE]);
  expect(await recordCounts()).toEqual([60]);
});

test('a group with many offsets is deleted in one batch', async () => {
  const { wire, commit, recordCounts } = await coordinator();
  for (let first = 0; first < 120; first += 20) await commit(first, 20);
  expect(await wire.request(DeleteGroups, 2, { groupsNames: ['g'] })).toMatchObject({ results: [{ errorCode: 0 }] });
  expect(await recordCounts()).toEqual([20, 20, 20, 20, 20, 20, 121]);
});
