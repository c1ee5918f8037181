/** Kafka 4 has raised the smallest size of a segment from 14 bytes to 1 MiB (KIP-1030). */

import { int, type ConfigDefinition } from './definition.ts';

/**
 * The definition with the limits of Kafka 3. A broker that imitates such a release accepts these values, and each broker reads them,
 * because its metadata log can have them.
 */
export function withOlderLimit(definition: ConfigDefinition): ConfigDefinition {
  const { name, scope, doc } = definition;
  if (name !== 'segment.bytes' && name !== 'log.segment.bytes') return definition;
  return int({ default: Number(definition.initial.value), min: 14, scope, supported: true, doc }).define(name);
}
