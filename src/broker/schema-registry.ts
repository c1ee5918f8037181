import { type KeptPorts, type Logger } from '../base/index.ts';
import type { BrokerAccess, Transport } from '../client/index.ts';
import type { HttpEndpoint, HttpSecurity, SendHttpRequest } from '../adapters/http/index.ts';
import { ANONYMOUS, NO_LEADER, untilKnown, type Cluster, type ControllerApis } from '../metadata/index.ts';
import { RegistryServer, SCHEMAS_TOPIC, type HighestIds, type SchemasLogOptions } from '../schemas/registry/index.ts';
import type { Replicas } from '../replication/index.ts';
import { GROUPS_TOPIC, ListenError, topicToCreate, type TopicRights } from '../server/index.ts';
import { ErrorCode, errorName } from '../wire/index.ts';
import type { BrokerContext } from './context.ts';
import { LOGGERS } from './loggers.ts';

const CREATE_TIMEOUT_MS = 30_000;
/** Maximum wait of a request for a leader of `_schemas`. */
const LEADER_MS = 10_000;
/** A registry beside the controller gives `_schemas` at least this many replicas if there are enough brokers. */
export const SCHEMAS_REPLICAS = 3;

/** The address of the schema registry. */
export interface RegistryListener extends HttpEndpoint {
  /** Whether the broker starts without the schema registry if it cannot listen. */
  readonly isOptional?: boolean;
  /** Whether only one broker of the cluster gets requests at a time, so that its registry needs no election. */
  readonly isOnlyWriter?: boolean;
  /** Shared by the registries of one process that serve the same address in turn. */
  readonly highestIds?: HighestIds | undefined;
}

type TopicCreation = ControllerApis['createTopics'];

export interface BrokerRegistryOptions {
  readonly security: HttpSecurity | undefined;
  readonly keptPorts?: KeptPorts | undefined;
  readonly httpRequest: SendHttpRequest;
  /** Undefined without an authorizer. */
  readonly topicRights: TopicRights | undefined;
  readonly advertisedHost: string;
  readonly cluster: Pick<Cluster, 'image'> & {
    request(api: 'createTopics', body: TopicCreation['request']): Promise<TopicCreation['response']>;
  };
  /** Undefined if the registry does not run in a broker. */
  readonly replicas: Replicas | undefined;
  readonly clusterId: string;
  readonly access: BrokerAccess | Transport;
}

export interface RegistryContext extends Pick<
  BrokerContext,
  'levels' | 'cleanups' | 'clock' | 'networkClock' | 'random'
> {
  readonly current: Pick<BrokerContext['current'], 'value'>;
}

export interface OpenRegistry {
  readonly port: number;
  readonly answer: RegistryServer['answer'];
}

/** Starts the schema registry. Resolves to undefined if an optional listener cannot be opened. */
export async function startSchemaRegistry(
  context: RegistryContext,
  listener: RegistryListener,
  options: BrokerRegistryOptions,
): Promise<OpenRegistry | undefined> {
  const { levels, cleanups } = context;
  const logger = levels.logger(LOGGERS.schemaRegistry);
  const registry = schemaRegistry(context, listener, options, logger);
  cleanups.add(() => registry.close());
  try {
    return { port: await registry.open(), answer: registry.answer };
  } catch (cause) {
    const error = new ListenError({ name: 'schema-registry', ...listener }, cause as NodeJS.ErrnoException);
    if (listener.isOptional !== true) throw error;
    const message = `the broker runs without the schema registry: ${error.message} (--schema-registry-port)`;
    levels.logger(LOGGERS.broker).warn(message);
    return undefined;
  }
}

export const schemasLogOf = (
  cluster: Pick<Cluster, 'image'>,
  replicas: Replicas | undefined,
): Omit<SchemasLogOptions, 'clock'> => ({
  topicId: () => cluster.image().topics.byName(SCHEMAS_TOPIC)?.id,
  partition: () => {
    const leader = replicas?.leader(SCHEMAS_TOPIC, 0);
    // A stale high watermark hides committed schemas. ListOffsets is repeated until it is current (KIP-207).
    return typeof leader === 'number' || leader?.isHighWatermarkStale === true ? undefined : leader;
  },
});

function schemaRegistry(
  { current, clock, networkClock, random, levels }: RegistryContext,
  listener: RegistryListener,
  options: BrokerRegistryOptions,
  logger: Logger,
): RegistryServer {
  const { cluster, replicas, topicRights } = options;
  const topic = () => cluster.image().topics.byName(SCHEMAS_TOPIC);
  return new RegistryServer({
    ...options,
    listener,
    highestIds: listener.highestIds ?? (new Map() as HighestIds),
    clock,
    networkClock,
    random,
    logger,
    audit: levels.audit,
    isAuthorized:
      topicRights &&
      (({ user, address }, right, topic, api) => {
        const principal = user === undefined ? ANONYMOUS : { type: 'User', name: user };
        return topicRights({ principal, clientAddress: address }, right, topic, api);
      }),
    ...schemasLogOf(cluster, replicas),
    hasOtherWriters: () => cluster.image().brokers.size > 1 && listener.isOnlyWriter !== true,
    hasGroups: () => cluster.image().topics.byName(GROUPS_TOPIC) !== undefined,
    createTopic: async () => {
      const usual = topicToCreate(SCHEMAS_TOPIC, current.value);
      const least = Math.min(SCHEMAS_REPLICAS, cluster.image().brokers.size);
      const { topics } = await cluster.request('createTopics', {
        topics: [
          {
            ...usual,
            ...(replicas === undefined && { replicationFactor: Math.max(usual.replicationFactor, least) }),
            numPartitions: 1,
            configs: [{ name: 'cleanup.policy', value: 'compact' }],
          },
        ],
        timeoutMs: CREATE_TIMEOUT_MS,
        validateOnly: false,
      });
      const errorCode = topics[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
      if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS)
        throw new Error(`the topic could not be created: ${topics[0]?.errorMessage ?? errorName(errorCode)}`);
      // Waits until this broker's metadata contain the topic, because later requests need its id.
      await untilKnown(clock, () => (topic()?.partitions[0]?.leader ?? NO_LEADER) !== NO_LEADER, LEADER_MS);
    },
  });
}
