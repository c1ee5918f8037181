/** With `--port 0`, a project's broker takes the ports of its last start again, so that its applications keep their settings. */
import { probePort, type Logger } from '../../base/index.ts';
import { isOfProject, projectAt } from '../../project/index.ts';
import { withPortsOf } from './plan.ts';
import type { StartPlan } from './start-plan.ts';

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
    // Another way of signing in renames the listener of the clients, which is the first one.
    const [[formerName, formerPort] = []] = Object.entries(listeners);
    const renamedPort = broker.listeners.some(({ name }) => name === formerName) ? undefined : formerPort;
    const ports = await Array.fromAsync(broker.listeners, async (each, index) => {
      const port = listeners[each.name] ?? (index === 0 ? renamedPort : undefined);
      return [each.name, (await kept(each, port)) ?? each.port] as const;
    });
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
