import { conversation, type Conversation } from '../conversation.ts';
import { pick, type Fields } from '../fit.ts';
import { ACCEPT, ShareMember, untilInitialized } from '../share-member.ts';
import type { Talk } from '../talk.ts';

/** Sends heartbeats of one group, each with the last epoch of its member. */
function heartbeats(talk: Talk, groupId: string) {
  const epochs = new Map<string, unknown>();
  return async (label: string, memberId: string, fields: Fields = {}): Promise<void> => {
    const request = { groupId, memberId, memberEpoch: epochs.get(memberId) ?? 0, ...fields };
    const answer = await talk.ask(label, 'ShareGroupHeartbeat', request);
    if (pick(answer, 'errorCode') === 0) epochs.set(memberId, pick(answer, 'memberEpoch'));
  };
}

const describe = (talk: Talk, label: string, ...groupIds: readonly string[]) =>
  talk.ask(label, 'ShareGroupDescribe', { groupIds, includeAuthorizedOperations: true });

const offsets = (talk: Talk, label: string, groupId: string, topics: readonly Fields[] | null = null) =>
  talk.ask(label, 'DescribeShareGroupOffsets', { groups: [{ groupId, topics }] });

const leave = ({ talk, groupId, memberId }: ShareMember) =>
  talk.askUnrecorded('ShareGroupHeartbeat', { groupId, memberId, memberEpoch: -1 });

/** Creates a group of another kind. */
async function classicGroup(talk: Talk, { name }: { readonly name: string }): Promise<string> {
  const groupId = talk.name('classic');
  const topics = [{ name, partitions: [{ committedMetadata: '' }] }];
  await talk.askUnrecorded('OffsetCommit', { groupId, topics }, { version: 9 });
  return groupId;
}

export const shareGroupConversations: readonly Conversation[] = [
  conversation('ShareGroupHeartbeat', 'members come and go', async (talk) => {
    const [one, other] = [await talk.topic('one'), await talk.topic('other', { partitions: 2 })];
    const groupId = talk.name('group');
    const beat = heartbeats(talk, groupId);
    await beat('a joins', 'a', { subscribedTopicNames: [one.name], rackId: 'rack' });
    await untilInitialized(talk, groupId, 1);
    await beat('a gets the partition', 'a');
    await beat('a stays', 'a');
    await beat('b joins', 'b', { subscribedTopicNames: [one.name] });
    await beat('a shares the partition', 'a');
    await beat('the previous epoch', 'a', { memberEpoch: 3 });
    await beat('an older epoch', 'a', { memberEpoch: 2 });
    await beat('a later epoch', 'a', { memberEpoch: 20 });
    await describe(talk, 'two members', groupId);
    await beat('b changes its subscription', 'b', { subscribedTopicNames: [other.name, talk.name('nothing')] });
    await untilInitialized(talk, groupId, 3);
    await beat('b gets both partitions', 'b');
    await beat('a joins again', 'a', { memberEpoch: 0, subscribedTopicNames: [one.name] });
    await talk.askUnrecorded('CreatePartitions', {
      topics: [{ name: one.name, count: 2, assignments: null }],
      timeoutMs: 9000,
    });
    await talk.untilReady(one.name, 2);
    await talk.untilConfigsApplied();
    await beat('a new partition', 'a');
    await untilInitialized(talk, groupId, 4);
    await beat('a gets the new partition', 'a');
    await talk.askUnrecorded('DeleteTopics', { topics: [{ name: one.name }], timeoutMs: 9000 });
    await talk.untilConfigsApplied();
    await beat('a deleted topic', 'a');
    await offsets(talk, 'without the deleted topic', groupId);
    await beat('a leaves', 'a', { memberEpoch: -1 });
    await beat('a has left', 'a', { memberEpoch: -1 });
    await beat('b leaves', 'b', { memberEpoch: -1 });
    await describe(talk, 'empty', groupId);
  }),
  conversation('ShareGroupHeartbeat', 'invalid requests', async (talk) => {
    const topic = await talk.topic('topic');
    const beat = heartbeats(talk, talk.name('group'));
    const subscribedTopicNames = [topic.name];
    await beat('no subscription', 'a');
    await beat('an empty subscription', 'a', { subscribedTopicNames: [] });
    await beat('an empty rack', 'a', { subscribedTopicNames, rackId: '' });
    await beat('a blank member', ' ', { subscribedTopicNames });
    await beat('a long member id', 'x'.repeat(37), { subscribedTopicNames });
    await beat('an empty group id', 'a', { subscribedTopicNames, groupId: '' });
    for (const memberEpoch of [-2, -1, 1]) await beat(`epoch ${memberEpoch} without a group`, 'a', { memberEpoch });
    await beat('another kind', 'a', { subscribedTopicNames, groupId: await classicGroup(talk, topic) });
    await beat('joins', 'a', { subscribedTopicNames });
    await beat('an unknown member', 'b', { memberEpoch: 1 });
  }),
  conversation('ShareGroupDescribe', 'a share group in other APIs', async (talk) => {
    const a = await ShareMember.first(talk, [2]);
    const { groupId, topic } = a;
    await describe(talk, 'several', groupId, '', talk.name('nobody'), await classicGroup(talk, topic));
    await talk.ask('as a classic group', 'DescribeGroups', { groups: [groupId] });
    await talk.ask('as a consumer group', 'ConsumerGroupDescribe', { groupIds: [groupId] });
    const protocols = [{ name: 'range' }];
    const timeouts = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000 };
    await talk.ask('JoinGroup', 'JoinGroup', { groupId, ...timeouts, protocolType: 'made', protocols });
    const joining = { memberId: 'c', rebalanceTimeoutMs: 10_000, subscribedTopicNames: [], topicPartitions: [] };
    await talk.ask('ConsumerGroupHeartbeat', 'ConsumerGroupHeartbeat', { groupId, ...joining });
    const topics = [{ name: topic.name, partitions: [{}] }];
    await talk.ask('OffsetCommit', 'OffsetCommit', { groupId, topics }, { version: 9 });
    await talk.ask('OffsetFetch', 'OffsetFetch', { groups: [{ groupId, topics: null }] }, { version: 9 });
    await talk.ask('OffsetDelete', 'OffsetDelete', { groupId, topics });
    const listed = await talk.askUnrecorded('ListGroups', { typesFilter: ['Share'] });
    talk.note(
      'listed',
      (pick(listed, 'groups') as Fields[]).filter((each) => each['groupId'] === groupId),
    );
    await talk.ask('deleted with a member', 'DeleteGroups', { groupsNames: [groupId] });
    await leave(a);
    await talk.ask('deleted', 'DeleteGroups', { groupsNames: [groupId] });
    await describe(talk, 'after the deletion', groupId);
    await a.stored('after the deletion');
  }),
  conversation('DescribeShareGroupOffsets', 'start offsets and lag', async (talk) => {
    const a = await ShareMember.first(talk, [2, 2, 2], { partitions: 2 });
    const named = [
      { topicName: a.topic.name, partitions: [0, 1] },
      { topicName: talk.name('nothing'), partitions: [0] },
    ];
    await offsets(talk, 'before the first fetch', a.groupId, named);
    await a.fetch('fetch');
    await a.acknowledge('later records', [2, 3, ACCEPT]);
    await offsets(talk, 'later records', a.groupId, named);
    await a.acknowledge('the first records', [0, 1, ACCEPT]);
    await offsets(talk, 'the first records', a.groupId);
    await a.acknowledge('the last records', [4, 5, ACCEPT]);
    await offsets(talk, 'the last records', a.groupId);
    await offsets(talk, 'an unknown group', talk.name('nobody'));
    await offsets(talk, 'topics of an unknown group', talk.name('nobody'), named);
  }),
  conversation('AlterShareGroupOffsets', 'new start offsets', async (talk) => {
    const a = await ShareMember.first(talk, [2, 2]);
    const topics = [a.topic.name, talk.name('nothing')].map((topicName) => ({
      topicName,
      partitions: [0, 3].map((partitionIndex) => ({ partitionIndex, startOffset: 3 })),
    }));
    const alter = (label: string, groupId: string) => talk.ask(label, 'AlterShareGroupOffsets', { groupId, topics });
    await alter('with a member', a.groupId);
    await leave(a);
    await alter('empty', a.groupId);
    await a.stored('altered');
    await a.fetch('from the new offset');
    await alter('another kind', await classicGroup(talk, a.topic));
    await alter('a new group', talk.name('new'));
    await untilInitialized(talk, talk.name('new'), 1);
    await describe(talk, 'the new group', talk.name('new'));
    await offsets(talk, 'the offsets of the new group', talk.name('new'));
  }),
  conversation('DeleteShareGroupOffsets', 'whole topics', async (talk) => {
    const a = await ShareMember.first(talk, [2]);
    const names = [a.topic.name, (await talk.topic('unread')).name, talk.name('nothing')];
    const remove = (label: string, groupId: string) =>
      talk.ask(label, 'DeleteShareGroupOffsets', { groupId, topics: names.map((topicName) => ({ topicName })) });
    await remove('with a member', a.groupId);
    await leave(a);
    await remove('empty', a.groupId);
    await a.stored('deleted');
    await remove('again', a.groupId);
    await remove('an unknown group', talk.name('nobody'));
    await remove('another kind', await classicGroup(talk, a.topic));
  }),
];
