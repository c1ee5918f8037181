import { milliseconds, nextTurn, systemClock } from '../../base/index.ts';
import { ENDING, transactionalIdsIn } from '../access/transactions.ts';
import type { AdvanceOptions, BrokerClock } from '../api/index.ts';
import { ANY, checkSpelling } from '../../tools/contents/index.ts';
import type { Traffic } from '../traffic/traffic.ts';
import type { Activity } from '../access/waiting.ts';
import { scheduleCompaction } from '../nodes/logs.ts';
import type { Nodes } from '../nodes/nodes.ts';
import { letReplicasCatchUp } from '../nodes/replication.ts';

/** Turns of the event loop. */
const CLOSING_TURNS = 6;

/** The clock of all brokers of a test: real time plus all advances. */
export function brokerClock(nodes: Nodes, traffic: Traffic, activity: Activity): BrokerClock {
  return {
    now: () => nodes.clock.now(),
    get ahead() {
      return nodes.clock.aheadMs;
    },
    async advance(duration: string | number, options: AdvanceOptions = {}): Promise<void> {
      checkSpelling('advance', options, { expire: ANY });
      const { expire = [] } = options;
      if (expire !== true && !Array.isArray(expire)) throw new Error('expire must be true or a list of groups');
      const ms = milliseconds(duration);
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
        await letReplicasCatchUp(nodes);
      });
      await endTransactions(nodes, activity);
      await nodes.exclusively(() => cleanLogs(nodes));
      activity.changed();
    },
  };
}

/** The end of a process can be seen before that of its sockets, each of which has its last bytes, its end and its close to pass on. */
async function letConnectionsClose(): Promise<void> {
  for (let turn = 0; turn < CLOSING_TURNS; turn++) await nextTurn(systemClock);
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
