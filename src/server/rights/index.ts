import { assert, type Clock, type Logger } from '../../base/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import type { Authorizer } from '../../security/authorization/index.ts';
import type { Route } from '../route.ts';
import { AuthorizerLog } from './authorizer-log.ts';
import { clusterGuards } from './cluster-guards.ts';
import { controllerGuards } from './controller-guards.ts';
import { configGuards } from './config-guards.ts';
import { groupGuards } from './group-guards.ts';
import { guarded } from './guard.ts';
import { Rights, type TopicRights } from './rights.ts';
import { shareGuards } from './share-guards.ts';
import { streamsGuards } from './streams-guards.ts';
import { topicGuards } from './topic-guards.ts';
import { transactionGuards } from './transaction-guards.ts';

/**
 * APIs without a guard. Some require no rights; the handlers of the others check the rights: Fetch, because a session keeps its
 * partitions, DescribeTopicPartitions, because it returns pages, and the APIs of delegation tokens, because each principal may
 * use its own tokens. The values are the rights for docs/reference/protocol.md.
 */
export const UNGUARDED: ReadonlyMap<string, string> = new Map([
  ['ApiVersions', 'none'],
  ['SaslHandshake', 'none'],
  ['SaslAuthenticate', 'none'],
  ['GetTelemetrySubscriptions', 'none'],
  ['PushTelemetry', 'none'],
  ['Fetch', 'Read on Topic'],
  ['DescribeTopicPartitions', 'Describe on Topic'],
  ['CreateDelegationToken', 'CreateTokens on User'],
  ['RenewDelegationToken', 'none'],
  ['ExpireDelegationToken', 'none'],
  ['DescribeDelegationToken', 'Describe on DelegationToken, DescribeTokens on User'],
]);

export interface AuthorizationServices {
  readonly authorizer: Authorizer;
  readonly image: () => MetadataImage;
  /** `auto.create.topics.enable` */
  readonly createsMissing: () => boolean;
  /** `delete.topic.enable` */
  readonly deletesTopics: () => boolean;
  /** Whether a controller's listener serves the routes. */
  readonly isController?: boolean;
  /** Whether this broker forwards admin requests to a controller (KIP-590). */
  readonly forwards?: boolean;
  readonly clock: Clock;
  /** Kafka's `kafka.authorizer.logger`. */
  readonly logger: Logger;
  /** Whether allowed operations are logged too. */
  readonly logsAllowed: () => boolean;
}

/** Adds authorization to the routes. Every API needs a guard here, or an entry in `UNGUARDED`. */
export function authorized(routes: readonly Route[], services: AuthorizationServices): Route[] {
  const { authorizer } = services;
  const audit = new AuthorizerLog(services);
  const guards = new Map(
    [
      ...clusterGuards,
      ...configGuards,
      ...topicGuards(services),
      ...groupGuards(services),
      ...shareGuards(services),
      ...streamsGuards,
      ...transactionGuards(services),
      ...(services.isController === true ? controllerGuards(services.image) : []),
    ].map((each) => [each.apiKey, each]),
  );
  return routes.map((route) => {
    const rule = guards.get(route.apiKey) ?? (UNGUARDED.has(route.name) ? asIs(route.apiKey) : undefined);
    assert(rule !== undefined, `${route.name} has a guard in server/rights, or is in UNGUARDED`);
    return guarded(route, rule, (context, api) => new Rights({ authorizer, audit, context, api }));
  });
}

/** Rights on topics for requests outside of Kafka's protocol. */
export function topicRights(
  services: Pick<AuthorizationServices, 'authorizer' | 'clock' | 'logger' | 'logsAllowed'>,
): TopicRights {
  const { authorizer } = services;
  const audit = new AuthorizerLog(services);
  return (connection, operation, topic, api) => {
    const rights = new Rights({ authorizer, audit, context: { version: 0, connection }, api: api ?? '' });
    return api === undefined ? rights.includes(operation, 'Topic', topic) : rights.allows(operation, 'Topic', topic);
  };
}

/** A guard that passes every request on, with the rights in its context. */
const asIs = (apiKey: number) => ({ apiKey, check: (request: unknown) => ({ request: request as never }) });
