import 'reflect-metadata';
import type { INestMicroservice } from '@nestjs/common';
import { Transport, type KafkaOptions } from '@nestjs/microservices';
import { Test } from '@nestjs/testing';
import { startBroker, type TestBroker } from 'ottla/testing';
import { KitchenController } from './kitchen.controller';

let broker: TestBroker;
let app: INestMicroservice;

beforeAll(async () => {
  broker = await startBroker({ topics: ['orders'] });
  const module = await Test.createTestingModule({ controllers: [KitchenController] }).compile();
  app = module.createNestMicroservice<KafkaOptions>({
    transport: Transport.KAFKA,
    options: {
      client: { brokers: [broker.bootstrapServers] },
      consumer: { groupId: 'kitchen' },
      subscribe: { fromBeginning: true },
    },
  });
  await app.listen();
});

afterAll(async () => {
  await app.close();
  await broker.stop();
});

test('the kitchen makes what is ordered', async () => {
  await broker.produce('orders', { value: { drink: 'coffee' } });
  await broker.waitForZeroLag('kitchen-server', { timeout: 10_000 }); // Nest adds "-server" to the group id
  expect(app.get(KitchenController).made).toEqual(['coffee']);
}, 15_000);
