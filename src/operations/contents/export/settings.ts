/** Topics, ACLs and quotas in the form of contents. */
import {
  asValue,
  compareNames,
  describeConfigs,
  describeQuotas,
  isKafkaError,
  type Client,
  type ResourceConfigs,
  type TopicDescription,
} from '../../../client/index.ts';
import { listed } from '../../../base/index.ts';
import { THROTTLE_CONFIGS } from '../../../admin/index.ts';
import {
  BrokerConfig,
  configSource,
  IMITATED_RELEASE,
  removedTopicConfigs,
  standaloneProperties,
  topicConfigs,
  validateTopicConfigs,
} from '../../../config/index.ts';
import {
  ACL_WILDCARD,
  AclOperation,
  AclPattern,
  AclPermission,
  AclResource,
  type Acl,
} from '../../../metadata/index.ts';
import type { AclToCreate, DeclaredTopic, QuotaToSet } from '../../../contents-format/index.ts';
import { aclText, nameOf, reasonOf } from '../apply/rights-differences.ts';

type Note = (text: string) => void;

/** So that two exports of one cluster are equal. */
const sorted = <T>(all: readonly T[]): T[] =>
  all.toSorted((one, other) => compareNames(JSON.stringify(one), JSON.stringify(other)));

/** @param release undefined if the file names none */
export async function exportedTopics(
  client: Client,
  topics: readonly TopicDescription[],
  release: string | undefined,
  note: Note,
): Promise<Exclude<DeclaredTopic, string>[]> {
  const resources = topics.map(({ name }) => ({ type: 'topic' as const, name }));
  const result = await describeConfigs(client, resources).catch(asValue);
  const described: ResourceConfigs[] = isKafkaError(result)
    ? resources.map((each) => ({ ...each, error: result, configs: [] }))
    : result;
  const reasons = Map.groupBy(described, ({ error, configs }) => {
    if (error !== undefined) return reasonOf(error, 'DescribeConfigs on them');
    return configs.length === 0 ? 'the brokers do not show them' : undefined;
  });
  for (const [reason, hidden] of reasons)
    if (reason !== undefined)
      note(
        `Unknown, because ${reason}: the configs of ${listed(
          hidden.map(({ name }) => name),
          10,
        )}.`,
      );
  const { config: broker } = BrokerConfig.from(new Map([...standaloneProperties, [IMITATED_RELEASE, release ?? '']]));
  // They name the replicas of a move.
  const throttles: readonly string[] = Object.values(THROTTLE_CONFIGS.replicas);
  const unknown = new Set<string>();
  const exported = topics.map(({ name, partitions }, at) => {
    const own = (described[at]?.configs ?? []).flatMap(({ name: config, value, configSource: source, isSensitive }) => {
      if (source !== configSource.topic || throttles.includes(config)) return [];
      if (config === 'remote.storage.enable' && value === 'true') {
        note(`Left out: ${config} of ${name}, which a broker without tiered storage refuses.`);
        return [];
      }
      if (!(topicConfigs.has(config) || removedTopicConfigs.has(config)) || isSensitive || value === null) {
        unknown.add(config);
        return [];
      }
      const [problem] = validateTopicConfigs(new Map([[config, value]]), broker);
      if (problem !== undefined)
        note(`Left out, because a start would refuse it: ${config} of ${name}. ${problem.message}`);
      return problem === undefined ? [[config, value] as const] : [];
    });
    const replicationFactor = partitions.reduce((least, { replicas }) => Math.min(least, replicas.length), Infinity);
    return {
      name,
      partitions: partitions.length,
      ...(replicationFactor > 0 && { replicationFactor }),
      ...(own.length > 0 && { config: Object.fromEntries(own) }),
    };
  });
  // Azure Event Hubs lists none.
  const withoutReplicas = exported.filter((each) => each.replicationFactor === undefined).map(({ name }) => name);
  if (withoutReplicas.length > 0)
    note(`Unknown, because the brokers do not show them: the replicas of ${listed(withoutReplicas, 10)}.`);
  if (unknown.size > 0) note(`Left out, because Apache Kafka has no such topic config: ${[...unknown].join(', ')}.`);
  return exported;
}

function resourceOf({ resourceType, resourceName, patternType }: Acl): Partial<AclToCreate> | undefined {
  const isPrefix = patternType === AclPattern.prefixed;
  // Contents read this as all names, which would widen the rule.
  if (isPrefix && (resourceName === ACL_WILDCARD || resourceType === AclResource.Cluster)) return undefined;
  const byType: Readonly<Record<number, Partial<AclToCreate>>> = {
    [AclResource.Topic]: { topic: resourceName },
    [AclResource.Group]: { group: resourceName },
    [AclResource.TransactionalId]: { transactionalId: resourceName },
    [AclResource.Cluster]: { cluster: true },
  };
  return byType[resourceType] && { ...byType[resourceType], ...(isPrefix && { prefixed: true }) };
}

export function exportedAcls(acls: readonly Acl[], note: Note): AclToCreate[] {
  const rules = acls.flatMap((acl) => {
    const { principal, host, permissionType, operation } = acl;
    const resource = resourceOf(acl);
    if (resource === undefined)
      note(`Left out, because contents have no form for it: for ${principal}, ${aclText(acl)}.`);
    const rule = {
      principal,
      ...resource,
      ...(permissionType === AclPermission.deny && { deny: true }),
      ...(host !== ACL_WILDCARD && { host }),
    };
    return resource === undefined ? [] : { rule, operation: nameOf(AclOperation, operation) };
  });
  const joined = [...Map.groupBy(rules, ({ rule }) => JSON.stringify(rule)).values()].map((all) => ({
    ...(all[0] as (typeof rules)[number]).rule,
    operations: all.map(({ operation }) => operation).sort(),
  }));
  return sorted(joined);
}

export async function exportedQuotas(client: Client, note: Note): Promise<QuotaToSet[]> {
  const described = await describeQuotas(client).catch(asValue);
  if (isKafkaError(described))
    note(`Unknown, because ${reasonOf(described, 'DescribeConfigs on the cluster')}: the quotas.`);
  const quotas = (isKafkaError(described) ? [] : described).map(
    ({ entity: { user, 'client-id': clientId, ip }, values }) => ({
      ...(user !== undefined && { user }),
      ...(clientId !== undefined && { clientId }),
      ...(ip !== undefined && { ip }),
      limits: Object.fromEntries(sorted(Object.entries(values))),
    }),
  );
  return sorted(quotas);
}
