import type { FileSystem, KeptPorts } from '../base/index.ts';
import type { Endpoint } from '../metadata/index.ts';
import { BufferPool, Listeners, type ListenerSecurity } from '../server/index.ts';
import type { BrokerContext } from './context.ts';
import { connectionLimits } from './effective-configs.ts';
import { LOGGERS } from './loggers.ts';
import type { ListenerPlan } from './settings.ts';

/** Limit in bytes of the large buffers that are kept for reuse. */
const MAX_SPARE_BYTES = 96 * 1024 * 1024;

export interface OpenedListeners {
  readonly listening: Listeners;
  /**
   * Opens the ports that were configured by number. Rejects with ListenError. Until then, clients are refused and try again: some
   * of them (kafkajs) never recover from a connection on which ApiVersions times out.
   */
  readonly openFixedPorts: () => Promise<void>;
  readonly pool: BufferPool;
  /** The port that each listener is open on, by its name. */
  readonly openPorts: Map<string, number>;
  /** The endpoints that the broker registers with the controller. */
  readonly endpoints: readonly Endpoint[];
}

/**
 * Opens the listeners with port 0, whose number the controller needs. Their connections wait until the broker serves them. Rejects
 * with ListenError.
 * @param keptPorts listening sockets that stay open when the broker closes
 */
export async function openListeners(
  { staticConfig, current, networkClock, levels, cleanups }: BrokerContext,
  plans: readonly ListenerPlan[],
  security: ReadonlyMap<string, ListenerSecurity>,
  fs: FileSystem,
  keptPorts: KeptPorts | undefined,
): Promise<OpenedListeners> {
  const pool = new BufferPool(MAX_SPARE_BYTES, networkClock);
  const listening = new Listeners({
    pool,
    limits: connectionLimits(staticConfig),
    maxQueuedBytes: staticConfig.get('queued.max.request.bytes'),
    accept: () => current.acceptLimits,
    keptPorts,
    needsShortTurns: () => fs.isReadingLater?.() === true,
    clock: networkClock,
    logger: levels.logger(LOGGERS.network),
  });
  cleanups.add(() => listening.close());
  const openPorts = new Map(plans.map(({ name, port }) => [name, port]));
  const open = async (which: readonly ListenerPlan[]): Promise<void> => {
    // 0.0.0.0 also takes its port for IPv6, unless another listener has that already.
    const rank = ({ host }: ListenerPlan): number => Number(host === '0.0.0.0');
    for (const { name, host, port } of [...which].sort((one, other) => rank(one) - rank(other)))
      openPorts.set(name, await listening.open({ name, host, port }, security.get(name)));
  };
  const isEarly = ({ port }: ListenerPlan): boolean => port === 0 || keptPorts !== undefined;
  await open(plans.filter(isEarly));
  return {
    listening,
    openFixedPorts: () => open(plans.filter((plan) => !isEarly(plan))),
    pool,
    openPorts,
    endpoints: advertisedEndpoints(plans, openPorts),
  };
}

function advertisedEndpoints(plans: readonly ListenerPlan[], openPorts: ReadonlyMap<string, number>): Endpoint[] {
  return plans.flatMap(({ name: listener, advertised, securityProtocol }) => {
    if (advertised === undefined) return [];
    const port = advertised.port === 0 ? (openPorts.get(listener) ?? 0) : advertised.port;
    return [{ listener, host: advertised.host, port, securityProtocol }];
  });
}
