/** Reads Redpanda's `redpanda.yaml` and `.bootstrap.yaml`, and translates its settings for SASL, TLS and ACLs. */
import * as v from 'valibot';
import { messageOf } from '../../../base/index.ts';
import { parseYaml } from '../../../adapters/yaml/index.ts';
import { jaasText, splitList } from '../../../config/index.ts';
import { registryConfigs } from '../../../schemas/registry/index.ts';
import { STANDARD_AUTHORIZER } from '../../../security/authorization/index.ts';
import { refuse } from '../../image/index.ts';
import { mountedText } from '../model/mounts.ts';
import type { ContainerSpec } from '../model/spec.ts';
import { publishedAs } from './host-listeners.ts';

const text = v.nullish(v.string());
/** Redpanda takes one entry in place of a list. */
const oneOrMore = <Entry extends v.GenericSchema>(entry: Entry) =>
  v.pipe(
    v.optional(v.unknown(), []),
    v.transform((given) => [given ?? []].flat()),
    v.array(entry),
  );
const LISTENERS = oneOrMore(v.object({ name: text, address: text, port: v.string(), authentication_method: text }));
const TLS = oneOrMore(
  v.object({ name: text, enabled: text, cert_file: text, key_file: text, require_client_auth: text }),
);
const OF_NODE = {
  kafka_api: LISTENERS,
  advertised_kafka_api: LISTENERS,
  kafka_api_tls: TLS,
  admin: LISTENERS,
  admin_api_tls: TLS,
  seed_servers: oneOrMore(v.unknown()),
};
const NODE_FILE = v.looseObject({
  redpanda: v.nullish(v.looseObject(OF_NODE), {}),
  schema_registry: v.nullish(v.object({ schema_registry_api: LISTENERS, schema_registry_api_tls: TLS }), {}),
  pandaproxy: v.nullish(v.object({ pandaproxy_api: LISTENERS }), {}),
});
const HARMLESS = /^(data_directory|developer_mode|(advertised_)?rpc_(server|api))$/;
const ADMIN_PORT = 9644;
const MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'];

type Listeners = v.InferOutput<typeof LISTENERS>;

export interface RedpandaFiles {
  readonly node: v.InferOutput<typeof NODE_FILE>;
  /** By the flags that they stand for. */
  readonly addresses: ReadonlyMap<string, string[]>;
  /** The properties of the cluster. */
  readonly settings: ReadonlyMap<string, string>;
  readonly admin: { readonly port: number; readonly hasTls: boolean };
  readonly hasSeeds: boolean;
  readonly unread: readonly string[];
}

function readFile<Schema extends v.GenericSchema>(
  service: ContainerSpec,
  name: string,
  schema: Schema,
): v.InferOutput<Schema> {
  const path = `/etc/redpanda/${name}`;
  try {
    return v.parse(schema, parseYaml(name, mountedText(service, path) ?? '')[0]?.value(String) ?? {});
  } catch (error) {
    const place = v.isValiError(error) ? `${v.getDotPath(error.issues[0])}: ` : '';
    return refuse(path, `cannot be read: ${place}${messageOf(error)}`);
  }
}

const nameOf = ({ name }: { readonly name?: string | null | undefined }): string =>
  name?.replace(/\W/g, '_') || 'PLAINTEXT';
const isOn = ({ enabled }: { readonly enabled?: string | null | undefined }): boolean => enabled === 'true';

/** Throws UnusableConfigError. */
export function readRedpandaFiles(service: ContainerSpec): RedpandaFiles {
  const node = readFile(service, 'redpanda.yaml', NODE_FILE);
  const ofCluster = readFile(service, '.bootstrap.yaml', v.record(v.string(), v.unknown()));
  const { redpanda, schema_registry: registry, pandaproxy: proxy } = node;
  const texts = (all: Listeners): string[] => all.map((each) => `${nameOf(each)}://${each.address ?? ''}:${each.port}`);
  const others = Object.entries(redpanda).filter(([name]) => !(name in OF_NODE) && !HARMLESS.test(name));
  const hasUsers = (all: Listeners): boolean => all.some((each) => each.authentication_method === 'http_basic');
  const hasSasl = redpanda.kafka_api.some((each) => each.authentication_method === 'sasl');
  return {
    node,
    addresses: new Map([
      ['kafka-addr', texts(redpanda.kafka_api)],
      ['advertise-kafka-addr', texts(redpanda.advertised_kafka_api)],
      ['schema-registry-addr', texts(registry.schema_registry_api)],
      ['pandaproxy-addr', texts(proxy.pandaproxy_api)],
    ]),
    settings: new Map([...others, ...Object.entries(ofCluster)].map(([name, value]) => [name, String(value)])),
    admin: { port: Number(redpanda.admin[0]?.port ?? ADMIN_PORT), hasTls: redpanda.admin_api_tls.some(isOn) },
    hasSeeds: redpanda.seed_servers.length > 0,
    unread: hasUsers(proxy.pandaproxy_api) && !hasSasl ? ['pandaproxy_api.authentication_method'] : [],
  };
}

/**
 * Throws UnusableConfigError.
 * @param names those of the listeners
 */
export function securityOf(
  service: ContainerSpec,
  names: readonly string[],
  registryPorts: readonly number[],
  { node: { redpanda, schema_registry: registry } }: RedpandaFiles,
  settings: RedpandaFiles['settings'],
): { readonly configs: Map<string, string>; readonly hasSecurity: boolean; readonly superUsers: string[] } {
  const configs = new Map<string, string>();
  const isForAll = settings.get('enable_sasl') === 'true';
  const protocols = names.map((name) => {
    const prefix = `listener.name.${name.toLowerCase()}.`;
    const method = redpanda.kafka_api.find((each) => nameOf(each) === name)?.authentication_method;
    const tls = redpanda.kafka_api_tls.find((each) => nameOf(each) === name && isOn(each));
    if (method === 'mtls_identity' || tls?.require_client_auth === 'true')
      refuse(`listener ${name}`, 'wants client certificates, which Ottla does not read from the settings of Redpanda');
    const hasSasl = method ? method === 'sasl' : isForAll;
    for (const mechanism of hasSasl ? MECHANISMS : [])
      configs
        .set(`${prefix}${mechanism.toLowerCase()}.sasl.jaas.config`, jaasText('scram.ScramLoginModule', []))
        .set('sasl.enabled.mechanisms', MECHANISMS.join())
        .set('sasl.mechanism.inter.broker.protocol', mechanism);
    return `${name}:${hasSasl ? 'SASL_' : ''}${tls ? 'SSL' : 'PLAINTEXT'}`;
  });
  configs.set('listener.security.protocol.map', protocols.join());
  const keys = [...redpanda.kafka_api_tls, ...registry.schema_registry_api_tls, ...redpanda.admin_api_tls].find(isOn);
  const pem = (path: string | null | undefined): string =>
    mountedText(service, path ?? '') ?? refuse(`${path}`, 'is needed for TLS, and is not mounted');
  if (keys !== undefined)
    configs
      .set('ssl.keystore.type', 'PEM')
      .set('ssl.keystore.key', pem(keys.key_file))
      .set('ssl.keystore.certificate.chain', pem(keys.cert_file));
  const port = registryPorts.map((each) => publishedAs(service, each)).findLast(Boolean)?.port;
  if (port !== undefined && registry.schema_registry_api_tls.some(isOn))
    configs.set(registryConfigs.listener, `https://localhost:${port}`);
  if (registry.schema_registry_api.some((each) => each.authentication_method === 'http_basic'))
    configs.set(registryConfigs.authentication, 'required');
  const superUsers = splitList(settings.get('superusers')?.replace(/[[\]]/g, '') ?? '');
  const hasAcls = (settings.get('kafka_enable_authorization') ?? `${isForAll}`) === 'true';
  if (hasAcls) configs.set('authorizer.class.name', STANDARD_AUTHORIZER);
  if (hasAcls && superUsers.length > 0) configs.set('super.users', superUsers.map((each) => `User:${each}`).join(';'));
  return { configs, superUsers, hasSecurity: hasAcls || configs.has('sasl.enabled.mechanisms') };
}
