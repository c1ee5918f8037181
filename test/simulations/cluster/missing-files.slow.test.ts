import { expect, test } from '@jest/globals';
import { FOLDER, staged } from './loss-stage.ts';

test.each([
  { topic: 'deleted', isReported: false },
  { topic: 'existing', isReported: true },
])('after a crash, the missing folder of the $topic topic is reported: $isReported', ({ topic, isReported }) =>
  staged(async (stage, _first, second) => {
    await stage.create();
    stage.cluster.kill(second);
    // A deletion renames the folder before it writes the checkpoints.
    second.fs.rename(FOLDER, `${FOLDER}.${'0'.repeat(32)}-delete`);
    if (topic === 'deleted') await stage.deleteTopic();
    await stage.start(second);
    expect(stage.cluster.log.join().includes('its folder is missing')).toBe(isReported);
  }),
);
