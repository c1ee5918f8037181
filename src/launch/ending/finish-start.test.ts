import { expect, test } from '@jest/globals';
import { silentLogger } from '../../base/index.ts';
import { LOST, NO_LEADER } from '../../metadata/index.ts';
import type { Host, Running } from '../runners/running.ts';
import type { StartPlan } from '../plan/start-plan.ts';
import { finishStart } from './finish-start.ts';

/** Whether the topic has a leader when the contents load. Its replicas are withheld until the third look at the metadata. */
async function hasLeaderAtLoad(topic: string): Promise<boolean | undefined> {
  const partition = {
    leader: NO_LEADER,
    replicas: [1, 2],
    directories: [LOST, LOST],
    isr: [1, 2],
    eligibleLeaderReplicas: [],
    lastKnownEligibleLeaderReplicas: [],
  };
  let looks = 0;
  const image = (): object => {
    if (++looks === 3) partition.leader = 1;
    return { topics: [{ name: topic, partitions: [partition] }] };
  };
  let hasLeader: boolean | undefined;
  const stopping = { isRequested: false, waitFor: (): void => {} };
  const loadContents = async (): Promise<void> => {
    hasLeader = partition.leader !== NO_LEADER;
    // Skips the console and the ready message.
    stopping.isRequested = true;
  };
  const plan = { options: {}, contents: [{ topics: ['a'] }], newFolders: [], isInMemory: true } as unknown as StartPlan;
  const running = { brokers: [], contentsTarget: () => ({ image }) } as unknown as Running;
  const host = { logger: silentLogger, stopping, testKit: { loadContents } } as unknown as Host;
  await finishStart(plan, running, host, undefined, () => {});
  return hasLeader;
}

test.each(['_schemas', '__consumer_offsets'])('the contents wait for a withheld partition of %s', async (topic) => {
  expect(await hasLeaderAtLoad(topic)).toBe(true);
});

test('the contents do not wait for the topics of applications', async () => {
  expect(await hasLeaderAtLoad('orders')).toBe(false);
});
