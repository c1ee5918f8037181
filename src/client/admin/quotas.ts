import { AlterClientQuotas, DescribeClientQuotas } from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import { checked, errorIn, type Outcome } from '../kafka-error.ts';
import type { ChangeOptions } from './topics.ts';

/** Names by type (`user`, `client-id`, `ip`). Null is the default entity of a type. */
export type QuotaEntity = Readonly<Record<string, string | null>>;

export interface Quota {
  readonly entity: QuotaEntity;
  /** By name, such as `producer_byte_rate`. */
  readonly values: Readonly<Record<string, number>>;
}

/** The reasons why a quota that a broker accepts will probably apply to nobody. Each is one sentence. */
export const quotaWarnings = (entity: QuotaEntity): string[] =>
  Object.entries(entity).flatMap(([type, name]) => {
    if (name === '<default>' || name === '*')
      return `The name ${name} is taken literally: \`ottla quotas set --default ${type}\` sets the default.`;
    if (type === 'user' && /^user:/i.test(name ?? ''))
      return `The name ${name} is taken literally: a quota names its user without "User:".`;
    if (name !== null && name !== name.trim()) return `The name "${name}" is taken literally, with its spaces.`;
    return [];
  });

const MATCH = { exact: 0, default: 1, any: 2 } as const;

/**
 * @param filter like an entity; a type with the value undefined matches every entity that has this type
 * @param options.strict whether entities with further types are left out
 */
export async function describeQuotas(
  client: Client,
  filter: Readonly<Record<string, string | null | undefined>> = {},
  { strict = false }: { readonly strict?: boolean } = {},
): Promise<Quota[]> {
  const components = Object.entries(filter).map(([entityType, name]) => ({
    entityType,
    matchType: name === undefined ? MATCH.any : name === null ? MATCH.default : MATCH.exact,
    match: name ?? null,
  }));
  const { entries } = checked(await client.toAny(DescribeClientQuotas, { components, strict }));
  return (entries ?? []).map(({ entity, values }) => ({
    entity: entityOf(entity),
    values: Object.fromEntries(values.map(({ key, value }) => [key, value])),
  }));
}

/** The value null removes a quota. */
export async function alterQuotas(
  client: Client,
  changes: readonly { readonly entity: QuotaEntity; readonly values: Readonly<Record<string, number | null>> }[],
  { validateOnly = false }: ChangeOptions = {},
): Promise<(Outcome & { readonly entity: QuotaEntity })[]> {
  const entries = changes.map(({ entity, values }) => ({
    entity: Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName })),
    ops: Object.entries(values).map(([key, value]) => ({ key, value: value ?? 0, remove: value === null })),
  }));
  const response = await client.toAny(AlterClientQuotas, { entries, validateOnly });
  return response.entries.map((entry) => ({ entity: entityOf(entry.entity), error: errorIn(entry) }));
}

const entityOf = (parts: readonly { readonly entityType: string; readonly entityName: string | null }[]): QuotaEntity =>
  Object.fromEntries(parts.map(({ entityType, entityName }) => [entityType, entityName]));
