/** Moves the coordinator of a streams group between Ottla and Apache Kafka in the middle of rebalances. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import {
  AlterPartitionReassignments,
  CreateTopics,
  DeleteGroups,
  ElectLeaders,
  FindCoordinator,
  StreamsGroupDescribe,
} from '../../../src/wire/messages/index.ts';
import { StreamsMember, topologyOf } from '../../../test/support/streams-member.ts';
import { WireClient } from '../../../test/support/wire-client.ts';
import { Cluster, type ClusterNode } from '../../durability/cluster/cluster.ts';
import type { Tally } from '../../support/tally.ts';
import { until } from '../../support/topics.ts';

const GROUP = 'shop';
const OFFSETS = '__consumer_offsets';
const GROUP_ID_NOT_FOUND = 69;
const PARTITIONS = 6;
const LIMIT_MS = 60_000;

const CONFIGS = [
  'offsets.topic.num.partitions=1',
  'group.streams.initial.rebalance.delay.ms=0',
  'group.streams.assignment.interval.ms=0',
  'group.streams.num.standby.replicas=1',
  'group.streams.max.session.timeout.ms=600000',
  'group.streams.session.timeout.ms=600000',
];

/** The group without what a coordinator keeps only in memory: the partition counts of internal topics. */
async function describe(wire: WireClient) {
  const request = { groupIds: [GROUP], includeAuthorizedOperations: false };
  const [group] = (await wire.request(StreamsGroupDescribe, 1, request)).groups;
  assert.ok(group !== undefined);
  const topology = JSON.stringify(group.topology, (name, value: unknown) => (name === 'partitions' ? 0 : value));
  return { ...group, topology, members: group.members.toSorted((a, b) => a.memberId.localeCompare(b.memberId)) };
}

type Described = Awaited<ReturnType<typeof describe>>;

/**
 * Apache Kafka describes the state at the high watermark, which a new leader advances only after its followers have fetched. Returns
 * the first expected description, or the last one after half a minute.
 */
async function describeCaughtUp(wire: WireClient, isExpected: (group: Described) => boolean): Promise<Described> {
  for (const deadline = Date.now() + 30_000; ; await sleep(50)) {
    const group = await describe(wire);
    if (isExpected(group) || Date.now() > deadline) return group;
  }
}

/** Makes the broker the leader of the group's partition, and returns a connection to it. */
async function moveCoordinator(cluster: Cluster, to: ClusterNode): Promise<WireClient> {
  const wire = await WireClient.connect(to.port);
  const replicas = [to, ...cluster.brokers.filter((each) => each !== to)].map(({ id }) => id);
  await until(async () => {
    await wire.request(FindCoordinator, 4, { coordinatorKeys: [GROUP] });
    await wire.request(AlterPartitionReassignments, 0, {
      topics: [{ name: OFFSETS, partitions: [{ partitionIndex: 0, replicas }] }],
    });
    await wire.request(ElectLeaders, 2, { electionType: 0, topicPartitions: [{ topic: OFFSETS, partitions: [0] }] });
    return [0, GROUP_ID_NOT_FOUND].includes((await describe(wire)).errorCode);
  }, LIMIT_MS);
  return wire;
}

async function settle(wire: WireClient, members: readonly StreamsMember[]): Promise<void> {
  await until(async () => {
    for (const member of members) assert.equal((await member.heartbeat(wire)).errorCode, 0);
    return (await describe(wire)).groupState === 'Stable';
  }, LIMIT_MS);
  const running = members.flatMap(({ partitions }) => partitions).sort();
  assert.deepEqual(running, [...Array(PARTITIONS).keys()]);
}

export async function testFailover(tally: Tally): Promise<void> {
  const cluster = await Cluster.start({ brokers: ['ottla', 'apache', 'ottla'], controller: 'ottla', configs: CONFIGS });
  try {
    const [ottla, apache] = cluster.brokers as [ClusterNode, ClusterNode];
    let wire = await moveCoordinator(cluster, ottla);
    const orders = { name: 'orders', numPartitions: PARTITIONS, replicationFactor: 3, assignments: [], configs: [] };
    await wire.request(CreateTopics, 7, { topics: [orders], timeoutMs: 30_000 });
    const newMember = (memberId: string): StreamsMember =>
      new StreamsMember(GROUP, memberId, topologyOf(['orders'], 'shop-changelog'));
    const members = [newMember('first')];
    await settle(wire, members);
    for (const to of [apache, ottla])
      await tally.check(`${to.name} takes over a streams group and completes its rebalance`, async () => {
        members.push(newMember(`before-${to.kind}`));
        // The older members are told to revoke tasks, and have not confirmed it.
        for (const member of members.toReversed()) await member.heartbeat(wire);
        const before = await describe(wire);
        assert.equal(before.groupState, 'Reconciling');
        wire = await moveCoordinator(cluster, to);
        assert.deepEqual(await describeCaughtUp(wire, (group) => isDeepStrictEqual(group, before)), before);
        await settle(wire, members);
        assert.equal((await describe(wire)).groupEpoch, before.groupEpoch);
      });
    await tally.check(`${apache.name} reads the deletion of a streams group`, async () => {
      for (const member of members) await member.heartbeat(wire, { memberEpoch: -1 });
      await wire.request(DeleteGroups, 2, { groupsNames: [GROUP] });
      wire = await moveCoordinator(cluster, apache);
      const { errorCode } = await describeCaughtUp(wire, (group) => group.errorCode === GROUP_ID_NOT_FOUND);
      assert.equal(errorCode, GROUP_ID_NOT_FOUND);
    });
  } finally {
    await cluster.dispose();
  }
}
