import { configSource } from '../../../config/index.ts';
import type { Client } from '../../client.ts';
import { allSucceeded } from '../../kafka-error.ts';
import { groupBy } from '../../partitions.ts';
import { alterConfigs, describeConfigs, type ConfigChange, type ConfigResource } from '../configs.ts';
import type { Move } from './placement.ts';

const OWN_SOURCES: readonly number[] = [configSource.topic, configSource.dynamicBroker];

export const addedBy = ({ from, to }: Move): number[] => to.filter((id) => !from.includes(id));

/** Limits the rate at which the new replicas fetch (KIP-73) while `work` runs, and restores the configs afterwards. */
export async function throttled(
  client: Client,
  moves: readonly Move[],
  bytesPerSecond: number,
  work: () => Promise<void>,
): Promise<void> {
  const copying = moves.filter((move) => addedBy(move).length > 0);
  const settings: (ConfigResource & { readonly config: string; readonly value: string })[] = [
    ...[...new Set(copying.flatMap(addedBy))].map((id) => ({
      type: 'broker' as const,
      name: String(id),
      config: 'follower.replication.throttled.rate',
      value: String(bytesPerSecond),
    })),
    ...[...groupBy(copying, ({ topic }) => topic)].map(([name, ofTopic]) => ({
      type: 'topic' as const,
      name,
      config: 'follower.replication.throttled.replicas',
      value: ofTopic.flatMap((move) => addedBy(move).map((id) => `${move.partition}:${id}`)).join(),
    })),
  ];
  const before = allSucceeded(await describeConfigs(client, settings)).map(
    ({ configs }, index) =>
      configs.find((each) => each.name === settings[index]?.config && OWN_SOURCES.includes(each.configSource))?.value ??
      null,
  );
  const set = async (values: readonly (string | null)[]): Promise<void> => {
    const resources = settings.map(({ type, name, config }, index) => {
      const value = values[index] ?? null;
      const change: ConfigChange = { operation: value === null ? 'delete' : 'set', name: config, value };
      return { type, name, changes: [change] };
    });
    allSucceeded(await alterConfigs(client, resources));
  };
  try {
    await set(settings.map(({ value }) => value));
    await work();
  } finally {
    await set(before);
  }
}
