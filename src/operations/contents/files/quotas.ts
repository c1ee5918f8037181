import { describeQuotas, type Client, type Quota, type QuotaEntity } from '../../../client/index.ts';
import type { QuotaToSet } from '../../../contents-format/index.ts';

export function entityOf({ user, clientId, ip }: QuotaToSet): QuotaEntity {
  const parts = Object.entries({ user, 'client-id': clientId, ip }).filter(([, name]) => name !== undefined);
  if (parts.length === 0) throw new Error('a quota needs a user, a clientId or an ip; null stands for the default');
  return Object.fromEntries(parts) as QuotaEntity;
}

/** Like a config, a limit can be in quotes. */
export const limitsOf = ({ limits }: QuotaToSet): Quota['values'] =>
  Object.fromEntries(
    Object.entries(limits).map(([name, value]) => {
      if (typeof value === 'string' && !/^-?\d+(\.\d+)?(e[+-]?\d+)?$/i.test(value))
        throw new Error(`${name} of a quota must be a number, not ${JSON.stringify(value)}`);
      return [name, Number(value)];
    }),
  );

/** Equal entities have the same text. */
export const entityText = (entity: QuotaEntity): string =>
  Object.entries(entity)
    .map(([type, name]) => (name === null ? `default ${type}` : `${type} ${name}`))
    .sort()
    .join(', ');

/** Adds the limits that the cluster has for each entity. */
export async function withCurrentValues(
  client: Client,
  quotas: readonly Quota[],
): Promise<(Quota & { readonly current: Quota['values'] })[]> {
  if (quotas.length === 0) return [];
  const existing = new Map((await describeQuotas(client)).map(({ entity, values }) => [entityText(entity), values]));
  return quotas.map((quota) => ({ ...quota, current: existing.get(entityText(quota.entity)) ?? {} }));
}
