import { expect, test } from '@jest/globals';
import { ErrorCode } from '../wire/index.ts';
import { ConfigResourceType } from './configs.ts';
import { Controller } from './controller/controller-fixture.ts';
import { MetadataDelta } from './delta.ts';
import { emptyImage } from './image.ts';
import type { MetadataRecord } from './record.ts';

const { topic: TOPIC, broker: BROKER } = ConfigResourceType;
const SET = 0;

const config = (resourceType: number, resourceName: string, name: string): MetadataRecord => ({
  type: 'ConfigRecord',
  value: { resourceType, resourceName, name, value: '3.0' },
});

test('a topic with a config that Apache Kafka 4 removed can be altered', () => {
  const controller = new Controller();
  controller.create({ name: 'orders' });
  controller.replay(config(TOPIC, 'orders', 'message.checksum.type'));
  expect(controller.alter(TOPIC, 'orders', 'retention.ms', SET, '1000')).toBe(ErrorCode.NONE);
  expect([...controller.image.configs.of(TOPIC, 'orders').keys()]).toEqual(['retention.ms']);
});

test('configs of brokers can have any name, as those of plugins', () => {
  const delta = new MetadataDelta(emptyImage('EQwzzqGbRfymgv3BSpszpw'));
  delta.add(config(BROKER, '1', 'my.plugin.level'));
  expect(delta.apply({ offset: 1, epoch: 1 }).configs.of(BROKER, '1').get('my.plugin.level')).toBe('3.0');
});

test('a feature record for kraft.version is ignored: the quorum has its own record (KAFKA-18979)', () => {
  const delta = new MetadataDelta(emptyImage('EQwzzqGbRfymgv3BSpszpw'));
  for (const name of ['metadata.version', 'kraft.version'])
    delta.add({ type: 'FeatureLevelRecord', value: { name, featureLevel: 1 } });
  expect([...delta.apply({ offset: 2, epoch: 1 }).features.keys()]).toEqual(['metadata.version']);
});
