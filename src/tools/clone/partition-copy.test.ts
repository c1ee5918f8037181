import { expect, test } from '@jest/globals';
import type { FetchedPartition } from '../../client/index.ts';
import { LogFixture } from '../../storage/log-fixture.ts';
import { RecordBatch } from '../../wire/records/index.ts';
import { PartitionCopy, type CopyContext } from './partition-copy.ts';

type Planned = ConstructorParameters<typeof PartitionCopy>[0];

/** A real segment is full at 2 GiB. This one has room for two batches. */
function copyOf(maySplit: boolean) {
  const fixture = new LogFixture();
  const batch = (baseOffset: number) => new RecordBatch(fixture.batch(['coffee'], { baseOffset }), 0);
  const log = fixture.open({ segmentBytes: 2 * batch(0).sizeInBytes });
  const planned = { topic: 'orders', partition: 0, start: 0, lastStable: 9, maySplit } as Planned;
  const nothing = (): void => {};
  const context = { clock: fixture.clock, beforeAppend: nothing, advanced: nothing, checkDisks: nothing };
  const copy = new PartitionCopy(
    planned,
    { replicas: [1], start: 0, end: 9 },
    [log],
    context as unknown as CopyContext,
  );
  return (...beginnings: boolean[]): number[] => {
    for (const begins of beginnings) copy.add([batch(log.logEndOffset)], {} as FetchedPartition, begins);
    return log.segmentSizes.map(([baseOffset]) => baseOffset);
  };
}

test('a full segment ends only where that of the source ends', () => {
  const add = copyOf(false);
  expect(add(false, false, true, false)).toEqual([0, 2]);
  expect(() => add(false)).toThrow(/^orders-0: a segment is full at offset 4, .* --split-segments/);
  expect(add()).toEqual([0, 2]);
});

test('a full segment ends anywhere if the user accepts it, or if the topic has no retention', () => {
  expect(copyOf(true)(false, false, false)).toEqual([0, 2]);
});
