/** No replica is complete: the longest log has a gap, and a shorter one has the records of that gap. */
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { RemoteCluster } from '../../../src/metadata/index.ts';
import { encodeSnapshot } from '../../../src/metadata/snapshot.ts';
import { ErrorCode } from '../../../src/wire/index.ts';
import {
  AlterPartition,
  AlterPartitionReassignments,
  AlterReplicaLogDirs,
  AssignReplicasToDirs,
  DeleteRecords,
  Fetch,
  ShareFetch,
  ShareGroupHeartbeat,
  FindCoordinator,
  ListOffsets,
  OffsetCommit,
  OffsetFetch,
  Produce,
  UnregisterBroker,
} from '../../../src/wire/messages/index.ts';
import { buildBatch } from '../../../src/wire/records/index.ts';
import { TOPIC } from './client.ts';
import { SimulatedCluster, simulateOn, type Machine } from './cluster.ts';
import { inflict, repairDisk } from './damage.ts';
import { CHECKED_MS, savedValues, segment, spoil, Stage, staged, TIMEOUT } from './loss-stage.ts';
import { logOf, TIERED_BROKER } from './remote-store.ts';
import { TIERED } from './tiered-load.ts';

const NEVER_MS = 1_000_000;

afterEach(() => void jest.restoreAllMocks());

/** Stops all brokers. Broker 1 then has records 0 to 5 except `lost`, broker 2 has 0 to 2, and broker 3 has none. */
async function lose(stage: Stage, replicas = [1, 3, 2], lost = [1]): Promise<void> {
  const { cluster } = stage;
  const [longest, shorter, third] = cluster.brokers;
  await stage.create(replicas);
  await cluster.down(shorter);
  await stage.produce();
  await stage.stopAll();
  if (replicas.includes(3)) inflict('wiped disks', cluster, third.fs);
  for (const offset of lost) spoil(longest, offset);
  repairDisk(cluster, longest.fs, '/a');
}

/** Until the network heals, no Fetch request of this broker reaches another one. */
function stallFollower({ cluster }: Stage, brokerId: number): void {
  cluster.network.delayOf = (key, { client, server }) =>
    key === Fetch.request.apiKey && client.host.startsWith(`broker${brokerId}`) && server.host !== 'controller'
      ? NEVER_MS
      : 0;
}

/** Broker 1 leads, and waits for broker 2. */
async function electWithGap(stage: Stage, replicas?: number[]): Promise<void> {
  await lose(stage, replicas);
  stallFollower(stage, 2);
  await stage.start(...stage.cluster.brokers);
  expect(stage.partition?.leader).toBe(1);
}

async function expectHealed(stage: Stage, brokerIds = [1, 2, 3]): Promise<void> {
  stage.cluster.network.heal();
  await stage.cluster.time.sleep(CHECKED_MS);
  await stage.expectAllRecords();
  for (const broker of stage.cluster.brokers.filter(({ nodeId }) => brokerIds.includes(nodeId))) {
    expect(await stage.reportsDamage(broker.nodeId)).toBe(false);
    expect(savedValues(broker)).toEqual([]);
  }
}

test.each([{ lost: [1] }, { lost: [4] }, { lost: [1, 4] }, { lost: [2, 3] }])(
  'after the loss of $lost, all replicas get the records that any of them has',
  ({ lost }) =>
    staged(async (stage, ...brokers) => {
      await lose(stage, [1, 3, 2], lost);
      await stage.start(...brokers);
      for (const offset of lost) if (offset > 2) stage.sent.splice(offset, 1);
      await expectHealed(stage);
      expect(stage.partition?.leader).toBe(lost[0] === 4 ? 1 : 2);
    }),
);

test.each([{ lost: [4, 5] }, { lost: [1, 4, 5] }, { lost: [2, 3, 4, 5] }])(
  'followers catch up with a log that ends in a gap after the loss of $lost',
  ({ lost }) =>
    staged(async (stage, ...brokers) => {
      await lose(stage, [1, 3, 2], lost);
      await stage.start(...brokers);
      stage.sent.length = lost.includes(3) ? 3 : 4;
      await expectHealed(stage);
    }),
);

test('followers catch up with a log that ends in a gap if the topic accepts a loss', () =>
  staged(
    async (stage, first, ...others) => {
      await lose(stage, [1, 3, 2], [4, 5]);
      await stage.start(first);
      await stage.start(...others);
      stage.sent.length = 4;
      await expectHealed(stage);
    },
    { 'unclean.leader.election.enable': 'true' },
  ));

test('the leader logs from which offset on lost records do not come back', () =>
  staged(async (stage, ...brokers) => {
    await lose(stage, [1, 3, 2], [2, 3]);
    await stage.start(...brokers);
    await stage.cluster.untilInSync();
    expect(stage.cluster.log.filter((line) => line.includes('lostFrom=2 followerEndOffset=3'))).toHaveLength(1);
  }));

test('a late response to the request for the election does not undo the handover', () =>
  staged(async (stage, ...brokers) => {
    await lose(stage);
    const send = Reflect.get(RemoteCluster.prototype, 'request');
    jest.spyOn(RemoteCluster.prototype, 'request').mockImplementation(async function (
      this: RemoteCluster,
      api,
      request,
    ) {
      const response = await send.call(this, api, request);
      if (api === 'assignReplicasToDirs') await stage.cluster.time.sleep(2_500);
      return response;
    });
    await stage.start(...brokers);
    await expectHealed(stage);
  }));

test('a reassignment after new records keeps no folder', () =>
  staged(async (stage, ...brokers) => {
    await lose(stage, [1, 3, 2], [4]);
    await stage.start(...brokers);
    await stage.cluster.untilInSync();
    await stage.produce();
    await stage.reassign([3]);
    expect(brokers.flatMap(savedValues)).toEqual([]);
  }));

test('a reassignment of an idle partition without a comparison keeps no folder', () =>
  staged(async (stage, ...brokers) => {
    await stage.create();
    await stage.stopAll();
    await stage.start(...brokers);
    await stage.reassign([3]);
    expect(brokers.flatMap(savedValues)).toEqual([]);
  }));

test('a leader that has accepted its loss truncates nothing as a member of the ISR', () =>
  staged(async (stage, first) => {
    const { cluster } = stage;
    await lose(stage, [1, 3, 2], [4]);
    stallFollower(stage, 2);
    await stage.start(...cluster.brokers);
    // The leader gets the next changes of the metadata in one update.
    cluster.network.delayOf = (key) => {
      if (key === AlterPartition.request.apiKey) cluster.network.separate(first.host, [cluster.controller.host]);
      return 0;
    };
    await cluster.time.until('broker 2 is in sync', () => stage.partition?.isr.includes(2) === true);
    await stage.client.moveLeadersTo(2);
    stage.sent.splice(4, 1);
    await expectHealed(stage);
    expect(cluster.log.join()).not.toContain('truncated a log');
  }));

test('the unregistration of the only follower ends the wait', () =>
  staged(async (stage, _first, second) => {
    await electWithGap(stage, [1, 2]);
    await stage.cluster.down(second);
    await stage.client.send(1, UnregisterBroker, { brokerId: 2 });
    await stage.produce();
    expect(await stage.valuesOn(1)).toEqual(stage.sent.toSpliced(1, 1));
  }));

const holders = ({ cluster }: Stage): string[] =>
  cluster.log.flatMap((line) => /other replicas may have:.* brokers=(\S+)/.exec(line)?.[1] ?? []);

describe('the leader names the brokers that may have its lost records', () => {
  test('if the operator ends the wait', () =>
    staged(async (stage) => {
      await electWithGap(stage);
      await stage.configure('topic', TOPIC, 'unclean.leader.election.enable', 'true');
      expect(holders(stage)).toEqual(['2']);
    }));

  test('if a reassignment removes them', () =>
    staged(async (stage) => {
      await electWithGap(stage);
      await stage.reassign([1]);
      expect(holders(stage)).toEqual(['2']);
    }));

  test('if the topic accepts a loss from the start', () =>
    staged(
      async (stage, first) => {
        await lose(stage);
        await stage.start(first);
        expect(holders(stage)).toEqual(['3,2']);
        expect(await stage.reportsDamage(1)).toBe(false);
      },
      { 'unclean.leader.election.enable': 'true' },
    ));

  test('unless no follower reaches the gap', () =>
    staged(async (stage, ...brokers) => {
      await lose(stage, [1, 3, 2], [4]);
      await stage.start(...brokers);
      await stage.cluster.untilInSync();
      expect(holders(stage)).toEqual([]);
    }));
});

describe('after new records, a reassignment', () => {
  type Step = (stage: Stage, follower: Machine) => Promise<void>;
  const acceptLoss = async (stage: Stage): Promise<void> => {
    for (const value of ['true', 'false'])
      await stage.configure('topic', TOPIC, 'unclean.leader.election.enable', value);
  };
  const unregister: Step = async ({ client, cluster }, follower) => {
    await cluster.down(follower);
    await client.send(1, UnregisterBroker, { brokerId: follower.nodeId });
  };

  test.each<[string, Step]>([
    [
      'the loss was accepted',
      async (stage) => {
        await acceptLoss(stage);
        await stage.produce();
      },
    ],
    [
      'the loss was accepted while its broker was down',
      async (stage, follower) => {
        await stage.cluster.down(follower);
        await acceptLoss(stage);
        await stage.start(follower);
      },
    ],
    [
      'its broker was unregistered during the wait',
      async (stage, follower) => {
        await unregister(stage, follower);
        await stage.produce();
        await stage.start(follower);
      },
    ],
  ])('keeps the folder of a follower if %s', (_, endWait) =>
    staged(async (stage, _first, second) => {
      await electWithGap(stage);
      await endWait(stage, second);
      stage.cluster.network.heal();
      await stage.cluster.untilInSync();
      await stage.produce();
      stage.cluster.kill(second, { powerLoss: true });
      await stage.start(second);
      await stage.reassign([1, 3]);
      expect(savedValues(second)).toContain('record 1');
    }),
  );

  test('keeps the folder of a follower whose broker was unregistered before the election', () =>
    staged(async (stage, first, second, third) => {
      await lose(stage);
      await stage.start(first, third);
      await stage.client.send(1, UnregisterBroker, { brokerId: 2 });
      await stage.produce();
      await stage.start(second);
      await stage.cluster.untilInSync();
      await stage.reassign([1, 3]);
      expect(savedValues(second)).toContain('record 1');
    }));

  test('keeps the folder of a follower that was cut off since before the election', () =>
    staged(async (stage, first, second, third) => {
      const { cluster } = stage;
      await stage.create([1, 3, 2]);
      cluster.network.separate(second.host, [cluster.controller.host, first.host, third.host]);
      await cluster.time.until('broker 2 is fenced', () => cluster.image.brokers.get(2)?.fenced === true);
      for (const broker of [third, first]) await cluster.down(broker);
      inflict('wiped disks', cluster, third.fs);
      spoil(first, 1);
      repairDisk(cluster, first.fs, '/a');
      await stage.start(first, third);
      await stage.client.send(1, UnregisterBroker, { brokerId: 2 });
      await stage.produce();
      await stage.reassign([1, 3]);
      cluster.network.heal();
      await cluster.time.sleep(CHECKED_MS);
      expect(savedValues(second)).toContain('record 1');
    }));

  test('keeps no folder when the records from before an accepted loss are deleted', () =>
    staged(async (stage, ...brokers) => {
      await electWithGap(stage);
      await acceptLoss(stage);
      stage.cluster.network.heal();
      await stage.produce();
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 6 }] }];
      await stage.cluster.untilInSync();
      await stage.client.send(1, DeleteRecords, { topics, ...TIMEOUT });
      await stage.reassign([1]);
      expect(brokers.flatMap(savedValues)).toEqual([]);
    }));

  test.each([{ isIdle: false }, { isIdle: true }])('keeps no folder of a later copy, with idle $isIdle', ({ isIdle }) =>
    staged(async (stage, _first, second) => {
      await electWithGap(stage);
      await acceptLoss(stage);
      stage.cluster.network.heal();
      await stage.cluster.untilInSync();
      if (!isIdle) await stage.produce();
      const strays = (): string[] => second.fs.list('/a').filter((name) => name.endsWith('-stray'));
      await stage.reassign([1, 3]);
      const before = strays();
      expect(before).toHaveLength(1);
      for (const replicas of [
        [1, 3, 2],
        [1, 3],
      ])
        await stage.reassign(replicas);
      expect(strays()).toEqual(before);
    }),
  );

  test('keeps no folder after a handover and a restart', () =>
    staged(async (stage, ...brokers) => {
      await electWithGap(stage);
      await expectHealed(stage);
      await stage.stopAll();
      await stage.start(...brokers);
      await stage.reassign([2]);
      expect(brokers.flatMap(savedValues)).toEqual([]);
    }));

  test('keeps no folder after a power loss of all brokers', () =>
    staged(async (stage, ...brokers) => {
      await stage.create();
      for (const broker of brokers) stage.cluster.kill(broker, { powerLoss: true });
      await stage.start(...brokers);
      await stage.expectAllRecords();
      expect(stage.partition?.completeSinceEpoch).toBeGreaterThan(0);
      await stage.reassign([stage.partition?.leader ?? -1]);
      expect(brokers.flatMap(savedValues)).toEqual([]);
    }));
});

describe('with a metadata.version before 3.7', () => {
  function withGap(scenario: (stage: Stage, folders: () => string[]) => Promise<void>): Promise<void> {
    const cluster = new SimulatedCluster({ seed: 1, configs: { 'min.insync.replicas': '1', 'log.dirs': '/a' } });
    const features = [{ type: 'FeatureLevelRecord', value: { name: 'metadata.version', featureLevel: 14 } }] as const;
    const bootstrap = encodeSnapshot(features, { epoch: 0, lastTimestampMs: 0, now: 0 });
    cluster.controller.fs.makeDirectory('/a');
    cluster.controller.fs.replaceFile('/a/bootstrap.checkpoint', bootstrap);
    return simulateOn(cluster, 1, async () => {
      const stage = new Stage(cluster);
      await lose(stage);
      await stage.start(...cluster.brokers);
      await scenario(stage, () => cluster.brokers[0].fs.list('/a').filter((name) => name.endsWith('-stray')));
    });
  }

  test('the leader reports damage, also after a power loss, until the operator has seen it', () =>
    withGap(async (stage, folders) => {
      const [first] = stage.cluster.brokers;
      expect([await stage.reportsDamage(1), holders(stage)]).toEqual([true, ['3,2']]);
      stage.cluster.kill(first, { powerLoss: true });
      await stage.start(first);
      expect(await stage.reportsDamage(1)).toBe(true);
      for (const name of folders()) first.fs.removeTree(`/a/${name}`);
      expect(await stage.reportsDamage(1)).toBe(false);
    }));

  test('a reassignment after new records keeps the folder of the follower', () =>
    withGap(async (stage) => {
      await stage.cluster.untilInSync();
      await stage.produce();
      await stage.reassign([1]);
      const [, second, third] = stage.cluster.brokers;
      expect(savedValues(second)).toContain('record 1');
      expect(savedValues(third)).toEqual([]);
    }));

  test('the deletion of the topic removes the folder that marks the loss', () =>
    withGap(async (stage, folders) => {
      expect(folders()).toHaveLength(1);
      await stage.deleteTopic();
      expect(folders()).toEqual([]);
    }));
});

describe('until the follower with the records has caught up', () => {
  test('the leader reports damage, and lets nobody else read', () =>
    staged(async (stage) => {
      await electWithGap(stage);
      expect(await stage.reportsDamage(1)).toBe(true);
      for (const id of [1, 3]) expect(await stage.valuesOn(id)).toEqual([]);
      await expectHealed(stage);
    }));

  test.each(['down', 'kill'] as const)('a restart of the leader hides nothing (%s)', (stop) =>
    staged(async (stage, first) => {
      await electWithGap(stage);
      await stage.cluster[stop](first);
      await stage.start(first);
      expect(await stage.reportsDamage(1)).toBe(true);
      await expectHealed(stage);
    }),
  );

  test('no record with acks=1 is acknowledged that the handover would remove', () =>
    staged(
      async (stage) => {
        await electWithGap(stage);
        await stage.configure('topic', TOPIC, 'min.insync.replicas', '2');
        for (let left = 100; left > 0; left--) {
          const value = `record ${stage.sent.length}`;
          const record = { timestampMs: stage.cluster.time.clock.now(), key: null, value: Buffer.from(value) };
          const records = buildBatch({ baseOffset: 0, records: [record] });
          const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }];
          const response = await stage.client.send(1, Produce, { acks: 1, ...TIMEOUT, topicData }, 12);
          if (response?.responses[0]?.partitionResponses[0]?.errorCode === 0) stage.sent.push(value);
        }
        await expectHealed(stage);
      },
      { 'replica.fetch.max.bytes': '1' },
    ));

  test('a consumer gets its error only after its maximum wait', () =>
    staged(async (stage) => {
      await electWithGap(stage);
      const { clock } = stage.cluster.time;
      const startMs = clock.elapsed();
      const topics = [{ topic: TOPIC, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 100 }] }];
      const response = await stage.client.send(1, Fetch, { maxWaitMs: 500, minBytes: 1, topics }, 12);
      expect(response?.responses[0]?.partitions[0]?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      expect(clock.elapsed() - startMs).toBeGreaterThanOrEqual(500);
    }));

  test('a search by time gets no offset', () =>
    staged(async (stage) => {
      await electWithGap(stage);
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp: 0 }] }];
      const response = await stage.client.send(1, ListOffsets, { replicaId: -1, topics });
      expect(response?.topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }));

  test('the gap is not copied to remote storage', () =>
    staged(async (stage, _first, second) => {
      const { cluster } = stage;
      await electWithGap(stage, [1, 2]);
      await cluster.down(second);
      for (const [name, value] of Object.entries(TIERED)) await stage.configure('topic', TOPIC, name, value);
      await cluster.time.sleep(20_000);
      await stage.start(second);
      cluster.network.heal();
      await cluster.time.until('record 1 is only remote', () => (logOf(second)?.localStartOffset ?? 0) > 1);
      await expectHealed(stage);
    }, TIERED_BROKER));

  test.each(['handover', 'loss'])('a coordinator waits for the %s', (end) =>
    staged(
      async (stage, first, second) => {
        const { client, cluster } = stage;
        const name = '__consumer_offsets';
        const partitions = [{ partitionIndex: 0, committedOffset: 2, committedMetadata: '' }];
        const commit = (groupId: string) =>
          client.retry(async () => {
            const request = { groupId, memberId: '', topics: [{ name: TOPIC, partitions }] };
            return (await client.send(client.anyBroker(), OffsetCommit, request, 8))?.topics[0]?.partitions[0];
          });
        const fetchFrom = (brokerId: number) =>
          client.send(brokerId, OffsetFetch, { groupId: 'b', topics: [{ name: TOPIC, partitionIndexes: [0] }] }, 7);
        await stage.create();
        await client.send(1, FindCoordinator, { keyType: 0, coordinatorKeys: ['a'] });
        for (const groupId of ['a', 'b', 'c']) await commit(groupId);
        await cluster.down(cluster.brokers[2]);
        await commit('d');
        await cluster.down(second);
        await commit('e');
        await cluster.down(first);
        first.fs.remove(segment(1).replace(TOPIC, name));
        stallFollower(stage, 2);
        await stage.start(...cluster.brokers);
        expect((await fetchFrom(1))?.errorCode).toBe(ErrorCode.NOT_COORDINATOR);
        if (end === 'handover') cluster.network.heal();
        else await stage.configure('topic', name, 'unclean.leader.election.enable', 'true');
        const { topics } = await client.retry(() => fetchFrom(client.anyBroker()));
        expect(topics?.[0]?.partitions[0]?.committedOffset).toBe(end === 'handover' ? 2 : -1);
      },
      {
        'offsets.topic.num.partitions': '1',
        'offsets.topic.replication.factor': '3',
        'log.roll.ms': '1',
        'log.dirs': '/a',
        'log.cleaner.enable': 'false',
      },
    ),
  );

  test('a share group gets no records', () =>
    staged(
      async (stage) => {
        const { client, cluster } = stage;
        await electWithGap(stage);
        await cluster.down(cluster.brokers[1]);
        await stage.configure('group', 'workers', 'share.auto.offset.reset', 'earliest');
        const member = { groupId: 'workers', memberId: 'AAAAAAAAAAAAAAAAAAAAAg' };
        await client.retry(async () => {
          await client.send(1, FindCoordinator, { keyType: 0, coordinatorKeys: [member.groupId] });
          return client.send(client.anyBroker(), ShareGroupHeartbeat, {
            ...member,
            memberEpoch: 0,
            subscribedTopicNames: [TOPIC],
          });
        });
        await cluster.time.sleep(5_000);
        const topics = [
          {
            topicId: cluster.image.topics.byName(TOPIC)?.id ?? '',
            partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }],
          },
        ];
        const request = {
          ...member,
          topics,
          forgottenTopicsData: [],
          shareSessionEpoch: 0,
          maxWaitMs: 1_000,
          minBytes: 1,
          maxRecords: 10,
          batchSize: 10,
        };
        const response = await client.send(1, ShareFetch, request);
        expect(response?.responses[0]?.partitions).toMatchObject([
          { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, acquiredRecords: [] },
        ]);
      },
      {
        'offsets.topic.num.partitions': '1',
        'share.coordinator.state.topic.num.partitions': '1',
        'offsets.topic.replication.factor': '2',
        'share.coordinator.state.topic.replication.factor': '2',
      },
    ));

  test('a move to another disk waits', () =>
    staged(async (stage, first) => {
      await electWithGap(stage);
      const dirs = [{ path: '/b', topics: [{ name: TOPIC, partitions: [0] }] }];
      await stage.client.send(1, AlterReplicaLogDirs, { dirs });
      await stage.cluster.time.sleep(2_000);
      await expectHealed(stage);
      expect(first.fs.list('/b')).toContain('orders-0');
    }));

  test('a reassignment that replaces the follower waits', () =>
    staged(async (stage) => {
      await electWithGap(stage, [1, 2]);
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, replicas: [1, 3] }] }];
      await stage.client.send(1, AlterPartitionReassignments, { ...TIMEOUT, topics });
      await stage.cluster.time.sleep(2_000);
      // The removed follower keeps its folder, because no record was committed since the election.
      await expectHealed(stage, [1, 3]);
      expect(stage.partition?.replicas).toEqual([1, 3]);
    }));

  test('a reassignment to the leader alone keeps the folder of the follower', () =>
    staged(async (stage, _first, second) => {
      await electWithGap(stage);
      await stage.reassign([1]);
      expect(savedValues(second)).toContain('record 1');
      expect(await stage.valuesOn(1)).toEqual(stage.sent.toSpliced(1, 1));
    }));

  test.each<[string, (stage: Stage, follower: Machine) => Promise<void> | void]>([
    ['a restart', ({ cluster }, follower) => cluster.down(follower)],
    ['a power loss', ({ cluster }, follower) => cluster.kill(follower, { powerLoss: true })],
    [
      'a move to another disk and a restart',
      async ({ client, cluster }, follower) => {
        const dirs = [{ path: '/b', topics: [{ name: TOPIC, partitions: [0] }] }];
        await client.send(2, AlterReplicaLogDirs, { dirs });
        await cluster.time.until('the move has ended', () => follower.fs.list('/b').includes('orders-0'));
        await cluster.down(follower);
      },
    ],
  ])('it keeps that folder also after %s', (_, stop) =>
    staged(async (stage, _first, second) => {
      await electWithGap(stage);
      await stop(stage, second);
      await stage.start(second);
      await stage.reassign([1]);
      expect(savedValues(second)).toContain('record 1');
    }),
  );

  test('it keeps that folder also if the list of compared logs is damaged', () =>
    staged(async (stage, _first, second) => {
      await electWithGap(stage);
      await stage.cluster.down(second);
      second.fs.replaceFile('/a/compared-epoch-checkpoint', 'damaged');
      await stage.start(second);
      await stage.reassign([1]);
      expect(savedValues(second)).toContain('record 1');
      expect(stage.cluster.log.join()).toContain('the list of compared logs cannot be read');
    }));

  test('a later comparison does not replace a damaged list', () =>
    staged(async (stage, _first, second) => {
      await lose(stage);
      second.fs.replaceFile('/a/compared-epoch-checkpoint', 'damaged');
      await stage.start(...stage.cluster.brokers);
      await stage.cluster.untilInSync();
      expect(second.fs.readFile('/a/compared-epoch-checkpoint').toString()).toBe('damaged');
    }));

  test.each<[string, (stage: Stage) => Promise<unknown>]>([
    ['unclean elections', (stage) => stage.configure('topic', TOPIC, 'unclean.leader.election.enable', 'true')],
    ['unregistration', (stage) => stage.client.send(1, UnregisterBroker, { brokerId: 2 })],
    ['retention', (stage) => stage.configure('topic', TOPIC, 'retention.ms', '1')],
  ])('the wait can be ended by %s', (_, end) =>
    staged(
      async (stage, _first, second) => {
        await electWithGap(stage);
        await stage.cluster.down(second);
        await end(stage);
        await stage.cluster.time.sleep(40_000);
        expect(await stage.reportsDamage(1)).toBe(false);
        expect(stage.partition).toMatchObject({ leader: 1, isr: [1, 3] });
      },
      { 'log.retention.check.interval.ms': '1000' },
    ),
  );
});

describe('during the handover', () => {
  async function delayHandover(stage: Stage, delayMs = 4_000): Promise<void> {
    const { network, time } = stage.cluster;
    await electWithGap(stage);
    network.delayOf = (key) => (key === AssignReplicasToDirs.request.apiKey ? delayMs : 0);
    await time.until('broker 2 is in sync', () => stage.partition?.isr.includes(2) === true);
  }

  test('the former leader neither fetches nor truncates until it is kept out of elections', () =>
    staged(async (stage) => {
      await delayHandover(stage, NEVER_MS);
      await stage.client.moveLeadersTo(2);
      await stage.cluster.time.sleep(8_000);
      expect(stage.partition).toMatchObject({ leader: 2, isr: [2, 3] });
      expect(stage.cluster.log.join()).not.toContain('truncated a log');
      expect(await stage.valuesOn(1)).toEqual([]);
      await expectHealed(stage);
    }));

  test('a reassignment to the leader alone keeps the folder of the follower in the ISR', () =>
    staged(async (stage, _first, second) => {
      await delayHandover(stage);
      await stage.reassign([1]);
      expect(savedValues(second)).toContain('record 1');
    }));

  test('a stop of the follower leads to another comparison', () =>
    staged(async (stage, _first, second) => {
      await delayHandover(stage);
      await stage.cluster.down(second);
      await stage.cluster.time.sleep(5_000);
      expect(stage.partition?.leader).toBe(-1);
      await stage.start(second);
      await expectHealed(stage);
    }));

  test('a consumer at the former leader keeps its position', () =>
    staged(async (stage, ...brokers) => {
      await lose(stage);
      stallFollower(stage, 1);
      await stage.start(...brokers);
      await stage.cluster.time.sleep(3_000);
      expect(stage.partition?.leader).toBe(2);
      const topics = [{ topic: TOPIC, partitions: [{ partition: 0, fetchOffset: 6, partitionMaxBytes: 100 }] }];
      const response = await stage.client.send(1, Fetch, { maxWaitMs: 0, minBytes: 1, topics }, 11);
      expect(response?.responses[0]?.partitions[0]?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }));
});
