/** Health checks fail if brokers know that acknowledged records are gone, and only then. */
import { expect, test } from '@jest/globals';
import type { Machine } from './cluster.ts';
import { CHECKED_MS, segment, staged, type Stage } from './loss-stage.ts';

const HIGH_WATERMARKS = '/a/replication-offset-checkpoint';

/** Kills all brokers, the leader 1 last. The `shortened` ones lose the last record, and the `aware` ones have stored that it was committed. */
async function cutPower(stage: Stage, shortened: readonly number[], aware: readonly number[]): Promise<void> {
  const { cluster } = stage;
  await stage.create();
  const earlier = new Map(cluster.brokers.map((broker) => [broker, broker.fs.copy()]));
  await stage.client.produce(0, 'record 3');
  await cluster.time.sleep(CHECKED_MS);
  for (const broker of cluster.brokers.toReversed()) {
    cluster.kill(broker);
    await cluster.time.until('the broker is fenced', () => cluster.image.brokers.get(broker.nodeId)?.fenced === true);
    const checkpoint = broker.fs.readFile(HIGH_WATERMARKS);
    broker.reboots = 1;
    if (shortened.includes(broker.nodeId)) broker.fs = earlier.get(broker) ?? broker.fs;
    if (aware.includes(broker.nodeId)) broker.fs.replaceFile(HIGH_WATERMARKS, checkpoint);
  }
}

async function reporters(stage: Stage, brokers: readonly Machine[]): Promise<number[]> {
  await stage.cluster.untilInSync();
  await stage.cluster.time.sleep(2_000);
  const reports = await Promise.all(brokers.map(({ nodeId }) => stage.reportsDamage(nodeId)));
  return brokers.filter((_, at) => reports[at]).map(({ nodeId }) => nodeId);
}

test.each([[[1, 2, 3]], [[1]], [[3]]])(
  'a record that all logs have lost is reported by the brokers that know it: %j',
  (aware) =>
    staged(async (stage, ...brokers) => {
      await cutPower(stage, [1, 2, 3], aware);
      await stage.start(...brokers);
      expect(await reporters(stage, brokers)).toEqual(aware);
    }),
);

test.each([[[1]], [[1, 2]], [[2, 3]]])('nothing is reported if only the brokers %j have lost it', (shortened) =>
  staged(async (stage, ...brokers) => {
    await cutPower(stage, shortened, [1, 2, 3]);
    await stage.start(...brokers);
    expect(await reporters(stage, brokers)).toEqual([]);
    expect(brokers.map(({ fs }) => fs.readFile(segment(3)).includes('record 3'))).toEqual([true, true, true]);
  }),
);
