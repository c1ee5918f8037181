import type { Clock, Random } from '../base/index.ts';
import type { BrokerConfig } from '../config/index.ts';
import { ClientRates, readAuthorizerSettings } from '../security/authorization/index.ts';
import {
  autoTopics,
  ClientTelemetry,
  FetchSessions,
  imitate,
  authorizationOf,
  loggingReceiver,
  Pipeline,
  readImitation,
  TEST_PACE_MS,
  RequestQuotas,
  routes,
  TELEMETRY_LOG_REPORTER,
  type Interceptor,
  type RequestMetrics,
  type Services,
  type TopicRights,
} from '../server/index.ts';
import { quotaWindows } from './effective-configs.ts';
import { LOGGERS } from './loggers.ts';

/** Limit of one response, and of all unsent responses, bytes. Above the second limit, new responses are as small as possible. */
const MAX_REPLY_BYTES = 64 * 1024 * 1024;
const MAX_UNSENT_BYTES = 256 * 1024 * 1024;

export interface ClientRequestsOptions {
  readonly staticConfig: BrokerConfig;
  /** The clock for deadlines. `services.clock` is the clock for connections and long polls. */
  readonly clock: Clock;
  readonly random: Random;
  /** Undefined if metrics are off. */
  readonly metrics: RequestMetrics | undefined;
  readonly interceptor: Interceptor | undefined;
}

/** Answers the requests of clients according to their rights and quotas. */
export interface ClientRequests {
  readonly pipeline: Pipeline;
  readonly sessions: FetchSessions;
  /** Undefined without an authorizer. */
  readonly topicRights: TopicRights | undefined;
}

/** @param services the dependencies of the handlers, except those that this function creates */
export async function clientRequests(
  services: Omit<
    Services,
    'dates' | 'isStrict' | 'maxEmptyWaitMs' | 'autoTopics' | 'sessions' | 'telemetry' | 'authorization'
  >,
  { staticConfig, clock, random, metrics, interceptor }: ClientRequestsOptions,
): Promise<ClientRequests> {
  const { cluster, forward, config, levels, clock: networkClock } = services;
  const staticProperties = new Map(staticConfig.layers.flatMap(({ properties }) => [...properties]));
  const receiver = loggingReceiver(levels.logger(LOGGERS.telemetry, { isComplete: true }));
  const telemetry = new ClientTelemetry({
    image: () => cluster.image(),
    clock,
    random,
    maxBytes: config().get('telemetry.max.bytes'),
    receiver: () => (config().get('metric.reporters').includes(TELEMETRY_LOG_REPORTER) ? receiver : undefined),
  });
  const sessions = new FetchSessions({
    maxSessions: config().get('max.incremental.fetch.session.cache.slots'),
    clock,
    random,
  });
  const { settings: authorizer } = readAuthorizerSettings(staticProperties);
  const authorization =
    authorizer &&
    authorizationOf(authorizer, {
      acls: () => cluster.image().acls,
      logger: levels.logger(LOGGERS.authorizer),
      logsAllowed: () => ['TRACE', 'DEBUG'].includes(levels.level(LOGGERS.authorizer)),
      clock,
    });
  const imitationSettings = readImitation(staticProperties).settings;
  const imitation = await imitate(imitationSettings, {
    image: () => cluster.image(),
    clock: networkClock,
    replicas: services.replicas,
  });
  const rates = new ClientRates(() => cluster.image().clientQuotas, quotaWindows(staticConfig));
  const pipeline = new Pipeline(
    routes({
      ...services,
      dates: clock,
      autoTopics: autoTopics({
        cluster,
        forward,
        config,
        clock: networkClock,
        logger: levels.logger(LOGGERS.broker),
        audit: levels.audit,
      }),
      sessions,
      telemetry,
      isStrict: imitationSettings.isStrict,
      maxEmptyWaitMs: imitationSettings.hasTestPace ? TEST_PACE_MS : undefined,
      authorization: authorization?.ofRoutes,
    }),
    {
      logger: levels.logger(LOGGERS.network),
      clock: networkClock,
      metrics,
      maxReplyBytes: MAX_REPLY_BYTES,
      maxUnsentBytes: MAX_UNSENT_BYTES,
      interceptor: imitation(interceptor),
      quotas: new RequestQuotas(rates, sessions, clock, metrics),
    },
  );
  return { pipeline, sessions, topicRights: authorization?.ofTopics };
}
