import type { ConfigValue, Properties } from '../definitions/definition.ts';
import {
  groupConfigs,
  groupSynonym,
  STREAMS_ASSIGNOR,
  type GroupConfigName,
  type GroupConfigValues,
} from '../definitions/groups.ts';
import type { BrokerConfig } from './broker-config.ts';
import { resourceValue } from './resource-value.ts';

/** The effective configs of one group. */
export interface GroupConfig {
  get<N extends GroupConfigName>(name: N): GroupConfigValues[N];
}

/** Returns the configs of a group; those it does not set come from the broker. */
export function groupConfig(broker: BrokerConfig, overrides: Properties): GroupConfig {
  const values = new Map<string, ConfigValue>();
  for (const definition of groupConfigs.values()) {
    values.set(definition.name, resourceValue(definition, overrides, broker, groupSynonym(definition.name)));
  }
  if (!overrides.has(STREAMS_ASSIGNOR)) values.set(STREAMS_ASSIGNOR, streamsAssignorNames(broker)[0] ?? null);
  // `groupConfigs` defines both the parser and the type of each name.
  return { get: (name) => values.get(name) as GroupConfigValues[typeof name] };
}

/** The names of the broker's task assignors; the first is the default. The config can also name the class. */
export function streamsAssignorNames(broker: BrokerConfig): string[] {
  return broker.get('group.streams.assignors').map((name) => (name.endsWith('.StickyTaskAssignor') ? 'sticky' : name));
}
