import { assert, LogLevels, systemClock } from '../../base/index.ts';
import {
  clusterTransport,
  openSecurity,
  startClusterRegistry,
  startController,
  type ClusterRegistry,
} from '../../broker/index.ts';
import { ownTarget } from '../../front-ends/console/index.ts';
import { THIS_BROKER } from '../../metadata/index.ts';
import type { ClusterConfigs } from '../plan/cluster-configs.ts';
import { voterAt, withPortsOf } from '../plan/plan.ts';
import type { Host, RunningBrokers } from './running.ts';
import type { StartPlan } from '../plan/start-plan.ts';
import { brokerArguments } from './broker-arguments.ts';
import { BrokerProcess } from './broker-process.ts';
import { fenceEarlierBrokers, updateMinIsr } from './cluster-controller.ts';
import { joinedDiagnosis } from './diagnosis.ts';
import { writeSecretsFile } from './secrets-file.ts';

/** A broker of a new cluster ended before clients could connect. The broker itself prints the reason. */
export class ClusterStartError extends Error {
  override name = 'ClusterStartError';
}

/** Runs the controller and the schema registry of a cluster in this process, and each broker in a child process. */
export async function runInChildren(
  plan: StartPlan,
  cluster: ClusterConfigs,
  { environment, logger, stopping, collectsFindings }: Host,
): Promise<RunningBrokers> {
  const { options, settings, newClusterId } = plan;
  assert(plan.controller !== undefined, 'a cluster has a controller');
  const { config, controllerListeners } = plan.controller;
  const controller = await startController(config, controllerListeners, environment, { newClusterId });
  const previousSize = await fenceEarlierBrokers(controller);
  const voter = voterAt({ ...cluster.layout.controller, port: controller.port });
  const secrets = writeSecretsFile(cluster.forChildren);
  const children = plan.brokers.map((own) => {
    const nodeId = own.config.get('node.id');
    return new BrokerProcess({
      nodeId,
      clusterId: controller.clusterId,
      clock: systemClock,
      logger,
      onDied: () => controller.brokerEnded(nodeId),
      args: (ready) => brokerArguments(ready ? withPortsOf(ready, own) : own, { options, cluster, voter, secrets }),
    });
  });
  process.once('exit', () => children.forEach((child) => child.kill()));
  let registry: ClusterRegistry | undefined;
  const close = async (): Promise<void> => {
    await registry?.close();
    // The brokers stop first, because a controlled shutdown needs the controller.
    await Promise.all(children.map((child) => child.stop()));
    await controller.close();
  };
  stopping.started({ failed: controller.failed, close });
  const ready = await Promise.all(children.map((child) => child.start()));
  try {
    const failed = children.filter((_, index) => ready[index] === undefined).map(({ nodeId }) => nodeId);
    const names = `broker${failed.length > 1 ? 's' : ''} ${failed.join(', ')}`;
    if (failed.length > 0)
      throw new ClusterStartError(`${names} did not start, so the cluster was stopped; the reason is above`);
    await updateMinIsr(controller, previousSize, plan, logger);
    registry = await startClusterRegistry(controller, settings, environment);
  } catch (error) {
    await close();
    throw error;
  }
  const image = () => controller.image();
  const levels = new LogLevels(environment.logger, [], environment.logLevel);
  const securityOfBroker = () => openSecurity(settings.config, settings.listeners, { ...environment, levels, image });
  const reached = () => children.flatMap(({ forConsole }) => forConsole ?? []);
  const activity = async () => (await Promise.all(reached().map((each) => each.activity()))).flat();
  const served = { brokers: ready.filter((each) => each !== undefined), registryPort: registry?.port };
  const diagnosis = collectsFindings
    ? joinedDiagnosis(() => new Map(children.map((each) => [each.nodeId, each.forConsole])))
    : undefined;
  return {
    ...served,
    diagnosis,
    clusterId: controller.clusterId,
    request: (api, body) =>
      reached()[0]?.request(api, body, { clientId: 'ottla', principal: THIS_BROKER }) ??
      Promise.reject(new ClusterStartError('all brokers have ended')),
    consoleTarget: () => ownTarget({ ...served, settings, activity, children: reached, findings: diagnosis?.findings }),
    security: async (endpoint) => (await securityOfBroker()).http(endpoint),
    contentsTarget: async () => ({
      access: clusterTransport(settings.config, image().brokers.values(), (await securityOfBroker()).connect.brokers),
      image,
      schemaRegistry: registry?.answer,
    }),
    close,
  };
}
