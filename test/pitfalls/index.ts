/** Known incompatibilities of Kafka-compatible brokers with stock clients, one row each. The same rows run against Apache Kafka. */
import { consumerGroups } from './consumer-groups.ts';
import { fetch } from './fetch.ts';
import { framing } from './framing.ts';
import { groups, INITIAL_REBALANCE_DELAY_MS } from './groups.ts';
import { metadata } from './metadata.ts';
import { produce } from './produce.ts';
import { quotas } from './quotas.ts';
import type { Row } from './row.ts';
import { transactions } from './transactions.ts';

export { Stage } from './stage.ts';
export type { Row } from './row.ts';

export const rows: readonly Row[] = [
  ...framing,
  ...metadata,
  ...produce,
  ...fetch,
  ...groups,
  ...consumerGroups,
  ...transactions,
  ...quotas,
];

/** Configs that the rows need. */
export const brokerConfig: Readonly<Record<string, string>> = {
  'group.consumer.assignment.interval.ms': '0',
  'group.initial.rebalance.delay.ms': String(INITIAL_REBALANCE_DELAY_MS),
  'log.retention.ms': '-1',
};
