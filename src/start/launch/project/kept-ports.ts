/** With `--port 0`, a project's broker takes the ports of its last start again, so that its applications keep their settings. */
import { probePort, type Logger } from '../../../base/index.ts';
import { projectAt, type KeptPorts } from '../../project/index.ts';
import type { StartOptions } from '../../settings/index.ts';
import type { ReadyEvent } from '../ending/ready-event.ts';
import { withPortsOf } from '../plan/plan.ts';
import type { StartPlan } from '../plan/start-plan.ts';
import type { RunningBrokers } from '../runners/running.ts';

/** Whether the broker is that of its project. Those of tests run side by side in one folder. */
export function isOfProject(options: StartOptions): boolean {
  const { control, image, startedBy, stopWithStdin, port, memory, dataDir, from, config, properties } = options;
  if (options.detach === true) return true;
  if ((control ?? startedBy ?? stopWithStdin ?? image) !== undefined) return false;
  const hasOwnData = (memory ?? dataDir ?? from ?? properties ?? config?.get('log.dirs')) !== undefined;
  return port !== 0 || options.fromFile?.includes('port') === true || !hasOwnData;
}

const portOf = (url: string | undefined): number | undefined => (url ? Number(new URL(url).port) : undefined);

export const portsOf = ({ brokers, registryPort }: RunningBrokers, ready: ReadyEvent): KeptPorts => ({
  brokers: brokers.map(({ metricsPort }, at) => ({
    listeners: Object.fromEntries(ready.nodes[at]?.map(({ name, port }) => [name, port]) ?? []),
    metricsPort,
  })),
  registryPort,
  consolePort: portOf(ready.consoleUrl),
  proxyPort: portOf(ready.proxyUrl),
});

/** A service whose port another program has taken meanwhile gets a new one. */
export async function withKeptPorts(plan: StartPlan, logger: Logger): Promise<StartPlan> {
  const { options, settings } = plan;
  const given = plan.compose?.options ?? options;
  if (given.port !== 0 || !isOfProject(given)) return plan;
  const { ports: before, inputs } = (await projectAt('.', process.env))?.read()?.service ?? {};
  // Fixed ports of an earlier start may be those of another worktree.
  if (before === undefined || inputs?.['--port'] !== '0') return plan;
  const kept = async (
    planned: { host: string; port: number } | undefined,
    port: number | undefined,
  ): Promise<number | undefined> => {
    if (planned?.port !== 0 || port === undefined) return undefined;
    return probePort({ host: planned.host, port }).then(
      () => port,
      () =>
        void logger.warn(
          `port ${port} of the last start is in use, so its service gets another; \`ottla status --env\` has the addresses`,
        ),
    );
  };
  const schemaRegistryPort = await kept(plan.schemaRegistry, before.registryPort);
  const withRegistry = <T extends Pick<StartPlan, 'schemaRegistry'>>({ schemaRegistry, ...rest }: T): T =>
    ({
      ...rest,
      schemaRegistry: schemaRegistry && { ...schemaRegistry, port: schemaRegistryPort ?? schemaRegistry.port },
    }) as T;
  const brokers = await Array.fromAsync(plan.brokers, async (broker, at) => {
    const { listeners = {}, metricsPort } = before.brokers[at] ?? {};
    const ports = await Array.fromAsync(
      broker.listeners,
      async (each) => [each.name, (await kept(each, listeners[each.name])) ?? each.port] as const,
    );
    const open = { openPorts: new Map(ports), metricsPort: await kept(broker.metrics.listener, metricsPort) };
    return withPortsOf(
      { ...open, schemaRegistryPort: plan.controller === undefined ? schemaRegistryPort : undefined },
      broker,
    );
  });
  const ofConsole =
    options.console === false
      ? undefined
      : { host: options.consoleHost || 'localhost', port: options.consolePort ?? 0 };
  const consolePort = await kept(ofConsole, before.consolePort);
  const proxyPort = await kept(
    { host: options.proxyHost || 'localhost', port: options.proxyPort ?? -1 },
    before.proxyPort,
  );
  return {
    ...withRegistry(plan),
    brokers,
    settings: withRegistry({ ...settings, ...(plan.controller === undefined && brokers[0]) }),
    options: { ...options, ...(consolePort && { consolePort }), ...(proxyPort && { proxyPort }) },
  };
}
