/** The listeners and voters that the variables of the images stand for. */
import { MAX_PORT } from '../../base/index.ts';
import { endpointText, parseEndpoint, splitList, type Properties } from '../../config/index.ts';
import { isForBitnami, refuse, valueOf, type Container, type Variables } from './variables.ts';

const DOCKER_SOCKET = '/var/run/docker.sock';

/**
 * Returns defaults for the given configs. Throws UnusableConfigError.
 * @param name the name of the default listener
 */
export function listenerConfigs(
  variables: Variables,
  given: Properties,
  container: Container,
  name: string,
): { readonly configs: Properties; readonly notes: readonly string[] } {
  const configs = new Map<string, string>();
  const notes: string[] = [];
  const listener = (host: string, port: number): string => endpointText({ name, host, port });
  const port = portIn(variables, 'KAFKA_PORT');
  const host = valueOf(variables, 'KAFKA_HOST_NAME');
  const advertised = splitList(given.get('advertised.listeners') ?? '').map((text) => parseEndpoint(text));
  const [only] = advertised.length === 1 ? advertised : [];
  const advertisedPort = portIn(variables, 'KAFKA_ADVERTISED_PORT');
  // Confluent's image needs ZooKeeper or roles, and refuses KAFKA_ADVERTISED_PORT. It listens on the advertised port, the others on 9092.
  const isForConfluent =
    !isForBitnami(variables) &&
    advertisedPort === undefined &&
    (given.has('zookeeper.connect') || given.has('process.roles'));
  if (only?.name === name && isForConfluent) configs.set('listeners', listener('', port ?? only.port));
  else if ((port ?? host) !== undefined && advertised.every((each) => each?.name === name))
    configs.set('listeners', listener(host ?? '', port ?? 9092));
  const advertisedHost = valueOf(variables, 'KAFKA_ADVERTISED_HOST_NAME');
  if ((advertisedHost ?? advertisedPort) !== undefined && advertised.length === 0) {
    const address = listener(advertisedHost ?? host ?? '', advertisedPort ?? port ?? 9092);
    configs.set('advertised.listeners', address);
    if (advertisedPort === undefined && container.hasFile(DOCKER_SOCKET))
      notes.push(
        `Ottla does not ask Docker for the published port, and advertises ${address}: set KAFKA_ADVERTISED_PORT if it is another`,
      );
  }
  const initial = valueOf(variables, 'KAFKA_INITIAL_CONTROLLERS');
  // Each entry is id@host:port:directory-id.
  if (initial !== undefined)
    configs.set(
      'controller.quorum.voters',
      splitList(initial)
        .map((entry) => entry.replace(/(?<=:\d+):[\w-]{22}$/, ''))
        .join(','),
    );
  return { configs, notes };
}

function portIn(variables: Variables, name: string): number | undefined {
  const text = valueOf(variables, name);
  if (text === undefined) return undefined;
  return /^\d+$/.test(text) && Number(text) <= MAX_PORT
    ? Number(text)
    : refuse(name, `is ${text}, which is not a port`);
}

/**
 * Whether the configs were written for an image in which a listener without a host advertises the name of the container. A
 * container without such configs is for clients on the host, which know only localhost.
 */
export const advertisesHostName = (given: Properties): boolean =>
  [
    'listeners',
    'advertised.listeners',
    'zookeeper.connect',
    'controller.quorum.voters',
    'controller.quorum.bootstrap.servers',
  ].some((name) => given.has(name));
