/**
 * Exports of managed services. None of them was run: each double has the facts of the sources that its comment names. Where these are
 * silent, it answers as the named release of Apache Kafka.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { Kafka, logLevel, type KafkaConfig } from 'kafkajs';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { systemClock } from '../../src/base/index.ts';
import { Client } from '../../src/client/index.ts';
import { networkTransport } from '../../src/client/transport.ts';
import { aclsOf } from '../../src/operations/contents/files/acls.ts';
import { driftOf, exportCluster, readEarlierFile } from '../../src/operations/contents/index.ts';
import type { Contents } from '../../src/contents-format/index.ts';
import { RegistryClient } from '../../src/schemas/serde/index.ts';
import { signUrl } from '../../src/security/authentication/sasl/aws-signature.ts';
import { startBroker, type TestBroker } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { serviceDouble, type Service } from '../support/service-double.ts';

interface Case extends Service {
  /** Of the client that exports. */
  readonly properties: Readonly<Record<string, string>>;
  /** A part of the property `cluster`. */
  readonly cluster: Record<string, unknown>;
  /** The beginning and a later part of each note that must be there. */
  readonly notes: readonly (readonly ['Unknown' | 'Not copied', string])[];
}

const NO_LIMIT = '9223372036854775807';
const OWN_RIGHTS = ['Unknown', 'roles and IAM policies'] as const;
const sasl = (mechanism: string): Case['properties'] => ({
  'security.protocol': 'SASL_SSL',
  'sasl.mechanism': mechanism,
});

// The Amazon MSK Developer Guide: "The default Amazon MSK configuration", "Apache Kafka ACLs" and "IAM access control".
const MSK = {
  release: '3.6',
  replicas: 3,
  showsDefaults: true,
  broker: {
    'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer',
    'allow.everyone.if.no.acl.found': null,
    'auto.create.topics.enable': 'false',
    'default.replication.factor': '3',
    'min.insync.replicas': '2',
    'num.network.threads': '5',
    'unclean.leader.election.enable': 'true',
  },
  topic: { 'retention.ms': '3600000' },
} as const;

// ApiVersions in Azure/azure-event-hubs-for-kafka#209 and oliveigah/klife#13; partitions without replicas in tchiotludo/akhq#1364; the
// error for a broker's configs in ReactiveAdminClient.java of kafbat/kafka-ui. No source shows the configs of a topic.
const EVENT_HUBS = {
  release: '2.8',
  highest: { Produce: 7, Fetch: 6, Metadata: 5, DescribeConfigs: 2 },
  lacks: ['AddPartitionsToTxn', 'DescribeAcls', 'IncrementalAlterConfigs', 'DescribeClientQuotas', 'DescribeCluster'],
  replicas: 0,
  broker: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  topic: {},
  properties: sasl('PLAIN'),
  cluster: { as: '2.8', signIn: 'plain' },
  notes: [
    ['Unknown', 'auto.create.topics.enable'],
    ['Unknown', 'message.max.bytes'],
    ['Unknown', 'the configs of orders'],
    ['Unknown', 'the replicas of orders'],
    ['Unknown', 'the ACLs'],
    ['Unknown', 'the quotas'],
    ['Not copied', 'AddPartitionsToTxn'],
  ],
} as const;

// redpanda-data/redpanda, src/v/kafka/server/handlers: config_response_utils.cc has the configs, and prints no limit in bytes as an unsigned
// -1; describe_acls.cc answers also without authorization. ApiVersions in platformatic/kafka#51.
const REDPANDA = {
  release: '2.8',
  highest: { Produce: 7, Fetch: 11, ListOffsets: 4, Metadata: 7 },
  lacks: ['DescribeCluster'],
  replicas: 3,
  broker: {
    listeners: 'plain://0.0.0.0:9092',
    'advertised.listeners': 'plain://redpanda:9092',
    'log.segment.bytes': '134217728',
    'log.retention.bytes': '18446744073709551615',
    'log.retention.ms': '604800000',
    'num.partitions': '1',
    'default.replication.factor': '3',
    'log.dirs': '/var/lib/redpanda/data',
    'auto.create.topics.enable': 'false',
  },
  inherited: { 'max.message.bytes': '1048576', 'message.timestamp.after.max.ms': '3600000', 'write.caching': 'false' },
  topic: { 'cleanup.policy': 'compact', 'redpanda.remote.write': 'true' },
  cluster: {
    brokers: 3,
    config: {
      'auto.create.topics.enable': false,
      'message.max.bytes': 1_048_576,
      'log.message.timestamp.after.max.ms': 3_600_000,
    },
  },
  notes: [['Unknown', 'transaction.max.timeout.ms'], OWN_RIGHTS],
} as const;

const CASES: Readonly<Record<string, Case>> = {
  'Amazon MSK without a sign-in': {
    ...MSK,
    properties: {},
    cluster: { as: '3.6', config: { 'auto.create.topics.enable': false, 'allow.everyone.if.no.acl.found': true } },
    notes: [],
  },
  'Amazon MSK with IAM': {
    ...MSK,
    properties: sasl('AWS_MSK_IAM'),
    cluster: { as: '3.6', brokers: 3, signIn: 'aws-msk-iam' },
    notes: [OWN_RIGHTS],
  },
  // The guide's "Configuration for serverless clusters"; ApiVersions in tchiotludo/akhq#1113; the error for a broker's configs in
  // ReactiveAdminClient.java of kafbat/kafka-ui. It has only IAM, so the double offers no ACLs.
  'MSK Serverless': {
    release: '2.8',
    lacks: ['DeleteRecords', 'DescribeLogDirs', 'DescribeAcls'],
    replicas: 3,
    broker: ErrorCode.INVALID_REQUEST,
    inherited: {
      'cleanup.policy': 'delete',
      'max.message.bytes': '1048588',
      'message.timestamp.difference.max.ms': NO_LIMIT,
      'retention.bytes': '268435456000',
      'retention.ms': '86400000',
    },
    topic: { 'message.timestamp.type': 'LogAppendTime' },
    properties: sasl('AWS_MSK_IAM'),
    cluster: { as: '2.8', signIn: 'aws-msk-iam', config: { 'log.retention.ms': 86_400_000 } },
    notes: [
      ['Unknown', 'auto.create.topics.enable'],
      ['Unknown', 'the ACLs'],
      ['Not copied', 'DeleteRecords'],
    ],
  },
  // A broker's configs and the names of a topic's in confluentinc/terraform-provider-confluent (testdata/kafka_config,
  // resource_kafka_topic.go); the values in a published output of kafka-topics.sh; "Use ACLs with RBAC on Confluent Cloud".
  'Confluent Cloud': {
    release: '4.0',
    replicas: 3,
    broker: {
      'auto.create.topics.enable': 'false',
      'num.partitions': '6',
      'ssl.cipher.suites': 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256',
    },
    inherited: {
      'min.insync.replicas': '2',
      'segment.bytes': '104857600',
      'max.message.bytes': '2097164',
      'message.format.version': '3.0-IV1',
      'message.timestamp.after.max.ms': NO_LIMIT,
      'message.timestamp.difference.max.ms': NO_LIMIT,
    },
    topic: { 'confluent.topic.type': 'standard', 'retention.ms': '3600000' },
    acls: aclsOf({ principal: 'billing', operations: ['Write'], topic: 'orders' }),
    properties: sasl('PLAIN'),
    cluster: {
      signIn: 'plain',
      acls: true,
      config: { 'num.partitions': 6, 'message.max.bytes': 2_097_164, 'log.message.timestamp.after.max.ms': NO_LIMIT },
    },
    notes: [['Unknown', 'transaction.max.timeout.ms'], OWN_RIGHTS],
  },
  'Redpanda without a sign-in': { ...REDPANDA, properties: {} },
  'Redpanda with SCRAM': {
    ...REDPANDA,
    acls: aclsOf({ principal: 'billing', operations: ['All'], topic: '*' }),
    properties: sasl('SCRAM-SHA-256'),
    notes: [...REDPANDA.notes, ['Unknown', 'other SASL mechanisms']],
  },
  // Aiven-Open/auth-for-apache-kafka: AivenAclAuthorizerV2.java leaves out hidden ACLs, or all if their listing is off.
  Aiven: {
    release: '3.9',
    replicas: 2,
    showsDefaults: true,
    broker: {
      'authorizer.class.name': 'io.aiven.kafka.auth.AivenAclAuthorizerV2',
      'principal.builder.class': 'io.aiven.kafka.auth.AivenKafkaPrincipalBuilderV2',
    },
    topic: { 'min.insync.replicas': '2' },
    properties: { 'security.protocol': 'SSL', 'ssl.keystore.location': 'client.keystore.p12' },
    cluster: { as: '3.9', brokers: 2, signIn: 'mtls' },
    notes: [OWN_RIGHTS, ['Not copied', 'principal.builder.class']],
  },
  'Azure Event Hubs': EVENT_HUBS,
  // Azure/azure-event-hubs-for-kafka#61.
  'Azure Event Hubs without DescribeConfigs': { ...EVENT_HUBS, lacks: [...EVENT_HUBS.lacks, 'DescribeConfigs'] },
};

const folder = mkdtempSync(join(tmpdir(), 'ottla-services-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** @param path of an earlier file */
async function exported(service: Case, path?: string): Promise<{ text: string; notes: string[]; drift: unknown[] }> {
  await using double = await serviceDouble(service);
  const client = new Client({
    transport: networkTransport([{ host: '127.0.0.1', port: double.port }], connectTcp, 'client'),
    clock: systemClock,
  });
  const notes: string[] = [];
  const source = {
    client,
    properties: new Map(Object.entries(service.properties)),
    registry: async () => new RegistryClient(async () => new Response('[]')),
    isRegistryNamed: false,
    note: (text: string) => void notes.push(text),
  };
  const earlier = path === undefined ? undefined : await readEarlierFile(path);
  try {
    const { text } = await exportCluster(source, { isJson: true, hasCluster: true, earlier });
    return { text, notes, drift: (await driftOf(source, [JSON.parse(text) as Contents])).drift };
  } finally {
    client.close();
  }
}

function settingsFor({ security }: TestBroker): Partial<KafkaConfig> {
  if (security?.signIn !== 'aws-msk-iam') return security?.kafkajs ?? {};
  // The token that Amazon's library gives to kafkajs.
  const oauthBearerProvider = async (): Promise<{ value: string }> => {
    const host = 'kafka.us-east-1.amazonaws.com';
    const keys = { accessKeyId: security.username, secret: security.password, sessionToken: undefined };
    const query = new URLSearchParams(await signUrl(host, 'us-east-1', keys, Date.now()));
    return { value: Buffer.from(`https://${host}/?${query.toString()}`).toString('base64url') };
  };
  return { ssl: { ca: security.ca }, sasl: { mechanism: 'oauthbearer', oauthBearerProvider } };
}

test.each(Object.entries(CASES))(
  'the export of %s names what is hidden, and its start serves a service',
  async (_, service) => {
    const { text, notes, drift } = await exported(service);
    const { cluster } = JSON.parse(text) as Contents;
    expect(cluster).toMatchObject(service.cluster);
    expect(drift).toEqual([]);
    for (const [beginning, part] of service.notes)
      expect(notes.join('\n')).toMatch(new RegExp(`^${beginning}.*${part}`, 'm'));
    expect(notes.join('\n')).not.toContain('a start would refuse');

    const file = join(folder, 'ottla.json');
    writeFileSync(file, text);
    await using broker = await startBroker({ files: [file], cluster: cluster?.signIn ? { user: 'billing' } : {} });
    const kafka = new Kafka({ brokers: [...broker.addresses], logLevel: logLevel.NOTHING, ...settingsFor(broker) });
    const producer = kafka.producer();
    await producer.connect();
    await producer
      .send({ topic: 'orders', messages: [{ key: 'a', value: 'tea' }] })
      .finally(() => producer.disconnect());
    expect(await broker.records('orders')).toHaveLength(1);
  },
);

test.each(['MSK Serverless', 'Confluent Cloud'])(
  'a new export of %s keeps the rules of the file that the service hides, and replaces those that it shows',
  async (name) => {
    const file = join(folder, 'earlier.json');
    const config = { 'transaction.max.timeout.ms': 60_000, 'message.max.bytes': 5_000 };
    writeFileSync(file, JSON.stringify({ cluster: { config } }));
    const { cluster } = JSON.parse((await exported(CASES[name] as Case, file)).text) as Contents;
    expect(cluster?.config?.['transaction.max.timeout.ms']).toBe(60_000);
    expect(cluster?.config?.['message.max.bytes']).not.toBe(5_000);
  },
);
