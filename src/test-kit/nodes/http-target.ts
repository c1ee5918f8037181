import { ownTarget, type ConsoleTarget } from '../../front-ends/console/index.ts';
import type { Nodes } from './nodes.ts';

/** The nodes as the console and the HTTP proxy reach them. */
export const targetOf = (nodes: Nodes): ConsoleTarget => ({
  ...ownTarget({
    settings: { ...nodes.first.settings, schemaRegistry: nodes.settings.schemaRegistry },
    brokers: nodes.brokerNodes.map(({ identity }) => identity),
    registryPort: nodes.schemaRegistryPort,
    local: () => nodes.brokers(),
  }),
  isAllLocal: true,
});
