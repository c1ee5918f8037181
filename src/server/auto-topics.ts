import { within, type AuditLog, type Clock, type Logger } from '../base/index.ts';
import { readListeners, type BrokerConfig } from '../config/index.ts';
import { isValidTopicName, THIS_BROKER, untilKnown, type Cluster } from '../metadata/index.ts';
import { ErrorCode, errorName, type Input } from '../wire/index.ts';
import { CreateTopics, type CreateTopicsRequest } from '../wire/messages/index.ts';
import { writeChange } from './audit/audited.ts';
import { createdTopics } from './audit/topic-changes.ts';
import { forwardToController, type Forward } from './forwarding/forwarded.ts';
import { withinMutationQuota } from './forwarding/quota-client.ts';
import type { RequestContext } from './route.ts';
import { topicToCreate } from './internal-topics.ts';
import { NodeUnavailableError } from '../adapters/network/index.ts';

type TopicConfigs = Readonly<Record<string, string>>;

/** Creates missing topics that a client requests. */
export interface TopicCreation {
  /**
   * Resolves when this broker's metadata contain the topics, or after `MAX_WAIT_MS`, to the error codes of the topics that could
   * not be created. The topics are created with the rights and the quota of `client`; by default, with those of this broker.
   * @param configs for topics that are not internal
   */
  create(
    names: readonly string[],
    client?: RequestContext,
    configs?: TopicConfigs,
  ): Promise<ReadonlyMap<string, number>>;
  /** Asks the controller for topics with given settings. Rejects with NodeUnavailableError if no controller answers. */
  request(topics: CreateTopicsRequest['topics'], client?: RequestContext): Promise<Input<typeof CreateTopics.response>>;
}

/** Timeout of the controller request, ms. */
const TIMEOUT_MS = 30_000;

/** Maximum wait for the controller and for the metadata, ms. The client then gets UNKNOWN_TOPIC_OR_PARTITION and retries. */
const MAX_WAIT_MS = 5_000;

/** Errors that clients receive as UNKNOWN_TOPIC_OR_PARTITION, after which they retry. */
const RETRIED: ReadonlySet<number> = new Set([
  ErrorCode.THROTTLING_QUOTA_EXCEEDED,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.UNKNOWN_SERVER_ERROR,
]);

/**
 * Mirrors Kafka's AutoTopicCreationManager, but resolves only when the topics can be used, so that clients need not retry. Other
 * requests for a topic wait for the same creation.
 */
export function autoTopics(services: {
  readonly cluster: Cluster;
  readonly forward: Forward | undefined;
  readonly config: () => BrokerConfig;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Undefined if no client asks for topics. */
  readonly audit?: AuditLog;
}): TopicCreation {
  const { cluster, forward, config, clock, logger, audit } = services;
  /** The results of creations in progress, by topic name. */
  const underWay = new Map<string, Promise<number>>();

  const send: TopicCreation['request'] = async (topics, client) => {
    const body = { topics, timeoutMs: TIMEOUT_MS, validateOnly: false };
    if (client === undefined || client.connection.principal === THIS_BROKER)
      return cluster.request('createTopics', body);
    if (forward === undefined) return cluster.request('createTopics', { ...body, ...withinMutationQuota(client, 0) });
    return forwardToController(CreateTopics, forward, body, { ...client, version: CreateTopics.request.versions[1] });
  };

  /** Logs only the topics that were created, because clients ask again and again for those that were not. */
  const request: TopicCreation['request'] = async (topics, client) => {
    const response = await send(topics, client);
    if (client !== undefined && audit !== undefined)
      for (const change of createdTopics.read({ topics }, response, cluster.image()))
        if (change.errorCode === ErrorCode.NONE) writeChange(audit, 'AutoCreateTopics', change, client);
    return response;
  };

  /** Whether the cluster may have other brokers. */
  const isCluster = (): boolean =>
    forward !== undefined || readListeners(config()).listeners.controllerListeners.length > 0;

  const isRetried = (errorCode: number): boolean =>
    RETRIED.has(errorCode) || (errorCode === ErrorCode.INVALID_REPLICATION_FACTOR && isCluster());

  /** Resolves to the error codes by topic. */
  const createTopics = async (
    names: readonly string[],
    client: RequestContext | undefined,
    configs?: TopicConfigs,
  ): Promise<Map<string, number>> => {
    const topics = names.map((name) => topicToCreate(name, config(), configs));
    const answer = await request(topics, client).catch((error: unknown) => {
      if (!(error instanceof NodeUnavailableError)) throw error;
      logger.warn('topics could not be created automatically: no controller answered', { topics: names });
    });
    const errors = new Map<string, number>();
    for (const { name = '', errorCode = ErrorCode.NONE, errorMessage } of answer?.topics ?? []) {
      const isThere = errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS;
      if (!isThere)
        logger.warn('a topic could not be created automatically', {
          topic: name,
          error: errorMessage ?? errorName(errorCode),
        });
      errors.set(
        name,
        isThere ? ErrorCode.NONE : isRetried(errorCode) ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : errorCode,
      );
    }
    return errors;
  };

  /** Creates the topics with one request. Waits at most `MAX_WAIT_MS` for each. */
  const begin = (names: readonly string[], client: RequestContext | undefined, configs?: TopicConfigs): void => {
    const answer = createTopics(names, client, configs);
    for (const name of names) {
      const created = answer.then(async (codes) => {
        const code = codes.get(name) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        if (code === ErrorCode.NONE)
          await untilKnown(clock, () => cluster.image().topics.byName(name) !== undefined, MAX_WAIT_MS);
        return code;
      });
      const ended = created.finally(() => underWay.delete(name));
      underWay.set(name, within(clock, MAX_WAIT_MS, ended, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    }
  };

  return {
    request,
    async create(names, client, configs) {
      const errors = new Map<string, number>();
      for (const name of names) if (!isValidTopicName(name)) errors.set(name, ErrorCode.INVALID_TOPIC_EXCEPTION);
      const valid = names.filter((name) => !errors.has(name));
      const fresh = valid.filter((name) => !underWay.has(name));
      if (fresh.length > 0) begin(fresh, client, configs);
      const outcomes = valid.map(async (name) => [name, await underWay.get(name)] as const);
      for (const [name, code] of await Promise.all(outcomes))
        if (code !== undefined && code !== ErrorCode.NONE) errors.set(name, code);
      return errors;
    },
  };
}
