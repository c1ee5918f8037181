import { afterEach, describe, expect, test } from '@jest/globals';
import { issueCertificate } from '../../src/security/authentication/certificates/index.ts';
import { MemoryFileSystem, systemClock, systemRandom, ZERO_UUID } from '../../src/base/index.ts';
import type { Broker, Controller } from '../../src/broker/index.ts';
import { METADATA_TOPIC, METADATA_TOPIC_ID } from '../../src/metadata/index.ts';
import { ConnectionContext } from '../../src/server/index.ts';
import {
  encodeMessage,
  encodeRequestFrame,
  ErrorCode,
  isInMemory,
  type Chunk,
  type Input,
} from '../../src/wire/index.ts';
import {
  BrokerRegistration,
  CreateDelegationToken,
  CreateTopics,
  DefaultPrincipalData,
  DescribeCluster,
  DescribeConfigs,
  DescribeQuorum,
  Envelope,
  Fetch,
  FetchRequest,
  FetchSnapshot,
  IncrementalAlterConfigs,
  Metadata,
} from '../../src/wire/messages/index.ts';
import { batchesOf } from '../../src/wire/records/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { controller, member } from '../support/quorum.ts';
import { createTopic } from '../support/requests.ts';
import { until } from '../support/until.ts';
import { WireClient } from '../support/wire-client.ts';

const BROKER = 4;

const opened: { close(): Promise<void> | void }[] = [];
afterEach(async () => {
  for (const each of opened.splice(0).reverse()) await each.close();
});

const controllerWith = (configs: Readonly<Record<string, string>> = {}, fs = new MemoryFileSystem()) =>
  controller({ 'node.id': '3000', ...configs }, { fs });

const brokerOf = async (
  { port }: Pick<Controller, 'port'>,
  id: number,
  configs: Readonly<Record<string, string>> = {},
): Promise<Broker> => (await member(id, { port }, { configs })).broker;

async function connect(port: number): Promise<WireClient> {
  const wire = await WireClient.connect(port);
  opened.push({ close: () => wire.close() });
  return wire;
}

/** Fetches from the metadata log as a broker does. */
function fetchMetadata(
  wire: WireClient,
  partition: Partial<Input<typeof FetchRequest>['topics'][number]['partitions'][number]>,
  request: Partial<Input<typeof FetchRequest>> = {},
) {
  const wanted = { partition: 0, currentLeaderEpoch: 1, fetchOffset: 0, lastFetchedEpoch: 0, partitionMaxBytes: 0 };
  return wire.request(Fetch, 18, {
    replicaState: { replicaId: 7, replicaEpoch: -1 },
    maxWaitMs: 0,
    minBytes: 0,
    topics: [{ topicId: METADATA_TOPIC_ID, partitions: [{ ...wanted, ...partition }] }],
    forgottenTopicsData: [],
    ...request,
  });
}

test('brokers in other processes get their metadata from one controller, and forward requests to it', async () => {
  const controller = await controllerWith();
  const [first, second] = await Promise.all([brokerOf(controller, 1), brokerOf(controller, 2)]);
  const wire = await connect(first.addresses[0]?.port ?? 0);
  await createTopic(wire, 'orders', 4);
  const { partitions = [] } = controller.image().topics.byName('orders') ?? {};
  expect(new Set(partitions.map(({ leader }) => leader))).toEqual(new Set([1, 2]));
  await second.close();
  expect(controller.image().brokers.get(2)?.fenced).toBe(true);
  const { brokers } = await wire.request(Metadata, 12, { topics: null });
  expect(brokers.map(({ nodeId }) => nodeId)).toEqual([1]);
});

describe('the metadata log', () => {
  test('is returned from the requested offset on, with the address of the leader', async () => {
    const { port } = await controllerWith();
    const answer = await fetchMetadata(await connect(port), { highWatermark: -1 });
    expect(answer.nodeEndpoints).toMatchObject([{ nodeId: 3000, host: '127.0.0.1', port }]);
    const [partition] = answer.responses[0]?.partitions ?? [];
    expect(partition).toMatchObject({ errorCode: 0, currentLeader: { leaderId: 3000, leaderEpoch: 1 } });
    const batches = [...batchesOf(partition?.records ?? Buffer.alloc(0))];
    expect(batches[0]?.baseOffset).toBe(0);
    expect(batches.at(-1)?.nextOffset).toBe(partition?.highWatermark);
  });

  test('is refused to other clusters, and to requests with another leader epoch', async () => {
    const wire = await connect((await controllerWith()).port);
    const code = async (...request: [Parameters<typeof fetchMetadata>[1], Parameters<typeof fetchMetadata>[2]?]) => {
      const { errorCode, responses } = await fetchMetadata(wire, ...request);
      return [errorCode, responses[0]?.partitions[0]?.errorCode];
    };
    expect(await code({}, { clusterId: 'EQwzzqGbRfymgv3BSpszpw' })).toEqual([
      ErrorCode.INCONSISTENT_CLUSTER_ID,
      undefined,
    ]);
    expect(await code({ partition: 1 })).toEqual([ErrorCode.INVALID_REQUEST, undefined]);
    expect(await code({ currentLeaderEpoch: 0 })).toEqual([0, ErrorCode.FENCED_LEADER_EPOCH]);
    expect(await code({ currentLeaderEpoch: 2 })).toEqual([0, ErrorCode.UNKNOWN_LEADER_EPOCH]);
    expect(await code({ lastFetchedEpoch: 2 })).toEqual([0, ErrorCode.INVALID_REQUEST]);
  });

  test('returns the diverging epoch to a broker with other records', async () => {
    const controller = await controllerWith();
    const answer = await fetchMetadata(await connect(controller.port), { fetchOffset: 1000, lastFetchedEpoch: 1 });
    const [partition] = answer.responses[0]?.partitions ?? [];
    expect(partition?.divergingEpoch).toEqual({ epoch: 1, endOffset: partition?.highWatermark });
  });

  test('is continued from a snapshot if older records are deleted', async () => {
    const controller = await controllerWith({
      'metadata.log.max.record.bytes.between.snapshots': '1000',
      'metadata.max.idle.interval.ms': '0',
    });
    const broker = await brokerOf(controller, 1);
    const client = await connect(broker.addresses[0]?.port ?? 0);
    for (let i = 0; i < 10; i++) await createTopic(client, `topic-${i}`, 3);
    const wire = await connect(controller.port);
    const answer = await fetchMetadata(wire, {});
    const snapshotId = answer.responses[0]?.partitions[0]?.snapshotId ?? { endOffset: -1, epoch: -1 };
    expect(snapshotId.endOffset).toBeGreaterThan(0);
    const piece = async (position: number, id = snapshotId) => {
      const partition = {
        partition: 0,
        currentLeaderEpoch: 1,
        snapshotId: id,
        position,
        replicaDirectoryId: ZERO_UUID,
      };
      const topics = [{ name: METADATA_TOPIC, partitions: [partition] }];
      return (await wire.request(FetchSnapshot, 1, { replicaId: 7, maxBytes: 100, topics })).topics[0]?.partitions[0];
    };
    expect(await piece(0)).toMatchObject({ errorCode: 0, position: 0, unalignedRecords: expect.any(Buffer) });
    expect((await piece(0))?.unalignedRecords).toHaveLength(100);
    expect(await piece(1_000_000)).toMatchObject({ errorCode: ErrorCode.POSITION_OUT_OF_RANGE });
    expect(await piece(0, { endOffset: 1, epoch: 1 })).toMatchObject({ errorCode: ErrorCode.SNAPSHOT_NOT_FOUND });
    const late = await brokerOf(controller, 2);
    expect(late.image().topics.size).toBe(10);
  });
});

describe('the controller', () => {
  test('responds to forwarded requests as to those of the client, and rejects requests that brokers do not forward', async () => {
    const controller = await controllerWith();
    await brokerOf(controller, 1);
    const wire = await connect(controller.port);
    const alice = (tokenAuthenticated: boolean) => {
      const data = encodeMessage(DefaultPrincipalData, 0, { type: 'User', name: 'alice', tokenAuthenticated });
      return Buffer.concat([Buffer.alloc(2), data]);
    };
    const enveloped = (frame: readonly Chunk[], requestPrincipal = alice(false)) =>
      wire.request(Envelope, 0, {
        requestData: Buffer.concat(frame.filter(isInMemory)).subarray(4),
        requestPrincipal,
        clientHostAddress: Buffer.from([127, 0, 0, 1]),
      });
    const header = { correlationId: 77, clientId: 'alice' };
    const topic = { name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const creation = encodeRequestFrame(CreateTopics.request, 7, header, {
      topics: [topic],
      timeoutMs: 1000,
    });
    const answer = await enveloped(creation);
    expect([answer.errorCode, answer.responseData?.readInt32BE(0)]).toEqual([0, 77]);
    expect(controller.image().topics.byName('orders')).toBeDefined();
    expect((await enveloped(creation, Buffer.alloc(1))).errorCode).toBe(ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE);
    const fetch = encodeRequestFrame(FetchSnapshot.request, 1, header, { topics: [] });
    expect((await enveloped(fetch)).errorCode).toBe(ErrorCode.INVALID_REQUEST);
    const token = encodeRequestFrame(CreateDelegationToken.request, 3, header, { renewers: [], maxLifetimeMs: -1 });
    expect((await enveloped(token, alice(true))).responseData?.readInt16BE(5)).toBe(
      ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
    );
  });

  test('lets only a broker cordon its directories, and any client uncordon them', async () => {
    const node = await controllerWith();
    const broker = await brokerOf(node, 1, { 'log.dirs': '/a,/b,/c' });
    const cordon = async (wire: WireClient, value: string): Promise<number | undefined> => {
      const configs = [{ name: 'cordoned.log.dirs', configOperation: 0, value }];
      const resources = [{ resourceType: BROKER, resourceName: '1', configs }];
      return (await wire.request(IncrementalAlterConfigs, 1, { resources, validateOnly: false })).responses[0]
        ?.errorCode;
    };
    const [direct, ofBroker] = [await connect(node.port), await connect(broker.addresses[0]?.port ?? 0)];
    expect(await cordon(direct, '/a')).toBe(ErrorCode.INVALID_CONFIG);
    expect(await cordon(ofBroker, '/a,/b')).toBe(ErrorCode.NONE);
    expect(await cordon(direct, '/b')).toBe(ErrorCode.NONE);
    expect(await cordon(direct, '/b,/c')).toBe(ErrorCode.INVALID_CONFIG);
  });

  test('removes expired delegation tokens', async () => {
    const controller = await controllerWith({
      'delegation.token.secret.key': 'made up',
      'delegation.token.expiry.check.interval.ms': '20',
    });
    const client = new ConnectionContext({
      id: 1,
      listener: 'CONTROLLER',
      clientAddress: '127.0.0.1',
      principal: { type: 'User', name: 'alice' },
    });
    const body = { ownerPrincipalType: null, ownerPrincipalName: null, renewers: [], maxLifetimeMs: 500 };
    const header = { correlationId: 0, clientId: 'test' };
    const frame = Buffer.concat(encodeRequestFrame(CreateDelegationToken.request, 3, header, body)).subarray(4);
    await controller.answerFrame(frame, client);
    expect(controller.image().delegationTokens.size).toBe(1);
    await until(() => controller.image().delegationTokens.size === 0);
  });

  test('describes itself and the brokers that read its log', async () => {
    const controller = await controllerWith();
    await brokerOf(controller, 1);
    const wire = await connect(controller.port);
    const ofType = (endpointType: number) =>
      wire.request(DescribeCluster, 2, { includeClusterAuthorizedOperations: false, endpointType });
    expect(await ofType(2)).toMatchObject({
      errorCode: 0,
      controllerId: 3000,
      brokers: [{ brokerId: 3000, host: '127.0.0.1', port: controller.port }],
    });
    expect((await ofType(1)).errorCode).toBe(ErrorCode.MISMATCHED_ENDPOINT_TYPE);
    const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }];
    const [partition] = (await wire.request(DescribeQuorum, 2, { topics })).topics[0]?.partitions ?? [];
    expect(partition).toMatchObject({
      leaderId: 3000,
      currentVoters: [{ replicaId: 3000 }],
      observers: [{ replicaId: 1 }],
    });
  });

  test('describes its configs, including dynamic ones of the cluster', async () => {
    const wire = await connect((await controllerWith()).port);
    const change = { name: 'log.retention.ms', configOperation: 0, value: '60000' };
    const defaults = { resourceType: BROKER, resourceName: '', configs: [change] };
    await wire.request(IncrementalAlterConfigs, 1, { resources: [defaults], validateOnly: false });
    const configurationKeys = ['log.retention.ms', 'node.id'];
    const resources = [{ resourceType: BROKER, resourceName: '3000', configurationKeys }];
    const [result] = (await wire.request(DescribeConfigs, 4, { resources })).results;
    expect(result?.configs.map(({ name, value }) => [name, value]).sort()).toEqual([
      ['log.retention.ms', '60000'],
      ['node.id', '3000'],
    ]);
  });

  test('keeps the metadata after a restart', async () => {
    const fs = new MemoryFileSystem();
    const first = await controllerWith({}, fs);
    const broker = await brokerOf(first, 1);
    const wire = await connect(broker.addresses[0]?.port ?? 0);
    await createTopic(wire, 'orders');
    const { clusterId } = first;
    await broker.close();
    await first.close();
    const second = await controllerWith({}, fs);
    expect([second.clusterId, second.image().topics.byName('orders')?.name]).toEqual([clusterId, 'orders']);
  });

  test('can run in the process of a broker, which other brokers join', async () => {
    const listeners = 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0';
    const { broker } = await startBrokerIn({ clock: systemClock }, { listeners });
    opened.push(broker);
    const port = broker.openPorts.get('CONTROLLER') ?? 0;
    const wire = await connect(port);
    const { errorCode } = await wire.request(BrokerRegistration, 4, {
      brokerId: 2,
      clusterId: 'EQwzzqGbRfymgv3BSpszpw',
      incarnationId: ZERO_UUID,
      listeners: [],
      features: [],
      rack: null,
      logDirs: [],
    });
    expect(errorCode).toBe(ErrorCode.INCONSISTENT_CLUSTER_ID);
    await brokerOf({ port }, 2);
    expect([...broker.image().brokers.keys()]).toEqual([1, 2]);
  });
});

test('a listener with TLS and SASL accepts brokers that authenticate', async () => {
  const environment = { clock: systemClock, random: systemRandom };
  const authority = issueCertificate({ commonName: 'Test CA', days: 1 }, undefined, environment);
  const names = { commonName: 'localhost', hosts: ['localhost', '127.0.0.1'], days: 1 };
  const server = issueCertificate(names, authority, environment);
  const common = {
    'controller.listener.names': 'CONTROLLER',
    'listener.security.protocol.map': 'CONTROLLER:SASL_SSL,PLAINTEXT:PLAINTEXT',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': authority.certificatePem,
  };
  const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
  const controller = await controllerWith({
    ...common,
    'sasl.enabled.mechanisms': 'PLAIN',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': server.keyPem,
    'ssl.keystore.certificate.chain': server.certificatePem,
    'listener.name.controller.plain.sasl.jaas.config': `${jaas} user_broker="secret";`,
  });
  await brokerOf(controller, 1, {
    ...common,
    'listener.name.controller.plain.sasl.jaas.config': `${jaas} username="broker" password="secret";`,
  });
  expect(controller.image().brokers.get(1)?.fenced).toBe(false);
  const plain = await connect(controller.port);
  await expect(fetchMetadata(plain, {})).rejects.toThrow('closed the connection');
});
