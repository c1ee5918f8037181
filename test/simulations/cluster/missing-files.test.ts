import { expect, test } from '@jest/globals';
import { SEGMENT_LIST } from '../../../src/storage/segment-list.ts';
import { FOLDER, segment, staged } from './loss-stage.ts';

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

test('a first segment that is deleted with its list after a crash is copied again', () =>
  staged(async (stage, first, second) => {
    await stage.create([1, 2]);
    await stage.cluster.time.sleep(61_000);
    await stage.cluster.down(second);
    stage.cluster.kill(first);
    for (const path of [segment(0), `${FOLDER}/${SEGMENT_LIST}`]) first.fs.remove(path);
    await stage.start(first, second);
    await stage.expectAllRecords();
  }));
