import {
  allSucceeded,
  alterConfigs,
  createPartitions,
  createTopics,
  describeConfigs,
  describeTopics,
  isMissingTopic,
  THROTTLE_CONFIGS,
  type Client,
  type ConfigEntry,
  type NewTopic,
  type Outcome,
  type TopicDescription,
} from '../../../client/index.ts';
import { deletesRecords, configSource } from '../../../config/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { newTopic } from '../access/topics.ts';
import type { Contents, TopicToCreate } from '../api/index.ts';
import { checkWholeNumber } from '../input/checks.ts';
import type { Difference } from './difference.ts';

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

/** One file serves a laptop and a large cluster, so a topic gets at most one replica on each broker. */
function wantedTopic(given: TopicToCreate, brokers: number): NewTopic {
  const { replicationFactor } = (typeof given === 'string' ? {} : given) as Pick<NewTopic, 'replicationFactor'>;
  const topic = newTopic(given);
  if (replicationFactor === undefined) return topic;
  checkWholeNumber(`the replicationFactor of ${topic.name}`, replicationFactor);
  return { ...topic, replicationFactor: Math.min(replicationFactor, brokers) };
}

export async function topicDifferences(client: Client, all: readonly Contents[]): Promise<Difference[]> {
  const { brokers } = await client.metadata([]);
  const declared = all.flatMap(({ topics = [] }) => topics).map((each) => wantedTopic(each, brokers.length));
  const withRecords = all.flatMap(({ records = {} }) => Object.keys(records)).map((name): NewTopic => ({ name }));
  const wanted = new Map([...withRecords, ...declared].map((topic) => [topic.name, topic]));
  if (wanted.size === 0) return [];
  const found = await describeTopics(client, [...wanted.keys()]);
  const existing = allSucceeded(found.filter(({ error }) => error === undefined || !isMissingTopic(error.code)));
  const configs = allSucceeded(
    await describeConfigs(
      client,
      existing.map(({ name }) => ({ type: 'topic', name })),
    ),
  );
  const known = new Map(existing.map((actual, at) => [actual.name, { actual, entries: configs[at]?.configs ?? [] }]));
  const differences: Difference[] = [];
  for (const topic of wanted.values()) {
    const { actual, entries = [] } = known.get(topic.name) ?? {};
    if (actual === undefined) differences.push(await creation(client, topic));
    else differences.push(...(await ofPartitions(client, topic, actual)), ...(await ofConfigs(client, topic, entries)));
  }
  return differences;
}

function creation(client: Client, topic: NewTopic): Promise<Difference> {
  const { name, partitions, replicationFactor, configs } = topic;
  const settings = Object.entries({ partitions, replicationFactor, ...configs }).filter(
    ([, value]) => value !== undefined,
  );
  const text = settings.length === 0 ? 'create' : `create with ${settings.map((each) => each.join('=')).join(', ')}`;
  return change(`topic ${name}`, text, (options) => createTopics(client, [topic], options));
}

async function ofPartitions(client: Client, wanted: NewTopic, actual: TopicDescription): Promise<Difference[]> {
  const { name, partitions: count = actual.partitions.length, replicationFactor = 0 } = wanted;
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
  if (replicas < replicationFactor) {
    const text = `has the replication factor ${replicas}; run: ottla topics replicate ${name} -r ${replicationFactor}`;
    differences.push({ resource, kind: 'impossible', text });
  }
  return differences;
}

/** Brokers return a value in their own spelling, such as `0.5` for `0.50`, and a list without spaces. */
function plain(value: string): string {
  const text = value
    .trim()
    .toLowerCase()
    .replace(/\s*,\s*/g, ',');
  return /^-?\d*\.\d+$|^-?\d{1,15}$/.test(text) ? String(Number(text)) : text;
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
  const changes = Object.entries(configs)
    .map(([name, value]) => ({
      operation: 'set' as const,
      name,
      value,
      from: entries.find((each) => each.name === name)?.value ?? '',
    }))
    .filter(({ value, from }) => plain(value) !== plain(from));
  if (changes.length === 0) return kept;
  const texts = changes.map(
    ({ name, value, from }) =>
      `${name}=${value} (now ${from || 'unset'}${deletesRecords(name, from, value) ? '; the brokers may then delete records' : ''})`,
  );
  // One request, because a config can be valid only together with another.
  const request: Request = (options) => alterConfigs(client, [{ type: 'topic', name: topic, changes }], options);
  return [await change(resource, `set ${texts.join(', ')}`, request), ...kept];
}
