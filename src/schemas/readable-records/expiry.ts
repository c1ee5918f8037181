/** Keeps a copy or an import from storing records that retention would delete at its next check. */
import { isoTime } from '../../base/index.ts';
import { allSucceeded, asValue, describeConfigs, isKafkaError, type Client } from '../../client/index.ts';

/** Apache Kafka's default of `retention.ms`. */
const DEFAULT_RETENTION_MS = 7 * 86_400_000;

/** Returns the problem if the topic would not keep a record with this timestamp. */
export type ExpiryCheck = (timestampMs: number | undefined) => string | undefined;

/** @param configs those of the topic; a text says why they are unknown */
export function expiryCheck(
  topic: string,
  configs: ReadonlyMap<string, string | null> | string,
  nowMs: number,
): ExpiryCheck {
  const isKnown = typeof configs !== 'string';
  const retentionMs = isKnown ? Number(configs.get('retention.ms') ?? -1) : DEFAULT_RETENTION_MS;
  const keepsAll =
    retentionMs < 0 ||
    (isKnown &&
      (configs.get('cleanup.policy')?.includes('delete') !== true ||
        configs.get('message.timestamp.type') === 'LogAppendTime'));
  const problem = isKnown
    ? `beyond retention.ms of ${topic} (${retentionMs}), so the broker could delete it within minutes`
    : `beyond the default retention of 7 days, and retention.ms of ${topic} is unknown (${configs})`;
  return (timestampMs = -1) =>
    keepsAll || timestampMs < 0 || timestampMs >= nowMs - retentionMs
      ? undefined
      : `the record has the time ${isoTime(timestampMs)}, which is ${problem}`;
}

/** Asks the cluster for the configs of the topic, which must exist. */
export async function expiryCheckOf(client: Client, topic: string, nowMs = client.clock.now()): Promise<ExpiryCheck> {
  const described = await describeConfigs(client, [{ type: 'topic', name: topic }])
    .then(allSucceeded)
    .catch(asValue);
  const configs = isKafkaError(described)
    ? described.message
    : new Map(described[0]?.configs.map(({ name, value }) => [name, value]));
  return expiryCheck(topic, configs, nowMs);
}
