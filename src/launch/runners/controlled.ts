import { proxyEndpointOf } from '../ending/start-proxy.ts';
import type { ControlEndpoint } from '../plan/start-options.ts';
import type { ControlledPlan, Host, RunningBrokers } from '../running.ts';
import type { StartPlan } from '../start-plan.ts';
import { updateMinIsr } from './cluster-controller.ts';

/** Runs the nodes in the test kit of this process, where they share one clock and the faults. */
export function runControlled(plan: StartPlan, control: ControlEndpoint, host: Host): Promise<RunningBrokers> {
  const prepare: ControlledPlan['prepare'] = (controller, size) => updateMinIsr(controller, size, plan, host.logger);
  const { logger, logLevel } = host.environment;
  const { turbulence: turbulenceSeed, faults: faultsFile } = plan.options;
  if (turbulenceSeed !== undefined) host.logger.info(`turbulence has the seed ${turbulenceSeed}`);
  const starting = host.testKit.startControlled(
    {
      ...plan,
      logger,
      logLevel,
      prepare,
      notes: plan.settings.notes,
      turbulenceSeed,
      faultsFile,
      proxy: proxyEndpointOf(plan.options),
    },
    control,
    plan.options.contents ?? [],
  );
  // A signal during the start waits for it, so that the contents are complete. The failure of a node is part of the test.
  host.stopping.started({ close: async () => (await starting).close() });
  return starting;
}
