import { setTimeout as sleep } from 'node:timers/promises';
import { conversation, type Conversation } from '../conversation.ts';
import { pick, type Fields } from '../fit.ts';
import type { Talk } from '../talk.ts';
import { timed } from '../timed.ts';

const protocols = [{ name: 'range', metadata: Buffer.from('a subscription') }];

/** Simulates a member on a separate connection. Its protocol type makes Apache Kafka ignore the content of the subscription. */
class Member {
  readonly talk: Talk;
  readonly name: string;
  readonly groupId: string;
  readonly joining: Fields;
  memberId = '';
  generationId = -1;

  constructor(talk: Talk, name: string, groupId: string, joining: Fields = {}) {
    this.talk = talk.another();
    this.name = name;
    this.groupId = groupId;
    this.joining = joining;
  }

  get identity(): Fields {
    const { groupInstanceId = null } = this.joining;
    return { groupId: this.groupId, memberId: this.memberId, generationId: this.generationId, groupInstanceId };
  }

  /** Joins the group. In versions that require a member id, joins again with the id of the first response. */
  async join(label: string, more: Fields = {}): Promise<Fields> {
    let answer: Fields = {};
    for (let tries = 0; tries < 2; tries++) {
      answer = await this.talk.ask(`${this.name} ${label}`, 'JoinGroup', {
        groupId: this.groupId,
        sessionTimeoutMs: 30_000,
        rebalanceTimeoutMs: 30_000,
        memberId: this.memberId,
        protocolType: 'made',
        protocols,
        ...this.joining,
        ...more,
      });
      const memberId = pick(answer, 'memberId');
      this.memberId = typeof memberId === 'string' ? memberId : '';
      if (pick(answer, 'errorCode') !== 79) break;
    }
    this.generationId = Number(pick(answer, 'generationId') ?? -1);
    return answer;
  }

  sync(label: string, assigned: readonly Member[] = []): Promise<Fields> {
    return this.talk.ask(`${this.name} ${label}`, 'SyncGroup', {
      ...this.identity,
      protocolType: 'made',
      protocolName: 'range',
      assignments: assigned.map(({ memberId, name }) => ({ memberId, assignment: Buffer.from(`to ${name}`) })),
    });
  }

  heartbeat(label: string): Promise<Fields> {
    return this.talk.ask(`${this.name} ${label}`, 'Heartbeat', this.identity);
  }

  leave(label: string): Promise<Fields> {
    const { groupInstanceId = null } = this.joining;
    const { groupId, memberId } = this;
    return this.talk.ask(`${this.name} ${label}`, 'LeaveGroup', {
      groupId,
      memberId,
      members: [{ memberId, groupInstanceId }],
    });
  }

  commit(label: string, topic: Fields): Promise<Fields> {
    const { generationId, ...identity } = this.identity;
    return this.talk.ask(
      `${this.name} ${label}`,
      'OffsetCommit',
      {
        ...identity,
        generationIdOrMemberEpoch: generationId,
        topics: [{ ...topic, partitions: [{ committedOffset: 5, committedMetadata: '' }] }],
      },
      { version: 9 },
    );
  }
}

const state = (talk: Talk, label: string, groupId: string): Promise<Fields> =>
  talk.ask(label, 'DescribeGroups', { groups: [groupId] }, { version: 6 });

/** Waits until the given number of members wait for a rebalance to complete. */
const untilWaiting = (talk: Talk, groupId: string, members: number): Promise<void> =>
  talk.until(`${members} members to wait`, async () => {
    const answer = await talk.askUnrecorded('DescribeGroups', { groups: [groupId] }, { version: 6 });
    const group = pick(answer, 'groups', 0);
    return (
      pick(group, 'groupState') === 'PreparingRebalance' && (pick(group, 'members') as unknown[]).length === members
    );
  });

/** Waits until the broker has received a request. A fixed time, because the request has no visible effect. */
const untilReceived = (): Promise<void> => sleep(150);

export const rebalanceConversations: readonly Conversation[] = [
  conversation('JoinGroup', 'three members join and leave', async (talk) => {
    const groupId = talk.name('group');
    const topic = await talk.topic('topic');
    const member = (name: string): Member => new Member(talk, name, groupId);
    const [one, two, three] = [member('one'), member('two'), member('three')];
    await one.join('joins');
    await one.sync('assigns the partitions', [one]);
    const joining = two.join('joins');
    await untilWaiting(talk, groupId, 2);
    const alsoJoining = three.join('joins');
    await untilWaiting(talk, groupId, 3);
    await state(talk, 'two members wait for the first', groupId);
    await one.heartbeat('must rejoin');
    await one.sync('cannot sync now');
    await one.commit('may still commit', topic);
    await one.join('joins again');
    await Promise.all([joining, alsoJoining]);
    await two.commit('commits before the assignment', topic);
    await state(talk, 'all have joined', groupId);
    const syncing = [two.sync('waits for its assignment'), three.sync('waits for its assignment')];
    await untilReceived();
    await two.talk.another().ask('heartbeat while waiting for the assignment', 'Heartbeat', two.identity);
    await one.sync('assigns the partitions', [one, two, three]);
    await Promise.all(syncing);
    await state(talk, 'stable', groupId);
    for (const each of [one, two, three]) await each.heartbeat('sends a heartbeat');
    await two.commit('commits', topic);
    await two.sync('requests its assignment again');
    await two.join('joins without changes');
    await three.leave('leaves');
    await one.heartbeat('must rejoin');
    const back = two.join('joins again');
    await untilWaiting(talk, groupId, 2);
    await one.join('joins again');
    await back;
    await three.heartbeat('heartbeat of the removed member');
    await one.sync('assigns partitions only to itself', [one]);
    await two.sync('gets no partitions');
    const again = one.join('the leader joins without changes');
    await untilWaiting(talk, groupId, 2);
    await two.join('joins again');
    await again;
    await one.leave('leaves before sending assignments');
    await two.sync('the leader has left');
    await two.join('joins alone');
    await two.sync('assigns partitions to itself', [two]);
    await state(talk, 'one member remains', groupId);
  }),
  conversation(
    'JoinGroup',
    'members that do not rejoin in time',
    async (talk) => {
      const short = { rebalanceTimeoutMs: 700 };
      const member = (name: string, groupId: string, more: Fields = {}): Member =>
        new Member(talk, name, groupId, { ...short, ...more });

      const groupId = talk.name('joining');
      const [one, two] = [member('one', groupId), member('two', groupId)];
      await one.join('joins');
      await one.sync('assigns the partitions', [one]);
      await timed(talk, 'the first does not rejoin', 600, 5000, () => two.join('joins'));
      await one.heartbeat('was removed');
      await one.join('joins with its previous member id');
      await state(talk, 'one member remains', groupId);

      const silent = talk.name('syncing');
      const [leader, follower] = [member('leader', silent), member('follower', silent)];
      await leader.join('joins');
      await leader.sync('assigns the partitions', [leader]);
      const joining = follower.join('joins');
      await untilWaiting(talk, silent, 2);
      await leader.join('joins again');
      await joining;
      await timed(talk, 'the leader sends no assignments', 500, 5000, () => follower.sync('waits for its assignment'));
      await leader.heartbeat('was removed');
      await state(talk, 'the leader was removed', silent);
    },
    { versions: [1, 3, 4, 5, 7, 9] },
  ),
  conversation(
    'JoinGroup',
    'members whose session expires',
    async (talk) => {
      const short = { sessionTimeoutMs: 6000 };
      const stable = new Member(talk, 'one', talk.name('stable'), short);
      await stable.join('joins');
      await stable.sync('assigns the partitions', [stable]);
      const pending = talk.name('pending');
      await talk.ask('gets a member id', 'JoinGroup', {
        groupId: pending,
        ...short,
        rebalanceTimeoutMs: 6000,
        protocolType: 'made',
        protocols,
      });
      const kept = new Member(talk, 'static', talk.name('static'), { ...short, groupInstanceId: 'one' });
      await kept.join('joins');
      await kept.sync('assigns the partitions', [kept]);
      await sleep(4500);
      await state(talk, 'still there', stable.groupId);
      await kept.heartbeat('sends a heartbeat');
      await sleep(3000);
      await state(talk, 'removed', stable.groupId);
      await state(talk, 'the member id has expired', pending);
      await stable.heartbeat('heartbeat after the expiration');
      await state(talk, 'the member with heartbeats', kept.groupId);
      await kept.heartbeat('sends another heartbeat');
    },
    { versions: [9] },
  ),
  conversation(
    'JoinGroup',
    'static members that restart',
    async (talk) => {
      const groupId = talk.name('group');
      const topic = await talk.topic('topic');
      const member = (name: string, groupInstanceId: string): Member =>
        new Member(talk, name, groupId, { groupInstanceId });
      const [one, two] = [member('one', 'i1'), member('two', 'i2')];
      await one.join('joins');
      await one.sync('assigns the partitions', [one]);
      const joining = two.join('joins');
      await untilWaiting(talk, groupId, 2);
      await one.join('joins again');
      await joining;
      const syncing = two.sync('waits for its assignment');
      await untilReceived();
      await one.sync('assigns the partitions', [one, two]);
      await syncing;

      const twoAgain = member('two, restarted', 'i2');
      await timed(talk, 'the follower restarts', 0, 2000, () => twoAgain.join('joins'));
      await twoAgain.sync('has its previous assignment');
      await two.heartbeat('is fenced');
      await two.commit('is fenced', topic);
      await two.sync('is fenced');
      await two.join('is fenced');
      await two.leave('is fenced');
      await twoAgain.commit('commits', topic);
      await one.heartbeat('does not have to rejoin');
      await state(talk, 'after the follower restarted', groupId);

      const oneAgain = member('one, restarted', 'i1');
      await timed(talk, 'the leader restarts', 0, 2000, () => oneAgain.join('joins'));
      await oneAgain.sync('changes the assignment', [twoAgain]);
      await twoAgain.heartbeat('does not have to rejoin');
      await one.heartbeat('is fenced');
      await state(talk, 'after the leader restarted', groupId);

      const three = member('three', 'i3');
      const threeJoins = three.join('joins');
      await untilWaiting(talk, groupId, 3);
      await oneAgain.heartbeat('must rejoin');
      const between = member('two, restarted during the rebalance', 'i2');
      const twoJoins = between.join('joins');
      await untilReceived();
      const third = member('two, for the third time', 'i2');
      const thirdJoins = third.join('joins');
      await twoJoins;
      await oneAgain.join('joins again');
      await Promise.all([threeJoins, thirdJoins]);
      await state(talk, 'all have joined', groupId);
      await three.leave('leaves');
      await talk.ask('removed by an operator', 'LeaveGroup', {
        groupId,
        members: [{ memberId: '', groupInstanceId: 'i2' }],
      });
      await third.heartbeat('heartbeat after the removal');
      await oneAgain.leave('leaves');
      await state(talk, 'empty', groupId);
    },
    { versions: [5, 6, 7, 8, 9] },
  ),
];
