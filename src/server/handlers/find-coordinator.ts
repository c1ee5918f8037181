/**
 * FindCoordinator v0-6: finds the broker that coordinates a group, a transactional id or a share partition.
 *
 * - The first request creates the coordinator's topic. The response is sent when the coordinator is available, at the latest
 *   after some seconds; Apache Kafka returns COORDINATOR_NOT_AVAILABLE until then.
 * - Up to v3, requests have one key and responses one coordinator; from v4 both have lists.
 * - v0 supports groups only. v6 supports share partitions, whose key is `group:topic id:partition`.
 */
import { within, type Clock } from '../../base/index.ts';
import { NO_LEADER, type MetadataImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { FindCoordinator } from '../../wire/messages/index.ts';
import type { TopicCreation } from '../auto-topics.ts';
import { brokerAddresses } from '../broker-endpoints.ts';
import type { CoordinatorTopic } from '../coordinators/coordinator-topic.ts';
import type { ShareAccess } from '../coordinators/share-access.ts';
import { route, type Route } from '../route.ts';

const SHARE = 2;
const FIRST_WITH_LIST = 4;
const FIRST_WITH_SHARE = 6;
const SHARE_KEY = /^(.*):([\w-]{22})(?:==)?:([+-]?\d{1,10})$/s;
const NO_NODE = { nodeId: -1, host: '', port: -1 };

/** Maximum wait for the creation of the topic and for a loading coordinator on this broker, ms. The client then retries. */
const MAX_WAIT_MS = 5_000;

interface Found {
  readonly errorCode: number;
  readonly errorMessage: string;
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

interface Services {
  readonly image: () => MetadataImage;
  readonly groups: CoordinatorTopic;
  readonly transactions: CoordinatorTopic;
  readonly share: Pick<ShareAccess, 'stateTopic'>;
  readonly autoTopics: TopicCreation;
  readonly clock: Clock;
}

export function findCoordinator(services: Services): Route {
  const ensureAvailable = waitForCoordinator(services);
  return route(
    FindCoordinator,
    { versions: [0, 6] },
    async ({ key, keyType, coordinatorKeys }, { version, connection }) => {
      const keys = version >= FIRST_WITH_LIST ? coordinatorKeys : [key];
      const coordinator = [services.groups, services.transactions, services.share.stateTopic][keyType];
      const idOf = (wanted: string): string | undefined => (keyType === SHARE ? shareKey(wanted, version) : wanted);
      const ids = keys.flatMap((wanted) => idOf(wanted) ?? []);
      if (coordinator !== undefined && ids.length > 0) await ensureAvailable(coordinator, ids);
      const find = (wanted: string): Found => {
        if (coordinator === undefined) return invalid(`there are no coordinators of type ${keyType}`);
        const id = idOf(wanted);
        if (id === undefined) return invalid(version >= FIRST_WITH_LIST ? '' : 'share partitions need version 6');
        return locate(services.image(), coordinator, id, connection.listener);
      };
      if (version >= FIRST_WITH_LIST) return { coordinators: keys.map((wanted) => ({ key: wanted, ...find(wanted) })) };
      const found = find(key);
      return { ...found, errorMessage: found.errorCode === ErrorCode.NONE ? 'NONE' : found.errorMessage };
    },
  );
}

/** Creates a coordinator's topic if it is missing, and waits for the partitions of the keys to be loaded. */
function waitForCoordinator({ image, autoTopics, clock }: Services) {
  return async (coordinator: CoordinatorTopic, keys: readonly string[]): Promise<void> => {
    const { topic } = coordinator;
    const isMissing = image().topics.byName(topic) === undefined;
    if (!isMissing && keys.every((key) => coordinator.loading(key) === undefined)) return;
    const created = isMissing ? autoTopics.create([topic]) : Promise.resolve();
    const loaded = created.then(() => Promise.all(keys.flatMap((key) => coordinator.loading(key) ?? [])));
    await within(clock, MAX_WAIT_MS, loaded, undefined);
  };
}

function locate(image: MetadataImage, coordinator: CoordinatorTopic, key: string, listener: string): Found {
  const { topic } = coordinator;
  const unavailable = (errorMessage: string): Found => ({
    errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE,
    errorMessage,
    ...NO_NODE,
  });
  if (image.topics.byName(topic) === undefined)
    return unavailable(`the topic ${topic} does not exist yet; if that lasts, see the broker's log`);
  const leader = image.topics.partition(topic, coordinator.partitionOf(key))?.leader ?? NO_LEADER;
  const address = brokerAddresses(image, listener).find(({ id, fenced }) => id === leader && !fenced);
  if (address === undefined) return unavailable('the partition of the coordinator has no leader');
  return { errorCode: ErrorCode.NONE, errorMessage: '', nodeId: address.id, host: address.host, port: address.port };
}

/** The key of a share partition as its coordinator hashes it; undefined if it is not valid (SharePartitionKey). */
function shareKey(key: string, version: number): string | undefined {
  const [, groupId = '', topicId, partition] = SHARE_KEY.exec(key) ?? [];
  const isValid = version >= FIRST_WITH_SHARE && groupId.trim() !== '' && Number(partition) === (Number(partition) | 0);
  return isValid ? `${groupId}:${topicId}:${Number(partition)}` : undefined;
}

const invalid = (errorMessage: string): Found => ({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage, ...NO_NODE });
