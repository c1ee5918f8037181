import { conversation, type Conversation } from '../conversation.ts';
import { pick, type Fields } from '../fit.ts';
import type { Talk } from '../talk.ts';

const maxInt = 2_147_483_647;
const internal = '__consumer_offsets';

const cursorAt = (topicName: string, partitionIndex: number): Fields => ({ topicName, partitionIndex });

const pages = conversation('DescribeTopicPartitions', 'pages', async (talk) => {
  const one = (await talk.topic('one', { partitions: 3 })).name;
  const two = (await talk.topic('two', { partitions: 5 })).name;
  const none = talk.name('none');
  const ask = (label: string, names: readonly string[], more: Fields = {}): Promise<Fields> =>
    talk.ask(label, 'DescribeTopicPartitions', { topics: names.map((name) => ({ name })), ...more });
  const limited = (
    label: string,
    responsePartitionLimit: number,
    names: readonly string[],
    cursor: Fields | null = null,
  ) => ask(`at most ${responsePartitionLimit}, ${label}`, names, { responsePartitionLimit, cursor });

  await ask('one', [one]);
  await ask('in the order of names', [two, one]);
  await ask('the same twice', [one, two, one]);
  await ask('unknown', [none]);
  await ask('unknown and known', [two, none, one]);
  for (const name of ['', '.', '..', 'a/b', 'ä', 'x'.repeat(249), 'x'.repeat(250)])
    await ask(`name ${name.slice(0, 10)}`, [name]);
  for (const limit of [-1, 0, 1, 2, 3, 4, 7, 8, 9, maxInt]) await limited('of two topics', limit, [one, two]);
  await limited('unknown between', 3, [two, none, one]);
  await limited('unknown last', 5, [two, talk.name('z')]);
  await limited('of itself', 1, [internal]);
  for (const index of [0, 1, 2, 3, 4, 1000]) await limited(`from ${index}`, 2, [one, two], cursorAt(one, index));
  await limited('from the second topic', 100, [one, two], cursorAt(two, 1));
  await limited('from its end', 100, [one, two], cursorAt(one, 3));
  await ask('from an unknown requested topic', [one, none, two], { cursor: cursorAt(none, 1) });
  await ask('from a topic that is not requested', [one, two], { cursor: cursorAt(none, 0) });
  await ask('from before the requested topics', [two], { cursor: cursorAt(one, 0) });
  await ask('from an empty name', [one], { cursor: cursorAt('', 0) });
  for (const index of [-1, -maxInt]) await ask(`from ${index}`, [one, two], { cursor: cursorAt(one, index) });
  await ask('from -1 of a topic that is not requested', [one], { cursor: cursorAt(two, -1) });
  // Lists all partitions page by page, like the Java admin client.
  let cursor: Fields | null = null;
  for (let turn = 0; turn < 6; turn++) {
    const page: Fields = await limited(`page ${turn}`, 3, [one, two, none], cursor);
    cursor = pick(page, 'nextCursor') as Fields | null;
    if (cursor === null) break;
  }
});

const everyTopic = conversation(
  'DescribeTopicPartitions',
  'all topics',
  async (talk) => {
    const one = (await talk.topic('one', { partitions: 3 })).name;
    const ask = (label: string, more: Fields): Promise<Fields> =>
      talk.ask(label, 'DescribeTopicPartitions', { topics: [], ...more });
    await ask('from the own topic', { responsePartitionLimit: 2, cursor: cursorAt(one, 0) });
    await ask('from the internal topic', { responsePartitionLimit: 3, cursor: cursorAt(internal, 47) });
    await ask('from an unknown topic', { responsePartitionLimit: 1, cursor: cursorAt(`${one}-`, 7) });
    await ask('from after the last topic', { cursor: cursorAt('zzzz', 0) });
    await ask('from -1', { cursor: cursorAt(one, -1) });
  },
  { alone: true },
);

const elections = conversation('ElectLeaders', 'elections', async (talk) => {
  const { name } = await talk.topic('led', { partitions: 3 });
  const ask = (label: string, topics: readonly [string, readonly number[]][], more: Fields = {}): Promise<Fields> =>
    talk.ask(label, 'ElectLeaders', {
      topicPartitions: topics.map(([topic, partitions]) => ({ topic, partitions })),
      timeoutMs: 10_000,
      ...more,
    });
  await ask('nothing', []);
  await ask('the preferred', [[name, [0]]]);
  await ask('several', [[name, [2, 0, 1]]]);
  await ask('no partitions', [[name, []]]);
  await ask('unknown partitions', [[name, [0, 3, -1]]]);
  await ask('unknown topics', [
    [talk.name('none'), [0, 1]],
    [name, [0]],
    ['', [0]],
    ['a/b', [0]],
  ]);
  await ask('the same partition twice', [[name, [0, 0]]]);
  await ask('the same topic twice', [
    [name, [0]],
    [name, [1]],
  ]);
  await ask('an internal topic', [[internal, [0, 49, 50]]]);
  await ask('timeout 0', [[name, [0]]], { timeoutMs: 0 });
  await ask('negative timeout', [[name, [0]]], { timeoutMs: -1 });
  if (talk.version === 0) return;
  await ask('an unclean one', [[name, [0, 5]]], { electionType: 1 });
  await ask('an unclean one of an unknown topic', [[talk.name('none'), [0]]], { electionType: 1 });
  for (const electionType of [2, -1]) {
    await ask(`type ${electionType}`, [[name, [0, 1]]], { electionType });
    await ask(`type ${electionType} of nothing`, [], { electionType });
    await ask(`type ${electionType} of all`, [], { electionType, topicPartitions: null });
  }
});

const electionsOfAll = conversation(
  'ElectLeaders',
  'of all partitions',
  async (talk) => {
    await talk.topic('led', { partitions: 3 });
    for (const electionType of talk.version === 0 ? [0] : [0, 1]) {
      const answer = await talk.askUnrecorded('ElectLeaders', {
        electionType,
        topicPartitions: null,
        timeoutMs: 10_000,
      });
      const results = pick(answer, 'replicaElectionResults') as { topic: string; partitionResult: unknown[] }[];
      talk.note(`type ${electionType}`, {
        errorCode: pick(answer, 'errorCode'),
        hasOwn: results.some(({ topic }) => topic === talk.name('led')),
        hasInternal: results.some(({ topic }) => topic === internal),
        notNeeded: results.every(({ partitionResult }) => partitionResult.length === 0),
      });
    }
  },
  { alone: true },
);

type Reassignment = readonly [partitionIndex: number, replicas: readonly number[] | null];

function reassign(talk: Talk, label: string, topics: readonly [string, readonly Reassignment[]][], more: Fields = {}) {
  return talk.ask(label, 'AlterPartitionReassignments', {
    topics: topics.map(([name, reassignments]) => ({
      name,
      partitions: reassignments.map(([partitionIndex, replicas]) => ({ partitionIndex, replicas })),
    })),
    timeoutMs: 10_000,
    ...more,
  });
}

const reassignments = conversation('AlterPartitionReassignments', 'one broker', async (talk) => {
  const { name } = await talk.topic('moves', { partitions: 3 });
  await reassign(talk, 'nothing', []);
  await reassign(talk, 'no partitions', [[name, []]]);
  await reassign(talk, 'where it is', [[name, [[0, [1]]]]]);
  for (const [label, replicas] of [
    ['nowhere', []],
    ['an unknown broker', [2]],
    ['a negative broker', [-1]],
    ['the same broker twice', [1, 1]],
    ['a known and an unknown broker', [1, 2]],
    ['unknown brokers, one of them twice', [7, 2, 7]],
  ] as const)
    await reassign(talk, label, [[name, [[0, replicas]]]]);
  await reassign(talk, 'cancel without a reassignment', [[name, [[0, null]]]]);
  await reassign(talk, 'good and bad', [
    [
      name,
      [
        [2, [1]],
        [0, [2]],
        [1, null],
        [9, [1]],
        [-1, null],
      ],
    ],
    [talk.name('none'), [[0, [1]]]],
    ['', [[0, null]]],
    [internal, [[0, [1]]]],
  ]);
  await reassign(talk, 'the same partition twice', [
    [
      name,
      [
        [0, [1]],
        [0, null],
      ],
    ],
  ]);
  await reassign(talk, 'the same topic twice', [
    [name, [[0, [1]]]],
    [name, [[0, [1]]]],
  ]);
  await reassign(talk, 'timeout 0', [[name, [[0, [1]]]]], { timeoutMs: 0 });
  await reassign(talk, 'negative timeout', [[name, [[0, null]]]], { timeoutMs: -1 });
  if (talk.version === 0) return;
  const allowReplicationFactorChange = false;
  await reassign(talk, 'no partitions, unchanged replication factor', [], { allowReplicationFactorChange });
  await reassign(talk, 'unchanged replication factor', [[name, [[0, [1]]]]], { allowReplicationFactorChange });
  for (const replicas of [[], [1, 2], [1, 1]])
    await reassign(talk, `as many replicas as before, ${replicas.join(' and ')}`, [[name, [[0, replicas]]]], {
      allowReplicationFactorChange,
    });
});

const listReassignments = conversation('ListPartitionReassignments', 'one broker', async (talk) => {
  const { name } = await talk.topic('stays', { partitions: 2 });
  const ask = (label: string, topics: Fields[] | null, more: Fields = {}): Promise<Fields> =>
    talk.ask(label, 'ListPartitionReassignments', { topics, timeoutMs: 10_000, ...more });
  await ask('all', null);
  await ask('none', []);
  await ask('one', [{ name, partitionIndexes: [0, 1] }]);
  await ask('no partitions', [{ name, partitionIndexes: [] }]);
  await ask('unknown', [
    { name: talk.name('none'), partitionIndexes: [0] },
    { name, partitionIndexes: [5, -1] },
    { name: '', partitionIndexes: [0] },
  ]);
  await ask('timeout 0', null, { timeoutMs: 0 });
  await ask('negative timeout', null, { timeoutMs: -1 });
});

export const partitionConversations: readonly Conversation[] = [
  pages,
  everyTopic,
  elections,
  electionsOfAll,
  reassignments,
  listReassignments,
];
