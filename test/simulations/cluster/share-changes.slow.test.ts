/** An operator changes a share group while other work for it is in progress. */
import { describe, expect, test } from '@jest/globals';
import { ErrorCode, type MessagePair } from '../../../src/wire/index.ts';
import {
  DeleteGroups,
  DeleteShareGroupOffsets,
  DeleteTopics,
  ListOffsets,
  Produce,
  ReadShareGroupState,
} from '../../../src/wire/messages/index.ts';
import { ACCEPT, REJECT } from '../../support/share-member.ts';
import { TOPIC } from './client.ts';
import { groupId, onShareStage, type ShareStage } from './share-stage.ts';

const { NONE } = ErrorCode;

function delay({ cluster }: ShareStage, { request }: MessagePair, ms: number): void {
  cluster.network.delayOf = (apiKey) => (apiKey === request.apiKey ? ms : 0);
}

const deleteGroup = async ({ admin }: ShareStage): Promise<number | undefined> =>
  (await admin.send(1, DeleteGroups, { groupsNames: [groupId] }))?.results[0]?.errorCode;

const deleteOffsets = async ({ admin }: ShareStage): Promise<number | undefined> =>
  (await admin.send(1, DeleteShareGroupOffsets, { groupId, topics: [{ topicName: TOPIC }] }))?.responses[0]?.errorCode;

describe('during a reset', () => {
  /** Resolves to the error codes of both requests. */
  function duringReset(stage: ShareStage, request: () => Promise<number | undefined>): Promise<unknown> {
    delay(stage, ListOffsets, 1_000);
    return Promise.all([stage.reset(1), stage.cluster.time.sleep(500).then(request)]);
  }

  test.each([
    ['the group', deleteGroup],
    ['its offsets', deleteOffsets],
  ])('a deletion of %s leaves no offset', (_, remove) =>
    onShareStage(async (stage) => {
      expect(await duringReset(stage, () => remove(stage))).toEqual([NONE, NONE]);
      expect(await stage.startOffset()).toBe(-1);
    }),
  );

  test('no member can join', () =>
    onShareStage(async (stage) => {
      expect(await duringReset(stage, () => stage.heartbeat('a', 0))).toEqual([
        NONE,
        ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
      ]);
      expect(await (await stage.member('a')).fetch()).toBe('1-2');
    }));
});

test('resets that wait for an unavailable share coordinator fail in time, and let members join', () =>
  onShareStage(async (stage) => {
    stage.cluster.kill(stage.cluster.brokers[1]);
    await stage.member('a');
    const resets = Promise.all([stage.reset(1), stage.reset(2)]);
    await stage.cluster.time.sleep(500);
    expect(await stage.heartbeat('b', 0)).toBe(NONE);
    expect(await resets).toEqual([ErrorCode.COORDINATOR_NOT_AVAILABLE, ErrorCode.COORDINATOR_NOT_AVAILABLE]);
  }));

describe('a leader with the open session of another member', () => {
  async function acceptAndLeave(stage: ShareStage): Promise<void> {
    const former = await stage.member('former');
    await former.fetch();
    expect(await former.acknowledge(ACCEPT, 0, 2)).toBe(NONE);
    await stage.heartbeat('former', -1);
  }

  test.each([
    ['a deletion', deleteGroup],
    ['a reset', (stage: ShareStage) => stage.reset(0)],
  ])('delivers all records again after %s', (_, change) =>
    onShareStage(async (stage) => {
      await acceptAndLeave(stage);
      expect(await change(stage)).toBe(NONE);
      expect(await (await stage.member('new')).fetch()).toBe('0-2');
    }),
  );

  test('does not store the position of a deleted group in the next one', () =>
    onShareStage(async (stage) => {
      await acceptAndLeave(stage);
      await deleteGroup(stage);
      await stage.admin.produce(0, 'd');
      const member = await stage.member('new');
      delay(stage, ReadShareGroupState, 500);
      await member.fetch();
      await member.acknowledge(ACCEPT, 3);
      expect(await member.fetch()).toBe('0-3');
    }));

  test('refuses its acknowledgements after the group was created again', () =>
    onShareStage(async (stage) => {
      const former = await stage.member('former');
      await former.fetch();
      await former.acknowledge(ACCEPT, 0, 1);
      await stage.heartbeat('former', -1);
      expect([await deleteGroup(stage), await stage.reset(0)]).toEqual([NONE, NONE]);
      expect(await former.acknowledge(ACCEPT, 2)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      expect(await (await stage.member('new')).fetch()).toBe('0-2');
    }));

  test('keeps its locks during an outage of the share coordinator', () =>
    onShareStage(async (stage) => {
      const { network, brokers, time } = stage.cluster;
      await stage.configure('share.record.lock.duration.ms', '60000');
      const [first, second] = [await stage.member('first'), await stage.member('second')];
      await first.fetch();
      network.separate(stage.leader.host, [brokers[1].host]);
      await second.fetch();
      await time.sleep(35_000);
      network.heal();
      expect(await first.acknowledge(ACCEPT, 0, 2)).toBe(NONE);
    }));

  test('keeps its locks if nothing has changed', () =>
    onShareStage(async (stage) => {
      const first = await stage.member('first');
      await first.fetch();
      for (const offset of [0, 1, 2]) {
        expect(await (await stage.member(`other-${offset}`)).fetch()).toBe('');
        expect(await first.acknowledge(ACCEPT, offset)).toBe(NONE);
      }
    }));
});

describe('rejected records reach the dead-letter topic', () => {
  const name = 'dlq.orders';
  const create = (stage: ShareStage): Promise<void> =>
    stage.createTopic(name, 1, [{ name: 'errors.deadletterqueue.group.enable', value: 'true' }]);
  const choose = (stage: ShareStage): Promise<void> => stage.configure('errors.deadletterqueue.topic.name', name);

  async function countLater({ cluster, admin }: ShareStage): Promise<number | undefined> {
    await cluster.time.sleep(20_000);
    const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: -1 }] }];
    const leader = cluster.image.topics.partition(name, 0)?.leader ?? -1;
    return (await admin.send(leader, ListOffsets, { replicaId: -1, topics }))?.topics[0]?.partitions[0]?.offset;
  }

  test.each([
    ['nothing', () => Promise.resolve(NONE), ''],
    ['a reset', (stage: ShareStage) => stage.reset(1), '1-2'],
    ['a deletion', deleteGroup, '0-2'],
    ['a deletion with a reset', (stage: ShareStage) => deleteGroup(stage).then(() => stage.reset(0)), '0-2'],
  ])('once, if the last consumer closes and %s follows', (_, change, delivered) =>
    onShareStage(async (stage) => {
      await create(stage);
      await choose(stage);
      // Gives the state the same epoch as that of a later group.
      await stage.reset(0);
      const member = await stage.member('a');
      await member.fetch();
      delay(stage, Produce, 3_000);
      for (const offset of [0, 1, 2]) await member.acknowledge(REJECT, offset);
      member.client.close();
      await stage.heartbeat('a', -1);
      expect(await change(stage)).toBe(NONE);
      const next = await stage.member('b');
      expect(await countLater(stage)).toBe(3);
      expect(await next.fetch()).toBe(delivered);
      expect(await countLater(stage)).toBe(3);
    }),
  );

  test('while the next member starts at the offset of a reset', () =>
    onShareStage(async (stage) => {
      await create(stage);
      await choose(stage);
      const member = await stage.member('a');
      await member.fetch();
      delay(stage, Produce, 3_000);
      await member.acknowledge(REJECT, 0);
      member.client.close();
      await stage.heartbeat('a', -1);
      await stage.reset(2);
      expect(await (await stage.member('b')).fetch()).toBe('2-2');
      expect(await countLater(stage)).toBe(1);
    }));

  test('or are given up at once if it can never be created', () =>
    onShareStage(async (stage) => {
      await stage.createTopic(name.replace('.', '_'), 1);
      await choose(stage);
      const member = await stage.member('a');
      await member.fetch();
      await member.acknowledge(REJECT, 0);
      await stage.cluster.time.sleep(1_000);
      expect(stage.cluster.log.join()).toContain('it could not be created: INVALID_TOPIC_EXCEPTION');
    }));

  test('if its automatic creation is slow', () =>
    onShareStage(async (stage) => {
      const { network, controller, time } = stage.cluster;
      await choose(stage);
      const member = await stage.member('a');
      await member.fetch();
      network.separate(stage.leader.host, [controller.host]);
      await member.acknowledge(REJECT, 0, 2);
      await time.sleep(6_000);
      network.heal();
      expect(await countLater(stage)).toBe(3);
    }));

  test('if the group has fetched during the slow update with that config', () =>
    onShareStage(async (stage) => {
      const { network, controller, time } = stage.cluster;
      await create(stage);
      await stage.createTopic('deleted', 3);
      const member = await stage.member('a');
      await member.fetch();
      network.separate(stage.leader.host, [controller.host]);
      // Answers the leader's waiting fetch, so that the next two changes arrive together.
      await stage.createTopic('other', 1);
      await stage.admin.send(1, DeleteTopics, { topicNames: ['deleted'], timeoutMs: 1_000 }, 5);
      await choose(stage);
      const synced = time.sleep(6_000);
      stage.leader.fs.slowSync = (path) => (path.includes('__cluster_metadata') ? undefined : synced);
      network.heal();
      for (let count = 0; count < 10; count++) await member.fetch();
      expect(await member.acknowledge(REJECT, 0, 2)).toBe(NONE);
      expect(await countLater(stage)).toBe(3);
    }));
});
