import { counted } from '../../../base/index.ts';
import {
  allSucceeded,
  alterConfigs,
  createPartitions,
  createTopics,
  describeConfigs,
  describeTopics,
  isMissingTopic,
  readLayout,
  spareReplicaWarning,
  THROTTLE_CONFIGS,
  type Client,
  type ConfigEntry,
  type NewTopic,
  type Outcome,
  type TopicDescription,
} from '../../../client/index.ts';
import { configSource, deletesRecords, topicConfigs } from '../../../config/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import type { Cluster, Difference } from './difference.ts';

/** A preview needs only the rights to describe. */
const DENIED: readonly number[] = [ErrorCode.TOPIC_AUTHORIZATION_FAILED, ErrorCode.CLUSTER_AUTHORIZATION_FAILED];

type Request = (options: { readonly validateOnly: boolean }) => Promise<readonly Outcome[]>;

/** Asks the brokers whether they would accept the request. */
async function change(resource: string, text: string, request: Request): Promise<Difference> {
  const error = (await request({ validateOnly: true }))[0]?.error;
  if (error !== undefined && !DENIED.includes(error.code))
    return { resource, kind: 'impossible', text: `cannot ${text}: ${error.message.replace(`${resource}: `, '')}` };
  return { resource, kind: 'change', text, apply: async () => allSucceeded(await request({ validateOnly: false })) };
}

/** Counts brokers that are down too, because a restart must not lower the replicas of a topic. */
async function brokersFor(client: Client, topics: readonly NewTopic[]): Promise<number> {
  const running = (await client.metadata([])).brokers.length;
  const isEnough = topics.every(({ replicationFactor = 0 }) => replicationFactor <= running);
  return isEnough ? running : (await readLayout(client)).brokers.length;
}

export async function topicDifferences(cluster: Cluster, topics: readonly NewTopic[]): Promise<Difference[]> {
  if (topics.length === 0) return [];
  const { client } = cluster;
  const brokers = await brokersFor(client, topics);
  const found = await describeTopics(
    client,
    topics.map(({ name }) => name),
  );
  const existing = allSucceeded(found.filter(({ error }) => error === undefined || !isMissingTopic(error.code)));
  const configs = allSucceeded(
    await describeConfigs(
      client,
      existing.map(({ name }) => ({ type: 'topic', name })),
    ),
  );
  const known = new Map(existing.map((actual, at) => [actual.name, { actual, entries: configs[at]?.configs ?? [] }]));
  const differences: Difference[] = [];
  for (const stated of topics) {
    const { actual, entries = [] } = known.get(stated.name) ?? {};
    // One file serves a laptop and a large cluster, so a topic gets at most one replica on each broker.
    const isLowered = (stated.replicationFactor ?? 0) > brokers;
    const topic = isLowered ? { ...stated, replicationFactor: brokers } : stated;
    const lowered = `the file asks for ${stated.replicationFactor} replicas, but the cluster has only ${counted(brokers, 'broker')}`;
    if (isLowered && actual !== undefined) {
      cluster.note(`Topic ${topic.name}: ${lowered}.`);
      cluster.onTooFewBrokers?.();
    }
    if (actual === undefined) differences.push(await creation(cluster, topic, isLowered ? ` (${lowered})` : ''));
    else differences.push(...(await ofPartitions(client, topic, actual)), ...(await ofConfigs(client, topic, entries)));
  }
  return differences;
}

function creation({ client, note }: Cluster, topic: NewTopic, remark: string): Promise<Difference> {
  const { name, partitions, replicationFactor, configs } = topic;
  const settings = Object.entries({ partitions, replicationFactor, ...configs }).filter(
    ([, value]) => value !== undefined,
  );
  const text = settings.length === 0 ? 'create' : `create with ${settings.map((each) => each.join('=')).join(', ')}`;
  return change(`topic ${name}`, text + remark, async (options) => {
    const results = await createTopics(client, [topic], options);
    const created = options.validateOnly ? undefined : results.find(({ error }) => error === undefined);
    const warning = created && (await spareReplicaWarning(client, name, created.replicationFactor));
    if (warning !== undefined) note(warning);
    return results;
  });
}

async function ofPartitions(client: Client, wanted: NewTopic, actual: TopicDescription): Promise<Difference[]> {
  const { name, partitions: count = actual.partitions.length, replicationFactor } = wanted;
  const resource = `topic ${name}`;
  const present = actual.partitions.length;
  const replicas = actual.partitions.reduce((least, each) => Math.min(least, each.replicas.length), Infinity);
  const differences: Difference[] = [];
  if (count < present)
    differences.push({
      resource,
      kind: 'impossible',
      text: `has ${present} partitions, and cannot shrink to ${count}`,
    });
  if (count > present)
    differences.push(
      await change(
        resource,
        `grow from ${present} to ${count} partitions, which moves keys to other partitions`,
        (options) => createPartitions(client, [{ name, count, topicId: actual.id }], options),
      ),
    );
  if (replicationFactor !== undefined && replicas !== replicationFactor) {
    const text = `has the replication factor ${replicas}; run: ottla topics replicate ${name} -r ${replicationFactor}`;
    differences.push({ resource, kind: 'impossible', text });
  }
  return differences;
}

/** Brokers return a value in their own spelling, such as `1.0E-4` for `0.0001`, and a list without spaces. */
function canonical(name: string, value: string): string {
  const parsed = topicConfigs.get(name)?.parse(value);
  if (parsed !== undefined && 'text' in parsed) return parsed.text;
  // A config of another vendor, or an invalid value.
  const text = value
    .trim()
    .replace(/\s*,\s*/g, ',')
    .replace(/^(true|false)$/i, (word) => word.toLowerCase());
  return /^-?(\d*\.\d+(e-?\d+)?|\d{1,15})$/i.test(text) ? String(Number(text)) : text;
}

async function ofConfigs(
  client: Client,
  { name: topic, configs }: NewTopic,
  entries: readonly ConfigEntry[],
): Promise<Difference[]> {
  if (configs === undefined) return [];
  const resource = `topic ${topic}`;
  const throttles: readonly string[] = Object.values(THROTTLE_CONFIGS.replicas);
  const kept = entries
    .filter(
      (each) => each.configSource === configSource.topic && !(each.name in configs) && !throttles.includes(each.name),
    )
    .map(({ name, value }): Difference => ({
      resource,
      kind: 'kept',
      text: `keeps ${name}=${value}, which the file does not have`,
    }));
  // A value that only equals the default would change with it.
  const isSet = (name: string): boolean =>
    entries.some((each) => each.name === name && each.configSource === configSource.topic);
  const changes = Object.entries(configs)
    .map(([name, value]) => ({
      operation: 'set' as const,
      name,
      value,
      from: entries.find((each) => each.name === name)?.value ?? '',
    }))
    .filter(({ name, value, from }) => !isSet(name) || canonical(name, value) !== canonical(name, from));
  if (changes.length === 0) return kept;
  const texts = changes.map(
    ({ name, value, from }) =>
      `${name}=${value} (now ${from && !isSet(name) ? 'the default ' : ''}${from || 'unset'}${deletesRecords(name, from, value) ? '; the brokers may then delete records' : ''})`,
  );
  // One request, because a config can be valid only together with another.
  const request: Request = (options) => alterConfigs(client, [{ type: 'topic', name: topic, changes }], options);
  return [await change(resource, `set ${texts.join(', ')}`, request), ...kept];
}
