import { counted } from '../../../base/index.ts';
import {
  allSucceeded,
  alterConfigs,
  createPartitions,
  createTopics,
  describeConfigs,
  describeTopics,
  isMissingTopic,
  type Client,
  type ConfigEntry,
  type NewTopic,
  type Outcome,
  type TopicDescription,
} from '../../../client/index.ts';
import { configLosses, readLayout, spareReplicaWarning, THROTTLE_CONFIGS } from '../../../admin/index.ts';
import { configSource, topicConfigs } from '../../../config/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import type { Cluster, Difference } from './difference.ts';

/** A preview needs only the rights to describe. */
const DENIED: readonly number[] = [ErrorCode.TOPIC_AUTHORIZATION_FAILED, ErrorCode.CLUSTER_AUTHORIZATION_FAILED];

/** Sends changes of one kind. */
type Send<T> = (changes: readonly T[], options: { readonly validateOnly: boolean }) => Promise<readonly Outcome[]>;

/** Collects the changes of one kind, so that they are checked together, and applied together. */
class Changes<T> {
  readonly #send: Send<T>;
  readonly #all: T[] = [];
  readonly #valid: T[] = [];
  #checking: Promise<readonly Outcome[]> | undefined;
  #applying: Promise<readonly Outcome[]> | undefined;

  constructor(send: Send<T>) {
    this.#send = send;
  }

  /** Call the result after all changes are added. It asks the brokers whether they would accept the change. */
  add(resource: string, text: string, change: T): () => Promise<Difference> {
    const at = this.#all.push(change) - 1;
    return async () => {
      const error = (await (this.#checking ??= this.#send(this.#all, { validateOnly: true })))[at]?.error;
      if (error !== undefined && !DENIED.includes(error.code))
        return { resource, kind: 'impossible', text: `cannot ${text}: ${error.message.replace(`${resource}: `, '')}` };
      const place = this.#valid.push(change) - 1;
      const apply = async (): Promise<unknown> =>
        allSucceeded(
          (await (this.#applying ??= this.#send(this.#valid, { validateOnly: false }))).slice(place, place + 1),
        );
      return { resource, kind: 'change', text, apply };
    };
  }
}

type Unchecked = Difference | (() => Promise<Difference>);
type Growths = Changes<Parameters<typeof createPartitions>[1][number]>;
type Alterations = Changes<Parameters<typeof alterConfigs>[1][number]>;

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
  const creations = new Changes(creating(cluster));
  const growths: Growths = new Changes((changes, options) => createPartitions(client, changes, options));
  const alterations: Alterations = new Changes((changes, options) => alterConfigs(client, changes, options));
  const unchecked: Unchecked[] = [];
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
    if (actual === undefined)
      unchecked.push(
        creations.add(`topic ${topic.name}`, creationText(topic) + (isLowered ? ` (${lowered})` : ''), topic),
      );
    else unchecked.push(...ofPartitions(growths, topic, actual), ...ofConfigs(client, alterations, topic, entries));
  }
  const differences: Difference[] = [];
  for (const each of unchecked) differences.push(typeof each === 'function' ? await each() : each);
  return differences;
}

function creationText({ partitions, replicationFactor, configs }: NewTopic): string {
  const settings = Object.entries({ partitions, replicationFactor, ...configs }).filter(
    ([, value]) => value !== undefined,
  );
  return settings.length === 0 ? 'create' : `create with ${settings.map((each) => each.join('=')).join(', ')}`;
}

const creating =
  ({ client, note }: Cluster): Send<NewTopic> =>
  async (topics, options) => {
    const results = await createTopics(client, topics, options);
    const created = options.validateOnly ? [] : results.filter(({ error }) => error === undefined);
    const warnings = created.map(({ name, replicationFactor }) => spareReplicaWarning(client, name, replicationFactor));
    for (const warning of await Promise.all(warnings)) if (warning !== undefined) note(warning);
    return results;
  };

function ofPartitions(growths: Growths, wanted: NewTopic, actual: TopicDescription): Unchecked[] {
  const { name, partitions: count = actual.partitions.length, replicationFactor } = wanted;
  const resource = `topic ${name}`;
  const present = actual.partitions.length;
  const replicas = actual.partitions.reduce((least, each) => Math.min(least, each.replicas.length), Infinity);
  const differences: Unchecked[] = [];
  if (count < present)
    differences.push({
      resource,
      kind: 'impossible',
      text: `has ${present} partitions, and cannot shrink to ${count}`,
    });
  if (count > present)
    differences.push(
      growths.add(resource, `grow from ${present} to ${count} partitions, which moves keys to other partitions`, {
        name,
        count,
        topicId: actual.id,
      }),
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

function ofConfigs(
  client: Client,
  alterations: Alterations,
  { name: topic, configs }: NewTopic,
  entries: readonly ConfigEntry[],
): Unchecked[] {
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
    ({ name, value, from }) => `${name}=${value} (now ${from && !isSet(name) ? 'the default ' : ''}${from || 'unset'})`,
  );
  // One change, because a config can be valid only together with another.
  const request = { type: 'topic', name: topic, changes } as const;
  const check = alterations.add(resource, `set ${texts.join(', ')}`, request);
  const withLosses = async (): Promise<Difference> => {
    const difference = await check();
    const { sentences } = difference.kind === 'change' ? await configLosses(client, request) : { sentences: [] };
    return { ...difference, text: [difference.text, sentences.join(' ')].filter(Boolean).join('. ') };
  };
  return [withLosses, ...kept];
}
