/** The network of a hosted container's programs: they reach the other containers of the run, and nothing on the host. */
import { posix } from 'node:path';
import { FileError, isLoopback, MemoryFileSystem } from '../../base/index.ts';
import type { Address } from '../../adapters/network/index.ts';
import {
  hostsIn,
  mountedBytes,
  valuesOf,
  withoutConnection,
  type Answer,
  type Call,
  type Network,
} from '../../containers/container/index.ts';
import { releaseOf } from '../../containers/image/index.ts';
import { HostedContainer } from './container.ts';
import { Servers } from './servers.ts';

export function networkOf(container: HostedContainer, servers: Servers, signal: AbortSignal): Network {
  const { brokers } = servers;
  return {
    isLive: true,
    address: container.address,
    resolves: (host) => container.at(host) !== undefined,
    listenerAt({ host, port }) {
      const other = container.at(host);
      if (other?.openPorts.has(port) === true) return port === other.zooKeeperPort ? 'zookeeper' : 'other';
      return isAdvertised(container, { host, port }) ? 'other' : undefined;
    },
    async request(sent) {
      const url = new URL(sent.url);
      url.host = `localhost:${routeOf(container, { host: url.hostname, port: Number(url.port) }).port}`;
      return fetch(new Request(url, sent), { redirect: 'manual', signal });
    },
    clusterAt(addresses = 'localhost') {
      const other = hostsIn(addresses)
        .map((host) => container.at(host))
        .find((each) => brokers.count(each) > 0);
      return other && { brokerCount: brokers.count(other), runScript: (...call) => brokers.runScript(other, ...call) };
    },
    runClient: (call) => runClient(container, call, servers),
    serve: (call) => servers.start(container, call),
    note: (kind, text) =>
      servers.note(
        container,
        kind === 'output' ? `the output of ${text} is not that of Redpanda` : `Ottla does not have ${text}`,
      ),
  };
}

async function runClient(container: HostedContainer, call: Call, servers: Servers): Promise<Answer | undefined> {
  const { name, args } = call;
  const scripts = await import('../../front-ends/kafka-scripts/index.ts');
  if (!scripts.isClientScript(name, args)) return undefined;
  if (args.some((word) => /^--zookeeper(=|$)|(^|=)zookeeper\.connect=/.test(word))) {
    const own = await withoutConnection(call);
    return own && servers.runOnZooKeeper(container, [name, ...own]);
  }
  const [, advertised] = /^advertised\.listeners=\[?(.*?)\]?$/.exec(valuesOf(args, '--add-config').join()) ?? [];
  if (name === 'kafka-configs' && advertised !== undefined && servers.brokers.canAdvertise(container))
    return servers.advertise(container, advertised);
  const service = await container.withFiles();
  const readFile = (file: string): Buffer => {
    const bytes = mountedBytes(service, posix.resolve(call.environment['PWD'] ?? '/', file));
    if (bytes === undefined) throw new FileError('ENOENT', 'read', file);
    return bytes;
  };
  const surroundings = {
    fs: Object.assign(new MemoryFileSystem(), { readFile }),
    route: (to: Address) => routeOf(container, to),
    signal: call.signal ?? container.life.signal,
    release: releaseOf(service, false).release,
  };
  return scripts.runScriptIn(surroundings, name, args, name === 'kafka-console-producer' ? call.input() : undefined);
}

/** A broker names itself by its ports on the host. */
const isAdvertised = ({ neighbours }: HostedContainer, { host, port }: Address): boolean =>
  isLoopback(host) && neighbours.some(({ openPorts }) => [...openPorts.values()].includes(port));

function routeOf(container: HostedContainer, { host, port }: Address): Address {
  const onHost =
    container.at(host)?.openPorts.get(port) ?? (isAdvertised(container, { host, port }) ? port : undefined);
  if (onHost === undefined)
    throw Object.assign(new Error(`nothing listens on ${host}:${port} in the container`), { code: 'ECONNREFUSED' });
  return { host: 'localhost', port: onHost };
}
