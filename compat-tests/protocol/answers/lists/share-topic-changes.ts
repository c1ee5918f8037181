/** Where a share group with the default `share.auto.offset.reset` starts after a change of its topics. */
import { conversation, type Conversation } from '../conversation.ts';
import { pick } from '../fit.ts';
import { append, configureGroup, ShareMember, untilInitialized, type Topic } from '../share-member.ts';
import type { Talk } from '../talk.ts';

/** A group with one member, and a topic whose only partition has two old records. */
async function workers(talk: Talk) {
  const groupId = talk.name('group');
  const topic = await talk.topic('topic');
  await append(talk, topic, 2);
  const heartbeat = (memberEpoch: number, ...topics: readonly Topic[]) =>
    talk.askUnrecorded('ShareGroupHeartbeat', {
      groupId,
      memberId: 'a',
      memberEpoch,
      subscribedTopicNames: topics.map(({ name }) => name),
    });
  let sessions = 0;
  return {
    groupId,
    topic,
    heartbeat,
    leave: () => heartbeat(-1),
    /** Joins, waits until the group has a state for `count` partitions, and records their start offsets. */
    async join(count: number, ...topics: readonly Topic[]): Promise<void> {
      await talk.until(`the state of ${count} partitions`, async () => {
        await heartbeat(0, ...topics);
        const answer = await talk.askUnrecorded('DescribeShareGroupOffsets', { groups: [{ groupId, topics: null }] });
        const known = (pick(answer, 'groups', 0, 'topics') ?? []) as readonly { partitions: readonly unknown[] }[];
        return known.flatMap(({ partitions }) => partitions).length === count;
      });
      await talk.ask(`${count} partitions`, 'DescribeShareGroupOffsets', { groups: [{ groupId, topics: null }] });
    },
    async grow(count: number): Promise<void> {
      const topics = [{ name: topic.name, count, assignments: null }];
      await talk.askUnrecorded('CreatePartitions', { topics, timeoutMs: 10_000 });
      await talk.untilReady(topic.name, count);
      // Apache Kafka's group coordinator gets the new partitions after their leaders, but before the next metadata change.
      await talk.untilConfigsApplied();
      await append(talk, topic, 3, count - 1);
    },
    /** Apache Kafka needs a second fetch if the start offset is below the log start offset. */
    async acquire(label: string, partitionIndex: number): Promise<void> {
      const topics = [{ topicId: topic.topicId, partitions: [{ partitionIndex }] }];
      const limits = { maxWaitMs: 500, minBytes: 1, maxBytes: 1_000_000, maxRecords: 500, batchSize: 500 };
      const request = { groupId, memberId: `reader-${sessions++}`, topics, ...limits };
      let shareSessionEpoch = 0;
      await talk.until(label, async () => {
        const answer = await talk.askUnrecorded('ShareFetch', { ...request, shareSessionEpoch: shareSessionEpoch++ });
        const acquired = pick(answer, 'responses', 0, 'partitions', 0, 'acquiredRecords', 0);
        if (acquired !== undefined) talk.note(label, acquired);
        return acquired !== undefined;
      });
    },
    fetch(label: string, { topicId }: Topic, partitionIndex: number) {
      const topics = [{ topicId, partitions: [{ partitionIndex }] }];
      return new ShareMember(talk, groupId, `reader-${sessions++}`, topic).fetch(label, { topics, maxWaitMs: 3_000 });
    },
  };
}

const about = (title: string, run: (talk: Talk, group: Awaited<ReturnType<typeof workers>>) => Promise<void>) =>
  conversation('DescribeShareGroupOffsets', title, async (talk) => run(talk, await workers(talk)));

export const shareTopicChangeConversations: readonly Conversation[] = [
  about('partitions are added with and without members', async (_, group) => {
    await group.join(1, group.topic);
    await group.grow(2);
    await group.join(2, group.topic);
    await group.acquire('added with a member', 1);
    await group.leave();
    await group.grow(3);
    await group.join(3, group.topic);
    await group.acquire('added without members', 2);
  }),
  about('a partition is added while the group reads another topic by duration', async (talk, group) => {
    await configureGroup(talk, group.groupId, { 'share.auto.offset.reset': 'by_duration:PT1S' });
    await group.join(1, group.topic);
    await group.join(2, await talk.topic('other'));
    await group.grow(2);
    await group.join(3, group.topic);
    await group.acquire('added', 1);
  }),
  about('an added partition has lost its first records', async (talk, group) => {
    await group.join(1, group.topic);
    await group.grow(2);
    await append(talk, group.topic, 2, 1);
    const topics = [{ name: group.topic.name, partitions: [{ partitionIndex: 1, offset: 3 }] }];
    await talk.askUnrecorded('DeleteRecords', { topics, timeoutMs: 10_000 });
    await group.join(2, group.topic);
    await group.acquire('added', 1);
  }),
  about('a topic is created after the subscription, and again after its deletion', async (talk, group) => {
    await group.heartbeat(0, { name: talk.name('late'), topicId: '' });
    for (const label of ['created', 'created again']) {
      const late = await talk.topic('late');
      await append(talk, late, 2);
      await group.join(1, late);
      await group.fetch(label, late, 0);
      await talk.askUnrecorded('DeleteTopics', { topicNames: [late.name], timeoutMs: 10_000 }, { version: 5 });
      await untilInitialized(talk, group.groupId, 0);
    }
  }),
  about('a partition is added after the offsets of its topic were deleted', async (talk, group) => {
    await group.join(1, group.topic);
    await group.leave();
    const topics = [{ topicName: group.topic.name }];
    await talk.askUnrecorded('DeleteShareGroupOffsets', { groupId: group.groupId, topics });
    await group.grow(2);
    await group.join(2, group.topic);
    await group.fetch('added', group.topic, 1);
  }),
  about('a new group has an offset for one of two partitions', async (talk, group) => {
    await group.grow(2);
    const topics = [{ topicName: group.topic.name, partitions: [{ partitionIndex: 0, startOffset: 1 }] }];
    await talk.askUnrecorded('AlterShareGroupOffsets', { groupId: group.groupId, topics });
    await group.join(2, group.topic);
    await group.acquire('the other', 1);
  }),
  about('latest before the first delivery', async (talk, group) => {
    await group.join(1, group.topic);
    await group.fetch('nothing new', group.topic, 0);
    await talk.ask('after the fetch', 'DescribeShareGroupOffsets', {
      groups: [{ groupId: group.groupId, topics: null }],
    });
  }),
];
