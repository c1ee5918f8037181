/** What a cluster has besides topics and groups. */
import {
  allSucceeded,
  askEachBroker,
  describeAcls,
  describeConfigs,
  describeQuotas,
  describeUsers,
  listConfigResources,
  type Client,
  type ConfigEntry,
  type Quota,
} from '../../../client/index.ts';
import { brokerConfigs, clusterProperties, configSource } from '../../../config/index.ts';
import { AclOperation, AclResource, type Acl } from '../../../metadata/index.ts';
import type { Omissions } from '../omissions.ts';

export interface Settings {
  readonly acls: readonly Acl[];
  readonly quotas: readonly Quota[];
  /** How long the source keeps committed offsets, if that is longer than Ottla's default. */
  readonly offsetsRetentionMs: number | undefined;
}

const OFFSETS_RETENTION = 'offsets.retention.minutes';
export const DEFAULT_OFFSETS_RETENTION_MS = Number(brokerConfigs.get(OFFSETS_RETENTION)?.defaultValue) * 60_000;
/** The configs of brokers that applications notice. */
const NOTICED =
  /^(auto\.create\.topics\.enable|delete\.topic\.enable|offsets\.retention\.minutes|transaction\.max\.timeout\.ms|group\.[\w.]*(timeout\.ms|max\.size))$/;
/** Those from which a new topic gets its settings. */
const OF_NEW_TOPICS =
  /^(num\.partitions|default\.replication\.factor|min\.insync\.replicas|message\.max\.bytes|compression\.type|unclean\.leader\.election\.enable|log\.(retention\.\w+|roll\.\w+|segment\.bytes|cleanup\.policy|message\.timestamp\.type|cleaner\.delete\.retention\.ms))$/;
const OF_REPLICATION = /^(default\.replication\.factor|min\.insync\.replicas)$/;
const QUOTAS = /^((producer|consumer)_byte_rate|request_percentage|controller_mutation_rate|connection_creation_rate)$/;
const QUOTA_ENTITIES = ['user', 'client-id', 'ip'];

export async function readSettings(client: Client, brokers: number, omissions: Omissions): Promise<Settings> {
  const unlessRefused = <T>(what: string, asked: Promise<T[]>): Promise<T[]> =>
    omissions.unlessRefused(client, what, asked);
  const acls = await unlessRefused('ACLs', describeAcls(client));
  // Both need Describe on the cluster.
  if (omissions.denied.has('ACLs'))
    omissions.denied.set('any topics and groups that the source hides from this user', []);
  const quotas = await unlessRefused('quotas', describeQuotas(client));
  const configs = await unlessRefused(`the configs of the brokers, such as ${OFFSETS_RETENTION}`, configsOf(client));
  nameConfigs(configs, brokers, omissions);
  await nameUncopied(client, omissions);
  const retentionMs = Number(configs.find(({ name }) => name === OFFSETS_RETENTION)?.value) * 60_000;
  return {
    acls: acls.filter((acl) => isKnownAcl(acl, omissions)),
    quotas: quotas.map((quota) => knownQuotas(quota, omissions)),
    offsetsRetentionMs: retentionMs > DEFAULT_OFFSETS_RETENTION_MS ? retentionMs : undefined,
  };
}

/** Those of the first broker. `askEachBroker` repeats the question if a broker fails meanwhile. */
async function configsOf(client: Client): Promise<ConfigEntry[]> {
  const [configs = []] = await askEachBroker(client, async (nodeId) => {
    const [result] = allSucceeded(await describeConfigs(client, [{ type: 'broker', name: String(nodeId) }]));
    return result?.configs;
  });
  return [...configs];
}

/** A vendor marks its own defaults as defaults, so only the values count. */
function nameConfigs(configs: readonly ConfigEntry[], brokers: number, omissions: Omissions): void {
  const defaults = clusterProperties(brokers);
  // The defaults of a source with one replica would undo the replication of the new cluster.
  const isUnreplicated = configs.some(({ name, value }) => name === 'default.replication.factor' && value === '1');
  for (const { name, value, configSource: source } of configs) {
    if (isUnreplicated && value === '1' && OF_REPLICATION.test(name)) continue;
    if (value === null || value === (defaults.get(name) ?? brokerConfigs.get(name)?.defaultValue)) continue;
    if (OF_NEW_TOPICS.test(name)) omissions.missDefault(`${name}=${value}`);
    else if (NOTICED.test(name) && source !== configSource.default && value !== brokerConfigs.get(name)?.defaultValue)
      omissions.miss('configs of the brokers; give them to `ottla start --config`', `${name}=${value}`);
  }
}

async function nameUncopied(client: Client, omissions: Omissions): Promise<void> {
  for (const { user } of await omissions.ifShown('its users', describeUsers(client)))
    omissions.miss('passwords; create these users again', user);
  const described = listConfigResources(client, 'group').then((names) =>
    describeConfigs(
      client,
      names.map((name) => ({ type: 'group', name })),
    ),
  );
  for (const { name, configs: all } of await omissions.ifShown('the configs of its groups', described))
    if (all.some((each) => each.configSource === configSource.group)) omissions.miss('configs of groups', name);
}

function isKnownAcl({ resourceType, operation, principal, resourceName }: Acl, omissions: Omissions): boolean {
  const isKnown =
    Object.values<number>(AclResource).includes(resourceType) &&
    Object.values<number>(AclOperation).includes(operation);
  if (!isKnown)
    omissions.miss(
      'ACLs with a resource type or an operation that Ottla does not know',
      `${principal} on ${resourceName}`,
    );
  return isKnown;
}

function knownQuotas({ entity, values }: Quota, omissions: Omissions): Quota {
  const isKnownEntity = Object.keys(entity).every((type) => QUOTA_ENTITIES.includes(type));
  const known = Object.entries(values).filter(([name]) => {
    if (isKnownEntity && QUOTAS.test(name)) return true;
    omissions.miss('quotas that Ottla does not know', `${name} of ${JSON.stringify(entity)}`);
    return false;
  });
  return { entity, values: Object.fromEntries(known) };
}
