import type { ConfigEntry } from '../../../client/index.ts';
import { clusterProperties, configSource, topicConfigs, TIMESTAMP_DIFFERENCE } from '../../../config/index.ts';
import type { Omissions } from '../omissions.ts';

const LONG_MAX = '9223372036854775807';
const MIN_ISR = 'min.insync.replicas';
const TOMBSTONES = 'delete.retention.ms';
/** A century. The cleaner adds it to the time, so the largest number would overflow. */
const FOREVER_MS = String(100 * 365 * 86_400_000);
const OF_TIERS = /^(remote\.|local\.retention\.)/;
/** They name brokers of the source. */
const OF_REASSIGNMENT = /\.replication\.throttled\.replicas$/;
/** Apache Kafka 4 has these in place of `TIMESTAMP_DIFFERENCE` (KIP-937). */
const TIMESTAMP_LIMITS = ['message.timestamp.before.max.ms', 'message.timestamp.after.max.ms'];
/** The values with which each config deletes nothing. */
const KEEPING: Readonly<Record<string, string>> = {
  'retention.ms': '-1',
  'retention.bytes': '-1',
  'min.compaction.lag.ms': LONG_MAX,
  'max.compaction.lag.ms': LONG_MAX,
};

interface ClonedTopic {
  readonly name: string;
  /** In the new cluster. */
  readonly replicas: number;
  /** Whether it has one replica in the source, and several here. */
  readonly hasMoreReplicas?: boolean;
  readonly brokers: number;
  readonly keepsRecords: boolean;
}

/**
 * The configs of a topic in the new cluster: its own, and those that it inherits from the source's brokers if Ottla has another
 * default.
 * @param entries undefined if they are unknown. The topic then keeps all records.
 */
export function clonedConfigs(
  entries: readonly ConfigEntry[] | undefined,
  { name: topic, replicas, hasMoreReplicas, brokers, keepsRecords }: ClonedTopic,
  omissions: Omissions,
): Record<string, string> {
  const configs: Record<string, string> = {};
  const defaults = clusterProperties(brokers);
  const known = new Set<string>();
  for (const { name, value, configSource: source } of withCurrentNames(entries ?? [])) {
    const isOwn = source === configSource.topic;
    const definition = topicConfigs.get(name);
    if (value === null || OF_REASSIGNMENT.test(name)) continue;
    // The source's default was for one replica.
    if (name === MIN_ISR && !isOwn && hasMoreReplicas === true) continue;
    if (name === 'remote.storage.enable' && value === 'true')
      omissions.miss('tiered storage is off, and all records are in the folder', topic);
    if (OF_TIERS.test(name)) continue;
    const parsed = definition?.parse(ownValue(name, value, replicas));
    if (parsed === undefined || !('text' in parsed)) {
      if (source !== configSource.default || parsed !== undefined)
        omissions.miss(`${name}=${value}, which Ottla does not ${parsed === undefined ? 'know' : 'accept'}`, topic);
      continue;
    }
    known.add(name);
    if (isOwn && name === MIN_ISR && parsed.text !== value)
      omissions.miss(`${name} is lowered to ${parsed.text}`, topic);
    const isDefault = parsed.text === (defaults.get(name) ?? definition?.defaultValue);
    if (isOwn || !isDefault) configs[name] = parsed.text;
    if (!isOwn && !isDefault && name !== MIN_ISR) omissions.missDefault(`${name}=${parsed.text}`);
  }
  // A default must not delete what an unknown retention keeps.
  for (const name of ['retention.ms', 'retention.bytes'])
    if (keepsRecords || !known.has(name) || !known.has('cleanup.policy')) configs[name] = '-1';
  if (isCompacted(configs) && !known.has(TOMBSTONES)) configs[TOMBSTONES] = FOREVER_MS;
  return keepsRecords && isCompacted(configs) ? { ...configs, ...KEEPING } : configs;
}

function ownValue(name: string, value: string, replicas: number): string {
  if (name === MIN_ISR) return String(Math.min(Number(value), replicas));
  // Redpanda shows -1 for tombstones that never expire.
  return name === TOMBSTONES && value === '-1' ? FOREVER_MS : value;
}

/** How long the source keeps tombstones. If it does not tell, Apache Kafka's default is assumed. */
export const deleteRetentionMsOf = (
  entries: readonly ConfigEntry[] | undefined,
  configs: Readonly<Record<string, string>>,
): number =>
  numberOf(
    entries?.some(({ name, value }) => name === TOMBSTONES && value !== null) === true ? configs : {},
    TOMBSTONES,
  );

export const isCompacted = (configs: Readonly<Record<string, string>>): boolean =>
  configs['cleanup.policy']?.includes('compact') === true;

/** The value of a numeric config in the new cluster. */
export const numberOf = (configs: Readonly<Record<string, string>>, name: string): number =>
  Math.min(Number(configs[name] ?? topicConfigs.get(name)?.defaultValue), Number.MAX_SAFE_INTEGER);

/** Apache Kafka 3.6 to 3.9 has both kinds of limits, and uses the old one unless a new one is set. */
function withCurrentNames(entries: readonly ConfigEntry[]): ConfigEntry[] {
  const old = entries.find(({ name }) => name === TIMESTAMP_DIFFERENCE);
  if (old === undefined) return [...entries];
  const limits = TIMESTAMP_LIMITS.map(
    (name) => entries.find((each) => each.name === name && each.value !== LONG_MAX) ?? { ...old, name },
  );
  return [...entries.filter((each) => each !== old && !TIMESTAMP_LIMITS.includes(each.name)), ...limits];
}
