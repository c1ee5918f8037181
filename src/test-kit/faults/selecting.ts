/** Decides whether the filter of a rule selects a request or a file. */
import type { FaultRule } from '../api/index.ts';
import { fitsName, type Exchange } from '../../observing/index.ts';
import { isAt, TOPIC_LISTS, type TopicPartition } from './partitions.ts';
import type { Api } from '../../wire/messages/index.ts';

const COORDINATOR_KEYS = ['key', 'coordinatorKeys'];
/** The fields of requests in which each filter looks. */
const FIELDS = {
  topic: [...TOPIC_LISTS],
  partition: [...TOPIC_LISTS],
  group: ['groupId', 'groups', 'groupsNames', 'groupIds', ...COORDINATOR_KEYS],
  transactionalId: [
    'transactionalId',
    'transactionalIds',
    'v3AndBelowTransactionalId',
    'transactions',
    ...COORDINATOR_KEYS,
  ],
};

export const isOfSignIn = (api: string): boolean => api === 'SaslHandshake' || api === 'SaslAuthenticate';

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

export const selectsAny = (rule: FaultRule, partitions: readonly TopicPartition[]): boolean =>
  (rule.topic ?? rule.partition) === undefined || partitions.some((at) => isAt(rule, at));

export function matches(rule: FaultRule, exchange: Exchange, partitions: readonly TopicPartition[]): boolean {
  const { api, version, clientId, group, transactionalId } = rule;
  if (api !== undefined && ![api].flat().includes(exchange.api.name)) return false;
  if (api === undefined && (rule.handled ?? rule.throttle) !== undefined && isOfSignIn(exchange.api.name)) return false;
  if (version !== undefined && version !== exchange.version && version !== exchange.sentVersion) return false;
  if (clientId !== undefined && !fitsName(clientId, exchange.clientId)) return false;
  if (!selectsAny(rule, partitions)) return false;
  if (group !== undefined && !names(exchange.body, group, FIELDS.group)) return false;
  return transactionalId === undefined || names(exchange.body, transactionalId, FIELDS.transactionalId);
}

/** Why the rule can select no request of this API; undefined if it can. */
export function obstacleTo(rule: FaultRule, { name, request, response, listeners }: Api): string | undefined {
  if (!listeners.includes('broker')) return `clients send no request of ${name} to a broker`;
  const [lowest, highest] = request.versions;
  const { version = lowest } = rule;
  if (version < lowest || version > highest)
    return `a fault can select the versions ${lowest} to ${highest} of ${name}, not ${version}`;
  if (rule.handled === true && isOfSignIn(name)) return `${name} stores nothing: remove handled`;
  const throttlesSince = response.shape['throttleTimeMs']?.spec.since ?? Infinity;
  if (rule.throttle !== undefined && (rule.version ?? highest) < throttlesSince)
    return `a response of ${name} has no throttle time${throttlesSince > highest ? '' : ` before version ${throttlesSince}`}`;
  const present = { ...request.shape, ...request.shape['groups']?.spec.element?.spec.shape };
  const [filter] =
    Object.entries(FIELDS).find(
      ([each, fields]) => rule[each as keyof typeof FIELDS] !== undefined && !fields.some((field) => field in present),
    ) ?? [];
  return filter && `a fault with ${filter} selects no request of ${name}; remove ${filter}, or select by clientId`;
}

/** Whether one of these fields contains the name, directly or in a list. */
function names(body: unknown, name: string, fields: readonly string[]): boolean {
  return fields.some((field) => {
    const value = (body as Readonly<Record<string, unknown>> | undefined)?.[field];
    if (!Array.isArray(value)) return value === name;
    return value.some((item: unknown) => item === name || names(item, name, ['groupId', 'transactionalId']));
  });
}
