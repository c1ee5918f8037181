/** The change of one config, with the records that it lets the brokers delete. */
import { counted, isoTime } from '../../../../base/index.ts';
import {
  allSucceeded,
  alterConfigs,
  describeConfigs,
  describeLogDirs,
  describeTopics,
  offsetsAt,
  type Client,
  type ConfigEntry,
  type TopicDescription,
} from '../../../../client/index.ts';
import { configSource, deletesRecords, isDeletingConfig, topicSynonyms } from '../../../../config/index.ts';
import type { ConfigOwner, ConfigPlan } from '../../api.ts';
import type { Fields } from '../fields.ts';
import { unprotected } from '../internal-topics.ts';
import { leftOut } from '../refusal.ts';
import { measureTopics } from '../sample.ts';
import type { Session } from '../session.ts';
import type { Planner } from './plan-store.ts';

const MAX_NAMED = 8;
const OWN_SOURCES = {
  topic: configSource.topic,
  broker: configSource.dynamicBroker,
  group: configSource.group,
} as const;

export const ownerIn = (input: Fields): ConfigOwner => ({
  type: input.oneOf('type', ['topic', 'broker', 'group']),
  name: input.text('name'),
});

/** A broker can have the retention in minutes or hours. */
function inMs({ name, value }: Pick<ConfigEntry, 'name' | 'value'>): string | undefined {
  const unitMs = name.endsWith('.hours') ? 3_600_000 : name.endsWith('.minutes') ? 60_000 : undefined;
  return unitMs === undefined ? (value ?? undefined) : String(Math.max(-1, Number(value) * unitMs));
}

/** The value that applies without the owner's own. */
function inherited({ synonyms }: ConfigEntry, { type }: ConfigOwner): string | undefined {
  const synonym = synonyms.find(({ source }) => source !== OWN_SOURCES[type]);
  return synonym && inMs(synonym);
}

/** The synonyms of `retention.ms` lack the broker's default, which is in hours. */
async function defaultRetentionMs(client: Client): Promise<string | undefined> {
  const [broker] = (await client.metadata([])).brokers;
  const names = ['log.retention.minutes', 'log.retention.hours'];
  const [described] = await describeConfigs(client, [{ type: 'broker', name: String(broker?.nodeId) }], { names });
  const [set] = names.flatMap(
    (name) => described?.configs.find((each) => each.name === name && each.value !== null) ?? [],
  );
  return set && inMs(set);
}

/** The number of records that the brokers may delete with these configs; undefined if it is unknown. */
async function expiredIn(
  client: Client,
  topic: TopicDescription,
  configs: ReadonlyMap<string, string | null>,
  nowMs: number,
): Promise<number | undefined> {
  const [retentionMs, retentionBytes] = ['retention.ms', 'retention.bytes'].map((name) =>
    Number(configs.get(name)),
  ) as [number, number];
  const directories = retentionBytes < 0 ? undefined : await describeLogDirs(client, topic.partitions);
  const { partitions = [] } = (await measureTopics(client, [topic], directories))[0] ?? {};
  const firstKept =
    retentionMs < 0 ? [] : await offsetsAt(client, partitions, { timestampMs: nowMs - retentionMs }, undefined);
  let count = 0;
  for (const [at, { start, end, bytes }] of partitions.entries()) {
    if (start === null || end === null || (retentionBytes >= 0 && bytes === null)) return undefined;
    count += Math.max(
      0,
      (retentionBytes >= 0 && (bytes ?? 0) > retentionBytes ? end : (firstKept[at] ?? start)) - start,
    );
  }
  return count;
}

/** A sentence for each topic from which the new value of a topic's config can delete records. */
async function lossesOf(
  client: Client,
  owner: ConfigOwner,
  config: string,
  value: string,
  nowMs: number,
): Promise<string[]> {
  const all = await describeTopics(client, owner.type === 'topic' ? [owner.name] : undefined);
  const isHosted = ({ partitions }: TopicDescription): boolean =>
    partitions.some(({ replicas }) => replicas.includes(Number(owner.name)));
  const topics = all.filter((topic) => owner.type === 'topic' || isHosted(topic));
  const names = [...new Set([config, 'cleanup.policy', 'retention.ms', 'retention.bytes'])];
  const described = await describeConfigs(
    client,
    topics.map(({ name }) => ({ type: 'topic', name })),
    { names },
  );
  const losses: string[] = [];
  for (const [at, topic] of topics.entries()) {
    const entries = described[at]?.configs ?? [];
    const before = entries.find(({ name }) => name === config);
    if (before === undefined) losses.push(`The configs of ${topic.name} cannot be read, so it may lose records.`);
    if (before === undefined || (owner.type === 'broker' && before.configSource === configSource.topic)) continue;
    if (!deletesRecords(config, before.value ?? '', value)) continue;
    const after = new Map(entries.map(({ name, value: own }) => [name, name === config ? value : own]));
    const deletes = after.get('cleanup.policy')?.includes('delete') === true;
    const isRetention = config.startsWith('retention.') || (config === 'cleanup.policy' && value.trim() === 'delete');
    if (isRetention && !deletes) continue;
    const count = isRetention ? await expiredIn(client, topic, after, nowMs).catch(leftOut) : undefined;
    if (count === 0) continue;
    losses.push(
      count === undefined
        ? `The brokers can then delete an unknown number of records of ${topic.name} for good.`
        : `The brokers will delete up to ${counted(count, 'record')} of ${topic.name} for good.`,
    );
  }
  return losses;
}

export const configPlanner =
  (session: Session, input: Fields): Planner<ConfigPlan> =>
  async (earlier) => {
    const client = session.actionClient;
    const [owner, name] = [ownerIn(input), input.text('config')];
    const change = input.has('value')
      ? ({ operation: 'set', name, value: input.text('value') } as const)
      : ({ operation: 'delete', name } as const);
    const resource = { ...owner, topicId: input.topicId(), changes: [change] };
    const ofTopic =
      owner.type === 'broker' ? Object.entries(topicSynonyms).find(([, synonym]) => synonym === name)?.[0] : name;
    const config = owner.type !== 'group' && ofTopic !== undefined && isDeletingConfig(ofTopic) ? ofTopic : undefined;
    // Records age between the preview and its confirmation.
    const atMs = earlier?.atMs ?? session.target.control?.now() ?? client.clock.now();
    let losses: string[] = [];
    if (config !== undefined) {
      if (owner.type === 'topic') await unprotected(client, owner.name, { deletes: true });
      allSucceeded(await alterConfigs(client, [resource], { validateOnly: true }));
      const [described] = allSucceeded(
        await describeConfigs(client, [owner], { names: [name], includeSynonyms: true }),
      );
      const [entry] = described?.configs ?? [];
      const value =
        change.value ??
        (entry && inherited(entry, owner)) ??
        (config === 'retention.ms' ? await defaultRetentionMs(client).catch(leftOut) : undefined);
      losses =
        value === undefined
          ? ['The inherited value is unknown, so records may be deleted for good.']
          : await lossesOf(client, owner, config, value, atMs);
    }
    const more =
      losses.length > MAX_NAMED ? [`${counted(losses.length - MAX_NAMED, 'more topic')} can lose records.`] : [];
    const none =
      config === undefined || losses.length > 0
        ? []
        : [`This deletes none of the records that are stored at ${isoTime(atMs)}.`];
    return {
      shown: { effects: [...losses.slice(0, MAX_NAMED), ...more, ...none], losesRecords: losses.length > 0, atMs },
      // The number of records above a limit of bytes grows with each one that arrives.
      basis: config === 'retention.bytes' ? losses.length : losses,
      async run() {
        allSucceeded(await alterConfigs(client, [resource]));
        return `${change.operation === 'set' ? 'Changed' : 'Removed'} ${name}.`;
      },
    };
  };
