import { afterEach, expect, jest, test } from '@jest/globals';
import { endAll, ottla, printed } from '../support/command.ts';
import { createTopic } from '../support/requests.ts';
import { WireClient } from '../support/wire-client.ts';

jest.setTimeout(60_000);
afterEach(endAll);

const START = 'start --memory --host localhost --port 0 --no-metrics --no-schema-registry --no-console';

test.each([
  ['--log-level error', true],
  ['--brokers 1 --no-audit-log', false],
])('with %s, that a change is logged is %s', async (flags, isLogged) => {
  const run = ottla(`${START} ${flags}`.split(' '));
  const [, port] = await printed(run, /Ottla is ready.* on \S+:(\d+), data /);
  await createTopic(await WireClient.connect(Number(port)), 'orders');
  run.process.kill('SIGTERM');
  await run.ended;
  expect(/"Topic:orders".*"msg":"audit"/.test(run.output())).toBe(isLogged);
});
