/** Decides whether the filter of a rule selects a request or a file. */
import type { FaultRule } from '../api/index.ts';
import type { Exchange } from '../traffic/exchange.ts';
import type { TopicPartition } from './partitions.ts';

/** Whether a file is in a partition folder that the rule selects, such as `orders-0`. */
export function isIn(path: string, { topic, partition }: FaultRule): boolean {
  if (topic === undefined && partition === undefined) return true;
  return path.split('/').some((folder) => {
    const [, name, index] = /^(.+)-(\d+)$/.exec(folder) ?? [];
    return (
      name !== undefined &&
      (topic === undefined || topic === name) &&
      (partition === undefined || partition === Number(index))
    );
  });
}

export const isAt = ({ topic, partition }: FaultRule, at: TopicPartition): boolean =>
  (topic === undefined || topic === at.topic) &&
  (partition === undefined || at.partition === undefined || partition === at.partition);

export function matches(rule: FaultRule, exchange: Exchange, partitions: readonly TopicPartition[]): boolean {
  const { api, version, clientId, topic, partition, group, transactionalId } = rule;
  if (api !== undefined && ![api].flat().includes(exchange.api.name)) return false;
  if (version !== undefined && version !== exchange.version) return false;
  if (clientId !== undefined && clientId !== exchange.clientId) return false;
  if ((topic !== undefined || partition !== undefined) && !partitions.some((at) => isAt(rule, at))) return false;
  if (
    group !== undefined &&
    !names(exchange.body, group, ['groupId', 'groups', 'groupsNames', 'groupIds', 'key', 'coordinatorKeys'])
  )
    return false;
  return (
    transactionalId === undefined ||
    names(exchange.body, transactionalId, [
      'transactionalId',
      'v3AndBelowTransactionalId',
      'transactions',
      'key',
      'coordinatorKeys',
    ])
  );
}

/** Whether one of these fields contains the name, directly or in a list. */
function names(body: unknown, name: string, fields: readonly string[]): boolean {
  return fields.some((field) => {
    const value = (body as Readonly<Record<string, unknown>> | undefined)?.[field];
    if (!Array.isArray(value)) return value === name;
    return value.some((item: unknown) => item === name || names(item, name, ['groupId', 'transactionalId']));
  });
}
