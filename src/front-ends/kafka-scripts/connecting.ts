import type { Client } from '../../client/index.ts';
import type { Properties } from '../../config/index.ts';
import type { OptionsOf } from './options/options.ts';
import type { ClientDefaults, Session } from './session.ts';

export const BROKER_FLAGS = {
  'bootstrap-server <host:port,…>': 'the brokers to connect to',
  'command-config <file>': 'client properties, such as those for TLS and SASL',
} as const;

export const NODE_FLAGS = {
  ...BROKER_FLAGS,
  'bootstrap-controller <host:port,…>': 'the controllers to connect to, instead of brokers',
} as const;

export const NO_ZOOKEEPER = { zookeeper: 'the cluster has no ZooKeeper; use --bootstrap-server' } as const;

/** Creates a client for the flags in BROKER_FLAGS. */
export function connect(
  options: OptionsOf<typeof BROKER_FLAGS>,
  session: Session,
  defaults?: ClientDefaults,
  file = options.value('command-config'),
): Promise<Client> {
  const servers = options.required('bootstrap-server');
  return session.client(withServers(session.clientProperties(file), servers), defaults);
}

/** Creates a client for the flags in NODE_FLAGS. */
export function connectToNodes(
  options: OptionsOf<typeof NODE_FLAGS>,
  session: Session,
  file = options.value('command-config'),
): Promise<Client> {
  const flag = options.exactlyOne('bootstrap-server', 'bootstrap-controller');
  const name = flag === 'bootstrap-server' ? 'bootstrap.servers' : 'bootstrap.controllers';
  return session.client(withServers(session.clientProperties(file), options.required(flag), name));
}

/** The command line replaces the addresses in a file. */
export const withServers = (properties: Properties, servers: string, name = 'bootstrap.servers'): Map<string, string> =>
  new Map([...[...properties].filter(([key]) => !/^bootstrap\.(servers|controllers)$/.test(key)), [name, servers]]);
