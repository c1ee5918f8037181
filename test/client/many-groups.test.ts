import { expect, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import { brokerTransport, Client, commitOffsets, committedOffsets } from '../../src/client/index.ts';
import { startBrokerIn } from '../kit/broker-in.ts';
import { client as wireClient, createTopic } from '../kit/broker.ts';

test('the client finds the offsets of more groups than it names in one FindCoordinator request', async () => {
  const running = await startBrokerIn({ clock: systemClock });
  await createTopic(await wireClient(running), 'orders');
  const open = () =>
    new Client({ transport: brokerTransport(running.broker.access), clock: systemClock, clientId: 'test' });
  const [writer, reader] = [open(), open()];
  await commitOffsets(writer, 'group-4499', [{ topic: 'orders', partition: 0, offset: 7 }]);
  const groups = await committedOffsets(
    reader,
    Array.from({ length: 4_500 }, (_, i) => `group-${i}`),
  );
  for (const each of [writer, reader]) each.close();
  await running.broker.close();
  expect(groups.filter(({ error, offsets }) => error !== undefined || offsets.length > 0)).toMatchObject([
    { groupId: 'group-4499', offsets: [{ offset: 7 }] },
  ]);
});
