import type { BrokerActivity } from '../../broker/index.ts';
import { BROKER_OF_CLUSTER, type ActivityMessage, type BrokerStartedMessage } from './messages.ts';

/** The process of `ottla start --brokers`, as its brokers can reach it. */
export interface Supervisor {
  readonly nodeId: number;
  /** @param activity answers each later message of the process */
  ready(message: BrokerStartedMessage, activity: () => BrokerActivity): void;
  /** Calls `then` when the process has ended for any reason. */
  onEnded(then: () => void): void;
}

/** Undefined if this process is not a broker of a local cluster. */
export function supervisor(): Supervisor | undefined {
  const nodeId = process.env[BROKER_OF_CLUSTER];
  if (nodeId === undefined || process.send === undefined) return undefined;
  return {
    nodeId: Number(nodeId),
    ready({ port, addresses, metricsPort }, activity) {
      // The callback takes the error of a closed channel.
      process.on('message', () => process.send?.({ activity: activity() } satisfies ActivityMessage, () => {}));
      process.send?.({ port, addresses, metricsPort });
    },
    onEnded: (then) => {
      if (process.connected) process.once('disconnect', then);
      else then();
    },
  };
}
