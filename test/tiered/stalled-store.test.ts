/** Reads that do not need the stalled part of the store go on. */
import { expect, test } from '@jest/globals';
import type { StoreFault } from '../../src/object-store/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { Fetch } from '../../src/wire/messages/index.ts';
import { buildBatch } from '../../src/wire/records/index.ts';
import { createTopic, produceTo } from '../kit/requests.ts';
import { until } from '../kit/until.ts';
import { TieredStage, TOPIC, valuesOf } from './stage.ts';

async function tiered(configs: Record<string, string>): Promise<TieredStage> {
  const stage = await TieredStage.start({}, configs);
  await stage.produce('a', 'b', 'c', 'd');
  await stage.broker.cleanLogs();
  return stage;
}

test.each<StoreFault>([{ fail: 'unreachable' }, { delayMs: 500 }])(
  'remote reads with %j that would fill the response do not hold up a local partition, and resume',
  async (fault) => {
    const stage = await tiered({ 'remote.fetch.max.wait.ms': '10' });
    await createTopic(stage.wire, 'plain', 1);
    const records = [{ timestampMs: Date.now(), key: null, value: Buffer.from('tea') }];
    await produceTo(stage.wire, 'plain', buildBatch({ baseOffset: 0, records }));
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 100 }];
    const topics = [TOPIC, 'plain'].map((topic) => ({ topic, partitions }));
    const fetch = async (): Promise<string[]> => {
      const { responses } = await stage.wire.request(Fetch, 12, { maxWaitMs: 0, minBytes: 1, maxBytes: 100, topics });
      return responses.flatMap((topic) => topic.partitions.flatMap(valuesOf));
    };
    stage.store.fault = () => fault;
    expect([await fetch(), await fetch()]).toEqual([[], ['tea']]);
    stage.store.fault = undefined;
    await until(async () => (await fetch()).includes('a'));
  },
);

test('repeated searches by time in a stalled segment leave readers for other segments', async () => {
  const stage = await tiered({ 'remote.log.reader.threads': '2' });
  stage.store.fault = ({ key }) => (key === stage.keys('.log')[0] ? { delayMs: 600_000 } : undefined);
  for (let i = 0; i < 3; i++) expect((await stage.listOffset(0, 1))?.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT);
  expect(valuesOf(await stage.fetch(1))).toEqual(['b']);
});
