/** Handles the requests to the schema registry. */
import type { AuditLog, Clock, Logger, Random } from '../../base/index.ts';
import { brokerTransport, Client, type BrokerAccess, type Transport } from '../../client/index.ts';
import type { RequestHandler, SendHttpRequest } from '../../adapters/http/index.ts';
import { Elections, GROUP_ID, type Identity, type OtherRegistries } from './election/index.ts';
import { randomGuid } from './guid.ts';
import { registryApp } from './http/app.ts';
import type { IsAuthorized } from './http/rights.ts';
import { SchemaRegistry } from './registry.ts';
import { SchemaParser } from './schema-parser.ts';
import { schemaProcesses } from './schema-process/index.ts';
import { SchemasLog, type SchemasLogOptions } from './schemas-log.ts';
import { RegistryStore, type HighestIds } from './store.ts';

export interface RequestHandlerOptions extends SchemasLogOptions, OtherRegistries {
  readonly clusterId: string;
  readonly highestIds: HighestIds;
  readonly release?: number | undefined;
  /** Creates the topic. Resolves when its partition has a leader. */
  readonly createTopic: () => Promise<void>;
  readonly access: BrokerAccess | Transport;
  /** For the timeouts of connections: a test that advances the broker's clock does not advance this one. */
  readonly networkClock: Clock;
  /** Sends a request to another registry. */
  readonly httpRequest: SendHttpRequest;
  /** Undefined if there is no authorizer. */
  readonly isAuthorized: IsAuthorized | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly audit: AuditLog;
}

export interface Registry {
  readonly fetch: RequestHandler;
  /** Leaves the group in which registries elect their leader. */
  close(): Promise<void>;
}

/** A call outlasts the 9 s after which the controller replaces a leader that hangs. */
const TIMEOUTS = { timeoutMs: 20_000, requestTimeoutMs: 5_000 } as const;

/** @param address the address at which other registries reach this one */
export function openRegistry(options: RequestHandlerOptions, address: Omit<Identity, 'canLead'>): Registry {
  const { access, networkClock } = options;
  const transport = brokerTransport(access);
  const client = new Client({ transport, clock: networkClock, clientId: 'schema-registry', ...TIMEOUTS });
  const store = new RegistryStore({ ...options, log: new SchemasLog(client, options) });
  const elections = new Elections({
    ...options,
    client,
    identity: { ...address, canLead: true },
    preserveIds: () => store.preserveIds(),
  });
  const tasks = schemaProcesses.open();
  const registry = new SchemaRegistry(store, new SchemaParser(tasks.run), () => randomGuid(options.random));
  const { fetch } = registryApp(registry, { ...options, elections, groupId: GROUP_ID, runTask: tasks.run });
  const close = (): Promise<void> => {
    tasks.close();
    return elections.close().finally(() => client.close());
  };
  return { fetch, close };
}
