import { NO_LEADER, type MetadataImage } from '../../metadata/index.ts';
import { unlessUnavailable, type NodeClient, type Peers } from '../../adapters/network/index.ts';
import { GroupedRequests } from '../../transactions/index.ts';
import { ErrorCode, type MessagePair } from '../../wire/index.ts';
import { failure } from '../failure.ts';
import type { Retries } from '../retries.ts';
import { byTopicId, keyText, type ShareKey } from '../share-key.ts';
import type { ShareCoordinator, StateApiResponse, StateTopic } from './share-coordinator.ts';
import {
  EMPTY_RESULT,
  failedResult,
  STATE_MESSAGES,
  UNSET,
  type StateApi,
  type StateArguments,
  type StateResult,
} from './state-requests.ts';

/** Reaches the share coordinator of a share partition. Failures are results. */
export interface Persister {
  request<A extends StateApi>(api: A, key: ShareKey, given: StateArguments[A]): Promise<StateResult>;
}

export interface PersisterOptions {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  readonly stateTopic: StateTopic;
  /** Resolves when the topic exists, or could not be created. */
  readonly createStateTopic: () => Promise<unknown>;
  readonly local: Pick<ShareCoordinator, 'request' | 'loading'>;
  readonly peers: Pick<Peers, 'to'>;
  readonly retries: Retries;
  readonly requestTimeoutMs: number;
}

interface Item {
  readonly api: StateApi;
  readonly key: ShareKey;
  readonly given: object;
}

const UNAVAILABLE = failedResult(failure(ErrorCode.COORDINATOR_NOT_AVAILABLE));

/** The errors of a share coordinator that is missing, is loading, or has failed to load. */
export const COORDINATOR_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.NOT_COORDINATOR,
]);

/** Calls the coordinator on this broker directly, and those on other brokers with grouped requests (PersisterStateManager). */
export function persister(options: PersisterOptions): Persister {
  const { nodeId, image, stateTopic, local, peers, retries, requestTimeoutMs } = options;
  const remote = new GroupedRequests<Item, StateResult>({
    peers,
    keyOf: ({ key }) => keyText(key),
    send: (client, items) => sendAll(client, items, requestTimeoutMs),
  });

  async function attempt<A extends StateApi>(api: A, key: ShareKey, given: StateArguments[A]): Promise<StateResult> {
    if (image().topics.byName(stateTopic.topic) === undefined) await options.createStateTopic();
    const partition = stateTopic.partitionOf(keyText(key));
    const leader = image().topics.partition(stateTopic.topic, partition)?.leader ?? NO_LEADER;
    if (leader === NO_LEADER) return UNAVAILABLE;
    if (leader !== nodeId) return (await remote.send(leader, { api, key, given })) ?? UNAVAILABLE;
    const loading = local.loading(partition);
    if (loading !== undefined) await loading;
    return local.request(api, key, given);
  }

  /** The coordinator's metadata can be older than this broker's. */
  const isRetried = ({ topicId, partition }: ShareKey, { errorCode }: StateResult): boolean =>
    COORDINATOR_ERRORS.has(errorCode) ||
    (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION &&
      image().topics.byId(topicId)?.partitions[partition] !== undefined);

  return {
    request: (api, key, given) =>
      retries.run(
        () => attempt(api, key, given),
        (result) => isRetried(key, result),
      ),
  };
}

/** Stores nothing, so that each share partition is loaded as a new one (Kafka's NoOpStatePersister). */
export const noOpPersister: Persister = { request: () => Promise.resolve({ ...EMPTY_RESULT, startOffset: UNSET }) };

/** Sends one request for each API and group. The items have different keys. */
async function sendAll(client: NodeClient, items: readonly Item[], timeoutMs: number): Promise<StateResult[]> {
  const requests = new Map<string, Item[]>();
  for (const item of items) {
    const id = `${item.api} ${item.key.groupId}`;
    const same = requests.get(id);
    if (same === undefined) requests.set(id, [item]);
    else same.push(item);
  }
  const results = new Map<string, StateResult>();
  const send = async (same: readonly Item[]): Promise<void> => {
    const { api, key } = same[0] as Item;
    const { groupId } = key;
    const topics = byTopicId(same.map(({ key: { topicId, partition }, given }) => [topicId, { ...given, partition }]));
    try {
      const messages: MessagePair = STATE_MESSAGES[api];
      const response = await client.send(messages, { groupId, topics }, { timeoutMs });
      for (const { topicId, partitions } of (response as unknown as StateApiResponse).results)
        for (const each of partitions)
          results.set(keyText({ groupId, topicId, partition: each.partition }), { ...EMPTY_RESULT, ...each });
    } catch (error) {
      unlessUnavailable(error);
    }
  };
  await Promise.all([...requests.values()].map(send));
  return items.map(({ key }) => results.get(keyText(key)) ?? UNAVAILABLE);
}
