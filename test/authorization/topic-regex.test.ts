import { expect, test } from '@jest/globals';
import { randomUuid, systemClock, systemRandom } from '../../src/base/index.ts';
import { AclOperation, AclPattern, AclPermission, AclResource } from '../../src/metadata/index.ts';
import {
  ConsumerGroupHeartbeat,
  CreateAcls,
  CreateTopics,
  SaslAuthenticate,
  SaslHandshake,
} from '../../src/wire/messages/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { findCoordinator } from '../support/requests.ts';
import { WireClient } from '../support/wire-client.ts';

test('a consumer that subscribes by regular expression gets only topics that it may describe', async () => {
  const { broker, port } = await startBrokerIn(
    { clock: systemClock },
    {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
      'security.inter.broker.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_eve="eve";',
      'offsets.topic.num.partitions': '1',
    },
  );
  const topic = (name: string) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] });
  const created = await broker.request(CreateTopics, {
    topics: [topic('orders-eu'), topic('orders-us')],
    timeoutMs: 1000,
  });
  const allowed = [
    [AclResource.Group, '*', AclOperation.Read],
    [AclResource.Topic, 'orders-eu', AclOperation.Read],
  ] as const;
  await broker.request(CreateAcls, {
    creations: allowed.map(([resourceType, resourceName, operation]) => ({
      ...{ resourceType, resourceName, operation },
      resourcePatternType: AclPattern.literal,
      principal: 'User:eve',
      host: '*',
      permissionType: AclPermission.allow,
    })),
  });
  const wire = await WireClient.connect(port);
  await wire.request(SaslHandshake, 1, { mechanism: 'PLAIN' });
  await wire.request(SaslAuthenticate, 2, { authBytes: Buffer.from('\0eve\0eve') });
  await findCoordinator(wire, 'group', 'readers');

  const memberId = randomUuid(systemRandom);
  const beat = (memberEpoch: number) =>
    wire.request(ConsumerGroupHeartbeat, 1, {
      ...{ groupId: 'readers', memberId, memberEpoch },
      ...(memberEpoch === 0 && { rebalanceTimeoutMs: 60_000, subscribedTopicRegex: 'orders-.*', topicPartitions: [] }),
    });
  let answer = await beat(0);
  while (answer.errorCode === 0 && (answer.assignment?.topicPartitions ?? []).length === 0)
    answer = await beat(answer.memberEpoch);
  const [own] = created.topics;
  expect(answer).toMatchObject({
    errorCode: 0,
    assignment: { topicPartitions: [{ topicId: own?.topicId, partitions: [0] }] },
  });
  expect(answer.assignment?.topicPartitions).toHaveLength(1);
  wire.close();
  await broker.close();
});
