import { LOCAL_CONTROL, proxyEndpointOf } from '../../settings/index.ts';
import type { ControlledPlan, Host, RunningBrokers } from './running.ts';
import type { StartPlan } from '../plan/start-plan.ts';
import { updateMinIsr } from './cluster-controller.ts';

/** Runs the nodes in the test kit of this process, where they share one clock and the faults. */
export function runControlled(plan: StartPlan, host: Host): Promise<RunningBrokers> {
  const starting = startNodes(plan, host);
  // A signal during the start waits for it, so that the contents are complete. The failure of a node is part of the test.
  host.stopping.started({ close: async () => (await starting).close() });
  return starting;
}

export function startNodes(
  plan: StartPlan,
  host: Host,
  addContents?: ControlledPlan['addContents'],
): Promise<RunningBrokers> {
  const prepare: ControlledPlan['prepare'] = (controller, size) => updateMinIsr(controller, size, plan, host.logger);
  const { logger, logLevel } = host.environment;
  const { options, settings } = plan;
  if (options.turbulence !== undefined) host.logger.info(`turbulence has the seed ${options.turbulence}`);
  return host.testKit.startControlled(
    {
      ...plan,
      logger,
      logLevel,
      prepare,
      addContents,
      notes: settings.notes,
      startedBy: options.startedBy ?? 'command',
      turbulenceSeed: options.turbulence,
      faultsFile: options.faults,
      countsFolder: options.countsFolder,
      tokens: plan.secure?.signIn?.tokens,
      isKept: options.mode === 'compose' && options.keepsData,
      proxy: proxyEndpointOf(options),
    },
    options.control ?? LOCAL_CONTROL,
    plan.contents?.splice(0) ?? [],
  );
}
