import * as v from 'valibot';
import { milliseconds, systemClock } from '../../base/index.ts';
import type { Member } from '../../observing/index.ts';
import { letConnectionsClose } from '../access/closing-connections.ts';
import { ENDING, transactionalIdsIn } from '../access/transactions.ts';
import type { AdvanceOptions, BrokerClock } from '../api/index.ts';
import { check, closedObject } from '../../input/index.ts';
import type { Traffic } from '../traffic/traffic.ts';
import type { Activity } from '../access/waiting.ts';
import { scheduleCompaction } from '../nodes/logs.ts';
import type { Nodes } from '../nodes/nodes.ts';
import { letReplicasCatchUp } from '../nodes/replication.ts';

/** The system closes the sockets of a killed process only after it has freed its memory. Real time, ms. */
const DYING_MS = 500;
/** The start of the year 10000, ms. Later times have no usual ISO form, and much later ones none at all. */
const END_OF_TIME_MS = 253_402_300_800_000;

/** The clock of all brokers of a test: real time plus all advances. */
export function brokerClock(nodes: Nodes, traffic: Traffic, activity: Activity): BrokerClock {
  return {
    now: () => nodes.clock.now(),
    get ahead() {
      return nodes.clock.aheadMs;
    },
    async advance(duration: string | number, options: AdvanceOptions = {}): Promise<void> {
      check(closedObject({}, { expire: v.any() }, { allows: 'unlike' }), options, 'advance');
      const { expire = [] } = options;
      if (expire !== true && !Array.isArray(expire)) throw new Error('expire must be true or a list of groups');
      const ms = milliseconds(duration);
      if (nodes.clock.now() + ms >= END_OF_TIME_MS)
        throw new Error(`${duration} would move the clock beyond the year 9999`);
      await nodes.exclusively(async () => {
        await traffic.findings.observation.inspect();
        // A write of a coordinator that waits for followers would time out.
        await letReplicasCatchUp(nodes);
        await letConnectionsClose();
        const staying = traffic.account.members
          .connected()
          .filter(({ groupId }) => expire !== true && !expire.includes(groupId));
        const stayingIds = new Set(staying.map(({ memberId }) => memberId));
        for (const { broker } of nodes.brokerNodes) broker?.postponeTimeouts(stayingIds, ms);
        nodes.advance(ms);
        for (const member of staying) takeBackIfDying(nodes, member, ms);
        await letReplicasCatchUp(nodes);
      });
      await endTransactions(nodes, activity);
      await nodes.exclusively(() => cleanLogs(nodes));
      activity.changed();
    },
  };
}

/** A test need not wait for the end of a killed process, whose member then looks alive at the advance. */
function takeBackIfDying(nodes: Nodes, member: Member, ms: number): void {
  const { last, memberId } = member;
  const deadlineMs = systemClock.elapsed() + DYING_MS;
  last.link.context.onClosed(() => {
    if (member.last !== last || !last.link.isLeft || systemClock.elapsed() > deadlineMs) return;
    for (const { broker } of nodes.brokerNodes) broker?.postponeTimeouts(new Set([memberId]), -ms);
  });
}

/** Waits for the markers of the transactions that have timed out. */
async function endTransactions(nodes: Nodes, activity: Activity): Promise<void> {
  let ending: readonly string[] = [];
  await activity.until(
    async () => {
      ending = await transactionalIdsIn(nodes, ENDING);
      return ending.length === 0 ? true : undefined;
    },
    { missing: () => `transactions are still being ended: ${ending.join(', ')}` },
  );
}

async function cleanLogs(nodes: Nodes): Promise<void> {
  await letReplicasCatchUp(nodes, 'highWatermark');
  const available = new Set(nodes.brokers().map(({ nodeId }) => nodeId));
  for (const node of nodes.brokerNodes.filter(({ nodeId }) => available.has(nodeId))) {
    // A compaction that the advance has started must end first, because it would overwrite the schedule.
    await node.whileRunning((broker) => broker.cleanLogs());
    await node.whileRunning((broker) => {
      scheduleCompaction(broker, nodes.clock.now());
      return broker.cleanLogs();
    });
  }
}
