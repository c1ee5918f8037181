import { afterAll, describe, expect, test } from '@jest/globals';
import { RecordingLogger, systemClock } from '../../src/base/index.ts';
import { AclOperation, AclPattern, AclPermission, AclResource } from '../../src/metadata/index.ts';
import type { TestBrokerOptions } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import {
  ApiVersions,
  CreateAcls,
  CreateTopics,
  OffsetCommit,
  SaslAuthenticate,
  SaslHandshake,
  StreamsGroupDescribe,
  UpdateFeatures,
} from '../../src/wire/messages/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { broker, client, createTopic, deleteTopic, findCoordinator } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { scriptsFor } from '../support/kafka-script.ts';
import { figure, getPage, parsePage } from '../support/metrics-page.ts';
import { StreamsMember, topologyOf } from '../support/streams-member.ts';

const NO_DELAYS = { 'group.streams.initial.rebalance.delay.ms': '0', 'group.streams.assignment.interval.ms': '0' };

const nodes: { close(): Promise<void> }[] = [];
afterAll(() => Promise.all(nodes.map((node) => node.close())));

async function started(options: TestBrokerOptions = { config: NO_DELAYS }) {
  const kafka = await broker(options);
  const wire = await client(kafka);
  const commands = commandsFor(kafka.bootstrapServers);
  await commands.json('topics create orders -p 2');
  await findCoordinator(wire, 'group', 'shop');
  return { kafka, wire, ...commands };
}

const member = (memberId: string, changelog?: string): StreamsMember =>
  new StreamsMember('shop', memberId, topologyOf(['orders'], changelog));

describe('a streams group', () => {
  test('gets its internal topics, and then its tasks', async () => {
    const { kafka, wire, json } = await started();
    const a = member('a', 'shop-changelog');
    expect((await a.heartbeat(wire)).status).toEqual([
      { statusCode: 3, statusDetail: 'Internal topics are missing: shop-changelog' },
    ]);
    await kafka.waitForTopic('shop-changelog');
    expect(await json('topics describe shop-changelog')).toMatchObject({
      configs: { 'cleanup.policy': 'compact' },
      partitions: [{}, {}],
    });
    expect((await a.heartbeat(wire)).status).toEqual([]);
    expect(a.partitions).toEqual([0, 1]);
  });

  test('continues on a copy of the broker without a rebalance', async () => {
    const { kafka, wire } = await started();
    const a = member('a');
    const { memberEpoch } = await a.heartbeat(wire);
    const copy = await kafka.fork();
    await copy.waitForGroup('shop');
    expect(await a.heartbeat(await client(copy))).toMatchObject({ errorCode: 0, memberEpoch, activeTasks: null });
    await copy.stop();
  });

  test('appears in `ottla groups` with its tasks and its lag', async () => {
    const { kafka, wire, json, run } = await started();
    await createTopic(wire, 'single');
    await kafka.produce('orders', { partition: 0, value: 'x' }, { partition: 0, value: 'y' });
    const a = new StreamsMember('shop', 'a', topologyOf(['orders', 'single']));
    await a.heartbeat(wire);
    const commit = (committedOffset: number) =>
      wire.request(OffsetCommit, 9, {
        groupId: 'shop',
        memberId: 'a',
        generationIdOrMemberEpoch: a.epoch,
        topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }],
      });
    await commit(1);
    expect(await json('groups')).toEqual([
      {
        group: 'shop',
        type: 'streams',
        state: 'Stable',
        members: 1,
        lag: 1,
        lagAtMost: 1,
        isExact: true,
        verdict: expect.stringMatching(/^(keeping up|behind)$/),
      },
    ]);
    expect(await json('groups describe shop')).toMatchObject({
      assignor: 'sticky',
      members: [{ processId: 'process-a', activeTasks: ['0_0', '0_1'], standbyTasks: [] }],
      partitions: [{ topic: 'orders', lag: 1, member: 'a' }, { topic: 'orders' }, { topic: 'single', partition: 0 }],
    });
    expect((await run('groups describe shop')).out).toMatch(/process-a +0_0 0_1/);
    await expect(kafka.waitForZeroLag('shop', { timeout: 50 })).rejects.toThrow('1 in orders-0');
    await commit(2);
    await kafka.waitForZeroLag('shop');
    expect((await run('groups delete shop')).err).toMatch('NON_EMPTY_GROUP');
    await a.heartbeat(wire, { memberEpoch: -1 });
    await json('groups delete shop');
    expect(await json('groups')).toEqual([]);
  });

  test('appears in the metrics, and the log has the reason of each rebalance', async () => {
    const logger = new RecordingLogger();
    const { kafka, wire } = await started({
      logger,
      config: { ...NO_DELAYS, 'ottla.metrics.listener': '127.0.0.1:0' },
    });
    const a = member('a');
    await a.heartbeat(wire);
    await kafka.produce('orders', { partition: 1, value: 'x' });
    const page = parsePage((await getPage(kafka.metricsPort, '/metrics')).body);
    expect(figure(page, 'ottla_groups{type="streams",state="Stable"}')).toBe(1);
    expect(figure(page, 'ottla_group_state{group="shop",type="streams",state="Stable"}')).toBe(1);
    expect(figure(page, 'ottla_group_uncommitted_records{group="shop",topic="orders",partition="1"}')).toBe(1);
    await deleteTopic(wire, 'orders');
    await a.heartbeat(wire);
    await a.heartbeat(wire, { memberEpoch: -1 });
    expect(logger.lines.filter(({ message }) => message === 'group changed').map(({ fields }) => fields)).toMatchObject(
      [
        { type: 'streams', groupId: 'shop', from: 'Empty', to: 'Stable', reason: expect.stringMatching('a joined') },
        { to: 'NotReady', reason: 'subscribed topics changed' },
        { to: 'Empty', reason: expect.stringMatching('a left') },
      ],
    );
  });

  test('is not a consumer group for kafka-consumer-groups, which cannot move its offsets while it runs', async () => {
    const { kafka, wire } = await started();
    await member('a').heartbeat(wire);
    const run = scriptsFor(kafka);
    expect((await run('consumer-groups --list')).out).toBe('');
    for (const view of ['--offsets', '--members', '--state']) {
      const { out, err } = await run(`consumer-groups --describe --group shop ${view}`);
      expect(out + err).toMatch('GroupIdNotFoundException: Group shop is not a consumer group.');
    }
    const reset = 'consumer-groups --reset-offsets --group shop --topic orders:0 --to-earliest';
    expect((await run(`${reset} --dry-run --export`)).out).toBe('orders,0,0\n\n');
    const { out, err } = await run(`${reset} --execute`);
    expect(out + err).toMatch('UnknownMemberIdException');
  });

  test('divides internal topics that are too much for one request to the controller', async () => {
    const { kafka, wire } = await started();
    // Configs count like partitions, and are quicker. With its two partitions, this topic fills a request.
    const unknown = Array.from({ length: 9_997 }, (_, i) => ({ key: `config-${i}`, value: '' }));
    const stateChangelogTopics = [
      { name: 'large', partitions: 0, replicationFactor: 0, topicConfigs: unknown },
      { name: 'small', partitions: 0, replicationFactor: 0, topicConfigs: [] },
    ];
    const subtopologies = topologyOf(['orders']).subtopologies.map((each) => ({ ...each, stateChangelogTopics }));
    const a = new StreamsMember('shop', 'a', { epoch: 0, subtopologies });
    await a.heartbeat(wire);
    await a.heartbeat(wire);
    await kafka.waitForTopic('small');
    expect((await a.heartbeat(wire)).status?.[0]?.statusDetail).toMatch(/^Internal topics are missing: large(;|$)/);
  });

  test('gets a shortened text if a response cannot hold all topic names', async () => {
    const { wire } = await started();
    const names = Array.from({ length: 140 }, (_, i) => String(i).padEnd(249, 'x'));
    const invalid = new StreamsMember('shop', 'a', topologyOf(names.map((name) => `!${name}`)));
    expect(await invalid.heartbeat(wire)).toMatchObject({
      errorCode: ErrorCode.STREAMS_INVALID_TOPOLOGY,
      errorMessage: expect.stringMatching(/^Topic names !0x.*\.\.\. are not valid topic names\.$/),
    });
    const topics = names.map((name) => ({
      name,
      numPartitions: 1,
      replicationFactor: 1,
      assignments: [],
      configs: [],
    }));
    await wire.request(CreateTopics, 5, { topics, timeoutMs: 30_000, validateOnly: false });
    const sources = [...names, 'orders'];
    const copartitionGroups = [
      { sourceTopics: [...sources.keys()], sourceTopicRegex: [], repartitionSourceTopics: [] },
    ];
    const subtopologies = topologyOf(sources).subtopologies.map((each) => ({ ...each, copartitionGroups }));
    expect((await new StreamsMember('shop', 'a', { epoch: 0, subtopologies }).heartbeat(wire)).status).toEqual([
      { statusCode: 2, statusDetail: expect.stringMatching(/^Following topics do not have the same .*\.\.\.$/) },
    ]);
  });

  test('follows the clock of a test broker, and its history says why it changed', async () => {
    const { kafka, wire } = await started({ config: { 'group.streams.initial.rebalance.delay.ms': '3600000' } });
    const [a, b] = [member('a'), member('b')];
    for (const each of [a, b]) await each.heartbeat(wire);
    await expect(kafka.waitForGroup('shop', { timeout: 50 })).rejects.toThrow(/is Assigning with 2[^]*member b joined/);
    await kafka.clock.advance('1 hour');
    for (const each of [a, b]) await each.heartbeat(wire);
    expect(await kafka.waitForGroup('shop', { members: 2 })).toMatchObject([{ memberId: 'a' }, { memberId: 'b' }]);
    expect([...a.partitions, ...b.partitions].sort()).toEqual([0, 1]);
    await kafka.clock.advance('1 minute', { expire: true });
    expect((await a.heartbeat(wire)).errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  });
});

describe('streams groups are disabled', () => {
  test('at streams.version 0, until the command in the error raises it', async () => {
    const { wire, json } = await started();
    const downgrade = { feature: 'streams.version', maxVersionLevel: 0, upgradeType: 2 };
    await wire.request(UpdateFeatures, 1, { timeoutMs: 1000, featureUpdates: [downgrade] });
    const { errorCode, errorMessage } = await member('a').heartbeat(wire);
    expect(errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
    await json(/`ottla (.+)`/.exec(errorMessage ?? '')?.[1] ?? '');
    expect((await member('a').heartbeat(wire)).errorCode).toBe(ErrorCode.NONE);
  });

  test('by group.coordinator.rebalance.protocols', async () => {
    const { wire } = await started({ config: { 'group.coordinator.rebalance.protocols': 'classic,consumer' } });
    expect((await member('a').heartbeat(wire)).errorMessage).toMatch('protocols does not include streams');
  });
});

test.each([
  ['4.0', [], ErrorCode.UNKNOWN_SERVER_ERROR],
  ['4.1', [], ErrorCode.UNKNOWN_SERVER_ERROR],
  ['4.2', ['88:0', '89:0'], ErrorCode.NONE],
  ['4.3', ['88:0', '89:0'], ErrorCode.NONE],
  ['4.4', ['88:1', '89:1', '93:0'], ErrorCode.NONE],
] as const)('as %s, a broker has the streams APIs of that release', async (release, versions, errorCode) => {
  const { wire } = await started({ as: release });
  const { apiKeys } = await wire.request(ApiVersions, 3, { clientSoftwareName: 'test', clientSoftwareVersion: '1' });
  const listed = apiKeys.filter(({ apiKey }) => [88, 89, 93].includes(apiKey));
  expect(listed.map(({ apiKey, maxVersion }) => `${apiKey}:${maxVersion}`).sort()).toEqual(versions);
  const closed = { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR };
  expect(
    await member('a')
      .heartbeat(wire)
      .catch(() => closed),
  ).toMatchObject({ errorCode });
});

test('a member needs Describe on the topics of its topology, and Create on the internal ones', async () => {
  const { broker: node, port } = await startBrokerIn(
    { clock: systemClock },
    {
      ...NO_DELAYS,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
      'security.inter.broker.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_app="app";',
      'offsets.topic.num.partitions': '1',
    },
  );
  nodes.push(node);
  const grant = (
    resource: AclResource,
    resourceName: string,
    operation: AclOperation,
    permission: keyof typeof AclPermission = 'allow',
  ) => {
    const acl = { resourceType: AclResource[resource], resourceName, operation: AclOperation[operation], host: '*' };
    const creation = { ...acl, resourcePatternType: AclPattern.literal, permissionType: AclPermission[permission] };
    return node.request(CreateAcls, { creations: [{ ...creation, principal: 'User:app' }] });
  };
  const orders = { name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
  await node.request(CreateTopics, { topics: [orders], timeoutMs: 1000 });
  const wire = await client({ port });
  await wire.request(SaslHandshake, 1, { mechanism: 'PLAIN' });
  await wire.request(SaslAuthenticate, 2, { authBytes: Buffer.from('\0app\0app') });
  const a = member('a', 'store');
  expect((await a.heartbeat(wire)).errorCode).toBe(ErrorCode.GROUP_AUTHORIZATION_FAILED);
  await grant('Group', 'shop', 'Read');
  await grant('Topic', 'orders', 'Read');
  await findCoordinator(wire, 'group', 'shop');
  expect((await a.heartbeat(wire)).errorCode).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  await grant('Topic', 'store', 'Describe');
  expect((await a.heartbeat(wire)).status?.[0]?.statusDetail).toBe(
    'Internal topics are missing: store; Unauthorized to CREATE on topics store.',
  );
  await grant('Topic', 'store', 'Create');
  while (a.partitions.length === 0) expect((await a.heartbeat(wire)).errorCode).toBe(ErrorCode.NONE);
  await grant('Topic', 'store', 'Describe', 'deny');
  const { groups } = await wire.request(StreamsGroupDescribe, 1, {
    groupIds: ['shop'],
    includeAuthorizedOperations: false,
  });
  expect(groups).toMatchObject([{ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, topology: null, members: [] }]);
});
