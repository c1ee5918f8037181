import { afterEach } from '@jest/globals';
import type { Consumer } from 'kafkajs';
import { silentLogger } from '../../../src/base/index.ts';
import {
  startBroker,
  type FindingMethods,
  type TestBroker,
  type TestBrokerOptions,
} from '../../../src/test-kit/index.ts';
import { disconnectAll } from '../../support/kafkajs-clients.ts';

/** They disconnect before their broker stops. */
export const consumers: Consumer[] = [];
const brokers: TestBroker[] = [];

afterEach(async () => {
  await Promise.all([disconnectAll(), ...consumers.splice(0).map((consumer) => consumer.disconnect())]);
  await Promise.all(brokers.splice(0).map((each) => each.stop()));
});

export async function broker(options: TestBrokerOptions = {}, start = startBroker): Promise<TestBroker> {
  const started = await start({ logger: { ...silentLogger }, ...options });
  brokers.push(started);
  return started;
}

/** Such as `error read-aborted`. */
export const kindsOf = async (started: FindingMethods): Promise<string[]> =>
  (await started.findings()).map(({ severity, kind }) => `${severity} ${kind}`);
