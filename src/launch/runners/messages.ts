import type { Broker, BrokerActivity } from '../../broker/index.ts';

/** The message of a local cluster's broker to the process that started it, sent when clients can connect. */
export type BrokerStartedMessage = Pick<Broker, 'addresses' | 'openPorts' | 'metricsPort' | 'schemaRegistryPort'>;

/** The answer of a broker to the console. */
export interface ActivityMessage {
  readonly activity: BrokerActivity;
}

/** Environment variable with the node id, set only for the brokers of `ottla start --brokers`. */
export const BROKER_OF_CLUSTER = 'OTTLA_BROKER_OF_CLUSTER';
