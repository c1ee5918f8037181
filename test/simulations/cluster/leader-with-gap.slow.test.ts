/** No replica is complete: the longest log has a gap, and a shorter one has the records of that gap. */
import { describe, expect, test } from '@jest/globals';
import { encodeSnapshot } from '../../../src/metadata/snapshot.ts';
import { SimulatedCluster, simulateOn } from './cluster.ts';
import { inflict, repairDisk } from './damage.ts';
import { savedValues, spoil, Stage, staged } from './loss-stage.ts';

/** Stops all brokers. Broker 1 then has records 0 to 5 except `lost`, broker 2 has 0 to 2, and broker 3 has none. */
async function lose(stage: Stage, replicas = [1, 3, 2], lost = [1]): Promise<void> {
  const { cluster } = stage;
  const [longest, shorter, third] = cluster.brokers;
  await stage.create(replicas);
  await cluster.down(shorter);
  await stage.produce();
  await stage.stopAll();
  if (replicas.includes(3)) inflict('wiped disks', cluster, third.fs);
  for (const offset of lost) spoil(longest, offset);
  repairDisk(cluster, longest.fs, '/a');
}

const holders = ({ cluster }: Stage): string[] =>
  cluster.log.flatMap((line) => /other replicas may have:.* brokers=(\S+)/.exec(line)?.[1] ?? []);

test('the longest log leads with its gap, names the other replicas, and counts as damaged. They keep their records', () =>
  staged(async (stage, ...brokers) => {
    await lose(stage);
    await stage.start(...brokers);
    await stage.cluster.untilInSync();
    await stage.produce();
    expect([stage.partition?.leader, await stage.reportsDamage(1), holders(stage)]).toEqual([1, true, ['3,2']]);
    expect(await stage.valuesOn(1)).toEqual(stage.sent.toSpliced(1, 1));
    expect(await stage.valuesOn(2)).toEqual(stage.sent);
  }));

test.each([{ lost: [4, 5] }, { lost: [2, 3, 4, 5] }])(
  'followers catch up with a log that ends in a gap after the loss of $lost',
  ({ lost }) =>
    staged(async (stage, ...brokers) => {
      await lose(stage, [1, 3, 2], lost);
      await stage.start(...brokers);
      stage.sent.length = lost.includes(3) ? 3 : 4;
      await stage.expectAllRecords();
    }),
);

test('followers catch up with a log that ends in a gap if the topic accepts a loss', () =>
  staged(
    async (stage, first, ...others) => {
      await lose(stage, [1, 3, 2], [4, 5]);
      await stage.start(first);
      await stage.start(...others);
      stage.sent.length = 4;
      await stage.expectAllRecords();
    },
    { 'unclean.leader.election.enable': 'true' },
  ));

test('a reassignment after new records keeps no folder', () =>
  staged(async (stage, ...brokers) => {
    await lose(stage, [1, 3, 2], [4]);
    await stage.start(...brokers);
    await stage.cluster.untilInSync();
    await stage.produce();
    await stage.reassign([3]);
    expect(brokers.flatMap(savedValues)).toEqual([]);
  }));

test.each([{ isIdle: true }, { isIdle: false }])(
  'a reassignment after a power loss of all brokers keeps no folder, with idle $isIdle',
  ({ isIdle }) =>
    staged(async (stage, ...brokers) => {
      await stage.create();
      for (const broker of brokers) stage.cluster.kill(broker, { powerLoss: true });
      await stage.start(...brokers);
      await stage.cluster.untilInSync();
      if (!isIdle) await stage.produce();
      await stage.reassign([stage.partition?.leader ?? -1]);
      expect(brokers.flatMap(({ fs }) => fs.list('/a')).filter((name) => name.endsWith('-stray'))).toEqual([]);
    }),
);

test('a reassignment of an idle partition without a comparison keeps no folder', () =>
  staged(async (stage, ...brokers) => {
    await stage.create();
    await stage.stopAll();
    await stage.start(...brokers);
    await stage.reassign([3]);
    expect(brokers.flatMap(savedValues)).toEqual([]);
  }));

describe('with a metadata.version before 3.7', () => {
  function withGap(scenario: (stage: Stage, folders: () => string[]) => Promise<void>): Promise<void> {
    const cluster = new SimulatedCluster({ seed: 1, configs: { 'min.insync.replicas': '1', 'log.dirs': '/a' } });
    const features = [{ type: 'FeatureLevelRecord', value: { name: 'metadata.version', featureLevel: 14 } }] as const;
    const bootstrap = encodeSnapshot(features, { epoch: 0, lastTimestampMs: 0, now: 0 });
    cluster.controller.fs.makeDirectory('/a');
    cluster.controller.fs.replaceFile('/a/bootstrap.checkpoint', bootstrap);
    return simulateOn(cluster, 1, async () => {
      const stage = new Stage(cluster);
      await lose(stage);
      await stage.start(...cluster.brokers);
      await scenario(stage, () => cluster.brokers[0].fs.list('/a').filter((name) => name.endsWith('-stray')));
    });
  }

  test('the leader reports damage, also after a power loss, until the operator has seen it', () =>
    withGap(async (stage, folders) => {
      const [first] = stage.cluster.brokers;
      expect([await stage.reportsDamage(1), holders(stage)]).toEqual([true, ['3,2']]);
      stage.cluster.kill(first, { powerLoss: true });
      await stage.start(first);
      expect(await stage.reportsDamage(1)).toBe(true);
      for (const name of folders()) first.fs.removeTree(`/a/${name}`);
      expect(await stage.reportsDamage(1)).toBe(false);
    }));
});
