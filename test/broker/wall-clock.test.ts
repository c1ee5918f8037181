/** Changes of the wall clock at runtime do not affect session timeouts, which use the monotonic clock. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { SimulatedClock } from '../../src/base/index.ts';
import type { Broker } from '../../src/broker/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { Heartbeat, JoinGroup, SyncGroup } from '../../src/wire/messages/index.ts';
import { until } from '../support/until.ts';
import { Stage } from '../pitfalls/stage.ts';

const SESSION_MS = 10_000;
const HOUR_MS = 3_600_000;

interface Member {
  readonly groupId: string;
  readonly memberId: string;
  readonly generationId: number;
}

let clock: SimulatedClock;
let broker: Broker;
let stage: Stage;
beforeEach(async () => {
  clock = new SimulatedClock(undefined, setImmediate);
  const started = await startBrokerIn(
    { clock },
    {
      'group.initial.rebalance.delay.ms': '0',
    },
  );
  broker = started.broker;
  stage = new Stage(started.port);
});
afterEach(async () => {
  stage.closeAll();
  await broker.close();
});

/** Creates a stable group with one member. */
async function join(groupId: string): Promise<Member> {
  await stage.coordinated(groupId);
  const joining = stage.request(JoinGroup, 3, {
    groupId,
    sessionTimeoutMs: SESSION_MS,
    rebalanceTimeoutMs: SESSION_MS,
    memberId: '',
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
  });
  let isJoined = false;
  void joining.then(() => (isJoined = true));
  await until(async () => {
    clock.advance(1);
    return isJoined;
  }, 'the rebalance is complete');
  const { memberId, generationId = -1 } = await joining;
  const member = { groupId, memberId, generationId };
  const assignments = [{ memberId, assignment: Buffer.from('all') }];
  expect((await stage.request(SyncGroup, 3, { ...member, assignments })).errorCode).toBe(0);
  return member;
}

async function heartbeat(member: Member): Promise<number> {
  return (await stage.request(Heartbeat, 3, member)).errorCode;
}

test('set 40 s forward: sessions do not expire, and no group rebalances', async () => {
  const member = await join('group');
  clock.setWallClock(40_000);
  clock.advance(SESSION_MS - 1);
  expect(await heartbeat(member)).toBe(0);
});

test('set back an hour: a member without heartbeats loses its partitions after the session timeout', async () => {
  const member = await join('group');
  clock.setWallClock(-HOUR_MS);
  clock.advance(SESSION_MS);
  expect(await heartbeat(member)).toBe(25);
});
