import type { BrokerConfigName } from '../definitions/brokers.ts';
import type { ConfigDefinition, ConfigValue, Properties } from '../definitions/definition.ts';
import { withOlderLimit } from '../definitions/older-limits.ts';
import type { BrokerConfig } from './broker-config.ts';

/**
 * The effective value for a topic or group: its override, else the broker's synonym, else the default. Invalid
 * overrides are ignored: a newer version may have written them to the metadata log.
 */
export function resourceValue(
  definition: ConfigDefinition,
  overrides: Properties,
  broker: BrokerConfig,
  synonym: BrokerConfigName | undefined,
): ConfigValue {
  const text = overrides.get(definition.name);
  const own = text === undefined ? undefined : withOlderLimit(definition).parse(text);
  if (own !== undefined && !('message' in own)) return own.value;
  return synonym === undefined ? definition.initial.value : broker.get(synonym);
}
