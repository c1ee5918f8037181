/** Writes data to a released cluster of `--brokers 3`, and reads it again from the current one. */
import assert from 'node:assert/strict';
import { until } from '../../support/until.ts';
import kafkajs, { type Admin, type Kafka } from 'kafkajs';

const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } = kafkajs;

const CONFIGS = [
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users=User:ANONYMOUS',
  'offsets.topic.num.partitions=3',
  'transaction.state.log.num.partitions=3',
  'log.retention.ms=-1',
];
export const START = [
  ...['start', '--brokers', '3', '--host', '127.0.0.1', '--port', '0', '--schema-registry-port', '0', '--no-metrics'],
  ...CONFIGS.flatMap((config) => ['--config', config]),
];
export const READY = /3 brokers on (\S+), data.*The schema registry is on (\S+)\n/s;

const PARTITIONS = [0, 1, 2];
const LAST = 'last';
const avro = (name: string, ...fields: object[]): string => JSON.stringify({ type: 'record', name, fields });
const STREET = { name: 'street', type: 'string' };
const SCHEMAS: readonly (readonly [subject: string, body: object])[] = [
  ['address', { schema: avro('Address', STREET) }],
  ['address', { schema: avro('Address', STREET, { name: 'floor', type: 'int', default: 0 }) }],
  [
    'orders-value',
    {
      schema: avro('Order', { name: 'to', type: 'Address' }),
      references: [{ name: 'Address', subject: 'address', version: 1 }],
    },
  ],
  ['json', { schemaType: 'JSON', schema: '{"type":"object","properties":{"größe":{"type":"number"}}}' }],
  ['proto', { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message Payment { int64 cents = 1; }' }],
  ['gone', { schema: '"string"' }],
];

export interface Clients {
  readonly kafka: Kafka;
  readonly registry: (method: string, path: string, body?: object) => Promise<unknown>;
}

/** @param ready the match of READY */
export function clientsOf([, addresses = '', url = '']: readonly string[]): Clients {
  const retry = { initialRetryTime: 50, maxRetryTime: 500, retries: 100 };
  return {
    kafka: new kafkajs.Kafka({ brokers: addresses.split(','), logLevel: kafkajs.logLevel.NOTHING, retry }),
    async registry(method, path, body) {
      const headers = { 'content-type': 'application/json' };
      const response = await fetch(url + path, { method, headers, ...(body && { body: JSON.stringify(body) }) });
      const answer: unknown = await response.json();
      assert.ok(response.ok, `${method} ${path}: ${JSON.stringify(answer)}`);
      return answer;
    },
  };
}

/** Writes replicated records in transactions, offsets, ACLs, and schemas of all types. */
export async function write({ kafka, registry }: Clients): Promise<void> {
  const admin = kafka.admin();
  await admin.createTopics({ waitForLeaders: false, topics: [{ topic: 'orders', numPartitions: PARTITIONS.length }] });
  const entry = { resourceType: AclResourceTypes.TOPIC, host: '*', operation: AclOperationTypes.READ };
  await admin.createAcls({
    acl: [
      {
        ...entry,
        resourceName: 'orders',
        resourcePatternType: ResourcePatternTypes.LITERAL,
        principal: 'User:alice',
        permissionType: AclPermissionTypes.ALLOW,
      },
      {
        ...entry,
        resourceName: 'ord',
        resourcePatternType: ResourcePatternTypes.PREFIXED,
        principal: 'User:bob',
        permissionType: AclPermissionTypes.DENY,
      },
    ],
  });
  const producer = kafka.producer({ transactionalId: 'shop' });
  await producer.connect();
  for (const value of ['first', 'aborted', LAST]) {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages: PARTITIONS.map((partition) => ({ partition, value })) });
    await (value === 'aborted' ? transaction.abort() : transaction.commit());
  }
  await admin.setOffsets({ groupId: 'kitchen', topic: 'orders', partitions: [{ partition: 1, offset: '2' }] });
  for (const [subject, body] of SCHEMAS) await registry('POST', `/subjects/${subject}/versions`, body);
  await registry('DELETE', '/subjects/gone');
  await registry('PUT', '/config/address', { compatibility: 'FULL' });
  await Promise.all([admin.disconnect(), producer.disconnect()]);
}

/** Reads all of it as plain values, when all replicas are in sync. */
export async function read({ kafka, registry }: Clients): Promise<Record<string, unknown>> {
  const admin = kafka.admin();
  await admin.connect();
  await until(() => isInSync(admin).catch(() => false));
  const { resources } = await admin.describeAcls({
    resourceType: AclResourceTypes.ANY,
    resourcePatternType: ResourcePatternTypes.ANY,
    operation: AclOperationTypes.ANY,
    permissionType: AclPermissionTypes.ANY,
  });
  const contents: Record<string, unknown> = {
    clusterId: (await admin.describeCluster()).clusterId,
    acls: resources.sort((a, b) => a.resourceName.localeCompare(b.resourceName)),
    records: await committedRecords(kafka),
    offsets: await admin.fetchOffsets({ groupId: 'kitchen' }),
  };
  for (const path of ['/schemas', '/subjects?deleted=true', '/config/address'])
    contents[path] = await registry('GET', path);
  await admin.disconnect();
  return contents;
}

async function isInSync(admin: Admin): Promise<boolean> {
  const { topics } = await admin.fetchTopicMetadata();
  return topics.every(({ partitions }) => partitions.every(({ isr, replicas }) => isr.length === replicas.length));
}

async function committedRecords(kafka: Kafka): Promise<string[]> {
  const consumer = kafka.consumer({ groupId: 'readers', maxWaitTimeInMs: 50 });
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  const found: string[] = [];
  await consumer.run({
    autoCommit: false,
    eachMessage: async ({ partition, message }) =>
      void found.push(`${partition} ${message.offset} ${String(message.value)}`),
  });
  await until(() => found.filter((line) => line.endsWith(LAST)).length >= PARTITIONS.length);
  await consumer.disconnect();
  return found.sort();
}
