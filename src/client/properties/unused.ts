import { similarNames } from '../../base/index.ts';
import type { Properties } from '../../config/index.ts';
import { consumerOptions, producerOptions } from './record-options.ts';

/** Node tries all addresses of a host, which is the default of `client.dns.lookup`. */
const OF_CLIENT = [
  'bootstrap.servers',
  'bootstrap.controllers',
  'security.protocol',
  'client.id',
  'client.dns.lookup',
  'default.api.timeout.ms',
  'request.timeout.ms',
  'config.providers',
  'enable.ssl.certificate.verification',
];

/** The TLS and SASL properties of a client, in Java's spelling. */
const OF_SECURITY = [
  ...['type', 'location', 'password', 'certificates'].map((end) => `ssl.truststore.${end}`),
  ...['type', 'location', 'password', 'key', 'certificate.chain'].map((end) => `ssl.keystore.${end}`),
  ...['key.password', 'cipher.suites', 'enabled.protocols', 'endpoint.identification.algorithm'].map(
    (end) => `ssl.${end}`,
  ),
  ...['mechanism', 'jaas.config', 'client.callback.handler.class'].map((end) => `sasl.${end}`),
  ...['class', 'callback.handler.class', 'read.timeout.ms'].map((end) => `sasl.login.${end}`),
  ...['token.endpoint.url', 'scope', 'header.urlencode', 'jwt.retriever.class'].map((end) => `sasl.oauthbearer.${end}`),
  ...['id', 'secret'].map((end) => `sasl.oauthbearer.client.credentials.client.${end}`),
];

/** Properties of Java or librdkafka that resemble a used one, or have no dot. They are not misspelt. */
const WITHOUT_EFFECT = [
  'retries',
  'debug',
  'log_level',
  'metadata.max.idle.ms',
  'max.poll.records',
  'group.protocol.type',
  'compression.level',
  'enable.auto.offset.store',
  'sasl.oauthbearer.jwt.validator.class',
  'sasl.oauthbearer.jwks.endpoint.url',
];

/** A file can also configure the client of a schema registry, as that of `ottla start --secure` does. */
export const REGISTRY_PROPERTY = /^(basic\.auth|schema\.registry)\./;

/** Collects the names that are looked up. */
class Lookups extends Map<string, string> {
  readonly names: string[] = [];

  override get(name: string): string | undefined {
    this.names.push(name);
    return super.get(name);
  }
}

/** The properties that no client, producer or consumer uses, each with the probable cause. */
export function unusedProperties(properties: Properties): string[] {
  const lookups = new Lookups([['group.id', 'any']]);
  producerOptions(lookups);
  consumerOptions(lookups);
  const known = [...OF_CLIENT, ...OF_SECURITY, ...lookups.names];
  const protocol = properties.get('security.protocol')?.toUpperCase() ?? 'PLAINTEXT';
  const providers = properties.get('config.providers')?.split(/[\s,]+/) ?? [];
  const reasons = [...properties].flatMap(([name, value]) => {
    const [variable] = [...value.matchAll(/\$\{([^}:]*):[^}]*\}/g)].find(([, of = '']) => providers.includes(of)) ?? [];
    if (variable !== undefined) return [`${name} (${variable} has no value)`];
    if (REGISTRY_PROPERTY.test(name)) return [];
    const [, layer] = /^(sasl|ssl)\./.exec(name) ?? [];
    if (layer !== undefined && !protocol.includes(layer.toUpperCase()))
      return [`${name} (security.protocol is ${protocol})`];
    if (name === 'bootstrap.controllers' && properties.has('bootstrap.servers'))
      return [`${name} (bootstrap.servers is used)`];
    if (known.includes(name)) return [];
    if (WITHOUT_EFFECT.includes(name)) return [name];
    // Its use would fence the application that owns the id.
    if (name === 'transactional.id') return [`${name} (records are sent without a transaction)`];
    if (name.startsWith('config.providers.')) return [];
    const [similar] = similarNames(name, known, (each) => each.length / 6);
    // A line without a dot may be the rest of a password.
    if (similar === undefined)
      return /^[a-z]+(\.[a-z][a-z\d_]*)+$/.test(name) ? [name] : ['a line that names no property'];
    return [`${name} (did you mean ${similar}?)`];
  });
  return [...new Set(reasons)];
}
