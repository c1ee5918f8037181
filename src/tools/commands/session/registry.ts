import { addressText } from '../../../base/index.ts';
import { numberIn, parseBootstrapServers, type ClientEnvironment } from '../../../client/index.ts';
import type { Properties } from '../../../config/index.ts';
import { httpTransport, RegistryClient, registryTls } from '../../../services/serde/index.ts';
import { BOOTSTRAP, REGISTRY_URL } from './connection.ts';

const PREFIX = 'schema.registry.';
const DEFAULT_PORT = 8081;

/** A client of the schema registry, from the properties of Confluent's serializers. */
export async function registryOf(
  properties: Properties,
  environment: ClientEnvironment,
  timeoutMs = numberIn(properties, 'default.api.timeout.ms'),
): Promise<RegistryClient> {
  const url = registryUrlOf(properties);
  const credentials = properties.get('basic.auth.user.info') ?? properties.get(`${PREFIX}basic.auth.user.info`);
  const tls = await registryTls(url, properties, environment.fs);
  return new RegistryClient(httpTransport({ url, credentials, tls, timeoutMs }));
}

export const registryUrlOf = (properties: Properties): string =>
  properties.get(REGISTRY_URL) ?? besideBroker(properties);

function besideBroker(properties: Properties): string {
  const host = parseBootstrapServers(properties.get(BOOTSTRAP) ?? '')[0]?.host ?? '';
  const scheme = /ssl$/i.test(properties.get('security.protocol') ?? '') ? 'https' : 'http';
  return `${scheme}://${addressText({ host, port: DEFAULT_PORT })}`;
}
