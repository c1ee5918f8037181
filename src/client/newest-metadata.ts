/** Compares the metadata of all brokers. A broker that is cut off from the controller keeps answering with what it last knew. */
import { ErrorCode } from '../wire/index.ts';
import type { MetadataResponse } from '../wire/messages/index.ts';
import { KafkaError } from './kafka-error.ts';
import { addressKey, type BrokerAddress } from './transport.ts';

interface View {
  readonly broker: BrokerAddress;
  readonly metadata: MetadataResponse;
}

/**
 * Resolves to the newest metadata, and the `addressKey` of the brokers that have older metadata. Rejects with a retriable KafkaError
 * if the responses do not tell which is newer.
 * @param ask resolves to undefined if the broker does not answer; partitions are in ascending order
 */
export async function newestMetadata(
  first: MetadataResponse,
  bootstrap: readonly BrokerAddress[],
  ask: (broker: BrokerAddress) => Promise<MetadataResponse | undefined>,
): Promise<{ readonly metadata: MetadataResponse; readonly outdated: ReadonlySet<string> }> {
  const asked = new Map<string, ReturnType<typeof ask>>();
  const viewsOf = async (brokers: readonly BrokerAddress[]): Promise<View[]> => {
    const views = brokers.map(async (broker) => {
      const response = asked.get(addressKey(broker)) ?? ask(broker);
      asked.set(addressKey(broker), response);
      const metadata = await response;
      return metadata === undefined ? [] : [{ broker, metadata }];
    });
    return (await Promise.all(views)).flat();
  };
  // An outdated list can lack brokers, and a bootstrap server has no node id.
  const listed = (await viewsOf([...bootstrap, ...first.brokers])).flatMap(({ metadata }) => metadata.brokers);
  const views = await viewsOf([...new Map(listed.map((broker) => [broker.nodeId, broker])).values()]);
  const current = views.filter((view) => !views.some((other) => isBehind(view, other)));
  const [newest = views[0]] = current;
  if (newest === undefined) return { metadata: first, outdated: new Set() };
  const rival = (current.length > 0 ? current : views).find((view) => otherTopic(view, newest) !== undefined);
  if (rival !== undefined) {
    const detail = `brokers ${newest.broker.nodeId} and ${rival.broker.nodeId} disagree whether it was deleted; one of them may be cut off from the controller`;
    throw new KafkaError(ErrorCode.INCONSISTENT_TOPIC_ID, `topic ${otherTopic(rival, newest)}`, detail);
  }
  const outdated = views.filter((view) => !current.includes(view)).map(({ broker }) => addressKey(broker));
  const isSuspect = (broker: BrokerAddress): boolean =>
    !current.some((view) => addressKey(view.broker) === addressKey(broker));
  // A bootstrap server can be another name of an outdated broker.
  const aliases = outdated.length === 0 ? [] : bootstrap.filter(isSuspect).map(addressKey);
  return { metadata: newest.metadata, outdated: new Set([...outdated, ...aliases]) };
}

const topicsOf = ({ metadata }: View) => new Map(metadata.topics.map((topic) => [topic.name, topic]));

/** The name of a topic that only one of the brokers has, or that has two ids. */
function otherTopic(view: View, other: View): string | null | undefined {
  const topics = topicsOf(other);
  return view.metadata.topics.find(({ name, topicId, partitions }) => {
    const topic = topics.get(name);
    return topic?.topicId !== topicId || (topic.partitions.length === 0) !== (partitions.length === 0);
  })?.name;
}

const lists = (view: View, { broker }: View): boolean =>
  view.metadata.brokers.some(({ nodeId }) => nodeId === broker.nodeId);

/** Leader epochs and numbers of partitions only grow. Topic ids have no order, so the broker that the controller has fenced is behind. */
function isBehind(view: View, other: View): boolean {
  if (otherTopic(view, other) !== undefined) return lists(view, other) && !lists(other, view);
  const topics = topicsOf(view);
  return other.metadata.topics.some(({ name, partitions }) =>
    partitions.some(
      ({ leaderEpoch }, at) => (topics.get(name)?.partitions[at]?.leaderEpoch ?? -Infinity) < leaderEpoch,
    ),
  );
}
