import { parseAddress, type Clock, type Random } from '../../base/index.ts';
import type { Properties } from '../../config/index.ts';
import { connectTcp, type Address, type Connect } from '../../adapters/network/index.ts';
import { checkingAdvertised } from '../advertised-addresses.ts';
import { Client, type ClientOptions } from '../client.ts';
import { networkTransport } from '../transport.ts';
import type { PropertySources } from './client-properties.ts';
import { booleanIn, choiceIn, ClientPropertiesError, numberIn } from './values.ts';

export interface ClientEnvironment extends PropertySources {
  readonly clock: Clock;
  readonly random: Random;
  /** For a client in a container: the address on this machine for one in the container. Throws if there is none. */
  readonly route?: ((to: Address) => Address) | undefined;
}

const DEFAULT_PORT = 9092;

/**
 * Creates a client, which connects for its first request. Rejects with ClientPropertiesError.
 * @param properties from `clientProperties`
 * @param defaults for options that the properties do not set
 * @param warn see `checkingAdvertised`
 */
export async function createClient(
  properties: Properties,
  environment: ClientEnvironment,
  defaults: Pick<ClientOptions, 'clientId' | 'timeoutMs' | 'failsFast' | 'onDelay' | 'clusterId'> = {},
  warn?: (message: string) => void,
): Promise<Client> {
  const reachesControllers = properties.has('bootstrap.controllers') && !properties.has('bootstrap.servers');
  const bootstrap = parseBootstrapServers(
    properties.get(reachesControllers ? 'bootstrap.controllers' : 'bootstrap.servers') ?? '',
  );
  const [connect, { route }] = [await connectOf(properties, environment), environment];
  const routed: Connect = route === undefined ? connect : async (to, events) => connect(route(to), events);
  const transport = networkTransport(bootstrap, routed, 'client');
  return new Client({
    transport: { ...(reachesControllers ? transport : checkingAdvertised(transport, warn)), reachesControllers },
    clock: environment.clock,
    clientId: properties.get('client.id') ?? defaults.clientId,
    timeoutMs: numberIn(properties, 'default.api.timeout.ms') ?? defaults.timeoutMs,
    requestTimeoutMs: numberIn(properties, 'request.timeout.ms'),
    failsFast: defaults.failsFast,
    onDelay: defaults.onDelay,
    clusterId: defaults.clusterId,
  });
}

/** Reads a list such as `a:9092, SSL://[::1]:9093, b`. Throws ClientPropertiesError. */
export function parseBootstrapServers(list: string): Address[] {
  const servers = list.split(/[\s,]+/).filter((server) => server !== '');
  if (servers.length === 0) throw new ClientPropertiesError('bootstrap.servers is missing');
  return servers.map((server) => {
    const { host = '', port = 0 } = parseAddress(server.replace(/^[\w.-]+:\/\/|\/$/g, ''), DEFAULT_PORT) ?? {};
    if (port === 0 || !/^[\w.:%-]*$/.test(host) || /^\d+$/.test(server))
      throw new ClientPropertiesError(`the bootstrap server ${server} is not of the form host:port`);
    return { host: host || 'localhost', port };
  });
}

/**
 * Opens connections with the TLS and SASL of the properties.
 * @param token for OAUTHBEARER, instead of the login of the properties
 */
export async function connectOf(
  properties: Properties,
  environment: ClientEnvironment,
  token?: string,
): Promise<Connect> {
  const protocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;
  const protocol = choiceIn(properties, 'security.protocol', protocols) ?? 'PLAINTEXT';
  if (protocol === 'PLAINTEXT') return connectTcp;
  const authentication = await import('../../security/authentication/index.ts');
  try {
    const tls = protocol.endsWith('SSL') ? authentication.readClientTls(properties, environment.fs) : undefined;
    const trustsAnyServer = booleanIn(properties, 'enable.ssl.certificate.verification') === false;
    const login = () =>
      token === undefined
        ? authentication.readClientLogin(properties, environment)
        : authentication.bearerLogin({ get: () => token });
    return authentication.secureConnect({
      tls: tls && { ...tls, trustsAnyServer },
      login: protocol.startsWith('SASL') ? login() : undefined,
    });
  } catch (error) {
    throw error instanceof authentication.SecuritySettingsError ? new ClientPropertiesError(error.message) : error;
  }
}
