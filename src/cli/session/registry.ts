import { numberIn, parseBootstrapServers, type Client, type ClientEnvironment } from '../../client/index.ts';
import type { Properties } from '../../config/index.ts';
import {
  httpTransport,
  RegistryClient,
  registryTls,
  type RegistryResponse,
  type RegistryTransport,
} from '../../schemas/serde/index.ts';
import { BOOTSTRAP, REGISTRY_URL } from './connection.ts';

const PREFIX = 'schema.registry.';
const DEFAULT_PORT = 8081;
const DEFAULT_BROKER_PORT = 9092;

/** Where the registry of a cluster is. */
export interface RegistryPlace {
  readonly url: string;
  /** Wraps the transport to that address. */
  readonly checked: (send: RegistryTransport) => RegistryTransport;
}

/** A client of the schema registry, from the properties of Confluent's serializers. */
export async function registryOf(
  properties: Properties,
  environment: ClientEnvironment,
  { url, checked }: RegistryPlace,
  timeoutMs = numberIn(properties, 'default.api.timeout.ms'),
): Promise<RegistryClient> {
  const credentials = properties.get('basic.auth.user.info') ?? properties.get(`${PREFIX}basic.auth.user.info`);
  const tls = await registryTls(url, properties, environment.fs);
  return new RegistryClient(checked(httpTransport({ url, credentials, tls, timeoutMs, keepsConnections: true })));
}

/** Without a configured address, the registry on the default port is used only if it belongs to the cluster. */
export function registryPlace(properties: Properties, client: () => Promise<Client>): RegistryPlace {
  const configured = properties.get(REGISTRY_URL);
  if (configured !== undefined) return { url: configured, checked: (send) => send };
  const { host = '', port } = parseBootstrapServers(properties.get(BOOTSTRAP) ?? '')[0] ?? {};
  const scheme = /ssl$/i.test(properties.get('security.protocol') ?? '') ? 'https' : 'http';
  const url = `${scheme}://${host.includes(':') ? `[${host}]` : host}:${DEFAULT_PORT}`;
  let isConfirmed = false;
  return {
    url,
    checked: (send) => async (path, request) => {
      if (isConfirmed) return send(path, request);
      const response = await send('/v1/metadata/id', { ...request, method: 'GET', body: null });
      if (response.status === 401) return response;
      const ofRegistry = await clusterIdIn(response).catch(() => undefined);
      const ofBrokers = await client()
        .then(async (each) => (await each.metadata([])).clusterId ?? undefined)
        .catch(() => undefined);
      const isKnown = ofRegistry !== undefined && ofBrokers !== undefined;
      // Other registries do not name their cluster. The two default ports of a host belong together.
      if (isKnown ? ofRegistry !== ofBrokers : port !== DEFAULT_BROKER_PORT)
        throw new Error(
          `the schema registry at ${url} ${isKnown ? 'belongs to another cluster than' : 'is not known to belong to'} ` +
            `${host}:${port}: name the right one with --schema-registry`,
        );
      isConfirmed = true;
      return send(path, request);
    },
  };
}

async function clusterIdIn(response: RegistryResponse): Promise<string | undefined> {
  const { scope } = JSON.parse(await response.text()) as {
    readonly scope?: { readonly clusters?: Record<string, string> };
  };
  return scope?.clusters?.['kafka-cluster'];
}
