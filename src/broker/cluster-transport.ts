import { networkTransport, type Transport } from '../client/index.ts';
import { readListeners, type BrokerConfig } from '../config/index.ts';
import type { Connect } from '../adapters/network/index.ts';
import type { Address } from './broker.ts';

/** Reaches the brokers on the listener that they use for each other. */
export function clusterTransport(
  config: BrokerConfig,
  brokers: Iterable<{ readonly endpoints: readonly Address[] }>,
  connect: Connect,
): Transport {
  const { interBrokerName } = readListeners(config).listeners;
  const endpoints = [...brokers].flatMap((broker) => broker.endpoints);
  return networkTransport(
    endpoints.filter(({ listener }) => listener === interBrokerName),
    connect,
  );
}
