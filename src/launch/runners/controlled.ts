import { isError } from '../../base/index.ts';
import { proxyEndpointOf } from '../ending/start-proxy.ts';
import type { ControlEndpoint } from '../plan/start-options.ts';
import type { ControlledPlan, Host, RunningBrokers } from '../running.ts';
import type { StartPlan } from '../start-plan.ts';
import { updateMinIsr } from './cluster-controller.ts';

/** Runs the nodes in the test kit of this process, where they share one clock and the faults. */
export function runControlled(plan: StartPlan, control: ControlEndpoint, host: Host): Promise<RunningBrokers> {
  const { turbulence } = plan.options;
  if (turbulence !== undefined) host.logger.info(`turbulence has the seed ${turbulence}`);
  const starting = startNodes(plan, control, host).then((running) => withOthers(running, plan.others ?? [], host));
  // A signal during the start waits for it, so that the contents are complete. The failure of a node is part of the test.
  host.stopping.started({ close: async () => (await starting).close() });
  return starting;
}

async function startNodes(plan: StartPlan, control: ControlEndpoint, host: Host): Promise<RunningBrokers> {
  const prepare: ControlledPlan['prepare'] = (controller, size) => updateMinIsr(controller, size, plan, host.logger);
  const { logger, logLevel } = host.environment;
  const { options, settings, fillFromCompose } = plan;
  const taken: string[] = [];
  const running = await host.testKit.startControlled(
    {
      ...plan,
      logger,
      logLevel,
      prepare,
      addContents: fillFromCompose && (async (target) => void taken.push(...(await fillFromCompose(target, host)))),
      notes: settings.notes,
      startedBy: options.startedBy ?? 'command',
      turbulenceSeed: options.turbulence,
      faultsFile: options.faults,
      proxy: proxyEndpointOf(options),
    },
    control,
    plan.contents?.splice(0) ?? [],
  );
  return { ...running, taken };
}

/** Starts the further clusters of a compose file. One that needs what Ottla lacks, such as Kerberos, is left out with a warning. */
async function withOthers(first: RunningBrokers, plans: readonly StartPlan[], host: Host): Promise<RunningBrokers> {
  if (plans.length === 0) return first;
  const all = [first];
  const close = async (): Promise<void> => void (await Promise.all(all.map((each) => each.close())));
  for (const plan of plans)
    try {
      all.push(await startNodes(plan, { host: '127.0.0.1', port: 0 }, host));
    } catch (error) {
      if (!isError(error, 'UnusableConfigError')) await close().then(() => Promise.reject(error as Error));
      else host.logger.warn(`the cluster on port ${plan.settings.listeners[0]?.port} does not run: ${error.message}`);
    }
  return {
    ...first,
    close,
    taken: [...new Set(all.flatMap((each) => each.taken ?? []))],
    hasHadClients: () => all.some((each) => each.hasHadClients?.()),
    watchFindings(flags) {
      const { findingsJunit: _, findingKindsFile: __, ...withoutFiles } = flags;
      const reports = all.map((each) => each.watchFindings?.(each === first ? flags : withoutFiles));
      return async (given, ofTests) => {
        let code = given;
        for (const [at, report] of reports.entries()) code = (await report?.(code, at === 0 ? ofTests : [])) ?? code;
        return code;
      };
    },
  };
}
