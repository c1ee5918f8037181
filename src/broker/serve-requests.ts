import { ConnectionRates } from '../security/authorization/index.ts';
import { assert } from '../base/index.ts';
import type { BrokerAccess } from '../client/index.ts';
import { readListeners } from '../config/index.ts';
import { THIS_BROKER } from '../metadata/index.ts';
import { ownRequests, type RequestMetrics } from '../server/index.ts';
import type { BrokerExtras } from './broker.ts';
import { clientRequests, type ClientRequests } from './client-requests.ts';
import { watchClients } from './console-access.ts';
import type { BrokerContext } from './context.ts';
import { openControllerListener } from './controller-listener.ts';
import { quotaWindows } from './effective-configs.ts';
import { replicateInternalTopics } from './internal-replicas.ts';
import type { LoadedBroker } from './load-partitions.ts';
import { LOGGERS } from './loggers.ts';
import { validation, type Validation } from './validation.ts';

/** A broker that answers clients and other nodes. */
export interface ServingBroker extends LoadedBroker, ClientRequests, Pick<Validation, 'validator'> {
  readonly access: BrokerAccess;
}

/** Connects the handlers, and opens the ports. A broker whose controllers are other nodes is unfenced before that. */
export async function serveRequests(
  context: BrokerContext,
  loaded: LoadedBroker,
  metrics: RequestMetrics | undefined,
  { controls, observer, controllerListeners = [] }: BrokerExtras,
): Promise<ServingBroker> {
  const { nodeId, staticConfig, current, clock, networkClock, random, levels, cleanups } = context;
  const { cluster, controller, forward, storage, listening, dynamicListeners, openPorts, pool, connect } = loaded;
  const { replicas, coordinators, throttles, producerIds } = loaded;
  const { groups, transactions, markers, membership } = coordinators;
  const { checkOf, validator } = validation(context, loaded, () => access);
  const requests = await clientRequests(
    {
      nodeId,
      cluster,
      forward,
      quorum: () => {
        assert(controller !== undefined, 'the controllers answer requests about their quorum');
        return controller.quorum();
      },
      replicas,
      directories: storage.directories,
      groups,
      transactions,
      share: coordinators.share,
      membership,
      markers,
      pool,
      leaderThrottle: throttles.leader,
      producerIds,
      checkOf,
      clock: networkClock,
      levels,
      securityProblem: (changes) => dynamicListeners.problemOf(changes),
      config: () => current.value,
    },
    { staticConfig, clock, random, metrics, interceptor: (controls ?? observer)?.interceptor },
  );
  const { pipeline } = requests;
  const { watch } = controls ?? observer ?? {};
  if (watch !== undefined) watchClients(watch, context, { ...loaded, pipeline });
  const betweenBrokers = { listener: readListeners(staticConfig).listeners.interBrokerName, clock: networkClock };
  const local = { nodeId, request: ownRequests(pipeline, betweenBrokers) };
  const access: BrokerAccess = { local, principal: THIS_BROKER, connect };
  if (controller === undefined) await storage.unlessFailed(loaded.serve());
  await storage.unlessFailed(loaded.tiers?.tiered.start());
  await loaded.openFixedPorts();
  await dynamicListeners.start();
  const rates = new ConnectionRates(
    () => cluster.image().clientQuotas,
    () => current.acceptLimits,
    quotaWindows(staticConfig),
  );
  listening.serve(pipeline, rates);
  // A second time, because cleanups run in reverse order and connections must close before the partitions.
  cleanups.add(() => listening.close());
  if (controller !== undefined && controllerListeners.length > 0) {
    const ofController = await openControllerListener({
      nodeId,
      controller,
      plans: controllerListeners,
      config: staticConfig,
      rates,
      clock: networkClock,
      random,
      logger: levels.logger(LOGGERS.network),
      levels,
    });
    cleanups.add(() => ofController.close());
    cleanups.add(replicateInternalTopics(cluster, staticConfig, levels.logger(LOGGERS.metadata)));
    for (const [name, port] of ofController.openPorts) openPorts.set(name, port);
  }
  return { ...loaded, ...requests, access, validator };
}
