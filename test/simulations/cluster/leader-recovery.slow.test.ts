/** The election of the most complete log, after the last leader has lost its disks. */
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { RECOVERING, RemoteCluster } from '../../../src/metadata/index.ts';
import { ErrorCode } from '../../../src/wire/index.ts';
import {
  AlterPartition,
  AlterPartitionReassignments,
  ElectLeaders,
  UnregisterBroker,
  type AlterPartitionRequest,
} from '../../../src/wire/messages/index.ts';
import { FIELD } from '../../../src/wire/records/index.ts';
import { TOPIC } from './client.ts';
import { inflict } from './damage.ts';
import { CHECKED_MS, savedValues, staged, TIMEOUT, type Stage } from './loss-stage.ts';

const SUCCESS = 'the one with the most complete log leads';

/** Answers like Apache Kafka's controller if a broker names a leader. */
function refuseNamedLeaders(errorCode: number = ErrorCode.INVALID_REQUEST): void {
  const send = Reflect.get(RemoteCluster.prototype, 'request');
  jest.spyOn(RemoteCluster.prototype, 'request').mockImplementation(function (this: RemoteCluster, api, request) {
    const wanted = api === 'alterPartition' ? (request as AlterPartitionRequest).topics[0]?.partitions[0] : undefined;
    return wanted?.leaderRecoveryState === RECOVERING
      ? Promise.resolve({ errorCode, topics: [] })
      : send.call(this, api, request);
  });
}

afterEach(() => void jest.restoreAllMocks());

/** Stops all brokers. Broker 1 is then empty, 2 has half of the records, and 3 has all. */
async function loseLeader(stage: Stage, replicas = [1, 2, 3]): Promise<void> {
  const { cluster } = stage;
  const [first, shorter, complete] = cluster.brokers;
  await stage.create(replicas);
  await cluster.down(shorter);
  await stage.produce();
  for (const broker of [complete, first]) await cluster.down(broker);
  inflict('wiped disks', cluster, first.fs);
}

/** Starts all brokers, and runs `accident` while the first request of an API is on its way to the controller. */
async function startWith(stage: Stage, apiKey: number | undefined, accident: () => Promise<void>): Promise<void> {
  const { cluster } = stage;
  let isSent = false;
  cluster.network.delayOf = (key) => {
    if (isSent || key !== apiKey) return 0;
    isSent = true;
    return 8_000;
  };
  await Promise.all(cluster.brokers.map((broker) => cluster.up(broker)));
  await cluster.time.until('the request is sent', () => isSent);
  await accident();
  await cluster.time.sleep(10_000);
}

describe.each(['Ottla', 'Apache Kafka'])('with the elections of %s, the most complete log leads', (kind) => {
  if (kind !== 'Ottla') beforeEach(() => refuseNamedLeaders());

  test.each([{ replicas: [1, 2, 3] }, { replicas: [1, 3, 2] }])('and the replicas stay $replicas', ({ replicas }) =>
    staged(async (stage, ...brokers) => {
      await loseLeader(stage, replicas);
      await stage.start(...brokers);
      await stage.expectAllRecords();
      expect(stage.partition?.replicas).toEqual(replicas);
      expect(stage.cluster.log.join()).toContain(SUCCESS);
    }),
  );

  test.each([
    { target: [3, 1, 2], removingReplicas: [] },
    { target: [3, 2], removingReplicas: [1] },
    { target: [3, 1], removingReplicas: [2] },
  ])('during a reassignment to $target, which then continues', ({ target, removingReplicas }) =>
    staged(async (stage, first, complete, added) => {
      const { cluster, client } = stage;
      await stage.create([1, 2]);
      await cluster.down(added);
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, replicas: target }] }];
      await client.send(1, AlterPartitionReassignments, { topics, ...TIMEOUT });
      await stage.stopAll();
      inflict('wiped disks', cluster, first.fs);
      cluster.network.separate(added.host, [complete.host]);
      await stage.start(first, complete, added);
      expect(stage.partition).toMatchObject({ leader: 2, addingReplicas: [3], removingReplicas });
      cluster.network.heal();
      await stage.expectAllRecords();
      expect(stage.partition?.replicas).toEqual(target);
    }),
  );

  test('with a warning, also if the response to the election is lost', () =>
    staged(async (stage, ...brokers) => {
      const send = jest.mocked(Reflect.get(RemoteCluster.prototype, 'request'));
      const sendOnce = jest.isMockFunction(send) ? (send.getMockImplementation() ?? send) : send;
      jest.spyOn(RemoteCluster.prototype, 'request').mockImplementation(async function (
        this: RemoteCluster,
        api,
        request,
      ) {
        if (stage.partition?.leader === -1 && ['alterPartition', 'electLeaders'].includes(api))
          await sendOnce.call(this, api, request);
        return sendOnce.call(this, api, request);
      });
      await loseLeader(stage);
      await stage.start(...brokers);
      await stage.expectAllRecords();
      expect(stage.cluster.log.join()).toContain(SUCCESS);
    }));

  test('also if all disks were replaced', () =>
    staged(async (stage, ...brokers) => {
      await loseLeader(stage);
      for (const { fs } of brokers.slice(1)) inflict('wiped disks', stage.cluster, fs);
      stage.sent.length = 0;
      await stage.start(...brokers);
      await stage.expectAllRecords();
    }));

  test('also if a read has found damage in a shorter replica', () =>
    staged(async (stage, first, complete, shorter) => {
      await stage.create();
      await stage.cluster.down(shorter);
      await stage.produce();
      await stage.stopAll();
      inflict('wiped disks', stage.cluster, first.fs);
      const path = '/a/orders-0/00000000000000000000.log';
      shorter.fs.replaceFile(path, shorter.fs.readFile(path).fill(0xff, FIELD.records));
      await stage.start(shorter);
      expect(await stage.valuesOn(shorter.nodeId)).toEqual([]);
      await stage.start(first, complete);
      await stage.cluster.untilInSync();
      expect(await stage.valuesOn(first.nodeId)).toEqual(stage.sent);
    }));
});

describe('if the chosen broker stops during the election', () => {
  test('the partition waits for it', () =>
    staged(async (stage, _first, _shorter, complete) => {
      await loseLeader(stage);
      await startWith(stage, AlterPartition.request.apiKey, () => stage.cluster.down(complete));
      expect(stage.partition?.leader).toBe(-1);
      expect(stage.cluster.log.join()).not.toContain('cannot elect');
      await stage.start(complete);
      await stage.expectAllRecords();
    }));

  test('and returns without its records, the logs are compared again', () =>
    staged(async (stage, _first, _shorter, complete) => {
      const { cluster } = stage;
      await loseLeader(stage);
      await startWith(stage, AlterPartition.request.apiKey, async () => {
        await cluster.down(complete);
        inflict('wiped disks', cluster, complete.fs);
        await cluster.up(complete);
      });
      expect(await stage.valuesOn(2)).toEqual(stage.sent.slice(0, 3));
    }));

  test('and Apache Kafka elects another one, it saves the records that the leader lacks', () =>
    staged(async (stage, _first, _shorter, complete) => {
      refuseNamedLeaders();
      await loseLeader(stage);
      await startWith(stage, ElectLeaders.request.apiKey, () => stage.cluster.down(complete));
      expect(stage.cluster.log.join()).toContain('copy the folder on broker 3');
      expect(stage.cluster.log.join()).not.toContain(SUCCESS);
      await stage.start(complete);
      await stage.cluster.time.sleep(CHECKED_MS);
      expect(savedValues(complete)).toEqual(stage.sent.slice(3));
    }));
});

async function loseLeaderAndUnregister(stage: Stage, replicas = [1, 2, 3, 4]): Promise<void> {
  const { cluster, client } = stage;
  const fourth = cluster.newMachine(4);
  await cluster.up(fourth);
  await cluster.down(fourth);
  await loseLeader(stage, replicas);
  await stage.start(...cluster.brokers);
  await client.send(1, UnregisterBroker, { brokerId: 4 });
  await cluster.time.sleep(5_000);
}

test('the most complete log leads although the broker of another replica is unregistered', () =>
  staged(async (stage) => {
    await loseLeaderAndUnregister(stage);
    expect(await stage.valuesOn(1)).toEqual(stage.sent);
  }));

test('the log tells what to do if Apache Kafka cannot elect beside an unregistered broker', () =>
  staged(async (stage) => {
    refuseNamedLeaders();
    await loseLeaderAndUnregister(stage);
    expect(stage.partition?.leader).toBe(-1);
    expect(stage.cluster.log.join()).toContain('reassign the partition to all its other replicas');
  }));

test('Apache Kafka elects the first running replica beside an unregistered broker', () =>
  staged(async (stage) => {
    refuseNamedLeaders();
    await loseLeaderAndUnregister(stage, [1, 3, 2, 4]);
    expect(await stage.valuesOn(1)).toEqual(stage.sent);
  }));

test('a refused election is logged', () =>
  staged(async (stage, ...brokers) => {
    refuseNamedLeaders(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    await loseLeader(stage);
    await stage.start(...brokers);
    expect(stage.partition?.leader).toBe(-1);
    expect(stage.cluster.log.join()).toContain('cannot elect');
  }));
