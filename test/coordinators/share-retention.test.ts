import { expect, test } from '@jest/globals';
import { ACCEPT, configureGroup, ShareSession } from '../support/share-member.ts';
import { TieredStage, TOPIC } from '../tiered/stage.ts';

test('log.retention.bytes does not delete the progress of a share group', async () => {
  const stage = await TieredStage.start(
    { 'remote.storage.enable': 'false', 'retention.bytes': '-1', 'segment.index.bytes': '1200' },
    { 'group.share.assignment.interval.ms': '0', 'log.retention.bytes': '0' },
  );
  const join = () => ShareSession.join(stage.broker.addresses[0]?.port ?? 0, 'workers', 'first', TOPIC);
  await configureGroup(stage.wire, 'workers', { 'share.auto.offset.reset': 'earliest' });
  await stage.produce('a', 'b');
  const member = await join();
  await member.fetch();
  await member.acknowledge(ACCEPT, 0);
  await stage.broker.cleanLogs();
  await stage.stop();
  await stage.up();
  expect(await (await join()).fetch()).toMatchObject([{ value: 'b' }]);
}, 20_000);
