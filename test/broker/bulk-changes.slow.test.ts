/** The controller writes large changes in several turns of the event loop. They stay atomic and ordered. */
import { AdvancingClock, systemClock, systemRandom } from '../../src/base/index.ts';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { AclOperation, AclPattern, AclPermission, AclResource, ConfigResourceType } from '../../src/metadata/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import {
  AlterClientQuotas,
  BrokerHeartbeat,
  BrokerRegistration,
  CreateAcls,
  CreateTopics,
  DeleteAcls,
  DescribeAcls,
  DescribeConfigs,
  Metadata,
  UnregisterBroker,
} from '../../src/wire/messages/index.ts';
import { startBrokerIn, type RunningBroker } from '../support/broker-in.ts';
import { client } from '../support/broker.ts';
import { member } from '../support/quorum.ts';
import type { WireClient } from '../support/wire-client.ts';

const COUNT = 1_000;
const DENIAL = { operation: AclOperation.Describe, permissionType: AclPermission.deny };
const creations = Array.from({ length: COUNT }, (_, index) => ({
  resourceType: AclResource.Topic,
  resourceName: `topic-${index}`,
  resourcePatternType: AclPattern.literal,
  principal: 'User:ANONYMOUS',
  host: '*',
  ...DENIAL,
}));
const filter = {
  resourceTypeFilter: AclResource.Topic,
  resourceNameFilter: null,
  patternTypeFilter: AclPattern.any,
  principalFilter: null,
  hostFilter: null,
  ...DENIAL,
};

let running: RunningBroker;
let clock: AdvancingClock;
let wire: WireClient;
/** Called when the broker draws an id, as it does for each new ACL. */
let onId: () => void;

beforeEach(async () => {
  onId = () => {};
  clock = new AdvancingClock();
  const bytes = (size: number): Buffer => {
    onId();
    return systemRandom.bytes(size);
  };
  running = await startBrokerIn(
    { clock, random: { ...systemRandom, bytes } },
    {
      listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    },
  );
  wire = await client(running);
});

afterEach(() => running.broker.close());

test('other clients see none or all of the ACLs, and all apply after the response', async () => {
  const other = await client(running);
  const topics = creations.map(({ resourceName: name }) => ({ name }));
  const applied = wire
    .request(CreateAcls, 3, { creations })
    .then(() => wire.request(Metadata, 9, { topics, allowAutoTopicCreation: false }));
  let seen = 0;
  while (seen === 0) seen = (await other.request(DescribeAcls, 3, filter)).resources.length;
  expect(seen).toBe(COUNT);
  expect((await applied).topics.map(({ errorCode }) => errorCode)).toEqual(
    topics.map(() => ErrorCode.TOPIC_AUTHORIZATION_FAILED),
  );
});

test('forwarded changes of ACLs apply on the controller after the response', async () => {
  const { broker } = await member(2, { port: running.broker.openPorts.get('CONTROLLER') ?? 0 });
  const other = await client({ port: broker.addresses[0]?.port ?? 0 });
  await other.request(CreateAcls, 3, { creations });
  const created = running.broker.image().acls.size;
  await other.request(DeleteAcls, 3, { filters: [filter] });
  const left = running.broker.image().acls.size;
  await broker.close();
  expect({ created, left }).toEqual({ created: COUNT, left: 0 });
});

test('a change that arrives during a decision applies after it', async () => {
  const other = await client(running);
  const begun = new Promise<void>((resolve) => (onId = resolve));
  const [, { filterResults }] = await Promise.all([
    wire.request(CreateAcls, 3, { creations }),
    begun.then(() => other.request(DeleteAcls, 3, { filters: [filter] })),
  ]);
  expect(filterResults[0]?.matchingAcls).toHaveLength(COUNT);
  expect((await wire.request(DescribeAcls, 3, filter)).resources).toEqual([]);
});

test('each topic of one DescribeConfigs request has its own result', async () => {
  const topics = Object.entries({ a: ['1'], b: ['1'], c: ['2'], d: [], e: [] }).map(([name, values]) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: values.map((value) => ({ name: 'retention.bytes', value })),
  }));
  await wire.request(CreateTopics, 7, { topics, timeoutMs: 10_000 });
  const resources = ['a', 'b', 'c', 'd', 'e', 'missing'].map((resourceName) => ({
    resourceType: ConfigResourceType.topic,
    resourceName,
    configurationKeys: [resourceName === 'e' ? 'cleanup.policy' : 'retention.bytes'],
  }));
  const { results } = await wire.request(DescribeConfigs, 4, { resources });
  expect(
    Object.fromEntries(results.map((each) => [each.resourceName, each.configs[0]?.value ?? each.errorCode])),
  ).toEqual({ a: '1', b: '1', c: '2', d: '-1', e: 'delete', missing: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION });
});

test('a long response has the throttle time of its client', async () => {
  const ops = [{ key: 'request_percentage', value: 0.001, remove: false }];
  const entries = [{ entity: [{ entityType: 'client-id', entityName: 'test' }], ops }];
  await wire.request(AlterClientQuotas, 1, { entries, validateOnly: false });
  const topics = creations.map(({ resourceName: name }) => ({ name }));
  const response = await wire.request(Metadata, 9, { topics, allowAutoTopicCreation: false });
  expect(response.topics).toHaveLength(COUNT);
  expect(response.throttleTimeMs).toBeGreaterThan(0);
});

test('during a backlog of changes, a silent broker is fenced and one with heartbeats is not', async () => {
  const controller = await client({ port: running.broker.openPorts.get('CONTROLLER') ?? 0 });
  const admins = await Promise.all(Array.from({ length: 60 }, () => client(running)));
  const beat = await register(controller, 2);
  await beat();
  await (
    await register(controller, 3)
  )();
  const isFenced = (id: number): boolean | undefined => running.broker.image().brokers.get(id)?.fenced;
  expect([isFenced(2), isFenced(3)]).toEqual([false, false]);
  // Each request takes 300 ms.
  let ids = 0;
  onId = () => {
    if (++ids % COUNT === 0) systemClock.endOfTurn(() => clock.advance(300));
  };
  const backlog = admins.map(async (admin, index) => {
    await admin.request(CreateAcls, 3, {
      creations: creations.map((each) => ({ ...each, principal: `User:${index}` })),
    });
  });
  while (isFenced(3) === false) {
    expect(isFenced(2)).toBe(false);
    await beat();
  }
  expect(isFenced(2)).toBe(false);
  expect(running.broker.image().acls.size).toBeLessThan(admins.length * COUNT);
  await Promise.all(backlog);
  await controller.request(UnregisterBroker, 0, { brokerId: 2 });
}, 60_000);

/** Returns a function that sends a heartbeat of the new broker. */
async function register(controller: WireClient, brokerId: number): Promise<() => Promise<unknown>> {
  const id = `broker-${brokerId}`.padEnd(22, 'A');
  const { brokerEpoch } = await controller.request(BrokerRegistration, 3, {
    brokerId,
    clusterId: running.broker.image().clusterId,
    incarnationId: id,
    listeners: [],
    features: [...running.broker.image().features].map(([name, level]) => ({
      name,
      minSupportedVersion: 0,
      maxSupportedVersion: level,
    })),
    rack: null,
    logDirs: [id],
  });
  const heartbeat = {
    brokerId,
    brokerEpoch,
    currentMetadataOffset: brokerEpoch,
    wantFence: false,
    wantShutDown: false,
  };
  return () => controller.request(BrokerHeartbeat, 1, heartbeat);
}
