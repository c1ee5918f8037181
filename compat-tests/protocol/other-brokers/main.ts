/**
 * A broker of each kind in one cluster. Each gets requests for partitions that the other leads, and for groups and transactions that the
 * other coordinates. Their responses must be equal, apart from the texts of errors.
 */
import assert from 'node:assert/strict';
import { findCoordinator } from '../../../test/support/requests.ts';
import { until } from '../../../test/support/until.ts';
import { WireClient } from '../../../test/support/wire-client.ts';
import {
  AlterPartitionReassignments,
  CreateTopics,
  FindCoordinator,
  Metadata,
} from '../../../src/wire/messages/index.ts';
import { Cluster, type ClusterNode } from '../../durability/cluster/cluster.ts';
import { Tally } from '../../support/tally.ts';
import { requests, TOPIC, type Case, type Entities } from './requests.ts';

const TIMEOUT_MS = 10_000;
const CONFIGS = [
  'default.replication.factor=2',
  'min.insync.replicas=1',
  'offsets.topic.replication.factor=2',
  'transaction.state.log.replication.factor=2',
  'transaction.state.log.min.isr=1',
];

/**
 * Creates four partitions. Partition 0 has its only replica on broker 1, and partition 1 on broker 2. Partitions 2 and 3 have replicas on
 * both brokers; broker 1 leads partition 2, and broker 2 partition 3.
 */
async function createTopic(wire: WireClient): Promise<string> {
  let topicId = '';
  const assignments = [0, 1, 2, 3].map((partitionIndex) => ({
    partitionIndex,
    brokerIds: partitionIndex % 2 === 0 ? [1, 2] : [2, 1],
  }));
  const topic = { name: TOPIC, numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
  await until(async () => {
    const { topics } = await wire.request(CreateTopics, 7, { topics: [topic], timeoutMs: TIMEOUT_MS });
    topicId = topics[0]?.topicId ?? '';
    return topics[0]?.errorCode === 0;
  });
  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, replicas: [partitionIndex + 1] }));
  await wire.request(AlterPartitionReassignments, 0, { timeoutMs: TIMEOUT_MS, topics: [{ name: TOPIC, partitions }] });
  return topicId;
}

/** Whether the broker has received the topic with the six replicas that remain after the reassignment. */
async function knowsTopic(wire: WireClient): Promise<boolean> {
  const { topics } = await wire.request(Metadata, 9, { topics: [{ name: TOPIC }], allowAutoTopicCreation: false });
  const replicas = topics[0]?.partitions.reduce((sum, { isrNodes }) => sum + isrNodes.length, 0);
  return replicas === 6;
}

/** Returns for each broker a group id or transactional id that it coordinates. */
async function coordinatedKeys(wire: WireClient, keyType: number): Promise<readonly [string, string]> {
  // No key is part of another, because comparableResponse replaces them in the text.
  const coordinatorKeys = Array.from({ length: 40 }, (_, i) => `name-${keyType}-${i}-end`);
  const found = new Map<number, string>();
  await until(async () => {
    const { coordinators } = await wire.request(FindCoordinator, 4, { keyType, coordinatorKeys });
    for (const { nodeId, key } of coordinators) if (!found.has(nodeId)) found.set(nodeId, key);
    return found.has(1) && found.has(2);
  });
  return [found.get(1) ?? '', found.get(2) ?? ''];
}

/** Returns the response as JSON without the values that differ between the two brokers, such as ids, partitions and error messages. */
async function comparableResponse(
  { port, id }: ClusterNode,
  { api, version, value }: Case,
  entities: Entities,
): Promise<string> {
  const wire = await WireClient.connect(port);
  try {
    const response = await wire.request(api, version, value(entities));
    const roles = new Map([
      [entities.notReplicated, 'not replicated'],
      [entities.followed, 'followed'],
    ]);
    const text = JSON.stringify(response, (key, content: unknown) => {
      if (['partitionIndex', 'partition', 'index'].includes(key)) return roles.get(content as number);
      if (key === 'nodeId' || key === 'leaderId') return content === -1 ? -1 : content === id ? 'this' : 'other';
      if (key === 'errorMessage') return typeof content === 'string' && content !== '' ? 'a message' : content;
      return key === 'port' || key === 'throttleTimeMs' ? undefined : content;
    });
    return text.replaceAll(entities.groupId, 'group').replaceAll(entities.transactionalId, 'transaction');
  } finally {
    wire.close();
  }
}

const tally = new Tally('other-brokers');
const cluster = await Cluster.start({ brokers: ['apache', 'ottla'], controller: 'apache', configs: CONFIGS });
try {
  const [apache, ottla] = cluster.brokers as [ClusterNode, ClusterNode];
  const wires = [await WireClient.connect(apache.port), await WireClient.connect(ottla.port)] as const;
  const topicId = await createTopic(wires[0]);
  for (const wire of wires) await until(() => knowsTopic(wire));
  const groups = await coordinatedKeys(wires[0], 0);
  const transactions = await coordinatedKeys(wires[0], 1);
  for (const wire of wires)
    await until(() =>
      findCoordinator(wire, 'group', groups[0]).then(
        () => true,
        () => false,
      ),
    );
  const entities: readonly [Entities, Entities] = [
    { topicId, notReplicated: 1, followed: 3, groupId: groups[1], transactionalId: transactions[1] },
    { topicId, notReplicated: 0, followed: 2, groupId: groups[0], transactionalId: transactions[0] },
  ];
  for (const request of requests)
    await tally.check(request.label, async () => {
      const expected = await comparableResponse(apache, request, entities[0]);
      assert.equal(await comparableResponse(ottla, request, entities[1]), expected);
    });
  for (const wire of wires) wire.close();
} finally {
  await cluster.dispose();
}
tally.close();
