import { byPartition, describeConfigs, type Client } from '../../../client/index.ts';
import { describeTiers, hasTiers, isRemoteUnknown } from '../../../admin/index.ts';
import type { TieredPartitionRow } from '../api.ts';
import { leftOut } from './refusal.ts';
import { FIGURE_MS, type MeasuredTopic } from './sample.ts';

/** The partitions of a topic, with their tiers if it has tiered storage and the user may see its configs. */
export async function withTiers(
  client: Client,
  topic: MeasuredTopic | undefined,
): Promise<readonly TieredPartitionRow[]> {
  if (topic === undefined) return [];
  const { name, partitions } = topic;
  const configs = await describeConfigs(client, [{ type: 'topic', name }]).catch(leftOut);
  if (!hasTiers(configs?.[0])) return partitions;
  const measured = partitions.filter(({ end }) => end !== null);
  const described = await describeTiers(client, measured, { timeoutMs: FIGURE_MS });
  const tiersOf = byPartition(described.filter(({ error }) => error === undefined));
  return partitions.map((each) => {
    const found = tiersOf(each);
    return found === undefined || each.start === null || isRemoteUnknown(found, each.start)
      ? { ...each, tiers: null }
      : { ...each, tiers: { localStart: found.localStart, remoteEnd: found.remoteEnd } };
  });
}
