import { Backoff, holdProcess, sleep, systemClock } from '../../base/index.ts';
import { createTopics as create, type NewTopic } from '../../client/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { TopicToCreate } from '../../contents-format/index.ts';
import { anyObject, check, closedObject, number, propertiesOf, text } from '../../input/index.ts';
import { spreadMetadata } from './settling.ts';
import type { ClusterAccess } from './target.ts';

/** The pauses grow, because each attempt is a line in the audit log. */
const FIRST_PAUSE_MS = 100;
const MAX_PAUSE_MS = 2_000;

export const TOPIC_PROPERTIES = { name: text, partitions: number, config: anyObject };
const TOPIC = closedObject({}, TOPIC_PROPERTIES, { allows: 'unlike' });

/** Resolves when all available brokers know the topics. */
export async function createTopics(target: ClusterAccess, topics: readonly TopicToCreate[]): Promise<void> {
  const wanted = topics.map(newTopic);
  await target.ready();
  const problems = (await create(target.client, wanted)).flatMap(({ error }) => error?.message ?? []);
  if (problems.length > 0) throw new Error(problems.join('\n'));
}

/**
 * Creates the topics, unless they exist or a client creates them at the same time.
 * @param waitMs how long a topic waits for the brokers of its replicas
 * @param onWait called once for each topic that waits
 */
export async function createMissingTopics(
  target: ClusterAccess,
  topics: readonly NewTopic[],
  onRefused: (error: Error, name: string) => void,
  waitMs = 0,
  onWait?: (error: Error, name: string) => void,
): Promise<void> {
  const endsAt = systemClock.elapsed() + waitMs;
  let open = topics.filter(({ name }) => target.image().topics.byName(name) === undefined);
  const pauses = new Backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS);
  for (let isFirst = true; open.length > 0; isFirst = false) {
    const waiting = new Map<string, Error>();
    for (const { name, error } of await create(target.client, open)) {
      if (error === undefined || error.code === ErrorCode.TOPIC_ALREADY_EXISTS) continue;
      if (error.code === ErrorCode.INVALID_REPLICATION_FACTOR && systemClock.elapsed() < endsAt)
        waiting.set(name, error);
      else onRefused(error, name);
    }
    if (isFirst) for (const [name, error] of waiting) onWait?.(error, name);
    open = open.filter(({ name }) => waiting.has(name));
    if (open.length > 0) await holdProcess(sleep(systemClock, pauses.nextMs()));
  }
}

export async function ensureTopic(target: ClusterAccess, name: string): Promise<void> {
  await createMissingTopics(target, [{ name }], (error) => {
    throw error;
  });
  await spreadMetadata(target);
}

function newTopic(topic: TopicToCreate): NewTopic {
  const given = typeof topic === 'string' ? { name: topic } : topic;
  check(TOPIC, given, 'a topic');
  const { name, partitions, config } = given;
  if ((name as string | undefined) === undefined) throw new Error('a topic has no name');
  return { name, partitions, configs: Object.fromEntries(propertiesOf(config)) };
}
