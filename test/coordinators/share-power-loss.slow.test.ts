import { describe, expect, jest, test } from '@jest/globals';
import { SeededRandom } from '../../src/base/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import {
  AlterShareGroupOffsets,
  DeleteGroups,
  ReadShareGroupState,
  ShareGroupHeartbeat,
  WriteShareGroupState,
} from '../../src/wire/messages/index.ts';
import { commandsFor } from '../support/client-command.ts';
import { deleteTopic, findCoordinator } from '../support/requests.ts';
import { ACCEPT, configureGroup, shareOffsets, ShareSession } from '../support/share-member.ts';
import { until } from '../support/until.ts';
import { TieredStage, TOPIC } from '../tiered/stage.ts';

jest.setTimeout(20_000);

const [GROUPS, STATES] = ['__consumer_offsets', '__share_group_state'];

async function start(): Promise<TieredStage> {
  const stage = await TieredStage.start(
    { 'remote.storage.enable': 'false', 'segment.index.bytes': '1200' },
    {
      'group.share.assignment.interval.ms': '0',
      'offsets.topic.num.partitions': '1',
      'share.coordinator.state.topic.num.partitions': '1',
      'share.coordinator.snapshot.update.records.per.snapshot': '0',
    },
  );
  await configureGroup(stage.wire, 'workers', { 'share.auto.offset.reset': 'earliest' });
  await stage.produce('a', 'b');
  return stage;
}

const join = ({ broker }: TieredStage) => ShareSession.join(broker.addresses[0]?.port ?? 0, 'workers', 'first', TOPIC);
const leave = ({ wire }: TieredStage) =>
  wire.request(ShareGroupHeartbeat, 1, { groupId: 'workers', memberId: 'first', memberEpoch: -1 });
const values = async (member: ShareSession) => (await member.fetch()).map(({ value }) => value);

async function raiseEpoch(stage: TieredStage): Promise<void> {
  await findCoordinator(stage.wire, 'group', 'workers');
  for (const memberId of ['one', 'two', 'three']) {
    const request = { groupId: 'workers', memberId, memberEpoch: 0, subscribedTopicNames: [memberId] };
    await stage.wire.request(ShareGroupHeartbeat, 1, request);
    await stage.wire.request(ShareGroupHeartbeat, 1, { ...request, memberEpoch: -1 });
  }
}

async function resetToStart(stage: TieredStage): Promise<void> {
  await leave(stage);
  const { json } = commandsFor(`127.0.0.1:${stage.broker.addresses[0]?.port}`);
  await json(`groups reset workers -t ${TOPIC} --to earliest --execute`);
}

async function resetTo({ wire }: TieredStage, startOffset: number, groupId = 'workers'): Promise<string> {
  await findCoordinator(wire, 'group', groupId);
  const topics = [{ topicName: TOPIC, partitions: [{ partitionIndex: 0, startOffset }] }];
  const { responses } = await wire.request(AlterShareGroupOffsets, 0, { groupId, topics });
  expect(responses).toMatchObject([{ partitions: [{ errorCode: ErrorCode.NONE }] }]);
  return responses[0]?.topicId ?? '';
}

async function restart(stage: TieredStage): Promise<void> {
  await stage.stop();
  await stage.up();
}

function logOf({ broker }: TieredStage, topic: string) {
  const leader = broker.replicas.leader(topic, 0);
  return typeof leader === 'number' ? undefined : leader.log;
}

/** Restarts the broker. The operating system has written back all logs but one. */
async function losePower(stage: TieredStage, unwritten: string): Promise<void> {
  for (const { name } of stage.broker.image().topics) if (name !== unwritten) logOf(stage, name)?.flush();
  const file = `/data/${unwritten}-0/${'0'.repeat(20)}.log`;
  const [worst] = Array.from({ length: 100 }, (_, seed) => stage.fs.afterPowerLoss(new SeededRandom(seed))).sort(
    (one, other) => (one.info(file)?.size ?? 0) - (other.info(file)?.size ?? 0),
  );
  await stage.stop();
  stage.fs = worst ?? stage.fs;
  await stage.up();
}

test('a new share group gets records after a power loss', async () => {
  const stage = await start();
  await join(stage);
  await losePower(stage, STATES);
  expect(await values(await join(stage))).toEqual(['a', 'b']);
});

test('a share group that starts at the latest offset skips no later record after a power loss', async () => {
  const stage = await start();
  await configureGroup(stage.wire, 'workers', { 'share.auto.offset.reset': 'latest' });
  const member = await join(stage);
  await member.fetch({ maxWaitMs: 0 });
  await until(async () => (await shareOffsets(stage.wire, 'workers'))[0]?.startOffset === 2);
  await stage.produce('c');
  expect(await values(member)).toEqual(['c']);
  await losePower(stage, STATES);
  const returned = await join(stage);
  expect(await shareOffsets(stage.wire, 'workers')).toMatchObject([{ startOffset: 2 }]);
  expect(await values(returned)).toEqual(['c']);
});

test('a share group keeps its state at a power loss after the pruning of its topic', async () => {
  const stage = await start();
  const member = await join(stage);
  await member.fetch();
  logOf(stage, STATES)?.flush();
  await member.acknowledge(ACCEPT, 0);
  stage.clock.advance(300_000);
  await until(() => logOf(stage, STATES)?.logStartOffset !== 0);
  await stage.broker.replicas.checkpointLogStartsLater();
  await losePower(stage, STATES);
  expect(await values(await join(stage))).toEqual(['b']);
});

test.each(['the same', 'a later'])('a lost share group keeps and can reset the state of %s epoch', async (epoch) => {
  const stage = await start();
  if (epoch === 'a later') await raiseEpoch(stage);
  const member = await join(stage);
  await member.fetch();
  await member.acknowledge(ACCEPT, 0);
  await losePower(stage, GROUPS);
  expect(await values(await join(stage))).toEqual(['b']);
  await resetToStart(stage);
  expect(await values(await join(stage))).toEqual(['a', 'b']);
});

test.each([[['c']], [['c', 'd', 'e']]])('a share group gets %j at the offsets of lost records', async (later) => {
  const stage = await start();
  logOf(stage, TOPIC)?.flush();
  await stage.produce('lost', 'lost too');
  const member = await join(stage);
  await member.fetch();
  await member.acknowledge(ACCEPT, 1, 3);
  await losePower(stage, TOPIC);
  await stage.produce(...later);
  expect(await stage.values()).toEqual(['a', 'b', ...later]);
  const next = await join(stage);
  expect(await values(next)).toEqual(['a', ...later]);
  // The next load must keep the states of the new records.
  await next.acknowledge(ACCEPT, 2, 1 + later.length);
  await next.fetchResponse({ shareSessionEpoch: -1 });
  expect(await values(await join(stage))).toEqual(['a']);
});

/** The ways in which a group gets to the end of a log with four records. */
const TO_THE_END = {
  acknowledgements: async (stage: TieredStage) => {
    const member = await join(stage);
    await member.fetch();
    await member.acknowledge(ACCEPT, 0, 3);
  },
  latest: async (stage: TieredStage) => {
    await configureGroup(stage.wire, 'workers', { 'share.auto.offset.reset': 'latest' });
    await (await join(stage)).fetch({ maxWaitMs: 0 });
    await until(async () => (await shareOffsets(stage.wire, 'workers'))[0]?.startOffset === 4, 'the start offset');
  },
  'a reset': (stage: TieredStage) => resetTo(stage, 4),
};

async function afterLoss(moveToEnd: (stage: TieredStage) => Promise<unknown>): Promise<TieredStage> {
  const stage = await start();
  logOf(stage, TOPIC)?.flush();
  await stage.produce('lost', 'lost too');
  await moveToEnd(stage);
  await losePower(stage, TOPIC);
  await stage.produce('c', 'd', 'e');
  return stage;
}

describe.each(Object.entries(TO_THE_END))('a share group that is at the end by %s', (_, moveToEnd) => {
  test('gets the records at lost offsets after a second restart', async () => {
    const stage = await afterLoss(moveToEnd);
    await restart(stage);
    expect(await values(await join(stage))).toEqual(['c', 'd', 'e']);
  });

  test('gets no old record after restarts without a loss', async () => {
    const stage = await start();
    await restart(stage);
    await stage.produce('c', 'd');
    await moveToEnd(stage);
    await restart(stage);
    await stage.produce('e');
    await restart(stage);
    expect(await values(await join(stage))).toEqual(['e']);
  });
});

test('a share group gets the records at lost offsets after 1,000 other groups', async () => {
  const stage = await afterLoss(TO_THE_END.acknowledgements);
  for (let i = 0; i < 1000; i++) {
    const other = new ShareSession(stage.wire, `other-${i}`, 'first', await resetTo(stage, 4, `other-${i}`));
    await other.fetch();
    await other.fetchResponse({ shareSessionEpoch: -1 });
  }
  expect(await values(await join(stage))).toEqual(['c', 'd', 'e']);
}, 120_000);

test.each([
  [4, ['e', 'f', 'g']],
  [6, ['g']],
])('a reset to offset %i holds after a loss, in a log that ends at 5', async (offset, expected) => {
  const stage = await afterLoss(TO_THE_END['a reset']);
  await resetTo(stage, offset);
  await restart(stage);
  await stage.produce('f', 'g');
  expect(await values(await join(stage))).toEqual(expected);
});

test.each([
  ['keeps its acknowledgements of a later epoch', 2],
  ['drops its acknowledgements beyond the log', 5],
])('a state that a leader of Apache Kafka has written %s', async (_, lastOffset) => {
  const stage = await start();
  const topicId = await resetTo(stage, 1);
  await restart(stage);
  await stage.produce('c');
  const stateBatches = [{ firstOffset: 1, lastOffset, deliveryState: 2, deliveryCount: 1 }];
  const partitions = [{ partition: 0, stateEpoch: 100, leaderEpoch: 0, startOffset: 1, stateBatches }];
  await until(async () => {
    const { results } = await stage.wire.request(WriteShareGroupState, 0, {
      groupId: 'workers',
      topics: [{ topicId, partitions }],
    });
    return results[0]?.partitions[0]?.errorCode === ErrorCode.NONE;
  }, 'the write');
  await restart(stage);
  await stage.produce('d', 'e');
  expect(await values(await join(stage))).toEqual(['d', 'e']);
});

test('a new share group does not get the state of a deleted one after a power loss', async () => {
  const stage = await start();
  await raiseEpoch(stage);
  const member = await join(stage);
  await member.fetch();
  await member.acknowledge(ACCEPT, 0);
  await member.fetchResponse({ shareSessionEpoch: -1 });
  await leave(stage);
  logOf(stage, STATES)?.flush();
  const { results } = await stage.wire.request(DeleteGroups, 2, { groupsNames: ['workers'] });
  expect(results).toMatchObject([{ errorCode: 0 }]);
  await losePower(stage, STATES);
  expect(await values(await join(stage))).toEqual(['a', 'b']);
});

test('a share group whose state is lost gets errors until its offsets are reset', async () => {
  const stage = await start();
  const member = await join(stage);
  await deleteTopic(stage.wire, STATES);
  const { responses } = await member.fetchResponse();
  expect(responses).toMatchObject([{ partitions: [{ errorCode: ErrorCode.UNKNOWN_SERVER_ERROR }] }]);
  await resetToStart(stage);
  expect(await values(await join(stage))).toEqual(['a', 'b']);
});

test('a reset beyond the log holds if the group fetches before the log has reached it', async () => {
  const stage = await start();
  await resetTo(stage, 3);
  const member = await join(stage);
  expect(await member.fetch({ maxWaitMs: 200 })).toEqual([]);
  await stage.produce('c', 'd');
  expect(await values(member)).toEqual(['d']);
});

test('a late write can raise the epoch of the stored offsets, but not lower it', async () => {
  const stage = await start();
  const topicId = await resetTo(stage, 1);
  const state = { partition: 0, stateEpoch: 100, leaderEpoch: 0, startOffset: 0, stateBatches: [] };
  const request = (dataEpoch: number) => ({
    groupId: 'workers',
    topics: [{ topicId, partitions: [{ ...state, dataEpoch }] }],
  });
  for (const dataEpoch of [5, 4]) await stage.wire.request(WriteShareGroupState, 0, request(dataEpoch));
  const { results } = await stage.wire.request(ReadShareGroupState, 0, request(0));
  expect(results).toMatchObject([{ partitions: [{ startOffset: 1, dataEpoch: 5 }] }]);
});
