import { ZERO_UUID } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { Client, GuardOptions } from '../client.ts';
import { allSucceeded, asValue, isKafkaError, KafkaError, type Outcome } from '../kafka-error.ts';

export interface WithTopicId {
  /** The id that the topic had when the change was planned or shown. */
  readonly topicId?: string | undefined;
}

interface SeenTopic extends WithTopicId {
  readonly topic: string;
}

const knownId = (client: Client, topic: string): string => client.knownLog({ topic, partition: 0 }).topicId;

/**
 * Notes the ids of these topics, by default those in the client's metadata. The returned check gives an error if a topic has another id
 * by then: a request names its topic, so it can reach a new topic of that name.
 * @param advice ends the message of the error
 */
export function sameTopicCheck(
  client: Client,
  topics: readonly SeenTopic[],
  advice = '',
): (checked: SeenTopic) => KafkaError | undefined {
  const ids = new Map(topics.map(({ topic, topicId = knownId(client, topic) }) => [topic, topicId]));
  return ({ topic }) => {
    const [before, now] = [ids.get(topic), knownId(client, topic)];
    if (before === now || before === ZERO_UUID || now === ZERO_UUID) return undefined;
    // Not UNKNOWN_TOPIC_ID, which the client would retry.
    const detail = `topic ${topic} was deleted and created again meanwhile${advice}`;
    return new KafkaError(ErrorCode.INVALID_TOPIC_EXCEPTION, undefined, detail);
  };
}

/** Throws if the client's metadata has another id for a topic. */
export function checkSameTopics(client: Client, topics: readonly SeenTopic[], advice?: string): void {
  allSucceeded(topics.map(sameTopicCheck(client, topics, advice)).map((error) => ({ error })));
}

/**
 * The newest ids of the topics in the client's metadata. A broker that lags can report the id of a topic that was replaced before the
 * command started. If the brokers disagree, there are no ids, so that the change neither fails nor waits.
 */
export async function confirmedTopicIds(
  client: Client,
  topics: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const knownIds = (): (readonly [string, string])[] =>
    topics.map((topic) => [topic, knownId(client, topic)] as const).filter(([, id]) => id !== ZERO_UUID);
  const first = new Map(knownIds());
  if (first.size === 0) return first;
  const newest = await client.newestMetadata([...first.keys()], { isRepeated: false }).catch(asValue);
  if (isKafkaError(newest) && newest.code === ErrorCode.INCONSISTENT_TOPIC_ID) return new Map();
  return new Map([...first, ...knownIds()]);
}

/** The id of a topic, for a change that the user has asked for by name. Undefined if the topic is missing, hidden or not confirmed. */
export async function currentTopicId(client: Client, topic: string): Promise<string | undefined> {
  await client.metadata([topic]);
  return (await confirmedTopicIds(client, [topic])).get(topic);
}

/** Refreshes the metadata, and returns an error if a topic no longer has its `topicId`. Rejects if no broker answers. */
async function findRecreatedTopic(
  client: Client,
  topics: readonly SeenTopic[],
  advice?: string,
): Promise<KafkaError | undefined> {
  // A topic without an id can be hidden from the user, and the broker logs each denied request for it.
  const identified = topics.filter(({ topicId = ZERO_UUID }) => topicId !== ZERO_UUID);
  if (identified.length === 0) return undefined;
  await client.metadata(identified.map(({ topic }) => topic));
  return identified.map(sameTopicCheck(client, identified, advice)).find((error) => error !== undefined);
}

/**
 * For the end of a change whose request has no topic ids: a topic can be replaced while that is on its way. Rejects only in that case,
 * because a failure of this check must not hide the change.
 */
export async function checkChangedTopics(client: Client, changed: readonly SeenTopic[], advice: string): Promise<void> {
  const recreated = await findRecreatedTopic(client, changed, advice).catch((error: unknown) => void asValue(error));
  if (recreated !== undefined) throw recreated;
}

/**
 * Makes a change whose request names its topics. Rejects if a topic no longer has its `topicId`, before an attempt or after the change.
 * @param change passes the guard to its requests, and resolves to a result for each of `topics`, in their order
 * @param advice says what to do if the change may have reached a new topic
 */
export async function changeSameTopics<R extends Outcome>(
  client: Client,
  topics: readonly SeenTopic[],
  advice: string,
  change: (options: GuardOptions) => Promise<R[]>,
): Promise<R[]> {
  const results = await change({
    async guard() {
      const recreated = await findRecreatedTopic(client, topics);
      if (recreated !== undefined) throw recreated;
    },
  });
  const changed = topics.filter((_, at) => results[at]?.error === undefined);
  await checkChangedTopics(client, changed, advice);
  return results;
}
