import { expect, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import { brokerTransport, Client, commitOffsets, committedOffsets, describeGroups } from '../../src/client/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { client as wireClient, createTopic } from '../support/broker.ts';

test('the client finds and describes more groups than it names in one request', async () => {
  const running = await startBrokerIn({ clock: systemClock });
  await createTopic(await wireClient(running), 'orders');
  const open = () =>
    new Client({ transport: brokerTransport(running.broker.access), clock: systemClock, clientId: 'test' });
  const [writer, reader] = [open(), open()];
  await commitOffsets(writer, 'group-4499', [{ topic: 'orders', partition: 0, offset: 7 }]);
  const ids = Array.from({ length: 4_500 }, (_, i) => `group-${i}`);
  const groups = await committedOffsets(reader, ids);
  const described = await describeGroups(reader, ids);
  for (const each of [writer, reader]) each.close();
  await running.broker.close();
  expect(groups.filter(({ error, offsets }) => error !== undefined || offsets.length > 0)).toMatchObject([
    { groupId: 'group-4499', offsets: [{ offset: 7 }] },
  ]);
  expect(described.map(({ groupId }) => groupId)).toEqual(ids);
  expect(described.filter(({ error }) => error === undefined)).toMatchObject([{ groupId: 'group-4499' }]);
});
