import { parseAddress, addressText } from '../../base/index.ts';
import type { ConfigProblem } from '../definitions/definition.ts';
import { NODE_LISTENER } from '../definitions/node-defaults.ts';
import { splitList } from '../definitions/text.ts';
import type { BrokerConfigReader } from './broker-config-values.ts';

export const securityProtocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;
export type SecurityProtocol = (typeof securityProtocols)[number];

/** A listener of `listeners` or `advertised.listeners`. */
export interface Listener {
  /** In upper case, as in Kafka. */
  readonly name: string;
  readonly securityProtocol: SecurityProtocol;
  /** Without brackets. An empty host means all interfaces, or in an advertised listener the name of this machine. */
  readonly host: string;
  /** 0 selects a free port. */
  readonly port: number;
}

/** The listeners of a node, derived from all listener configs (Kafka's AbstractKafkaConfig and KafkaConfig). */
export interface Listeners {
  /** Listeners for clients and other brokers. */
  readonly listeners: readonly Listener[];
  /** Listeners for controllers, named in `controller.listener.names`. */
  readonly controllerListeners: readonly Listener[];
  /** The address of each of `controllerListeners` for other nodes. */
  readonly advertisedControllers: readonly Listener[];
  /** The advertised address of each of `listeners`, except those that `advertised.listeners` omits. */
  readonly advertised: readonly Listener[];
  /** The name of the listener that brokers use among themselves. */
  readonly interBrokerName: string;
}

/**
 * Reads and validates all listener configs. Reports the same errors as Kafka, except that a node with both roles needs
 * no controller listener: its broker calls its controller in the same process.
 */
export function readListeners(config: BrokerConfigReader): { listeners: Listeners; problems: ConfigProblem[] } {
  const problems: ConfigProblem[] = [];
  const named = config.isSet('controller.listener.names') ? config.get('controller.listener.names') : [];
  const controllerNames = new Set(named.map((name) => name.toUpperCase()));
  const protocols = protocolMap(config, controllerNames, problems);
  const all = parseAll('listeners', config.get('listeners'), protocols, problems);
  problems.push(...duplicateNames('listeners', all), ...duplicatePorts(all));
  const listeners = all.filter((each) => !controllerNames.has(each.name));
  const controllerListeners = all.filter((each) => controllerNames.has(each.name));
  const advertisedTexts = config.isSet('advertised.listeners') ? config.get('advertised.listeners') : [];
  const allAdvertised = parseAll('advertised.listeners', advertisedTexts, protocols, []);
  const advertisedControllers = controllerListeners.map(
    (each) => allAdvertised.find(({ name }) => name === each.name) ?? advertisedController(config, each, named[0]),
  );
  const roles = config.isSet('process.roles') ? config.get('process.roles') : [];
  if (roles.length === 1 && roles[0] === 'controller') {
    problems.push(...controllerProblems(listeners, controllerListeners, controllerNames));
    return {
      listeners: { listeners: [], controllerListeners, advertisedControllers, advertised: [], interBrokerName: '' },
      problems,
    };
  }
  if (listeners.length === 0 && problems.length === 0) {
    problems.push({ name: 'listeners', message: 'listeners has only controller listeners: clients need one' });
  }
  const advertised = advertise(config, listeners, controllerNames, protocols, problems);
  const interBrokerName = interBroker(config, advertised, protocols, problems);
  if (roles.length === 1 && roles[0] === 'broker' && controllerListeners.length > 0) {
    const names = controllerListeners.map((each) => each.name).join(', ');
    problems.push({ name: 'listeners', message: `listeners has ${names}, but this node is a broker only` });
  }
  return {
    listeners: { listeners, controllerListeners, advertisedControllers, advertised, interBrokerName },
    problems,
  };
}

/**
 * The address of a controller listener that `advertised.listeners` omits (Kafka's
 * effectiveAdvertisedControllerListeners).
 * @param first the name of the first controller listener, whose address `controller.quorum.voters` contains
 */
function advertisedController(config: BrokerConfigReader, listener: Listener, first = ''): Listener {
  if (!['', '0.0.0.0', '::'].includes(listener.host)) return listener;
  // `BrokerConfig.from` reports a missing or invalid node.id.
  const own = `${config.isSet('node.id') ? config.get('node.id') : ''}@`;
  const voter = config.get('controller.quorum.voters').find((each) => each.startsWith(own));
  const address = voter === undefined ? undefined : parseEndpoint(`VOTER://${voter.slice(own.length)}`);
  if (listener.name !== first.toUpperCase() || address === undefined) return { ...listener, host: '' };
  return { ...listener, host: address.host, port: address.port };
}

/** The problems of a node that is only a controller: it must have controller listeners, and no others. */
function controllerProblems(
  listeners: readonly Listener[],
  controllerListeners: readonly Listener[],
  controllerNames: ReadonlySet<string>,
): ConfigProblem[] {
  const names = [...controllerNames].join(', ') || 'controller.listener.names, which is empty';
  const other = listeners.map((each) => each.name).join(', ');
  if (controllerListeners.length === 0)
    return [{ name: 'listeners', message: `listeners must have ${names}, at which brokers reach this controller` }];
  if (listeners.length === 0) return [];
  return [{ name: 'listeners', message: `listeners has ${other}, but this node is a controller only` }];
}

/** The security protocol of a listener of this node, or of controllers on other nodes; undefined if none is configured. */
export function listenerProtocol(config: BrokerConfigReader, listener: string): SecurityProtocol | undefined {
  const controllers = config.isSet('controller.listener.names') ? config.get('controller.listener.names') : [];
  return protocolMap(config, new Set(controllers.map((name) => name.toUpperCase())), []).get(listener.toUpperCase());
}

/** Parses `NAME://host:port`. The host may be empty; the brackets around an IPv6 address are optional, as in Kafka. */
export function parseEndpoint(text: string): { name: string; host: string; port: number } | undefined {
  const [, name = '', rest = ''] = /^([^:/]+):\/\/([\w%.:[\]-]*)$/.exec(text.trim()) ?? [];
  const address = parseAddress(rest);
  return address && { name: name.toUpperCase(), ...address };
}

/**
 * Derives `listeners` from `advertised.listeners` if only that is set, as the images apache/kafka and
 * confluentinc/cp-kafka do: the same names and ports on all interfaces. Returns undefined for PLAINTEXT alone, because
 * its advertised port may be a port of the host that is forwarded to another port of the container.
 */
export function listenersForAdvertised(advertised: string): string | undefined {
  const endpoints = splitList(advertised).map((text) => parseEndpoint(text));
  if (endpoints.every((endpoint) => endpoint === undefined || endpoint.name === 'PLAINTEXT')) return undefined;
  return endpoints.flatMap((endpoint) => (endpoint ? [`${endpoint.name}://:${endpoint.port}`] : [])).join(',');
}

/** The listener configs as unparsed text. */
export interface ListenerTexts {
  readonly listeners: string;
  /** `controller.listener.names` */
  readonly controllers: string;
  readonly advertised: string | undefined;
}

/**
 * Changes the host or port of the first client listener. The advertised port changes too if it was the same; a
 * different one, such as a port that the container's host forwards, stays.
 */
export function moveListener(
  texts: ListenerTexts,
  to: { readonly host?: string | undefined; readonly port?: number | undefined },
): ListenerTexts {
  if (to.host === undefined && to.port === undefined) return texts;
  const controllers = new Set(splitList(texts.controllers.toUpperCase()));
  const listeners = splitList(texts.listeners);
  const endpoints = listeners.map((text) => parseEndpoint(text));
  const at = endpoints.findIndex((endpoint) => endpoint !== undefined && !controllers.has(endpoint.name));
  const before = endpoints[at] ?? { name: 'PLAINTEXT', host: '', port: 9092 };
  const isWildcard = ['0.0.0.0', '::', '*'].includes(to.host ?? '');
  const moved = { ...before, host: isWildcard ? '' : (to.host ?? before.host), port: to.port ?? before.port };
  if (at === -1) listeners.unshift(endpointText(moved));
  else listeners[at] = endpointText(moved);
  const advertised = splitList(texts.advertised ?? '').map((text) => {
    const advertised = parseEndpoint(text);
    const isSame = advertised?.name === before.name && advertised.port === before.port;
    return isSame ? endpointText({ ...advertised, port: moved.port }) : text;
  });
  return {
    ...texts,
    listeners: listeners.join(','),
    advertised: texts.advertised === undefined ? undefined : advertised.join(','),
  };
}

/** Formats `NAME://host:port`. */
export const endpointText = ({ name, host, port }: { name: string; host: string; port: number }): string =>
  `${name}://${addressText({ host, port })}`;

function isProtocol(text: string): text is SecurityProtocol {
  return (securityProtocols as readonly string[]).includes(text);
}

function protocolMap(
  config: BrokerConfigReader,
  controllerNames: ReadonlySet<string>,
  problems: ConfigProblem[],
): Map<string, SecurityProtocol> {
  const name = 'listener.security.protocol.map';
  const map = new Map<string, SecurityProtocol>();
  for (const pair of config.get(name).split(',')) {
    if (pair.trim() === '') continue;
    const colon = pair.lastIndexOf(':');
    const listener = pair.slice(0, colon).trim().toUpperCase();
    const protocol = pair
      .slice(colon + 1)
      .trim()
      .toUpperCase();
    if (colon < 1) problems.push({ name, message: `${name}: '${pair}' is not of the form NAME:PROTOCOL` });
    else if (!isProtocol(protocol)) problems.push({ name, message: `${name}: ${unknownProtocol(protocol)}` });
    else map.set(listener, protocol);
  }
  // If the map is not set, Apache Kafka uses PLAINTEXT for controller listeners, and its container image uses it for
  // the listener PLAINTEXT_HOST too.
  if (!config.isSet(name)) {
    for (const each of [...controllerNames, 'PLAINTEXT_HOST']) if (!isProtocol(each)) map.set(each, 'PLAINTEXT');
  }
  return map;
}

function unknownProtocol(protocol: string): string {
  return `'${protocol}' is not a security protocol; there are ${securityProtocols.join(', ')}`;
}

function parseAll(
  name: string,
  texts: readonly string[],
  protocols: ReadonlyMap<string, SecurityProtocol>,
  problems: ConfigProblem[],
): Listener[] {
  const found: Listener[] = [];
  for (const text of texts) {
    const endpoint = parseEndpoint(text);
    if (endpoint === undefined) {
      problems.push({ name, message: `${name}: '${text}' is not of the form NAME://host:port` });
      continue;
    }
    const securityProtocol = protocols.get(endpoint.name);
    if (securityProtocol === undefined) {
      const message = `${name}: listener.security.protocol.map has no protocol for ${endpoint.name}`;
      problems.push({ name, message });
    } else found.push({ ...endpoint, securityProtocol });
  }
  return found;
}

function duplicateNames(name: string, listeners: readonly Listener[]): ConfigProblem[] {
  const names = listeners.map((each) => each.name);
  const repeated = new Set(names.filter((each, index) => names.indexOf(each) !== index));
  return [...repeated].map((each) => ({ name, message: `${name} names ${each} more than once` }));
}

/** Two listeners may share a port only if one has an IPv4 and the other an IPv6 address. Port 0 is never shared. */
function duplicatePorts(listeners: readonly Listener[]): ConfigProblem[] {
  const ports = new Set(listeners.map((each) => each.port).filter((port) => port !== 0));
  const problems: ConfigProblem[] = [];
  for (const port of ports) {
    const sharing = listeners.filter((each) => each.port === port);
    const isPair = sharing.length === 2 && sharing.some(isV4) && sharing.some(isV6);
    if (sharing.length === 1 || isPair) continue;
    const names = sharing.map((each) => each.name).join(' and ');
    const message = `listeners: ${names} share port ${port}; that works only for one IPv4 and one IPv6 address`;
    problems.push({ name: 'listeners', message });
  }
  return problems;
}

function isV4({ host }: Listener): boolean {
  const parts = host.split('.');
  return parts.length === 4 && parts.every((part) => /^\d{1,3}$/.test(part) && Number(part) <= 255);
}

function isV6({ host }: Listener): boolean {
  return host.includes(':');
}

function advertise(
  config: BrokerConfigReader,
  listeners: readonly Listener[],
  controllerNames: ReadonlySet<string>,
  protocols: ReadonlyMap<string, SecurityProtocol>,
  problems: ConfigProblem[],
): readonly Listener[] {
  const name = 'advertised.listeners';
  const isSet = config.isSet(name);
  const all = isSet ? parseAll(name, config.get(name), protocols, problems) : listeners;
  if (isSet) problems.push(...duplicateNames(name, all));
  const advertised = all.filter((each) => !controllerNames.has(each.name));
  for (const each of advertised) {
    if (each.host === '0.0.0.0') {
      const hint = isSet ? '' : '; set advertised.listeners';
      const message = `${name}: clients cannot connect to 0.0.0.0, the address that ${each.name} advertises${hint}`;
      problems.push({ name, message });
    }
    if (!listeners.some((listener) => listener.name === each.name)) {
      problems.push({ name, message: `${name} names ${each.name}, which is not among listeners` });
    }
  }
  return advertised;
}

function interBroker(
  config: BrokerConfigReader,
  advertised: readonly Listener[],
  protocols: ReadonlyMap<string, SecurityProtocol>,
  problems: ConfigProblem[],
): string {
  const name = 'inter.broker.listener.name';
  const chosen = config.get(name);
  if (chosen === null) {
    const protocol = config.get('security.inter.broker.protocol');
    if (!advertised.some((each) => each.name === protocol) && problems.length === 0) {
      const message = `${name} must be set: no listener is called ${protocol} (security.inter.broker.protocol)`;
      problems.push({ name, message });
    }
    return protocol;
  }
  const wanted = chosen.toUpperCase();
  if (config.isSet('security.inter.broker.protocol') && wanted !== NODE_LISTENER) {
    problems.push({ name, message: `${name} and security.inter.broker.protocol cannot both be set` });
  }
  if (!protocols.has(wanted)) {
    problems.push({ name, message: `${name}: listener.security.protocol.map does not contain ${wanted}` });
  } else if (!advertised.some((each) => each.name === wanted)) {
    const names = advertised.map((each) => each.name).join(', ');
    problems.push({ name, message: `${name}: ${wanted} is not advertised; there are ${names}` });
  }
  return wanted;
}
