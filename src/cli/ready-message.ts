import type { Broker, Controller, NodeSettings } from '../broker/index.ts';
import { NODE_LISTENER } from '../config/index.ts';
import { formatAddress, formatUrl } from '../http/index.ts';
import { openAccess } from './open-access.ts';
import { remoteStorageLine } from './remote-storage.ts';

/** The lines that `ottla start` prints when clients can connect. The first one contains the open ports. */
export function readyMessage(
  {
    addresses,
    openPorts,
    metricsPort,
    schemaRegistryPort,
  }: Pick<Broker, 'addresses' | 'openPorts' | 'metricsPort' | 'schemaRegistryPort'>,
  settings: NodeSettings,
  where: string,
  elapsedMs: number,
): string {
  const open: string[] = [];
  const lines: string[] = [];
  for (const { name, host } of settings.listeners) {
    const port = openPorts.get(name) ?? 0;
    const advertised = addresses.find(({ listener }) => listener === name);
    open.push(address(advertised?.port === port ? advertised.host : host, port));
    if (advertised !== undefined && advertised.port !== port)
      lines.push(`Clients of ${open.at(-1)} connect to ${address(advertised.host, advertised.port)}`);
  }
  lines.push(...interfaceLines(settings, metricsPort === undefined ? [] : [metricsPort], schemaRegistryPort));
  const ready = `Ottla is ready on ${open.join(', ')}, data ${where} (${Math.round(elapsedMs)} ms)`;
  return [ready, ...lines, ''].join('\n');
}

/**
 * The lines that `ottla start --brokers` prints when clients can connect to all brokers.
 * @param settings those of the first broker
 */
export function clusterReadyMessage(
  brokers: readonly Pick<Broker, 'addresses' | 'metricsPort'>[],
  registryPort: number | undefined,
  settings: NodeSettings,
  where: string,
  elapsedMs: number,
): string {
  const [first = '', ...others] = settings.listeners.map(({ name }) => name).filter((name) => name !== NODE_LISTENER);
  const count = brokers.length === 1 ? '1 broker' : `${brokers.length} brokers`;
  const metricsPorts = brokers.flatMap(({ metricsPort }) => metricsPort ?? []);
  return [
    `Ottla is ready: ${count} on ${bootstrapServers(brokers, first)}, data ${where} (${Math.round(elapsedMs)} ms)`,
    ...others.map((name) => `Listener ${name} is on ${bootstrapServers(brokers, name)}`),
    ...interfaceLines(settings, metricsPorts, registryPort),
    '',
  ].join('\n');
}

/** The advertised addresses of a listener, with commas between them. */
export const bootstrapServers = (brokers: readonly Pick<Broker, 'addresses'>[], name: string): string =>
  brokers
    .flatMap(({ addresses }) => addresses.filter(({ listener }) => listener === name).map(formatAddress))
    .join(',');

/** What is open without signing in, and the addresses of the HTTP interfaces that could open their ports. */
function interfaceLines(
  settings: NodeSettings,
  metricsPorts: readonly number[],
  registryPort: number | undefined,
): string[] {
  const listener = metricsPorts.length === 0 ? undefined : settings.metrics.listener;
  const schemaRegistry =
    settings.schemaRegistry && registryPort !== undefined
      ? { ...settings.schemaRegistry, port: registryPort }
      : undefined;
  const lines = openAccess({ ...settings, metrics: { ...settings.metrics, listener }, schemaRegistry });
  if (settings.remoteStorage !== undefined) lines.push(remoteStorageLine(settings.remoteStorage));
  if (listener !== undefined)
    lines.push(`Metrics and health are on ${metricsPorts.map((port) => formatUrl({ ...listener, port })).join(', ')}`);
  if (schemaRegistry !== undefined) lines.push(`The schema registry is on ${formatUrl(schemaRegistry)}`);
  return lines;
}

/** The lines that `ottla start` prints when a controller without a broker is ready. */
export function controllerReadyMessage(
  { port }: Pick<Controller, 'port'>,
  settings: NodeSettings,
  where: string,
  elapsedMs: number,
): string {
  const [{ host, advertised } = { host: '', advertised: undefined }] = settings.controllerListeners;
  const reached = address(advertised?.host ?? host, advertised?.port === 0 ? port : (advertised?.port ?? port));
  return [
    `The Ottla controller is ready on ${address(host, port)}, data ${where} (${Math.round(elapsedMs)} ms)`,
    `Brokers join with process.roles=broker and controller.quorum.bootstrap.servers=${reached}`,
    ...interfaceLines(settings, [], undefined),
    '',
  ].join('\n');
}

/** @param host empty for all interfaces */
const address = (host: string, port: number): string => formatAddress({ host, port });
