/** A segment file is deleted under a running leader whose followers are complete. */
import { expect, test } from '@jest/globals';
import type { Machine } from './cluster.ts';
import { segment, staged, type Stage } from './loss-stage.ts';

/** After a restart, the old segments are not open. */
async function leadAfterRestart(stage: Stage, leader: Machine): Promise<void> {
  await stage.create();
  await stage.produce();
  await stage.cluster.down(leader);
  await stage.start(leader);
  await stage.cluster.untilInSync();
  await stage.client.moveLeadersTo(leader.nodeId);
  await stage.cluster.time.sleep(2_000);
}

test.each([0, 1])('after a read has missed the segment %i and its indexes, the next start copies it', (offset) =>
  staged(async (stage, leader) => {
    await leadAfterRestart(stage, leader);
    for (const suffix of ['.log', '.index', '.timeindex']) leader.fs.remove(segment(offset).replace('.log', suffix));
    expect(await stage.valuesOn(1)).not.toContain('record 2');
    await stage.cluster.time.until('the broker stops', () => leader.running === undefined);
    await stage.start(leader);
    await stage.expectAllRecords();
  }),
);

test.each(['down', 'kill'] as const)('without a read, the start after `%s` copies it', (stop) =>
  staged(async (stage, leader) => {
    await leadAfterRestart(stage, leader);
    leader.fs.remove(segment(1));
    await stage.cluster[stop](leader);
    await stage.start(leader);
    await stage.expectAllRecords();
    expect(await stage.reportsDamage(1)).toBe(false);
  }),
);
