import { AUTHORIZER_LOGGER, SCHEMA_LOGGER } from '../server/index.ts';

/** Names of the loggers below the root, whose levels clients can change (KIP-412). */
export const LOGGERS = {
  broker: 'ottla.broker',
  storage: 'ottla.storage',
  network: 'ottla.network',
  metrics: 'ottla.metrics',
  metadata: 'ottla.metadata',
  groups: 'ottla.groups',
  transactions: 'ottla.transactions',
  telemetry: 'ottla.telemetry',
  schemaRegistry: SCHEMA_LOGGER,
  authorizer: AUTHORIZER_LOGGER,
} as const;
