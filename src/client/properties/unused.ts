import { editDistance, type Properties } from '../../config/index.ts';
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
];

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
  const known = [...OF_CLIENT, ...lookups.names];
  const protocol = properties.get('security.protocol')?.toUpperCase() ?? 'PLAINTEXT';
  const reasons = [...properties.keys()].flatMap((name) => {
    if (known.includes(name)) return [];
    if (WITHOUT_EFFECT.includes(name)) return [name];
    // Its use would fence the application that owns the id.
    if (name === 'transactional.id') return [`${name} (records are sent without a transaction)`];
    if (name.startsWith('config.providers.')) return [];
    const [, layer] = /^(sasl|ssl)\./.exec(name) ?? [];
    if (layer !== undefined)
      return protocol.includes(layer.toUpperCase()) ? [] : [`${name} (security.protocol is ${protocol})`];
    const similar = known.find((each) => editDistance(name.slice(0, 100), each) <= each.length / 6);
    // A line without a dot may be the rest of a password.
    if (similar === undefined)
      return /^[a-z]+(\.[a-z][a-z\d_]*)+$/.test(name) ? [name] : ['a line that names no property'];
    return [`${name} (did you mean ${similar}?)`];
  });
  return [...new Set(reasons)];
}
