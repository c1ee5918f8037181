import { numberIn, parseBootstrapServers, type ClientEnvironment } from '../../client/index.ts';
import type { Properties } from '../../config/index.ts';
import { httpTransport, RegistryClient, type RegistryAddress } from '../../serde/index.ts';
import { BOOTSTRAP, REGISTRY_URL } from './connection.ts';

const PREFIX = 'schema.registry.';
const DEFAULT_PORT = 8081;

/** A client of the schema registry, from the properties of Confluent's serializers. */
export async function registryOf(properties: Properties, environment: ClientEnvironment): Promise<RegistryClient> {
  const url = properties.get(REGISTRY_URL) ?? besideBroker(properties);
  const credentials = properties.get('basic.auth.user.info') ?? properties.get(`${PREFIX}basic.auth.user.info`);
  const tls = /https:/i.test(url) ? await tlsOf(properties, environment) : undefined;
  const timeoutMs = numberIn(properties, 'default.api.timeout.ms');
  return new RegistryClient(httpTransport({ url, credentials, tls, timeoutMs }));
}

function besideBroker(properties: Properties): string {
  const host = parseBootstrapServers(properties.get(BOOTSTRAP) ?? '')[0]?.host ?? '';
  const scheme = /ssl$/i.test(properties.get('security.protocol') ?? '') ? 'https' : 'http';
  return `${scheme}://${host.includes(':') ? `[${host}]` : host}:${DEFAULT_PORT}`;
}

/** Without `schema.registry.ssl.*`, the stores for the brokers apply. */
async function tlsOf(properties: Properties, { fs }: ClientEnvironment): Promise<RegistryAddress['tls']> {
  const own = [...properties]
    .filter(([name]) => name.startsWith(`${PREFIX}ssl.`))
    .map(([name, value]) => [name.slice(PREFIX.length), value] as const);
  const { clientOptions, readClientTls } = await import('../../authentication/index.ts');
  return clientOptions(readClientTls(own.length > 0 ? new Map(own) : properties, fs));
}
