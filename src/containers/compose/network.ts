/** What a container of a compose file would find at an address, when all services run. */
import { isLoopback } from '../../base/index.ts';
import type { Address } from '../../adapters/network/index.ts';
import {
  hostsIn,
  httpPortsOf,
  isConfluentLocal,
  portsIn,
  roleOf,
  zooKeeperPortOf,
  type BrokerNode,
  type ContainerSpec,
  type Listener,
  type Network,
} from '../container/index.ts';
import { ZOOKEEPER } from '../../settings/index.ts';

export type Addresses = Pick<Network, 'listenerAt' | 'resolves'>;

/** Whether a client in the container of `client` reaches one of these services at one of the addresses. */
export function reaches(client: ContainerSpec, addresses: string, services: readonly ContainerSpec[]): boolean {
  const hosts = hostsIn(addresses);
  const ports = addresses.match(/(?<=:)\d+/g)?.map(Number) ?? [];
  const isLocal = hosts.some((host) => isLoopback(host) || host === '' || host === '0.0.0.0');
  const isOnHost =
    (isLocal && client.networkMode === 'host') ||
    hosts.some((host) => /\.docker\.internal$|^(?!127)[\d.]+$/.test(host));
  return services.some(
    (each) =>
      [...each.aliases, each.hostname].some((name) => name !== undefined && hosts.includes(name.toLowerCase())) ||
      (isLocal && (each.name === client.name || client.networkMode === `service:${each.name}`)) ||
      (isOnHost && (each.networkMode === 'host' || each.ports.some(({ port }) => ports.includes(port)))),
  );
}

export function networkOf(
  client: ContainerSpec,
  services: readonly ContainerSpec[],
  nodes: readonly BrokerNode[],
): Addresses {
  const ofZooKeeper = nodes.flatMap(({ given }) => portsIn(given.get(ZOOKEEPER)?.replace(/\/.*/, '') ?? ''));

  function listenerOf(service: ContainerSpec, port: number): Listener | undefined {
    const role = roleOf(service);
    const node = nodes.find((each) => each.service.name === service.name);
    if (role === 'other') return service.name === client.name && service.ports.length === 0 ? undefined : 'assumed';
    if (role === 'registry' || role === 'proxy') return httpPortsOf(service, role).includes(port) ? 'other' : undefined;
    const { registryPorts = [], proxyPorts = [], admin } = node?.redpanda ?? {};
    const ofProxy = isConfluentLocal(service) ? httpPortsOf(service, 'proxy') : proxyPorts;
    if ([node?.innerPorts ?? [], registryPorts, ofProxy, admin?.port].flat().includes(port)) return 'other';
    // The command of a broker can start its own ZooKeeper.
    const hasZooKeeper = role === 'zookeeper' || reaches(service, node?.given.get(ZOOKEEPER) ?? 'none', [service]);
    return hasZooKeeper && [zooKeeperPortOf(service), ...ofZooKeeper].includes(port) ? 'zookeeper' : undefined;
  }

  /** The host, or a machine beyond it. */
  const isOutside = (host: string): boolean => (isLoopback(host) ? client.networkMode === 'host' : host.includes('.'));
  const at = (host: string): ContainerSpec[] =>
    services.filter((each) => reaches(client, host, [{ ...each, networkMode: undefined }]));
  return {
    resolves: (host) => at(host).length > 0 || isOutside(host),
    listenerAt: ({ host, port }: Address) =>
      at(host)
        .map((each) => listenerOf(each, port))
        .find(Boolean) ??
      (isOutside(host) && at(host).every((each) => each.name === client.name) ? 'assumed' : undefined),
  };
}
