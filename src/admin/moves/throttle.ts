import { messageOf } from '../../base/index.ts';
import { configSource } from '../../config/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  allSucceeded,
  alterConfigs,
  describeConfigs,
  type Client,
  type ConfigChange,
  type ConfigResource,
} from '../../client/index.ts';
import type { Move } from './placement.ts';

/** The configs of brokers that limit the rate of copies, and those of topics that list the replicas to which the rate applies. */
export const THROTTLE_CONFIGS = {
  rate: { leader: 'leader.replication.throttled.rate', follower: 'follower.replication.throttled.rate' },
  replicas: { leader: 'leader.replication.throttled.replicas', follower: 'follower.replication.throttled.replicas' },
} as const;

export const OWN_SOURCES: readonly number[] = [configSource.topic, configSource.dynamicBroker];

/** Null unsets the config. */
type Setting = ConfigResource & { readonly config: string; readonly value: string | null };

export const addedBy = ({ from, to }: Move): number[] => to.filter((id) => !from.includes(id));

/** Limits the rate at which the new replicas fetch (KIP-73) while `work` runs, and restores the configs afterwards. */
export async function throttled(
  client: Client,
  moves: readonly Move[],
  bytesPerSecond: number,
  work: () => Promise<void>,
): Promise<void> {
  const copying = moves.filter((move) => addedBy(move).length > 0);
  const settings: Setting[] = [
    ...[...new Set(copying.flatMap(addedBy))].map((id) => ({
      type: 'broker' as const,
      name: String(id),
      config: THROTTLE_CONFIGS.rate.follower,
      value: String(bytesPerSecond),
    })),
    ...[...Map.groupBy(copying, ({ topic }) => topic)].map(([name, ofTopic]) => ({
      type: 'topic' as const,
      name,
      config: THROTTLE_CONFIGS.replicas.follower,
      value: ofTopic.flatMap((move) => addedBy(move).map((id) => `${move.partition}:${id}`)).join(),
    })),
  ];
  const before = allSucceeded(await describeConfigs(client, settings)).map(
    ({ configs }, index) =>
      configs.find((each) => each.name === settings[index]?.config && OWN_SOURCES.includes(each.configSource))?.value ??
      null,
  );
  try {
    await apply(client, settings);
    await work();
  } finally {
    await restore(
      client,
      settings.map((each, index) => ({ ...each, value: before[index] ?? null })),
    );
  }
}

async function apply(client: Client, settings: readonly Setting[]): Promise<void> {
  const resources = settings.map(({ type, name, config, value }) => {
    const change: ConfigChange = { operation: value === null ? 'delete' : 'set', name: config, value };
    return { type, name, changes: [change] };
  });
  // A topic can be deleted while it moves.
  const results = await alterConfigs(client, resources);
  allSucceeded(results.filter(({ error }) => error?.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
}

/** `leftThrottle` finds a throttle only while the topics have their lists, so a rate that remains alone needs its own command. */
async function restore(client: Client, settings: readonly Setting[]): Promise<void> {
  const lists = settings.filter(({ type }) => type === 'topic');
  const rates = settings.filter(({ type }) => type !== 'topic');
  const problems: string[] = [];
  const attempt = (part: readonly Setting[], command: string): Promise<unknown> =>
    apply(client, part).catch((error: unknown) =>
      problems.push(`the throttle may still be set (${messageOf(error)}); remove it with \`ottla ${command}\``),
    );
  await Promise.all([
    attempt(lists, 'cluster reassignments --cancel'),
    ...rates.map((rate) => attempt([rate], commandFor(rate))),
  ]);
  if (problems.length > 0) throw new Error(problems.join('\n'));
}

const commandFor = ({ name, config, value }: Setting): string =>
  value === null ? `configs unset --broker ${name} ${config}` : `configs set --broker ${name} ${config}=${value}`;
