/** How the process of a local cluster's controller reaches the brokers. */
import { networkTransport, type Transport } from '../client/index.ts';
import { readListeners, type BrokerConfig } from '../config/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import type { Address } from '../network/index.ts';
import type { Environment } from './broker.ts';
import { openSecurity } from './security.ts';
import type { NodeSettings } from './settings.ts';
import type { Controller } from './start-controller.ts';

export function interBrokerAddresses(config: BrokerConfig, { brokers }: MetadataImage): Address[] {
  const { interBrokerName } = readListeners(config).listeners;
  return [...brokers.values()].flatMap(({ endpoints }) =>
    endpoints.filter((each) => each.listener === interBrokerName),
  );
}

/** @param settings those of the first broker: the transport signs in as it does */
export async function clusterTransport(
  controller: Controller,
  { config, listeners }: NodeSettings,
  { clock, random, logger }: Environment,
): Promise<Transport> {
  const { connect } = await openSecurity(config, listeners, { clock, random, logger, image: () => controller.image() });
  return networkTransport(interBrokerAddresses(config, controller.image()), connect.brokers);
}
