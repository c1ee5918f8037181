import type { ObservedBrokers } from '../../observing/index.ts';
import { ENDING, transactionalIdsIn } from '../access/transactions.ts';
import { answerOfFault } from '../faults/effects.ts';
import type { Faults } from '../faults/faults.ts';
import { logOf } from '../nodes/logs.ts';
import type { Nodes } from '../nodes/nodes.ts';
import { outageOf } from '../nodes/replication.ts';

/** @param nodes is first called at a request, because the nodes need the traffic for their start */
export function observedNodes(nodes: () => Nodes, faults: Faults): ObservedBrokers {
  const nodeOf = (id: number): Nodes['first'] | undefined => nodes().brokerNodes.find(({ nodeId }) => nodeId === id);
  return {
    settings: () => nodes().first.settings,
    now: () => nodes().clock.now(),
    image: () => nodes().latestImage,
    ready: () => nodes().ready(),
    current: () => nodes().current,
    activity: () =>
      nodes()
        .brokers()
        .map(({ forConsole }) => forConsole.activity()),
    logOf(nodeId, partition) {
      const broker = nodeOf(nodeId)?.broker;
      return broker && logOf(broker, partition);
    },
    isRunning: (nodeId) => nodeOf(nodeId)?.state === 'running',
    isCalmSince: (ms) => nodes().changedMs < ms && nodes().brokers().length === nodes().brokerNodes.length,
    hasAdvancedSince: (ms) => nodes().advancedMs >= ms,
    awaitsLeaders() {
      const { isCluster, hasCutLinks, brokerNodes, latestImage } = nodes();
      const isIntact = isCluster && !hasCutLinks && brokerNodes.every(({ state }) => state === 'running');
      return isIntact && latestImage !== undefined && outageOf(nodes()) !== undefined;
    },
    hasDiskFault: () => [...faults.active].some(({ rule }) => rule.disk !== undefined),
    endingTransactions: () => transactionalIdsIn(nodes(), ENDING),
    readTopicIds: () => nodes().readTopicIds,
    answerOfFault,
  };
}
