import { describe, expect, test } from '@jest/globals';
import { broker, client, createTopic } from '../../../test/support/broker.ts';
import type { WireClient } from '../../../test/support/wire-client.ts';
import { ZERO_UUID } from '../../base/index.ts';
import { AclOperation, AclPattern, AclPermission, AclResource } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { CreateAcls, DeleteTopics, Metadata } from '../../wire/messages/index.ts';

const byName = (name: string) => ({ name, topicId: ZERO_UUID });

/** Returns the error codes of a DeleteTopics request with a timeout of 0. */
async function deleteAtOnce(wire: WireClient, ...topics: { name: string | null; topicId: string }[]) {
  const { responses } = await wire.request(DeleteTopics, 6, { topics, topicNames: [], timeoutMs: 0 });
  return responses.map(({ errorCode }) => errorCode);
}

describe('DeleteTopics with a timeout of 0', () => {
  test('returns REQUEST_TIMED_OUT for a topic, and INVALID_REQUEST if the request names none', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    const neither = { name: null, topicId: ZERO_UUID };
    expect(await deleteAtOnce(wire, byName('orders'))).toEqual([ErrorCode.REQUEST_TIMED_OUT]);
    expect(await deleteAtOnce(wire, neither)).toEqual([ErrorCode.INVALID_REQUEST]);
  });

  test('returns INVALID_REQUEST if every topic is repeated, otherwise REQUEST_TIMED_OUT for each entry', async () => {
    const wire = await client(await broker());
    await createTopic(wire, 'orders');
    const byId = { name: null, topicId: 'AAAAAAAAAAAAAAAAAAAACQ' };
    const twice = [byName('orders'), byName('orders')];
    expect(await deleteAtOnce(wire, ...twice)).toEqual([ErrorCode.INVALID_REQUEST]);
    expect(await deleteAtOnce(wire, byId, byId)).toEqual([ErrorCode.INVALID_REQUEST]);
    expect(await deleteAtOnce(wire, ...twice, byId)).toEqual(Array(3).fill(ErrorCode.REQUEST_TIMED_OUT));
  });

  test('returns TOPIC_DELETION_DISABLED if delete.topic.enable is false', async () => {
    const wire = await client(await broker({ config: { 'delete.topic.enable': 'false' } }));
    await createTopic(wire, 'orders');
    expect(await deleteAtOnce(wire, byName('orders'))).toEqual([ErrorCode.TOPIC_DELETION_DISABLED]);
  });
});

describe('DeleteTopics with a topic by name and by id', () => {
  /** Creates a topic and requests its deletion. Returns the error codes in ascending order, and whether the topic is left. */
  async function deletion(entries: (topicId: string) => { name: string | null; topicId: string }[]) {
    const wire = await client(await broker());
    const topicId = await createTopic(wire, 'orders');
    const request = { topics: entries(topicId), topicNames: [], timeoutMs: 1_000 };
    const { responses } = await wire.request(DeleteTopics, 6, request);
    const { topics } = await wire.request(Metadata, 12, { topics: null, allowAutoTopicCreation: false });
    return { errors: responses.map(({ errorCode }) => errorCode).sort((a, b) => a - b), isLeft: topics?.length === 1 };
  }

  test('deletes it by id although its name is repeated', async () => {
    const outcome = await deletion((topicId) => [byName('orders'), byName('orders'), { name: null, topicId }]);
    expect(outcome).toEqual({ errors: [ErrorCode.NONE, ErrorCode.INVALID_REQUEST], isLeft: false });
  });

  test('deletes it by name although another entry has both name and id', async () => {
    const outcome = await deletion((topicId) => [{ name: 'orders', topicId }, byName('orders')]);
    expect(outcome).toEqual({ errors: [ErrorCode.NONE, ErrorCode.INVALID_REQUEST], isLeft: false });
  });

  test('returns one INVALID_REQUEST for one entry of each', async () => {
    const outcome = await deletion((topicId) => [byName('orders'), { name: null, topicId }]);
    expect(outcome).toEqual({ errors: [ErrorCode.INVALID_REQUEST], isLeft: true });
  });
});

test('DeleteTopics with delete.topic.enable=false returns INVALID_REQUEST up to v2, which lack TOPIC_DELETION_DISABLED, and no message', async () => {
  const wire = await client(await broker({ config: { 'delete.topic.enable': 'false' } }));
  await createTopic(wire, 'orders');
  const errorOf = async (version: number) =>
    (await wire.request(DeleteTopics, version, { topics: [], topicNames: ['orders'], timeoutMs: 1_000 })).responses[0];
  expect(await errorOf(2)).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST });
  expect(await errorOf(3)).toMatchObject({ errorCode: ErrorCode.TOPIC_DELETION_DISABLED });
  expect(await errorOf(5)).toMatchObject({ errorCode: ErrorCode.TOPIC_DELETION_DISABLED, errorMessage: null });
});

describe('DeleteTopics for a client without the right to delete the topic', () => {
  async function errorsWithoutRight(config: Readonly<Record<string, string>>, ...names: string[]) {
    const authorizer = {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    };
    const wire = await client(await broker({ config: { ...authorizer, ...config } }));
    await createTopic(wire, 'orders');
    const acl = { resourcePatternType: AclPattern.literal, principal: 'User:*', host: '*' };
    const orders = { ...acl, resourceType: AclResource.Topic, resourceName: 'orders' };
    // With an ACL for the cluster, a client without one may no longer delete all topics.
    const cluster = { ...acl, resourceType: AclResource.Cluster, resourceName: 'kafka-cluster' };
    await wire.request(CreateAcls, 3, {
      creations: [
        { ...orders, operation: AclOperation.Delete, permissionType: AclPermission.deny },
        { ...cluster, operation: AclOperation.Describe, permissionType: AclPermission.allow },
      ],
    });
    const request = { topics: names.map(byName), topicNames: [], timeoutMs: 1_000 };
    return (await wire.request(DeleteTopics, 6, request)).responses.map(({ errorCode }) => errorCode);
  }

  test('returns TOPIC_AUTHORIZATION_FAILED', async () => {
    expect(await errorsWithoutRight({}, 'orders')).toEqual([ErrorCode.TOPIC_AUTHORIZATION_FAILED]);
  });

  test('returns one INVALID_REQUEST if the topic is repeated', async () => {
    expect(await errorsWithoutRight({}, 'orders', 'orders')).toEqual([ErrorCode.INVALID_REQUEST]);
  });

  test('returns TOPIC_DELETION_DISABLED if delete.topic.enable is false', async () => {
    const errors = await errorsWithoutRight({ 'delete.topic.enable': 'false' }, 'orders');
    expect(errors).toEqual([ErrorCode.TOPIC_DELETION_DISABLED]);
  });
});
