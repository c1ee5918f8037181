/** A change of configs, with the records that it lets the brokers delete. */
import { counted } from '../../base/index.ts';
import { configSource, deletesRecords, isDeletingConfig, topicSynonyms } from '../../config/index.ts';
import {
  allSucceeded,
  alterConfigs,
  asValue,
  canBeHidden,
  configValue,
  describeConfigs,
  describeTopics,
  isKafkaError,
  type Client,
  type ConfigChange,
  type ConfigEntry,
  type ConfigResource,
  type WithTopicId,
} from '../../client/index.ts';
import { clusterTime } from '../counting/cluster-time.ts';
import { invalid, type Change, type Preview } from './change.ts';
import { lossesOf, type ChangedTopic, type Losses } from './config-losses.ts';

type ConfigRequest = ConfigResource & WithTopicId & { readonly changes: readonly ConfigChange[] };

export interface ConfigPreview extends Preview {
  /** The time for which the ages of records are computed. */
  readonly atMs: number;
  /** The sum of the offsets before which all records had expired then. */
  readonly expired: number;
}

const MAX_SENTENCES = 8;
const NO_LOSSES: Losses = { sentences: [], losing: [], expired: 0 };
/** These configs have no synonym in a broker. */
const DEFAULTS = new Map([
  ['remote.storage.enable', 'false'],
  ['remote.log.delete.on.disable', 'false'],
]);

/** The config of a topic that a config of this resource sets, if brokers delete records by it. */
function deletingConfig({ type }: ConfigResource, name: string): string | undefined {
  const ofTopic = type === 'broker' ? Object.entries(topicSynonyms).find(([, synonym]) => synonym === name)?.[0] : name;
  return (type === 'topic' || type === 'broker') && isDeletingConfig(ofTopic ?? '') ? ofTopic : undefined;
}

export const canDeleteRecords = (request: ConfigRequest): boolean =>
  request.changes.some(({ name }) => deletingConfig(request, name) !== undefined);

/** A broker can have the retention in minutes or hours. */
function inMs({ name, value }: Pick<ConfigEntry, 'name' | 'value'>): string | undefined {
  const unitMs = name.endsWith('.hours') ? 3_600_000 : name.endsWith('.minutes') ? 60_000 : undefined;
  return value === null ? undefined : unitMs === undefined ? value : String(Math.max(-1, Number(value) * unitMs));
}

/** The synonyms of a retention lack the broker's default, which is in hours. */
async function defaultRetentionMs(client: Client, nodeId: number | undefined): Promise<string | undefined> {
  const read = async (name: string): Promise<string | undefined> =>
    inMs({ name, value: (await configValue(client, { type: 'broker', name: String(nodeId) }, name)) ?? null });
  return (await read('log.retention.minutes')) ?? read('log.retention.hours');
}

/**
 * The new values that can delete records, by the name of the topic's config.
 * @param seen the topic of the request, or a broker to which the request applies
 */
async function deletingValues(
  client: Client,
  request: ConfigRequest,
  seen: ConfigResource,
): Promise<Map<string, string>> {
  const { type, name, changes } = request;
  const own =
    type === 'topic'
      ? configSource.topic
      : name === ''
        ? configSource.dynamicDefaultBroker
        : configSource.dynamicBroker;
  const names = changes.map((change) => change.name);
  const [described] = allSucceeded(await describeConfigs(client, [seen], { names, includeSynonyms: true }));
  const values = new Map<string, string>();
  for (const change of changes) {
    const config = deletingConfig(request, change.name);
    const entry = described?.configs.find((each) => each.name === change.name);
    // Sources with a lower code take precedence.
    if (config === undefined || entry === undefined || entry.synonyms.some(({ source }) => source < own)) continue;
    const [inherited] = entry.synonyms.filter(({ source }) => source !== own).flatMap((each) => inMs(each) ?? []);
    const fallback = async (): Promise<string | undefined> =>
      inherited ??
      (config === 'retention.ms'
        ? defaultRetentionMs(
            client,
            type === 'topic' ? (await client.metadata([])).brokers[0]?.nodeId : Number(seen.name),
          )
        : undefined);
    const [from = '-1', to] = [
      entry.value ?? (await fallback()),
      change.value ?? (await fallback()) ?? DEFAULTS.get(config),
    ];
    if (to === undefined) throw invalid(`the inherited value of ${change.name} cannot be read`);
    if (deletesRecords(config, from, to)) values.set(config, to);
  }
  return values;
}

/** The topics whose configs change so that brokers can delete more of their records; undefined if no new value allows that. */
async function changedTopics(client: Client, request: ConfigRequest): Promise<ChangedTopic[] | undefined> {
  const isTopic = request.type === 'topic';
  const owners =
    request.name === '' ? (await client.metadata([])).brokers.map(({ nodeId }) => String(nodeId)) : [request.name];
  const all = await Promise.all(
    owners.map(async (name) => ({ name, values: await deletingValues(client, request, { type: request.type, name }) })),
  );
  const deleting = all.filter(({ values }) => values.size > 0);
  if (deleting.length === 0) return undefined;
  const topics = allSucceeded(await describeTopics(client, isTopic ? [request.name] : undefined));
  const described = await describeConfigs(
    client,
    topics.map(({ name }) => ({ type: 'topic', name })),
  );
  return topics.flatMap(({ name, partitions }, at) => {
    const { configs = [], error } = described[at] ?? {};
    const isInherited = (config: string): boolean =>
      !configs.some((each) => each.name === config && each.configSource === configSource.topic);
    const values = deleting
      .filter((owner) => isTopic || partitions.some(({ replicas }) => replicas.includes(Number(owner.name))))
      .flatMap((owner) => [...owner.values].filter(([config]) => isTopic || isInherited(config)));
    const before = new Map(configs.map((each) => [each.name, each.value ?? '']));
    return values.length === 0 ? [] : { name, partitions, before, changed: new Map(values), error };
  });
}

/** What the change would delete, if it is valid. @param atMs by default the brokers' current time */
export async function configLosses(client: Client, request: ConfigRequest, atMs?: number): Promise<Losses> {
  if (!canDeleteRecords(request)) return NO_LOSSES;
  const examine = async (): Promise<Losses> => {
    const topics = await changedTopics(client, request);
    if (topics === undefined) return NO_LOSSES;
    const losses = await lossesOf(client, topics, atMs ?? (await clusterTime(client)));
    if (request.type === 'topic' || !(await canBeHidden(client, 'Topic'))) return losses;
    const sentence = 'Topics that no ACL lets you describe can lose records too.';
    return { ...losses, sentences: [sentence, ...losses.sentences], losing: [...losses.losing, ''] };
  };
  const losses = await examine().catch(asValue);
  if (!isKafkaError(losses)) return losses;
  return {
    sentences: [`Records may be deleted for good; how many is unknown: ${losses.message}.`],
    losing: [''],
    expired: 0,
  };
}

/** Rejects if the brokers would refuse a change that can delete records. */
export async function planConfigChange(
  client: Client,
  request: ConfigRequest,
  earlier?: ConfigPreview,
): Promise<Change<ConfigPreview>> {
  const canDelete = canDeleteRecords(request);
  if (canDelete) allSucceeded(await alterConfigs(client, [request], { validateOnly: true }));
  const atMs = canDelete ? await clusterTime(client) : client.clock.now();
  const { sentences, losing, expired } = await configLosses(client, request, atMs);
  const more = sentences.length - MAX_SENTENCES;
  const effects = [
    ...sentences.slice(0, MAX_SENTENCES),
    ...(more > 0 ? [`The preview leaves out ${counted(more, 'further effect')}.`] : []),
  ];
  return {
    shown: { effects, losesRecords: losing.length > 0, atMs, expired },
    basis: losing,
    // The preview has said when records expire, but it knew nothing of old records that have arrived since.
    outdatesEarlier:
      earlier !== undefined && (await configLosses(client, request, earlier.atMs)).expired > earlier.expired,
    async run() {
      allSucceeded(await alterConfigs(client, [request]));
      const verb = request.changes.every(({ operation }) => operation === 'delete') ? 'Removed' : 'Changed';
      return `${verb} ${request.changes.map(({ name }) => name).join(', ')}.`;
    },
  };
}
