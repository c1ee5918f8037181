import { hostname } from 'node:os';
import { isLoopback, type Clock, type Logger, type LogLevels, type Random } from '../base/index.ts';
import { readListeners, type BrokerConfig } from '../config/index.ts';
import { ConfigResourceType, type ServedController } from '../metadata/index.ts';
import { canonicalHostName, connectTcp, type Connect } from '../adapters/network/index.ts';
import {
  answerFrame,
  BufferPool,
  Listeners,
  authorizationOf,
  controllerRoutes,
  Pipeline,
  type Route,
} from '../server/index.ts';
import { ConnectionRates, readAuthorizerSettings } from '../security/authorization/index.ts';
import { BrokerWatch } from './broker-watch.ts';
import { acceptLimits, connectionLimits, effectiveConfig, quotaWindows } from './effective-configs.ts';
import { openSecurity, type Security } from './security.ts';
import type { ListenerPlan } from './settings.ts';

/** Limit in bytes of one response, and of all unsent responses. */
const MAX_REPLY_BYTES = 16 * 1024 * 1024;
const MAX_UNSENT_BYTES = 64 * 1024 * 1024;
/** Limit in bytes of the large buffers that are kept for reuse. */
const MAX_SPARE_BYTES = 1024 * 1024;

export interface ControllerListenerOptions {
  readonly nodeId: number;
  readonly controller: ServedController;
  /** Those of a candidate for the other voters. */
  readonly voterRoutes?: readonly Route[];
  readonly plans: readonly ListenerPlan[];
  readonly config: BrokerConfig;
  /** The rates of the broker on this node, if there is one, because both roles share the limits of the node and of addresses. */
  readonly rates?: ConnectionRates;
  /** Replaces the network. */
  readonly connect?: Connect | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly levels: LogLevels;
}

/** The open listeners of a controller. */
export interface ControllerListener {
  /** The opened ports by listener name. */
  readonly openPorts: ReadonlyMap<string, number>;
  readonly pipeline: Pipeline;
  readonly security: Security;
  /** A candidate calls `lead` when it becomes the active controller. */
  readonly watch: Pick<BrokerWatch, 'lead'>;
  close(): Promise<void>;
}

/** Opens the controller's listeners and serves them. Rejects with ListenError or UnusableConfigError. */
export async function openControllerListener(options: ControllerListenerOptions): Promise<ControllerListener> {
  const { nodeId, controller, plans, config, clock, logger, levels } = options;
  const security = await openSecurity(config, plans, { ...options, image: () => controller.publisher.image });
  let accept = acceptLimits(config);
  const listening = new Listeners({
    pool: new BufferPool(MAX_SPARE_BYTES, clock),
    limits: connectionLimits(config),
    maxQueuedBytes: config.get('queued.max.request.bytes'),
    accept: () => accept,
    clock,
    logger,
  });
  const openPorts = new Map<string, number>();
  try {
    for (const { name, host, port } of plans)
      openPorts.set(name, await listening.open({ name, host, port }, security.listeners.get(name)));
  } catch (error) {
    await listening.close();
    throw error;
  }
  const { settings } = readAuthorizerSettings(new Map(config.layers.flatMap(({ properties }) => [...properties])));
  const authorization =
    settings &&
    authorizationOf(settings, {
      acls: () => controller.publisher.image.acls,
      logger,
      logsAllowed: () => false,
      clock,
    });
  const withoutHost = readListeners(config).listeners.advertisedControllers.filter(({ host }) => host === '');
  const watch = new BrokerWatch({ nodeId, config, clock, connect: options.connect ?? connectTcp });
  let machine = hostname();
  let lookup: Promise<void> | undefined;
  const pipeline: Pipeline = new Pipeline(
    controllerRoutes({
      nodeId,
      controller,
      voterRoutes: options.voterRoutes ?? [],
      clock,
      config: () => effectiveConfig(config, controller.publisher.image, nodeId),
      levels,
      address: (listener, clientAddress) => {
        const plan = plans.find(({ name }) => name === listener);
        if (plan?.advertised === undefined) return undefined;
        const { port } = plan.advertised;
        // The default, localhost, would send a broker on another machine to itself.
        const needsName = !isLoopback(clientAddress) && withoutHost.some(({ name }) => name === listener);
        if (needsName) lookup ??= canonicalHostName(clock).then((name) => void (machine = name));
        const host = needsName ? machine : plan.advertised.host;
        return { host, port: port === 0 ? (openPorts.get(listener) ?? 0) : port };
      },
      onHeartbeat: watch.heartbeat,
      authorization: authorization?.ofRoutes,
      answer: (frame, client) => answerFrame(pipeline, frame, client, clock),
    }),
    { logger, clock, metrics: undefined, maxReplyBytes: MAX_REPLY_BYTES, maxUnsentBytes: MAX_UNSENT_BYTES },
  );
  const unsubscribe = controller.publisher.subscribe((delta, image) => {
    if (plans.length > 0) watch.update(image);
    if (delta.configs.changed.length === 0) return;
    const effective = effectiveConfig(config, image, nodeId);
    accept = acceptLimits(effective);
    listening.limitsChanged();
    if (delta.configs.changed.some(({ type, name }) => type === ConfigResourceType.broker && name === String(nodeId)))
      security.reload(effective);
  });
  if (controller.election === undefined) watch.lead(controller);
  const ofController = (): ConnectionRates =>
    new ConnectionRates(
      () => controller.publisher.image.clientQuotas,
      () => accept,
      quotaWindows(config),
    );
  listening.serve(pipeline, options.rates ?? ofController());
  return {
    openPorts,
    pipeline,
    security,
    watch,
    close: () => {
      unsubscribe();
      watch.close();
      return listening.close();
    },
  };
}
