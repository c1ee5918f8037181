/** The rules for changing listeners while a broker runs (KIP-226, Kafka's DynamicListenerConfig). */
import type { BrokerConfigName } from '../definitions/brokers.ts';
import type { ConfigProblem } from '../definitions/definition.ts';
import type { BrokerConfig } from '../effective/broker-config.ts';
import { endpointText, readListeners, type Listener } from '../effective/listeners.ts';

/**
 * Key store, trust store and login configs that can change at runtime only with a listener prefix
 * (DynamicBrokerConfig.DYNAMIC_SECURITY_CONFIGS).
 */
export const STORE_CONFIGS: ReadonlySet<string> = new Set<string>([
  'ssl.keystore.type',
  'ssl.keystore.location',
  'ssl.keystore.password',
  'ssl.keystore.key',
  'ssl.keystore.certificate.chain',
  'ssl.key.password',
  'ssl.truststore.type',
  'ssl.truststore.location',
  'ssl.truststore.password',
  'ssl.truststore.certificates',
] satisfies BrokerConfigName[]);

/** Listener configs that can also be set as cluster-wide defaults. */
export const LISTENER_LIMITS: ReadonlySet<string> = new Set<string>([
  'max.connections',
  'max.connection.creation.rate',
  'num.network.threads',
] satisfies BrokerConfigName[]);

/** Listeners can be added, and removed unless the broker advertises them. One that stays keeps its address, protocol and configs. */
export function brokenByListenerChange(current: BrokerConfig, next: BrokerConfig): ConfigProblem[] {
  const names = ['listeners', 'listener.security.protocol.map'] as const;
  if (names.every((name) => current.text(name) === next.text(name))) return [];
  const problem = (message: string): ConfigProblem[] => [{ name: 'listeners', message }];
  const { listeners: after, problems } = readListeners(next);
  if (problems.length > 0) return problems;
  // A broker registers the listeners of its static configs.
  const advertised = readListeners(current.with({})).listeners.advertised.map(({ name }) => name);
  const kept = after.listeners.map(({ name }) => name);
  if (!advertised.every((name) => kept.includes(name)))
    return problem(
      `Advertised listeners '${advertised.join(', ')}' must be a subset of listeners '${kept.join(', ')}'`,
    );
  const before = readListeners(current).listeners;
  const addresses = (listeners: readonly Listener[]): string => listeners.map(endpointText).sort().join(',');
  if (addresses(before.controllerListeners) !== addresses(after.controllerListeners))
    return problem('The listeners of the controller cannot be updated dynamically');
  for (const open of before.listeners) {
    const { name, securityProtocol } = open;
    const listener = after.listeners.find((each) => each.name === name);
    if (listener === undefined) continue;
    // Apache Kafka accepts another address and uses it after a restart. Ottla opens its listeners before it has the metadata.
    if (listener.host !== open.host || ![0, open.port].includes(listener.port))
      return problem(`The address of the existing listener ${endpointText(open)} cannot be updated dynamically`);
    if (hasFixedChange(name, current, next))
      return problem(
        `Configs cannot be updated dynamically for existing listener ListenerName(${name}), restart broker or create a new listener for update`,
      );
    if (listener.securityProtocol !== securityProtocol)
      return problem(`Security protocol cannot be updated for existing listener ListenerName(${name})`);
  }
  return [];
}

/** Whether a config of the listener differs that an open listener cannot change. */
function hasFixedChange(listener: string, current: BrokerConfig, next: BrokerConfig): boolean {
  const prefix = `listener.name.${listener.toLowerCase()}.`;
  return [...current.layers, ...next.layers]
    .flatMap(({ properties }) => [...properties.keys()])
    .flatMap((name) => (name.startsWith(prefix) ? [name.slice(prefix.length)] : []))
    .filter((name) => !STORE_CONFIGS.has(name) && !LISTENER_LIMITS.has(name))
    .some((name) => current.ownOfListener(listener, name) !== next.ownOfListener(listener, name));
}
