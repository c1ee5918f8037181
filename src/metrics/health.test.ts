import { expect, test } from '@jest/globals';
import type { MetadataImage, Partition } from '../metadata/index.ts';
import { readiness, type Health } from './health.ts';

function broker1(first: Partial<Partition>) {
  const state = {
    health: { status: 'serving', reasons: [] } as Health,
    partition: { leader: 2, replicas: [1, 2], addingReplicas: [], isr: [2], ...first },
  };
  const image = () => ({ topics: [{ partitions: [state.partition] }] }) as unknown as MetadataImage;
  const reasons = readiness(1, () => state.health, image);
  return { state, isReady: () => reasons().length === 0 };
}

test('a broker becomes ready when it is in its ISRs, and stays ready unless it fails', () => {
  const { state, isReady } = broker1({});
  expect(isReady()).toBe(false);
  state.partition.isr = [2, 1];
  state.health = { status: 'degraded', reasons: ['no controller'] };
  expect(isReady()).toBe(false);
  state.health = { status: 'serving', reasons: [] };
  expect(isReady()).toBe(true);
  state.partition.isr = [2];
  state.health = { status: 'degraded', reasons: ['no controller'] };
  expect(isReady()).toBe(true);
  state.health = { status: 'failing', reasons: ['fenced'] };
  expect(isReady()).toBe(false);
});

test.each([{ leader: -1 }, { addingReplicas: [1] }, { replicas: [2, 3] }])(
  'a broker does not wait for a partition with %j',
  (partition) => {
    expect(broker1(partition).isReady()).toBe(true);
  },
);
