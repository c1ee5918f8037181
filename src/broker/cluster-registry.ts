/** The schema registry of a cluster on this machine. It runs beside the controller, so its address does not depend on a broker. */
import { assert, LogLevels } from '../base/index.ts';
import { httpSender } from '../adapters/http/index.ts';
import type { BrokerConfig } from '../config/index.ts';
import { ConfigResourceType } from '../metadata/index.ts';
import { readAuthorizerSettings } from '../security/authorization/index.ts';
import { authorizationOf, type TopicRights } from '../server/index.ts';
import type { Environment } from './broker.ts';
import { Cleanups } from './cleanups.ts';
import { clusterTransport } from './cluster-transport.ts';
import { effectiveConfig } from './effective-configs.ts';
import { LOGGERS } from './loggers.ts';
import {
  startSchemaRegistry,
  type BrokerRegistryOptions,
  type OpenRegistry,
  type RegistryContext,
  type RegistryListener,
} from './schema-registry.ts';
import { openSecurity } from './security.ts';
import type { NodeSettings } from './settings.ts';
import type { Controller } from './controller.ts';

export interface ClusterRegistry extends OpenRegistry {
  close(): Promise<void>;
}

/**
 * Must be called when the brokers are running. Resolves to undefined if the registry is off, or if an optional listener cannot be
 * opened. Rejects with ListenError.
 * @param settings those of the first broker: the registry has its keys, users and authorizer, and signs in as it does
 */
export async function startClusterRegistry(
  controller: Controller,
  settings: NodeSettings & { readonly schemaRegistry: RegistryListener | undefined },
  { clock, random, logger, logLevel }: Environment,
): Promise<ClusterRegistry | undefined> {
  const { config, listeners, schemaRegistry: listener } = settings;
  if (listener === undefined) return undefined;
  const levels = new LogLevels(logger, Object.values(LOGGERS), logLevel);
  const image = () => controller.image();
  const nodeId = Math.min(...image().brokers.keys());
  const current = { value: effectiveConfig(config, image(), nodeId) };
  const context = { levels, cleanups: new Cleanups(), current, clock, networkClock: clock, random };
  context.cleanups.add(() => levels.flush());
  const security = await openSecurity(
    config,
    listeners,
    { clock, random, logger: levels.logger(LOGGERS.network), levels, image },
    [listener],
  );
  const registry = await startSchemaRegistry(
    context,
    { ...listener, isOnlyWriter: true },
    {
      security: security.http(listener),
      httpRequest: security.httpRequest,
      topicRights: rightsOf(config, controller, context),
      advertisedHost: listeners[0]?.advertised?.host ?? 'localhost',
      cluster: controller,
      replicas: undefined,
      clusterId: controller.clusterId,
      access: clusterTransport(config, image().brokers.values(), security.connect.brokers),
    },
  );
  if (registry === undefined) return undefined;
  security.reload(current.value);
  const unsubscribe = controller.subscribe(({ configs }, next) => {
    if (!configs.changed.some(({ type, name }) => type === ConfigResourceType.broker && name === `${nodeId}`)) return;
    security.reload((current.value = effectiveConfig(config, next, nodeId)));
  });
  context.cleanups.add(unsubscribe);
  return { ...registry, close: () => context.cleanups.run() };
}

/** The registry of a container of its own, which asks for no password. Rejects with ListenError. */
export async function startSeparateRegistry(
  listener: RegistryListener,
  {
    config,
    ...cluster
  }: Pick<BrokerRegistryOptions, 'cluster' | 'clusterId' | 'access'> & Pick<NodeSettings, 'config'>,
  { clock, random, logger }: Pick<Environment, 'clock' | 'random' | 'logger'>,
): Promise<ClusterRegistry> {
  const levels = new LogLevels(logger, Object.values(LOGGERS));
  const context = { levels, cleanups: new Cleanups(), current: { value: config }, clock, networkClock: clock, random };
  const registry = await startSchemaRegistry(
    context,
    { ...listener, isOnlyWriter: true },
    {
      ...cluster,
      ...{ security: undefined, topicRights: undefined, replicas: undefined },
      httpRequest: httpSender(() => ({})),
      advertisedHost: listener.host,
    },
  );
  assert(registry !== undefined, 'the listener is not optional');
  return { ...registry, close: () => context.cleanups.run() };
}

function rightsOf(
  config: BrokerConfig,
  controller: Controller,
  { levels, clock }: RegistryContext,
): TopicRights | undefined {
  const { settings } = readAuthorizerSettings(new Map(config.layers.flatMap(({ properties }) => [...properties])));
  if (settings === undefined) return undefined;
  const { ofTopics } = authorizationOf(settings, {
    acls: () => controller.image().acls,
    logger: levels.logger(LOGGERS.authorizer),
    logsAllowed: () => ['TRACE', 'DEBUG'].includes(levels.level(LOGGERS.authorizer)),
    clock,
  });
  return ofTopics;
}
