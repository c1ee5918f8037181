import type { Broker } from '../../broker/index.ts';
import { responseTo, type RequestMessage } from './console-requests.ts';
import { BROKER_OF_CLUSTER, type ActivityMessage, type BrokerStartedMessage } from './messages.ts';

/** The process of `ottla start --brokers`, as its brokers can reach it. */
export interface Supervisor {
  readonly nodeId: number;
  /** From now on, the broker answers the messages of the console in that process. */
  ready(broker: Broker): void;
  /** Calls `then` when the process has ended for any reason. */
  onEnded(then: () => void): void;
}

/** Undefined if this process is not a broker of a local cluster. */
export function findSupervisor(): Supervisor | undefined {
  const nodeId = process.env[BROKER_OF_CLUSTER];
  if (nodeId === undefined || process.send === undefined) return undefined;
  return {
    nodeId: Number(nodeId),
    ready({ addresses, openPorts, metricsPort, schemaRegistryPort, forConsole }) {
      // The callback takes the error of a closed channel.
      const send = (answer: object): void => void process.send?.(answer, () => {});
      process.on('message', (message: RequestMessage | 'activity') => {
        if (message === 'activity') send({ activity: forConsole.activity() } satisfies ActivityMessage);
        else void responseTo(message, forConsole.request).then(send);
      });
      process.send?.({ addresses, openPorts, metricsPort, schemaRegistryPort } satisfies BrokerStartedMessage);
    },
    onEnded: (then) => {
      if (process.connected) process.once('disconnect', then);
      else then();
    },
  };
}
