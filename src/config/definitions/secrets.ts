import { definitionOf } from './brokers.ts';

/** Configs outside of the table of broker configs that have no secret. */
const PUBLIC = /^(ottla\..+(?<!\.password)|super\.users|allow\.everyone\.if\.no\.acl\.found)$/;

/**
 * Whether the value of a broker config must stay out of logs, command lines and recordings: its type is PASSWORD, or unknown
 * (KafkaConfig.maybeSensitive).
 */
export function isSecretConfig(name: string): boolean {
  const definition = definitionOf(name);
  return definition === undefined ? !PUBLIC.test(name) : definition.sensitive;
}
