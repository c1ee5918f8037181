import { conversation, type Conversation } from '../conversation.ts';
import { pick, type Fields } from '../fit.ts';
import type { Talk } from '../talk.ts';

const maxInt = 2_147_483_647;
const zeroId = 'AAAAAAAAAAAAAAAAAAAAAA';
const someId = '0123456789abcdefABCDEg';
const elr = 'eligible.leader.replicas.version';

const [UPGRADE, SAFE_DOWNGRADE, UNSAFE_DOWNGRADE] = [1, 2, 3];

const topicOf = (topicName: string, ...indexes: number[]): Fields => ({
  topicName,
  partitions: indexes.map((partitionIndex) => ({ partitionIndex })),
});

interface Replica {
  readonly replicaId: number;
  readonly replicaDirectoryId?: string;
  readonly logEndOffset: number;
  readonly lastFetchTimestamp?: number;
  readonly lastCaughtUpTimestamp?: number;
}

/** The offsets of both brokers' logs differ. Only their relation to the high watermark is comparable. */
function comparableState({ replicaId, replicaDirectoryId, ...state }: Replica, highWatermark: number): Fields {
  const isNow = (time = -1): boolean | number => (time < 0 ? time : Math.abs(Date.now() - time) < 30_000);
  return {
    replicaId,
    replicaDirectoryId,
    hasCommittedRecords: state.logEndOffset >= highWatermark && highWatermark > 0,
    fetched: isNow(state.lastFetchTimestamp),
    caughtUp: isNow(state.lastCaughtUpTimestamp),
  };
}

const quorum = conversation('DescribeQuorum', 'one voter', async (talk) => {
  const answer = await talk.askUnrecorded('DescribeQuorum', { topics: [topicOf('__cluster_metadata', 0)] });
  const partition = (field: string): unknown => pick(answer, 'topics', 0, 'partitions', 0, field);
  const replicas = (field: string): Fields[] =>
    (partition(field) as Replica[]).map((each) => comparableState(each, partition('highWatermark') as number));
  talk.note('the response', { errorCode: pick(answer, 'errorCode'), errorMessage: pick(answer, 'errorMessage') });
  talk.note('the partition', {
    ...Object.fromEntries(['partitionIndex', 'errorCode', 'errorMessage', 'leaderId'].map((f) => [f, partition(f)])),
    leaderEpoch: (partition('leaderEpoch') as number) > 0,
    currentVoters: replicas('currentVoters'),
    observers: replicas('observers'),
  });
  const nodes = pick(answer, 'nodes') as { nodeId: number; listeners: { name: string }[] }[] | undefined;
  talk.note('the nodes', { ids: nodes?.map(({ nodeId }) => nodeId) });
  talk.note('listeners', { names: nodes?.map(({ listeners }) => listeners.map(({ name }) => name)) });
  const ask = (label: string, ...topics: Fields[]): Promise<Fields> => talk.ask(label, 'DescribeQuorum', { topics });
  await ask('nothing');
  await ask('no partitions', topicOf('__cluster_metadata'));
  await ask('another partition', topicOf('__cluster_metadata', 1));
  await ask('a negative partition', topicOf('__cluster_metadata', -1));
  await ask('more partitions', topicOf('__cluster_metadata', 0, 1));
  await ask('the same partition twice', topicOf('__cluster_metadata', 0, 0));
  await ask('another topic', topicOf('__consumer_offsets', 0));
  await ask('an empty name', topicOf('', 0));
  await ask('two topics', topicOf('__cluster_metadata', 0), topicOf('__consumer_offsets', 0));
});

const voters = [
  conversation('AddRaftVoter', 'a quorum of fixed voters', async (talk) => {
    const clusterId = pick(await talk.askUnrecorded('DescribeCluster', {}), 'clusterId');
    const listeners = [{ name: 'CONTROLLER', host: '127.0.0.1', port: 9093 }];
    const ask = (label: string, more: Fields): Promise<Fields> =>
      talk.ask(label, 'AddRaftVoter', {
        clusterId,
        timeoutMs: 10_000,
        voterId: 2,
        voterDirectoryId: someId,
        listeners,
        ...more,
      });
    await ask('a voter', {});
    await ask('no cluster id', { clusterId: null });
    await ask('another cluster', { clusterId: 'another' });
    await ask('an empty cluster id', { clusterId: '' });
    await ask('an existing voter', { voterId: 1 });
    await ask('a negative voter', { voterId: -1 });
    await ask('no directory id', { voterDirectoryId: zeroId });
    await ask('no listeners', { listeners: [] });
    await ask('another listener', { listeners: [{ name: 'INTERNAL', host: '127.0.0.1', port: 9093 }] });
    await ask('no listeners and another cluster', { clusterId: 'another', listeners: [] });
    await ask('no listeners and no directory id', { voterDirectoryId: zeroId, listeners: [] });
    await ask('timeout 0', { timeoutMs: 0 });
    if (talk.version >= 1) await ask('without waiting', { ackWhenCommitted: false });
  }),
  conversation('RemoveRaftVoter', 'a quorum of fixed voters', async (talk) => {
    const clusterId = pick(await talk.askUnrecorded('DescribeCluster', {}), 'clusterId');
    const ask = (label: string, more: Fields): Promise<Fields> =>
      talk.ask(label, 'RemoveRaftVoter', { clusterId, voterId: 1, voterDirectoryId: someId, ...more });
    await ask('a voter', {});
    await ask('no cluster id', { clusterId: null });
    await ask('another cluster', { clusterId: 'another' });
    await ask('an unknown voter', { voterId: 7 });
    await ask('a negative voter', { voterId: -1 });
    await ask('no directory id', { voterDirectoryId: zeroId });
  }),
];

const unregistration = conversation('UnregisterBroker', 'unknown brokers', async (talk) => {
  for (const brokerId of [77, -1, maxInt]) await talk.ask(`broker ${brokerId}`, 'UnregisterBroker', { brokerId });
});

const controllerUnregistration = conversation(
  'UnregisterController',
  'active and unknown controllers',
  async (talk) => {
    for (const controllerId of [1, 77, -1, maxInt])
      await talk.ask(`controller ${controllerId}`, 'UnregisterController', { controllerId });
  },
);

type FeatureLevel = readonly [feature: string, maxVersionLevel: number, upgradeType?: number];

function update(talk: Talk, label: string, levels: readonly FeatureLevel[], more: Fields = {}): Promise<Fields> {
  const featureUpdates = levels.map(([feature, maxVersionLevel, upgradeType = UPGRADE]) => ({
    feature,
    maxVersionLevel,
    upgradeType,
  }));
  return talk.ask(label, 'UpdateFeatures', { featureUpdates, timeoutMs: 10_000, ...more });
}

const featureChecks = conversation(
  'UpdateFeatures',
  'errors, and updates without effect',
  async (talk) => {
    const all = (label: string, ...levels: FeatureLevel[]): Promise<Fields> => update(talk, label, levels);
    await all('nothing');
    await all('the current metadata version', ['metadata.version', 33]);
    for (const level of [34, 35, 32, 30, 7, 6, 29, 1, 0, -1, -32768, 32767]) {
      await all(`metadata version ${level}`, ['metadata.version', level]);
      if (talk.version === 0) continue;
      await all(`metadata version ${level}, safely`, ['metadata.version', level, SAFE_DOWNGRADE]);
      await all(`metadata version ${level}, unsafely`, ['metadata.version', level, UNSAFE_DOWNGRADE]);
    }
    for (const level of [1, 2, -1]) {
      await all(`eligible leader replicas ${level}`, [elr, level]);
      if (talk.version > 0) await all(`eligible leader replicas ${level}, safely`, [elr, level, SAFE_DOWNGRADE]);
    }
    await all('eligible leader replicas 0', [elr, 0]);
    for (const level of [0, 1, -1]) {
      await all(`no such feature ${level}`, ['no.such.feature', level]);
      if (talk.version > 0) await all(`no such feature ${level}, safely`, ['no.such.feature', level, SAFE_DOWNGRADE]);
    }
    await all('no name', ['', 1]);
    await all('the current kraft version', ['kraft.version', 0]);
    await all('a kraft version too high', ['kraft.version', 2]);
    await all('good and bad', ['metadata.version', 33], ['no.such.feature', 1]);
    await all('two good ones', ['metadata.version', 33], [elr, 1]);
    await update(talk, 'timeout 0', [['metadata.version', 33]], { timeoutMs: 0 });
    if (talk.version === 0) return;
    for (const upgradeType of [0, 4, -1]) await all(`upgrade type ${upgradeType}`, [elr, 1, upgradeType]);
    await update(talk, 'validate only', [[elr, 1]], { validateOnly: true });
    await update(talk, 'validate only, off', [[elr, 0, SAFE_DOWNGRADE]], { validateOnly: true });
    await update(talk, 'validate only, invalid', [[elr, 0]], { validateOnly: true });
    await update(
      talk,
      'validate only, two',
      [
        ['metadata.version', 33],
        [elr, 1],
      ],
      { validateOnly: true },
    );
  },
  { alone: true },
);

/** Brokers apply the controller's changes a little later. */
async function noteLevel(talk: Talk, label: string, expected: number | undefined): Promise<void> {
  const level = async (): Promise<unknown> => {
    const answer = await talk.askUnrecorded('ApiVersions', { clientSoftwareName: 'a', clientSoftwareVersion: '1' });
    const features = pick(answer, 'finalizedFeatures') as { name: string; maxVersionLevel: number }[];
    return features.find(({ name }) => name === elr)?.maxVersionLevel;
  };
  await talk.until(`${elr} at ${expected}`, async () => (await level()) === expected);
  talk.note(label, { level: await level() });
}

const featureChanges = conversation(
  'UpdateFeatures',
  'a feature disabled and enabled again',
  async (talk) => {
    await update(talk, 'off', [[elr, 0, SAFE_DOWNGRADE]]);
    await noteLevel(talk, 'then', undefined);
    await update(talk, 'off once more', [[elr, 0, SAFE_DOWNGRADE]]);
    await update(talk, 'on, as a downgrade', [[elr, 1, SAFE_DOWNGRADE]]);
    const { name } = await talk.topic('topic');
    await talk.ask('a topic created with this level', 'DescribeTopicPartitions', { topics: [{ name }] });
    await update(talk, 'on', [[elr, 1]]);
    await noteLevel(talk, 'then again', 1);
    await update(talk, 'off, unsafely', [[elr, 0, UNSAFE_DOWNGRADE]]);
    await noteLevel(talk, 'then, unsafely', undefined);
    await update(talk, 'on again', [[elr, 1]]);
    await noteLevel(talk, 'at last', 1);
  },
  { versions: [1, 2], alone: true },
);

export const quorumConversations: readonly Conversation[] = [
  quorum,
  ...voters,
  unregistration,
  controllerUnregistration,
  featureChecks,
  featureChanges,
];
