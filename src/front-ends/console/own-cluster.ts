/** The console of brokers that this process runs or has started. */
import { listenerForHttp, type Broker, type NodeSettings } from '../../broker/index.ts';
import { listenerProtocol } from '../../config/index.ts';
import { formatAddress, formatUrl, sendsPlainPasswords, type HttpEndpoint } from '../../adapters/http/index.ts';
import type { ConsoleTarget } from './target.ts';

const WITH_PASSWORD = ['PLAIN', 'SCRAM-SHA-512', 'SCRAM-SHA-256'];
/** Never the key store: it is the identity of the broker. */
const TRUST = [
  'ssl.truststore.type',
  'ssl.truststore.location',
  'ssl.truststore.password',
  'ssl.truststore.certificates',
  'ssl.endpoint.identification.algorithm',
] as const;

export interface OwnCluster extends Pick<ConsoleTarget, 'activity' | 'children' | 'control' | 'findings'> {
  /** Those of the first broker. */
  readonly settings: NodeSettings;
  readonly brokers: readonly Pick<Broker, 'addresses'>[];
  readonly registryPort: number | undefined;
  /** Returns the running brokers of this process; undefined if they have their own processes. */
  readonly local?: () => readonly Broker[];
}

const protocolOf = ({ config }: NodeSettings): string =>
  listenerProtocol(config, listenerForHttp(config)) ?? 'PLAINTEXT';

/**
 * Whether the console needs TLS. Passwords on the loopback interface do not, which spares the browser's warning about the
 * certificate, unless the listener also requires a client certificate. Without SASL, the browser's certificate names the user.
 */
export function needsTls(settings: NodeSettings, isLoopback: boolean): boolean {
  const { config } = settings;
  if (protocolOf(settings) !== 'SASL_SSL') return protocolOf(settings) === 'SSL';
  // With SASL, the config counts only with the prefix of the listener.
  const [listener, name] = [listenerForHttp(config), 'ssl.client.auth'] as const;
  const isSet = config.ownOfListener(listener, name) !== undefined;
  return !isLoopback || (isSet && config.ofListener(listener, name) === 'required');
}

export function ownTarget({ settings, brokers, registryPort, local, ...others }: OwnCluster): ConsoleTarget {
  const { config, schemaRegistry } = settings;
  const [listener, protocol] = [listenerForHttp(config), protocolOf(settings)];
  const addresses = brokers.flatMap(({ addresses }) => addresses.filter((each) => each.listener === listener));
  const properties = new Map([
    ['bootstrap.servers', addresses.map(formatAddress).join()],
    ['security.protocol', protocol],
  ]);
  for (const name of TRUST) {
    const value = config.ofListener(listener, name);
    if (value !== null) properties.set(name, value);
  }
  const enabled = config.ofListener(listener, 'sasl.enabled.mechanisms');
  const users: HttpEndpoint = { host: '', port: 0, hasTls: false, hasUsers: true };
  return {
    properties,
    mechanisms: protocol.startsWith('SASL') ? WITH_PASSWORD.filter((name) => enabled.includes(name)) : undefined,
    allowsPlainPasswords: sendsPlainPasswords(protocol, enabled),
    registry:
      schemaRegistry && registryPort !== undefined
        ? { url: formatUrl({ ...schemaRegistry, port: registryPort }), isOwn: true }
        : undefined,
    ...(local && {
      local: {
        brokers: () => local().map(({ nodeId, forConsole }) => ({ nodeId, request: forConsole.request })),
        signIn: () => local()[0]?.forConsole.security(users)?.signIn,
      },
      activity: async () => local().map(({ forConsole }) => forConsole.activity()),
    }),
    ...others,
  };
}
