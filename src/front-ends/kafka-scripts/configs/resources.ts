/** The configs of topics, brokers, loggers, groups and client metrics. */
import {
  allSucceeded,
  alterConfigs,
  describeConfigs,
  describeTopics,
  listConfigResources,
  listGroups,
  withTopicId,
  type Client,
  type ConfigChange,
  type ConfigEntry,
  type ConfigResource,
} from '../../../client/index.ts';
import { configSource } from '../../../config/index.ts';
import { isValidTopicName } from '../../../metadata/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { fail } from '../failures.ts';
import { exceptionClass, onCodes } from '../java/exceptions.ts';
import { inNameOrder } from '../java/order.ts';
import type { Session } from '../session.ts';
import { singular, type Changes, type Entity, type EntityType } from './flags.ts';

export interface ResourceKind {
  readonly type: ConfigResource['type'];
  /** The source of the configs that are set for the resource itself; undefined if all count. */
  readonly source: number | undefined;
  readonly names: (client: Client) => Promise<string[]>;
}

const topicNames = async (client: Client): Promise<string[]> =>
  inNameOrder(
    (await describeTopics(client)).map(({ name }) => name),
    String,
  );

async function brokerNames(client: Client): Promise<string[]> {
  const ids = (await client.metadata([])).brokers.map(({ nodeId }) => nodeId);
  return [...ids.sort((one, other) => one - other).map(String), ''];
}

/** A group can have configs before it exists. */
async function groupNames(client: Client): Promise<string[]> {
  const existing = (await listGroups(client)).map(({ groupId }) => groupId);
  const configured = await listConfigResources(client, 'group').catch(
    onCodes([ErrorCode.UNSUPPORTED_VERSION, ErrorCode.CLUSTER_AUTHORIZATION_FAILED], []),
  );
  return [...new Set([...inNameOrder(existing, String), ...configured])];
}

export const RESOURCE_KINDS: Partial<Record<EntityType, ResourceKind>> = {
  topics: { type: 'topic', source: configSource.topic, names: topicNames },
  brokers: { type: 'broker', source: configSource.dynamicBroker, names: brokerNames },
  'broker-loggers': { type: 'broker-logger', source: undefined, names: brokerNames },
  'client-metrics': {
    type: 'client-metrics',
    source: configSource.clientMetrics,
    names: (client) => listConfigResources(client, 'client-metrics'),
  },
  groups: { type: 'group', source: configSource.group, names: groupNames },
};

/** Kafka's ConfigEntry.ConfigSource. */
const SOURCE_NAMES: Readonly<Record<number, string>> = {
  [configSource.topic]: 'DYNAMIC_TOPIC_CONFIG',
  [configSource.dynamicBroker]: 'DYNAMIC_BROKER_CONFIG',
  [configSource.dynamicDefaultBroker]: 'DYNAMIC_DEFAULT_BROKER_CONFIG',
  [configSource.staticBroker]: 'STATIC_BROKER_CONFIG',
  [configSource.default]: 'DEFAULT_CONFIG',
  [configSource.dynamicBrokerLogger]: 'DYNAMIC_BROKER_LOGGER_CONFIG',
  [configSource.clientMetrics]: 'DYNAMIC_CLIENT_METRICS_CONFIG',
  [configSource.group]: 'DYNAMIC_GROUP_CONFIG',
};

export async function describeResources(
  client: Client,
  kind: ResourceKind,
  { type, name: wanted, showsAll }: Entity & { readonly showsAll: boolean },
  session: Session,
): Promise<void> {
  if (wanted !== undefined && !showsAll && !(await kind.names(client)).includes(wanted)) {
    if (type === 'topics' && !isValidTopicName(wanted))
      fail(`"${wanted}" is not a valid topic name`, exceptionClass(ErrorCode.INVALID_TOPIC_EXCEPTION));
    return session.print(`The ${singular(type)} '${wanted}' doesn't exist and doesn't have dynamic config.`);
  }
  const resources = (wanted === undefined ? await kind.names(client) : [wanted]).map((name) => ({
    type: kind.type,
    name,
  }));
  for (const { name, configs, error } of await describeConfigs(client, resources, { includeSynonyms: true })) {
    if (name === '') session.print(`Default configs for ${type} in the cluster are:`);
    else session.print(`${showsAll ? 'All' : 'Dynamic'} configs for ${singular(type)} ${name} are:`);
    if (error !== undefined) throw error;
    const source = name === '' ? configSource.dynamicDefaultBroker : kind.source;
    session.printAll(
      configs.filter((each) => showsAll || source === undefined || each.configSource === source).map(configLine),
    );
  }
}

function configLine({ name, value, isSensitive, synonyms }: ConfigEntry): string {
  const others = synonyms.map((each) => `${SOURCE_NAMES[each.source] ?? 'UNKNOWN'}:${each.name}=${each.value}`);
  return `  ${name}=${value} sensitive=${isSensitive} synonyms={${others.join(', ')}}`;
}

export async function alterResource(
  client: Client,
  resource: ConfigResource,
  { added, deleted }: Changes,
): Promise<void> {
  const changes = [
    ...deleted.map((name): ConfigChange => ({ operation: 'delete', name, value: '' })),
    ...[...added].map(([name, value]): ConfigChange => ({ operation: 'set', name, value })),
  ];
  allSucceeded(await alterConfigs(client, [{ ...(await withTopicId(client, resource)), changes }]));
}
