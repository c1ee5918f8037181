import { afterEach } from '@jest/globals';
import { silentLogger } from '../../src/base/index.ts';
import { startBroker, type TestBroker, type TestBrokerOptions } from '../../src/test-kit/index.ts';
import { WireClient } from './wire-client.ts';

export { batchOf, createTopic, deleteTopic, fetchFrom, findCoordinator, produceTo } from './requests.ts';

const opened: (() => void | Promise<void>)[] = [];
afterEach(async () => {
  for (const close of opened.splice(0).reverse()) await close();
});

/** A broker in memory that is stopped at the end of the test. */
export async function broker(options: TestBrokerOptions = {}): Promise<TestBroker> {
  // A separate logger, so that warnings about the old timestamps of tests are not printed.
  const started = await startBroker({ logger: { ...silentLogger }, ...options });
  opened.push(() => started.stop());
  return started;
}

/** A connection that is closed at the end of the test. */
export async function client({ port }: { readonly port: number }): Promise<WireClient> {
  const connected = await WireClient.connect(port);
  opened.push(() => connected.close());
  return connected;
}
