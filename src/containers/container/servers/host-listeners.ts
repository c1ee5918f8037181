/** Moves the listeners of a container to this machine. */
import { diskFileSystem, isLoopback, readFileIfThere } from '../../../base/index.ts';
import { protocolsOf, type Properties } from '../../../config/index.ts';
import type { ContainerSpec, PublishedPort } from '../model/spec.ts';

interface Address {
  readonly host: string;
  readonly port: number;
}

export interface ContainerListener extends Address {
  readonly name: string;
  /** Undefined if it is not advertised. A port of 0 stands for the published one. */
  readonly advertised: Address | undefined;
}

export interface HostListener extends Address {
  readonly name: string;
  /** Its port in the container. */
  readonly target: number;
  readonly advertised: Address;
  /** Undefined if clients on the host can use it. */
  readonly obstacle?: string;
  readonly note?: string;
}

export interface Surroundings {
  /** The value of `--host`. */
  readonly host: string | undefined;
  /** The names of all containers, in lower case. */
  readonly containerNames: ReadonlySet<string>;
}

const HOSTS_FILE = process.platform === 'win32' ? 'C:\\Windows\\System32\\drivers\\etc\\hosts' : '/etc/hosts';

/** Some teams reach a container under its name, through a line in the hosts file. */
function isThisMachine(name: string): boolean {
  if (isLoopback(name) || name.endsWith('.localhost')) return true;
  const lines = readFileIfThere(diskFileSystem, HOSTS_FILE)?.toString().toLowerCase().split('\n') ?? [];
  return lines.some((line) => {
    const [address = '', ...names] = line.replace(/#.*/, '').trim().split(/\s+/);
    return isLoopback(address) && names.includes(name);
  });
}

/** @param preferred the port to choose if the target is published more than once */
export function publishedAs(
  { ports, networkMode }: ContainerSpec,
  target: number,
  preferred = target,
): PublishedPort | undefined {
  if (networkMode === 'host') return { target, port: target, host: undefined };
  const published = ports.filter((each) => each.target === target);
  return published.find(({ port }) => port === preferred) ?? published[0];
}

function onHost(
  { name, port: target, advertised }: ContainerListener,
  service: ContainerSpec,
  { host, containerNames }: Surroundings,
): HostListener {
  const published = publishedAs(service, target, advertised?.port);
  if (published === undefined || advertised === undefined) {
    const obstacle = `${name} ${advertised === undefined ? 'is not advertised' : `has port ${target}, which is not published`}`;
    return { name, target, host: 'localhost', port: 0, advertised: { host: 'localhost', port: 0 }, obstacle };
  }
  const isOwn = published.host !== undefined && isLoopback(published.host);
  const opened = {
    name,
    target,
    host: isOwn ? published.host : (host?.replace(/^(0\.0\.0\.0|::|\*)$/, '') ?? 'localhost'),
    port: published.port,
  };
  const address = { host: advertised.host, port: published.port && (advertised.port || published.port) };
  const lower = address.host.toLowerCase();
  if (isThisMachine(lower)) {
    // A test may have its own proxy on that port.
    const note = `listener ${name} is published on port ${opened.port}, but sends its clients to port ${address.port}; advertise the published port`;
    return { ...opened, advertised: address, ...(address.port !== opened.port && { note }) };
  }
  // A container's `hostname` can be an address of the host.
  const isName = !/^[\d.]+$|:/.test(lower);
  if (isName && (containerNames.has(lower) || !lower.includes('.') || lower.endsWith('.docker.internal')))
    return {
      ...opened,
      advertised: address,
      obstacle: `${name} advertises ${address.host}, a name that only containers know`,
    };
  if (host !== undefined) return { ...opened, advertised: address };
  const note = `listener ${name} advertises localhost instead of ${address.host}, because it listens on loopback; --host keeps that address`;
  return { ...opened, advertised: { ...address, host: 'localhost' }, note };
}

/**
 * If the file has no listener for the host, a listener for containers is used instead: the first one with a published port, or else the first
 * one on a free port.
 */
export function withOneForHost(listeners: readonly HostListener[]): readonly HostListener[] {
  const chosen = listeners.find(({ port }) => port !== 0) ?? listeners[0];
  if (chosen === undefined || listeners.some(({ obstacle }) => obstacle === undefined)) return listeners;
  const { name, target, host, port, obstacle } = chosen;
  const note = `listener ${obstacle}; here it ${port === 0 ? 'has a free port' : `advertises localhost:${port}`}`;
  return [
    { name, target, host, port, advertised: { host: 'localhost', port }, note },
    ...listeners.filter((each) => each !== chosen),
  ];
}

/** Those for clients on the host come first, and among them those without security, because the first one is the bootstrap server. */
export function hostListeners(
  listeners: readonly ContainerListener[],
  service: ContainerSpec,
  given: Properties,
  surroundings: Surroundings,
): HostListener[] {
  const protocols = protocolsOf(given);
  const rank = ({ name, obstacle }: HostListener): number =>
    (obstacle === undefined ? 0 : 2) + Number(protocols.get(name) !== 'PLAINTEXT');
  return listeners.map((each) => onHost(each, service, surroundings)).sort((one, other) => rank(one) - rank(other));
}
