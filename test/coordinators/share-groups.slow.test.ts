import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { RecordingLogger, ZERO_UUID } from '../../src/base/index.ts';
import { startBroker, startCluster, type TestBroker, type TestBrokerOptions } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import {
  AlterClientQuotas,
  AlterShareGroupOffsets,
  ApiVersions,
  CreateAcls,
  DeleteAcls,
  DeleteGroups,
  DeleteRecords,
  FindCoordinator,
  ListOffsets,
  ShareGroupDescribe,
  ShareGroupHeartbeat,
  UpdateFeatures,
} from '../../src/wire/messages/index.ts';
import { batchesOf, recordsOf } from '../../src/wire/records/index.ts';
import { commandsFor } from '../support/client-command.ts';
import { figure, getPage, parsePage } from '../support/metrics-page.ts';
import { batchOf, createTopic, deleteTopic, fetchFrom, produceTo } from '../support/requests.ts';
import {
  ACCEPT,
  configureGroup,
  joinShareGroup,
  REJECT,
  RELEASE,
  RENEW,
  shareOffsets,
  ShareSession,
} from '../support/share-member.ts';
import { eventually, until } from '../support/until.ts';
import { WireClient } from '../support/wire-client.ts';

jest.setTimeout(120_000);

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

const CONFIG = { 'group.share.assignment.interval.ms': 0, 'log.retention.ms': -1 };
const NOW = { maxWaitMs: 0 };

interface Setup extends TestBrokerOptions {
  readonly group?: Readonly<Record<string, string>>;
  readonly topic?: Readonly<Record<string, string>>;
}

/** A broker with the records a, b and c in the topic `jobs`, and a member of the group `workers` that has acquired them. */
async function withAcquired({ group, topic, ...options }: Setup = {}) {
  const broker = await startBroker({ ...options, config: { ...CONFIG, ...options.config } });
  cleanups.push(() => broker.stop());
  const wire = await WireClient.connect(broker.port);
  await createTopic(wire, 'jobs', 1, topic);
  await configureGroup(wire, 'workers', { 'share.auto.offset.reset': 'earliest', ...group });
  await produceTo(wire, 'jobs', batchOf(['a', 'b', 'c']));
  const first = await member(broker, 'first');
  expect(await values(first)).toEqual(['a 1', 'b 1', 'c 1']);
  return { broker, wire, first };
}

const member = ({ port }: Pick<TestBroker, 'port'>, memberId: string, groupId = 'workers') =>
  ShareSession.join(port, groupId, memberId, 'jobs');

/** The next records with their delivery counts. */
const values = async (session: ShareSession, options = {}): Promise<string[]> =>
  (await session.fetch(options)).map(({ value, deliveryCount }) => `${value} ${deliveryCount}`);

describe('locks', () => {
  test('expire when the clock advances, unless they were renewed', async () => {
    const { broker, first } = await withAcquired();
    const second = await member(broker, 'second');
    await broker.clock.advance('20 s');
    expect(await first.acknowledge(RENEW, 1)).toBe(ErrorCode.NONE);
    expect(await values(second, NOW)).toEqual([]);
    await broker.clock.advance('11 s');
    expect(await values(second)).toEqual(['a 2', 'c 2']);
    expect(await first.acknowledge(ACCEPT, 0)).toBe(ErrorCode.INVALID_RECORD_STATE);
    expect(await first.acknowledge(ACCEPT, 1)).toBe(ErrorCode.NONE);
  });

  test('end with the connection of their member, and a waiting member gets the records', async () => {
    const { broker, first } = await withAcquired();
    const waiting = values(await member(broker, 'second'));
    await first.acknowledge(ACCEPT, 0);
    first.wire.close();
    expect(await waiting).toEqual(['b 2', 'c 2']);
  });
});

describe('sessions', () => {
  test('of a strict broker begin with the records of one partition, as those of Apache Kafka do', async () => {
    const records = { jobs: [0, 1].map((partition) => ({ partition, value: 'a' })) };
    const broker = await startBroker({
      strict: true,
      config: CONFIG,
      topics: [{ name: 'jobs', partitions: 2 }],
      records,
    });
    cleanups.push(() => broker.stop());
    const wire = await WireClient.connect(broker.port);
    await configureGroup(wire, 'workers', { 'share.auto.offset.reset': 'earliest' });
    const { topicId } = await eventually(() => joinShareGroup(wire, 'workers', 'first', 'jobs'));
    const session = new ShareSession(wire, 'workers', 'first', topicId);
    const topics = [
      { topicId, partitions: [0, 1].map((partitionIndex) => ({ partitionIndex, acknowledgementBatches: [] })) },
    ];
    const filled = async (): Promise<number[]> =>
      (await session.fetchResponse({ topics })).responses.flatMap(({ partitions }) =>
        partitions.flatMap(({ partitionIndex, acquiredRecords }) => acquiredRecords.map(() => partitionIndex)),
      );
    const first = await filled();
    expect(first).toHaveLength(1);
    expect([...first, ...(await filled())].toSorted((one, other) => one - other)).toEqual([0, 1]);
  });

  test('are not opened by a request that is handled after the end of its connection', async () => {
    const { broker, first } = await withAcquired();
    await first.acknowledge(RELEASE, 0, 2);
    const gone = await member(broker, 'gone');
    const fault = broker.addFault({ api: 'ShareFetch', delay: '1 h', times: 1 });
    const lost = expect(gone.fetch()).rejects.toThrow('closed the connection');
    await fault.wait(1, { timeout: '1 min' });
    gone.wire.close();
    await lost;
    const second = await member(broker, 'second');
    // The end of the faults lets the delayed request begin.
    await broker.clear();
    await produceTo(second.wire, 'jobs', batchOf(['d']));
    expect(await values(second)).toEqual(['d 1']);
  });

  test('end when they have more than 100,000 partitions', async () => {
    const { first } = await withAcquired();
    const partitions = Array.from({ length: 100_000 }, (_, i) => ({ partitionIndex: i, acknowledgementBatches: [] }));
    const { errorCode } = await first.fetchResponse({ topics: [{ topicId: ZERO_UUID, partitions }] });
    expect(errorCode).toBe(ErrorCode.INVALID_REQUEST);
    expect((await first.fetchResponse()).errorCode).toBe(ErrorCode.SHARE_SESSION_NOT_FOUND);
  });

  test('neither deliver nor acknowledge while Read on the topic is denied', async () => {
    const config = {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': true,
    };
    const { wire, first } = await withAcquired({ config });
    await produceTo(wire, 'jobs', batchOf(['d']));
    const TOPIC = 2;
    const LITERAL = 3;
    const DESCRIBE = 8;
    const ALLOW = 3;
    const right = { operation: DESCRIBE, permissionType: ALLOW };
    const resource = { resourceType: TOPIC, resourceName: 'jobs', resourcePatternType: LITERAL };
    await wire.request(CreateAcls, 3, { creations: [{ ...resource, principal: 'User:*', host: '*', ...right }] });
    expect((await first.fetchResponse({ topics: [] })).responses[0]?.partitions).toMatchObject([
      { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, acquiredRecords: [] },
    ]);
    expect(await first.acknowledge(ACCEPT, 0)).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    const filter = { resourceTypeFilter: TOPIC, resourceNameFilter: 'jobs', patternTypeFilter: LITERAL, ...right };
    await wire.request(DeleteAcls, 3, { filters: [{ ...filter, principalFilter: null, hostFilter: null }] });
    expect(await first.acknowledge(ACCEPT, 0)).toBe(ErrorCode.NONE);
    expect(await values(first)).toEqual(['d 1']);
  });
});

describe('records in flight', () => {
  test('that DeleteRecords has removed are not delivered again, and the others are', async () => {
    const { wire, first } = await withAcquired();
    const topics = [{ name: 'jobs', partitions: [{ partitionIndex: 0, offset: 2 }] }];
    await wire.request(DeleteRecords, 2, { topics, timeoutMs: 10_000 });
    await first.acknowledge(RELEASE, 0, 2);
    expect(await values(first)).toEqual(['c 2']);
  });

  test('end with their topic, and a new topic with its name starts afresh', async () => {
    const { broker, wire, first } = await withAcquired();
    await deleteTopic(wire, 'jobs');
    await createTopic(wire, 'jobs');
    await produceTo(wire, 'jobs', batchOf(['d']));
    expect(await first.acknowledge(ACCEPT, 0)).toBe(ErrorCode.UNKNOWN_TOPIC_ID);
    expect(await values(await member(broker, 'second'))).toEqual(['d 1']);
  });
});

test('partitions that are read from disk divide the size limit of the request', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'ottla-share-'));
  cleanups.push(() => rmSync(dataDir, { recursive: true }));
  const broker = await startBroker({ dataDir, config: CONFIG });
  cleanups.push(() => broker.stop());
  const wire = await WireClient.connect(broker.port);
  const topicId = await createTopic(wire, 'jobs', 4);
  await configureGroup(wire, 'workers', { 'share.auto.offset.reset': 'earliest' });
  for (let i = 0; i < 16; i++) await produceTo(wire, 'jobs', batchOf(['x'.repeat(200_000)]), { partition: i % 4 });
  await broker.stop();
  const restarted = await startBroker({ dataDir, config: CONFIG });
  cleanups.push(() => restarted.stop());
  const partitions = [0, 1, 2, 3].map((partitionIndex) => ({ partitionIndex, acknowledgementBatches: [] }));
  const session = await member(restarted, 'first');
  const { responses } = await session.fetchResponse({ topics: [{ topicId, partitions }], maxBytes: 1_000_000 });
  const acquired = responses.flatMap((topic) => topic.partitions).flatMap(({ acquiredRecords }) => acquiredRecords);
  expect(new Set(acquired.map(({ lastOffset }) => lastOffset))).toEqual(new Set([0]));
});

describe('faults with a topic', () => {
  test('fail its partitions in a session without locking their records, and the other topics deliver', async () => {
    const { broker, wire, first } = await withAcquired();
    const topicId = await createTopic(wire, 'mail');
    await joinShareGroup(wire, 'workers', 'second', 'mail');
    const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] }];
    await produceTo(wire, 'mail', batchOf(['m']));
    expect(await values(first, { topics })).toEqual(['m 1']);
    await produceTo(wire, 'mail', batchOf(['n']));
    await produceTo(wire, 'jobs', batchOf(['d']));
    broker.addFault({ api: 'ShareFetch', topic: 'jobs', error: 'NOT_LEADER_OR_FOLLOWER', times: 2 });
    const failed = { partitions: [{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, acquiredRecords: [] }] };
    expect((await first.fetchResponse({ topics: [] })).responses).toMatchObject([
      { topicId, partitions: [{ acquiredRecords: [{ firstOffset: 1, lastOffset: 1 }] }] },
      failed,
    ]);
    expect((await first.fetchResponse({ topics: [] })).responses).toMatchObject([failed]);
    expect(await values(first, { topics: [] })).toEqual(['d 1']);
  });

  test('complete a waiting fetch, and keep the epoch of its session', async () => {
    const { broker, wire, first } = await withAcquired();
    broker.clearRequests();
    const waiting = values(first, { maxWaitMs: 600_000 });
    await until(() => broker.requests().length === 1);
    broker.addFault({ api: 'ShareFetch', error: 'NOT_LEADER_OR_FOLLOWER', times: 1 });
    expect(await waiting).toEqual([]);
    await produceTo(wire, 'jobs', batchOf(['d']));
    const { responses } = await first.fetchResponse({ topics: [] });
    expect(responses).toMatchObject([{ partitions: [{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }] }]);
    expect(await values(first, { topics: [] })).toEqual(['d 1']);
  });

  test.each([{ topic: 'jobs' }, {}])('fail an acknowledgement by %j, and the session continues', async (filter) => {
    const { broker, first } = await withAcquired();
    broker.addFault({ api: 'ShareAcknowledge', ...filter, error: 'KAFKA_STORAGE_ERROR', times: 1 });
    expect(await first.acknowledge(ACCEPT, 0)).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect(await first.acknowledge(ACCEPT, 0)).toBe(ErrorCode.NONE);
  });
});

describe('members', () => {
  const memberCount = async (wire: WireClient) => {
    const request = { groupIds: ['workers'], includeAuthorizedOperations: false };
    return (await wire.request(ShareGroupDescribe, 1, request)).groups[0]?.members.length;
  };

  test('stay during an advance of the clock while they are connected, and explain shows their timeout', async () => {
    const { broker, wire } = await withAcquired();
    await broker.clock.advance('1 h');
    expect(await memberCount(wire)).toBe(1);
    await broker.clock.advance('1 min', { expire: true });
    expect(await memberCount(wire)).toBe(0);
    expect(broker.explain('workers')).toContain('session timeout of first');
  });

  test('are limited by group.share.max.size', async () => {
    const { broker } = await withAcquired({ config: { 'group.share.max.size': 1 } });
    await expect(member(broker, 'second')).rejects.toThrow('maximum capacity of 1 members');
  });
});

describe('the start of a new group', () => {
  test('latest skips old records, and records that were delivered once are not skipped after a reload', async () => {
    const { broker, wire } = await withAcquired();
    const late = await member(broker, 'late', 'others');
    expect(await values(late, NOW)).toEqual([]);
    await until(async () => (await shareOffsets(wire, 'others'))[0]?.startOffset === 3);
    await produceTo(wire, 'jobs', batchOf(['d']));
    expect(await values(late)).toEqual(['d 1']);
    await broker.restore(await broker.snapshot());
    expect(await values(await member(broker, 'late', 'others'))).toEqual([expect.stringMatching(/^d /)]);
  });

  test('by_duration begins at the first record that is young enough', async () => {
    const { broker, wire } = await withAcquired({ topic: { 'message.timestamp.type': 'LogAppendTime' } });
    await broker.clock.advance('2 h');
    await produceTo(wire, 'jobs', batchOf(['d']));
    await configureGroup(wire, 'others', { 'share.auto.offset.reset': 'by_duration:PT1H30M' });
    expect(await values(await member(broker, 'late', 'others'))).toEqual(['d 1']);
  });

  test('offsets that compaction has removed are skipped and do not count as lag', async () => {
    const { broker, wire } = await withAcquired();
    await createTopic(wire, 'table', 1, { 'cleanup.policy': 'compact', 'segment.ms': '1000' });
    for (const value of ['1', '2', '3']) await produceTo(wire, 'table', batchOf([['key', value]]));
    await broker.clock.advance('1 h');
    await configureGroup(wire, 'others', { 'share.auto.offset.reset': 'earliest' });
    const reader = await ShareSession.join(broker.port, 'others', 'reader', 'table');
    expect(await reader.fetch()).toEqual([{ offset: 2, value: '3', deliveryCount: 1 }]);
    await reader.acknowledge(ACCEPT, 2);
    expect(await shareOffsets(wire, 'others')).toMatchObject([{ lag: 0 }]);
  });
});

describe('the stored state', () => {
  test('survives pruning of its topic and a restart', async () => {
    const dataDir = mkdtempSync(join(tmpdir(), 'ottla-share-'));
    cleanups.push(() => rmSync(dataDir, { recursive: true }));
    const config = { ...CONFIG, 'share.coordinator.snapshot.update.records.per.snapshot': 2 };
    const { broker, wire, first } = await withAcquired({ dataDir, config });
    for (const [offset, type] of [RELEASE, ACCEPT, RELEASE].entries()) await first.acknowledge(type, offset);
    await broker.clock.advance('11 min');
    const topics = [{ name: '__share_group_state', partitions: [{ partitionIndex: 0, timestamp: -2 }] }];
    await until(async () => {
      const earliest = await wire.request(ListOffsets, 7, { replicaId: -1, isolationLevel: 0, topics });
      return (earliest.topics[0]?.partitions[0]?.offset ?? 0) > 0;
    });
    await broker.stop();
    const restarted = await startBroker({ dataDir, config });
    cleanups.push(() => restarted.stop());
    expect(await values(await member(restarted, 'first'))).toEqual(['a 2', 'c 2']);
  });

  test('is replaced by new start offsets and deleted with the group, also while a connection stays open', async () => {
    const { broker, wire, first } = await withAcquired();
    const leave = (memberId: string) =>
      wire.request(ShareGroupHeartbeat, 1, { groupId: 'workers', memberId, memberEpoch: -1 });
    await first.acknowledge(ACCEPT, 0, 2);
    await leave('first');
    const topics = [{ topicName: 'jobs', partitions: [{ partitionIndex: 0, startOffset: 2 }] }];
    await wire.request(AlterShareGroupOffsets, 0, { groupId: 'workers', topics });
    expect(await values(await member(broker, 'second'))).toEqual(['c 1']);
    await leave('second');
    const { results } = await wire.request(DeleteGroups, 2, { groupsNames: ['workers'] });
    expect(results).toMatchObject([{ errorCode: ErrorCode.NONE }]);
    expect(await values(await member(broker, 'third'))).toEqual(['a 1', 'b 1', 'c 1']);
  });

  test('is not written with an empty group.share.persister.class.name', async () => {
    const { broker, wire, first } = await withAcquired({ config: { 'group.share.persister.class.name': '' } });
    expect(await first.acknowledge(ACCEPT, 0)).toBe(ErrorCode.NONE);
    expect(await shareOffsets(wire, 'workers')).toMatchObject([{ startOffset: -1 }]);
    const copy = await broker.fork();
    cleanups.push(() => copy.stop());
    expect(await values(await member(copy, 'second'))).toEqual(['a 1', 'b 1', 'c 1']);
  });

  test('clear removes records that are in flight, and reset removes the group', async () => {
    const { broker, wire, first } = await withAcquired();
    await broker.clear();
    await first.acknowledge(RELEASE, 0, 2);
    await produceTo(wire, 'jobs', batchOf(['d']));
    expect(await values(first)).toEqual(['d 1']);
    await broker.reset();
    const again = await WireClient.connect(broker.port);
    await again.request(FindCoordinator, 4, { keyType: 0, coordinatorKeys: ['workers'] });
    expect(await shareOffsets(again, 'workers')).toEqual([]);
  });
});

describe('dead letters', () => {
  const group = {
    'errors.deadletterqueue.topic.name': 'dlq.jobs',
    'errors.deadletterqueue.copy.record.enable': 'true',
  };

  test('go to a topic that is created for them, with their origin in headers', async () => {
    const config = { 'errors.deadletterqueue.auto.create.topics.enable': true };
    const { broker, wire, first } = await withAcquired({ group, config });
    await first.acknowledge(REJECT, 1);
    await broker.waitForTopic('dlq.jobs', { timeout: '1 min' });
    const { records } = await fetchFrom(wire, 'dlq.jobs', 0, { maxWaitMs: 30_000 });
    const letters = [...batchesOf(records as Buffer)].flatMap((batch) => recordsOf(batch, { maxBytes: 1 << 20 }));
    expect(letters.map(({ value }) => String(value))).toEqual(['b']);
    expect(letters[0]?.headers.map(({ key, value }) => `${key}=${String(value)}`)).toEqual([
      '__dlq.errors.topic=jobs',
      '__dlq.errors.partition=0',
      '__dlq.errors.offset=1',
      '__dlq.errors.group=workers',
      '__dlq.errors.delivery.count=1',
      '__dlq.errors.message=Offset rejected by client.',
    ]);
  });

  test('have the headers of the original before their own', async () => {
    const { broker, wire, first } = await withAcquired({ group });
    await createTopic(wire, 'dlq.jobs', 1, { 'errors.deadletterqueue.group.enable': 'true' });
    await broker.produce('jobs', { value: 'd', headers: { trace: 'abc' } });
    await values(first);
    await first.acknowledge(REJECT, 3, 3);
    await until(async () => (await fetchFrom(wire, 'dlq.jobs', 0)).highWatermark === 1);
    const { records } = await fetchFrom(wire, 'dlq.jobs', 0);
    const [letter] = [...batchesOf(records as Buffer)].flatMap((batch) => recordsOf(batch, { maxBytes: 1 << 20 }));
    expect(letter?.headers.slice(0, 2).map(({ key, value }) => `${key}=${String(value)}`)).toEqual([
      'trace=abc',
      '__dlq.errors.topic=jobs',
    ]);
  });

  test('do not reach the test after `clear`', async () => {
    const { broker, wire, first } = await withAcquired({ group });
    await createTopic(wire, 'dlq.jobs', 1, {
      'errors.deadletterqueue.group.enable': 'true',
      'max.message.bytes': '500',
    });
    await produceTo(wire, 'jobs', batchOf(Array<string>(100).fill('x')));
    await values(first);
    await first.acknowledge(REJECT, 3, 102);
    await broker.clear();
    await until(async () => (await fetchFrom(wire, 'dlq.jobs', 100)).highWatermark === 100);
    expect(await broker.records('dlq.jobs')).toHaveLength(0);
  });

  test('have all values of a compressed batch that is larger than one read', async () => {
    const { wire, first } = await withAcquired({ group });
    await createTopic(wire, 'dlq.jobs', 1, { 'errors.deadletterqueue.group.enable': 'true' });
    const large = Array.from({ length: 20 }, (_, i) => String(i).padEnd(250_000));
    await produceTo(wire, 'jobs', batchOf(large, { compressionType: 'gzip' }));
    expect(await values(first)).toHaveLength(20);
    await first.acknowledge(REJECT, 3, 22);
    await until(async () => (await fetchFrom(wire, 'dlq.jobs', 0)).highWatermark === 20);
    const { records } = await fetchFrom(wire, 'dlq.jobs', 0, { maxBytes: 1 << 23, partitionMaxBytes: 1 << 23 });
    const letters = [...batchesOf(records as Buffer)].flatMap((batch) => recordsOf(batch, { maxBytes: 1 << 20 }));
    expect(letters.map(({ value }) => String(value).trim())).toEqual(large.map((value) => value.trim()));
  });

  test('without a usable topic are dropped with an error in the log, and the group continues', async () => {
    const logger = new RecordingLogger();
    const { wire, first } = await withAcquired({ group, logger });
    await first.acknowledge(REJECT, 0, 2);
    await until(async () => (await shareOffsets(wire, 'workers'))[0]?.lag === 0);
    expect(JSON.stringify(logger)).toContain('errors.deadletterqueue.auto.create.topics.enable is false');
  });

  test('are not written at the share.version of Apache Kafka 4.3, and one warning says how to raise it', async () => {
    const logger = new RecordingLogger();
    const { wire, first } = await withAcquired({ group, logger });
    const featureUpdates = [{ feature: 'share.version', maxVersionLevel: 1, upgradeType: 2 }];
    await wire.request(UpdateFeatures, 2, { timeoutMs: 10_000, featureUpdates });
    await createTopic(wire, 'dlq.jobs', 1, { 'errors.deadletterqueue.group.enable': 'true' });
    await first.acknowledge(REJECT, 0, 2);
    expect(await shareOffsets(wire, 'workers')).toMatchObject([{ lag: 0 }]);
    expect((await fetchFrom(wire, 'dlq.jobs', 0)).highWatermark).toBe(0);
    expect(JSON.stringify(logger).match(/no dead letters.*?upgrade share\.version=2/g)).toHaveLength(1);
  });
});

test('with share.version 0, the error says how to raise it', async () => {
  const { broker, wire } = await withAcquired();
  const setLevel = (maxVersionLevel: number, upgradeType: number) =>
    wire.request(UpdateFeatures, 2, {
      timeoutMs: 10_000,
      featureUpdates: [{ feature: 'share.version', maxVersionLevel, upgradeType }],
    });
  await setLevel(0, 2);
  await expect(member(broker, 'second')).rejects.toThrow('ottla cluster features upgrade share.version=1 --execute');
  await setLevel(1, 1);
  expect(await values(await member(broker, 'second'))).toHaveLength(3);
});

test('as Apache Kafka 4.1, share groups are off until share.version is raised', async () => {
  const broker = await startBroker({ as: '4.1', config: CONFIG, topics: ['jobs'] });
  cleanups.push(() => broker.stop());
  await expect(member(broker, 'first')).rejects.toThrow('share.version is 0');
  const wire = await WireClient.connect(broker.port);
  const featureUpdates = [{ feature: 'share.version', maxVersionLevel: 1, upgradeType: 1 }];
  await wire.request(UpdateFeatures, 2, { timeoutMs: 10_000, featureUpdates });
  expect(await joinShareGroup(wire, 'workers', 'first', 'jobs')).toMatchObject({ partitions: [0] });
  const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };
  expect((await wire.request(ApiVersions, 3, software)).finalizedFeatures).toContainEqual(
    expect.objectContaining({ name: 'share.version', maxVersionLevel: 1 }),
  );
});

test('a member above consumer_byte_rate gets its records with a throttle time', async () => {
  const { wire, first } = await withAcquired();
  await produceTo(wire, 'jobs', batchOf(['x'.repeat(50_000)]));
  const entity = [{ entityType: 'client-id', entityName: 'test' }];
  const ops = [{ key: 'consumer_byte_rate', value: 1_000, remove: false }];
  await wire.request(AlterClientQuotas, 1, { entries: [{ entity, ops }], validateOnly: false });
  const { throttleTimeMs, responses } = await first.fetchResponse();
  expect(throttleTimeMs).toBeGreaterThan(0);
  expect(responses[0]?.partitions[0]?.acquiredRecords).toEqual([{ firstOffset: 3, lastOffset: 3, deliveryCount: 1 }]);
});

test('the waits see the members of a share group, and the records that it has not acknowledged', async () => {
  const { broker, first } = await withAcquired();
  const patiently = { timeout: '1 min' };
  expect(await broker.waitForGroup('workers', patiently)).toEqual([{ memberId: 'first', clientId: 'test' }]);
  await first.acknowledge(ACCEPT, 1, 2);
  await expect(broker.waitForZeroLag('workers', { timeout: 200 })).rejects.toThrow('not acknowledged: 1 in jobs-0');
  const waiting = broker.waitForZeroLag('workers', patiently);
  await first.acknowledge(REJECT, 0);
  await waiting;
});

test('ottla groups lists, describes, resets and deletes a share group', async () => {
  const { broker, wire, first } = await withAcquired();
  const { json, run } = commandsFor(broker.bootstrapServers);
  await first.acknowledge(ACCEPT, 1, 2);
  expect(await json('groups list')).toEqual([
    {
      group: 'workers',
      type: 'share',
      state: 'Stable',
      members: 1,
      lag: 1,
      lagAtMost: 1,
      isExact: true,
      verdict: expect.stringMatching(/^(keeping up|behind)$/),
    },
  ]);
  expect(await json('groups describe workers')).toMatchObject({
    partitions: [{ topic: 'jobs', partition: 0, committed: 0, end: 3, lag: 1, member: 'first' }],
  });
  await wire.request(ShareGroupHeartbeat, 1, { groupId: 'workers', memberId: 'first', memberEpoch: -1 });
  expect((await run('groups reset workers --shift-by 1 --execute')).err).toContain('could deliver them again');
  await json('groups reset workers --to 2 --execute');
  await json('groups reset workers --shift-by -1 --execute');
  expect(await shareOffsets(wire, 'workers')).toMatchObject([{ startOffset: 1, lag: 2 }]);
  expect((await run('groups delete-offsets workers -t jobs:0')).err).toContain('only for whole topics');
  await json('groups delete-offsets workers -t jobs');
  expect(await shareOffsets(wire, 'workers')).toEqual([]);
  await json('groups delete workers');
  expect(await json('groups list')).toEqual([]);
});

test('metrics count sessions, records in flight and acknowledgements', async () => {
  const { broker, first } = await withAcquired({ config: { 'ottla.metrics.listener': '127.0.0.1:0' } });
  await first.acknowledge(ACCEPT, 0);
  const page = parsePage((await getPage(broker.metricsPort, '/metrics')).body);
  const names = [
    'ottla_share_sessions',
    'ottla_share_records_in_flight',
    'ottla_share_records_total{event="acquired"}',
    'ottla_share_records_total{event="accept"}',
    'ottla_groups{type="share",state="Stable"}',
    'ottla_group_lag{group="workers",topic="jobs",partition="0"}',
  ];
  expect(names.map((name) => figure(page, name))).toEqual([1, 2, 3, 1, 1, 2]);
});

test('in a cluster, accepted records stay accepted while each broker is killed in turn', async () => {
  const config = { ...CONFIG, 'share.coordinator.state.topic.num.partitions': 3 };
  const cluster = await startCluster({ config, topics: ['jobs'] });
  cleanups.push(() => cluster.stop());
  const any = await WireClient.connect(cluster.port);
  const { coordinators } = await any.request(FindCoordinator, 4, { keyType: 0, coordinatorKeys: ['workers'] });
  await configureGroup(any, 'workers', { 'share.auto.offset.reset': 'earliest' });
  const coordinator = await WireClient.connect(coordinators[0]?.port ?? 0);
  const { topicId } = await joinShareGroup(coordinator, 'workers', 'member', 'jobs');
  const patiently = { timeout: '1 min' };
  const atLeader = async () => {
    const wire = await WireClient.connect((await cluster.leader('jobs', 0, patiently)).port);
    return new ShareSession(wire, 'workers', 'member', topicId);
  };
  await produceTo((await atLeader()).wire, 'jobs', batchOf(['a', 'b', 'c', 'd']));
  for (const [offset, broker] of cluster.brokers.entries()) {
    const session = await atLeader();
    expect((await session.fetch({ maxRecords: 1, shareAcquireMode: 1 }))[0]?.offset).toBe(offset);
    expect(await session.acknowledge(ACCEPT, offset)).toBe(ErrorCode.NONE);
    session.wire.close();
    await broker.kill();
    await broker.restart();
    await cluster.waitForReplicas(undefined, patiently);
  }
  expect(await values(await atLeader())).toEqual(['d 1']);
});
