import { BROKER_OF_CLUSTER, type BrokerStartedMessage } from './messages.ts';

/** The process of `ottla start --brokers`, as its brokers can reach it. */
export interface Supervisor {
  readonly nodeId: number;
  ready(message: BrokerStartedMessage): void;
  /** Calls `then` when the process has ended for any reason. */
  onEnded(then: () => void): void;
}

/** Undefined if this process is not a broker of a local cluster. */
export function supervisor(): Supervisor | undefined {
  const nodeId = process.env[BROKER_OF_CLUSTER];
  if (nodeId === undefined || process.send === undefined) return undefined;
  return {
    nodeId: Number(nodeId),
    ready: ({ port, addresses, metricsPort }) => void process.send?.({ port, addresses, metricsPort }),
    onEnded: (then) => {
      if (process.connected) process.once('disconnect', then);
      else then();
    },
  };
}
