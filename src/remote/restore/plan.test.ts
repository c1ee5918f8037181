import { gzipSync } from 'node:zlib';
import { describe, expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { systemClock } from '../../base/index.ts';
import {
  decodeClusterSnapshot,
  encodeClusterSnapshot,
  type ClusterSnapshot,
  type SavedTopic,
} from './cluster-snapshot.ts';
import { planRestore, type RestorePlan } from './plan.ts';
import type { StoredPartition } from './store-contents.ts';

const TAKEN_AT = 1_000;
const [BEFORE, AFTER] = [TAKEN_AT - 1, TAKEN_AT + 1];

const saved = (id: string, configs: SavedTopic['configs'], start = 0): SavedTopic => ({
  ...{ name: 'orders', id, replicationFactor: 1, configs },
  partitions: [{ leaderEpoch: 0, start, end: 30 }],
});
const TIERED = { 'remote.storage.enable': 'true' };

const snapshotOf = (topics: readonly SavedTopic[]): ClusterSnapshot => ({
  ...{ clusterId: 'lost', takenAt: TAKEN_AT, topics, nextProducerId: 0 },
  ...{ metadata: [], schemas: [], users: [], shareGroups: [] },
  groups: [{ id: 'kitchen', offsets: [{ topic: 'orders', partition: 0, offset: 25, leaderEpoch: 0, metadata: '' }] }],
});

/** The offsets 0 to 19 in one segment. */
function stored(topicId: string, eventTimestampMs: number, partition = 0): StoredPartition {
  const [of, epochs] = [{ topic: 'orders', topicId, partition }, [{ epoch: 0, startOffset: 0 }]];
  const segment = {
    ...{ ...of, id: 'segment', startOffset: 0, endOffset: 19, maxTimestampMs: 0, brokerId: 1, eventTimestampMs },
    ...{ leaderEpochs: epochs, sizeInBytes: 1, isTransactionIndexEmpty: true },
  };
  return {
    ...of,
    segments: [segment],
    end: 20,
    epochs,
    producers: [],
    openAtGaps: [],
    producerSnapshot: Buffer.alloc(0),
  };
}

const plan = (topics: readonly SavedTopic[], ...partitions: StoredPartition[]): RestorePlan =>
  planRestore({
    name: 'store',
    snapshot: snapshotOf(topics),
    earlier: undefined,
    earlierNames: [],
    heartbeat: undefined,
    foreign: [],
    partitions,
    damage: [],
    unfinished: 0,
  });

describe('changes around the last snapshot', () => {
  test('a topic that was deleted before it stays deleted', () => {
    expect(plan([], stored('old', BEFORE))).toMatchObject({ topics: [], groups: [], leftOut: [{ id: 'old' }] });
  });

  test('a topic that was created again after it replaces the old one, without the old offsets', () => {
    expect(plan([saved('old', TIERED)], stored('new', AFTER), stored('old', BEFORE))).toMatchObject({
      topics: [{ id: 'new', isGuessed: true, configs: { 'retention.ms': '-1' } }],
      groups: [],
      leftOut: [{ id: 'old' }],
    });
  });

  test('remote records that were given up before it stay unused', () => {
    expect(plan([saved('id', {}, 20)], stored('id', BEFORE))).toMatchObject({
      topics: [{ configs: {}, partitions: [{ start: 20, end: 20, stored: undefined }] }],
      leftOut: [{ id: 'id' }],
    });
  });

  test('a topic that got tiered storage after it has its records', () => {
    expect(plan([saved('id', {})], stored('id', AFTER)).topics).toMatchObject([
      { configs: TIERED, partitions: [{ start: 0, end: 20, missing: [[20, 30]] }] },
    ]);
  });

  test('partitions that were added after it exist up to the last with an upload', () => {
    const [topic] = plan([saved('id', TIERED)], stored('id', AFTER, 2)).topics;
    expect(topic?.partitions.map(({ end }) => end)).toEqual([0, 0, 20]);
  });

  test('deleted records stay deleted, also beyond the last upload', () => {
    expect(plan([saved('id', TIERED, 22)], stored('id', BEFORE))).toMatchObject({
      topics: [{ partitions: [{ start: 22, end: 22, missing: [[22, 30]] }] }],
      groups: [{ offsets: [{ offset: 22, leaderEpoch: -1 }], lowered: 1 }],
    });
  });
});

describe('the snapshot in the store', () => {
  test('is read unchanged or recognised as damaged, whichever byte changes', async () => {
    const snapshot = snapshotOf([saved('id', TIERED)]);
    const bytes = await encodeClusterSnapshot(snapshot, systemClock);
    await fc.assert(
      fc.asyncProperty(fc.nat(bytes.length - 1), fc.nat(255), async (at, value) => {
        const decoded = await decodeClusterSnapshot(Buffer.from(bytes).fill(value, at, at + 1));
        expect([expect.objectContaining({ version: 1, ...snapshot }), 'damaged']).toContainEqual(decoded);
      }),
    );
  });

  test('of a later release is not taken for damage', async () => {
    expect(await decodeClusterSnapshot(gzipSync('{"version":2}'))).toBe('newer');
  });
});
