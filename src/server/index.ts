export { AUTHORIZER_LOGGER, authorizationOf } from './authorization.ts';
export { autoTopics } from './auto-topics.ts';
export { BufferPool } from './connections/buffer-pool.ts';
export { ClientWatch, WATCH_BYTES, type RefusalListener } from './watch/client-watch.ts';
export { MemoryBudget, type RecentMap } from './watch/memory-budget.ts';
export type { Note, NamedTopic } from './watch/watched-broker.ts';
export type { ConnectionLimits } from './connections/connection.ts';
export { ClientTelemetry, loggingReceiver, TELEMETRY_LOG_REPORTER } from './telemetry/client-telemetry.ts';
export { FetchSessions } from './fetch/fetch-sessions.ts';
export { coordinatorTopic, type CoordinatorTopicOptions } from './coordinators/coordinator-topic.ts';
export type { Forward } from './forwarding/forwarded.ts';
export { groupCoordinator } from './coordinators/group-coordinator.ts';
export {
  closestRelease,
  defaultsOf,
  featureLimitsOf,
  imitate,
  imitationConfigs,
  TEST_PACE_MS,
  isImitationConfig,
  LATEST_RELEASE,
  missingApis,
  readImitation,
  PATCH_RELEASES,
  RELEASES,
} from './imitation/index.ts';
export type { ChangeReply, Interceptor, RunRequest } from './interceptor.ts';
export type { ListenerSecurity } from './connections/listener-security.ts';
export type { AcceptLimits } from './connections/admission.ts';
export { ListenError, Listeners } from './connections/listener.ts';
export { ConnectionContext } from './connections/connection-context.ts';
export { answerFrame, ownRequests, wholeAnswer, type OwnRequests } from './own-requests.ts';
export { controllerRoutes } from './controller-routes.ts';
export type { TopicRights } from './rights/rights.ts';
export type { BegunRequest } from './begun-request.ts';
export { Pipeline, RefusedRequestError } from './pipeline.ts';
export { RequestMetrics } from './request-metrics.ts';
export { producerIdSource, type ProducerIdSource } from './coordinators/producer-ids.ts';
export { unreachable } from './connections/reachable.ts';
export { route, type Route } from './route.ts';
export { RequestQuotas } from './request-quotas.ts';
export { routes, type Services } from './routes.ts';
export {
  configPrefixOf,
  GROUPS_TOPIC,
  isInternalTopic,
  SHARE_STATE_TOPIC,
  topicToCreate,
  TRANSACTIONS_TOPIC,
} from './internal-topics.ts';
export { transactionCoordinator } from './coordinators/transaction-coordinator.ts';
export { localMarkers } from './coordinators/transaction-markers.ts';
export { transactionMembership, type MembershipConfig } from './coordinators/transaction-membership.ts';
export { failedAuthentication, SignIn } from './connections/sign-in.ts';
export { voterRoutes } from './voter-routes.ts';
export type { MetadataFollower } from './coordinators/metadata-follower.ts';
export type { ShareAccess } from './coordinators/share-access.ts';
export { etcdRoutes } from './etcd-routes.ts';
export type { ListingOptions } from './coordinators/shard-requests.ts';
export type { BatchCheck } from './produce-preparation.ts';
export { SCHEMA_LOGGER } from './handlers/produce.ts';
export { errorCounter } from './error-counts.ts';
