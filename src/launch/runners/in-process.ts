import {
  clusterTransport,
  joinVoters,
  startBroker,
  startCandidate,
  startController,
  type Broker,
} from '../../broker/index.ts';
import type { BrokerConfig } from '../../config/index.ts';
import { ownTarget } from '../../front-ends/console/index.ts';
import { exitWith } from '../../process/index.ts';
import type { ContentsTarget } from '../../settings/index.ts';
import type { Host, Running } from './running.ts';
import type { StartPlan } from '../plan/start-plan.ts';

/** Runs one node in this process. */
export async function runInProcess(plan: StartPlan, host: Host): Promise<Running> {
  const { environment, logger, stopping } = host;
  const { settings, newClusterId } = plan;
  const { config, listeners, controllerListeners, metrics, schemaRegistry, remoteStorage, voter } = settings;
  if (voter !== undefined) void (await joinVoters(voter, { ...environment, logger })).failed.then(exitWith);
  if (voter?.isIdle === true) {
    stopping.started({ close: () => Promise.resolve() });
    return { controllerPort: undefined };
  }
  const candidate = settings.candidate && (await startCandidate(settings.candidate, environment, { newClusterId }));
  if (plan.brokers.length === 0) {
    const controller = candidate ?? (await startController(config, controllerListeners, environment, { newClusterId }));
    await candidate?.ready().catch((error: Error) => candidate.close().then(() => Promise.reject(error)));
    stopping.started(controller);
    return { controllerPort: controller.port, hasProblem: candidate && (() => candidate.problem() !== undefined) };
  }
  const extras = { newClusterId, schemaRegistry, controllerListeners, remoteStorage };
  const diagnosis = host.collectsFindings === true ? await host.testKit.diagnose(settings) : undefined;
  const broker = await startBroker(config, listeners, environment, metrics, {
    ...extras,
    candidate,
    observer: diagnosis,
  });
  stopping.started(broker);
  diagnosis?.started(broker);
  const served = { brokers: [broker], registryPort: broker.schemaRegistryPort };
  return {
    ...served,
    clusterId: broker.clusterId,
    single: broker,
    diagnosis,
    request: broker.request,
    consoleTarget: () => ownTarget({ ...served, settings, local: () => [broker], findings: diagnosis?.findings }),
    security: broker.forConsole.security,
    contentsTarget: () => contentsTargetOf(broker, config),
    close: () => broker.close(),
  };
}

/** The authorizer of a controller on another node does not know this process, only the user as which brokers sign in. */
function contentsTargetOf(broker: Broker, config: BrokerConfig): ContentsTarget {
  if (config.get('process.roles').includes('controller') || !config.get('authorizer.class.name')) return broker;
  return { ...broker, access: clusterTransport(config, [{ endpoints: broker.addresses }], broker.access.connect) };
}
