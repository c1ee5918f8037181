import { behaviour, expectError } from '../behaviour.ts';

export const errorBehaviours = [
  behaviour('creating a topic that exists: TOPIC_ALREADY_EXISTS', ['createTopic'], async (client, stage) => {
    const topic = await stage.topic();
    await expectError(36, client.createTopic({ topic, partitions: 1 }), stage);
  }),
  behaviour(
    'creating a topic with an invalid name: INVALID_TOPIC_EXCEPTION',
    ['createTopic'],
    async (client, stage) => {
      await expectError(17, client.createTopic({ topic: `${stage.name('bad')} name!`, partitions: 1 }), stage);
    },
  ),
  behaviour('creating a topic without partitions: INVALID_PARTITIONS', ['createTopic'], async (client, stage) => {
    await expectError(37, client.createTopic({ topic: stage.name('topic'), partitions: 0 }), stage);
  }),
  behaviour(
    'creating more replicas than brokers: INVALID_REPLICATION_FACTOR',
    ['createTopic'],
    async (client, stage) => {
      await expectError(
        38,
        client.createTopic({ topic: stage.name('topic'), partitions: 1, replicationFactor: 3 }),
        stage,
      );
    },
  ),
  behaviour('creating with an unknown config: INVALID_CONFIG', ['createTopic'], async (client, stage) => {
    await expectError(
      40,
      client.createTopic({ topic: stage.name('topic'), configs: { 'no.such.config': '1' } }),
      stage,
    );
  }),
  behaviour('creating with an invalid config value: INVALID_CONFIG', ['createTopic'], async (client, stage) => {
    await expectError(
      40,
      client.createTopic({ topic: stage.name('topic'), configs: { 'retention.ms': 'abc' } }),
      stage,
    );
  }),
  behaviour('setting an invalid config value: INVALID_CONFIG', ['setConfig'], async (client, stage) => {
    const topic = await stage.topic();
    await expectError(40, client.setConfig({ topic, name: 'max.message.bytes', value: '-5' }), stage);
  }),
  behaviour('deleting an unknown topic: UNKNOWN_TOPIC_OR_PARTITION', ['deleteTopic'], async (client, stage) => {
    await expectError(3, client.deleteTopic({ topic: stage.name('absent') }), stage);
  }),
  behaviour('describing an unknown topic: UNKNOWN_TOPIC_OR_PARTITION', ['describeTopic'], async (client, stage) => {
    await expectError(3, client.describeTopic({ topic: stage.name('absent') }), stage);
  }),
  behaviour(
    'describing configs of an unknown topic: UNKNOWN_TOPIC_OR_PARTITION',
    ['topicConfigs'],
    async (client, stage) => {
      await expectError(3, client.topicConfigs({ topic: stage.name('absent') }), stage);
    },
  ),
  behaviour(
    'adding partitions to an unknown topic: UNKNOWN_TOPIC_OR_PARTITION',
    ['createPartitions'],
    async (client, stage) => {
      await expectError(3, client.createPartitions({ topic: stage.name('absent'), count: 3 }), stage);
    },
  ),
  behaviour('decreasing the number of partitions: INVALID_PARTITIONS', ['createPartitions'], async (client, stage) => {
    const topic = await stage.topic(3);
    await expectError(37, client.createPartitions({ topic, count: 2 }), stage);
  }),
];
