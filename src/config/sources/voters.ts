/** Roles for configs that were written for a quorum of several controllers, or for ZooKeeper. */
import { addressText } from '../../base/index.ts';
import type { Properties } from '../definitions/definition.ts';
import { clusterProperties } from '../definitions/node-defaults.ts';
import { splitList } from '../definitions/text.ts';
import { parseEndpoint } from '../effective/listeners.ts';
import { mergeProperties } from './merging.ts';

const VOTERS = 'controller.quorum.voters';
const BOOTSTRAP = 'controller.quorum.bootstrap.servers';
const PROTOCOLS = 'listener.security.protocol.map';
const DEFAULT_PROTOCOLS =
  'PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL';
const OF_INTERNAL_TOPICS = /^(offsets\.topic|transaction\.state\.log|share\.coordinator\.state\.topic)\./;

export interface Voter {
  readonly id: number;
  readonly host: string;
  readonly port: number;
}

/** Parses `id@host:port` entries, and sorts them by id. Omits invalid ones, which the validator of the config reports. */
export function parseVoters(entries: readonly string[]): Voter[] {
  return entries
    .flatMap((entry) => {
      const [, id, address] = /^(\d+)@(.*)$/.exec(entry) ?? [];
      const endpoint = parseEndpoint(`VOTER://${address ?? ''}`);
      return endpoint === undefined ? [] : [{ id: Number(id), host: endpoint.host, port: endpoint.port }];
    })
    .sort((a, b) => a.id - b.id);
}

const controllerListenersOf = (given: Properties): string[] =>
  splitList((given.get('controller.listener.names') ?? 'CONTROLLER').toUpperCase());

const isAmong =
  (names: readonly string[]) =>
  (listener: string): boolean =>
    names.includes(parseEndpoint(listener)?.name ?? '');

/**
 * Completes the configs of a node of a cluster. Without `process.roles`, a voter is broker and controller, with a controller
 * listener on its port in the list, and any other node is a broker. All nodes get the same defaults for the internal topics.
 */
export function withVoterRoles(given: Properties): Properties {
  const voters = parseVoters(splitList(given.get(VOTERS) ?? ''));
  const lacksRoles = (given.get('process.roles') ?? '').trim() === '';
  const replacesZooKeeper = lacksRoles && given.has('zookeeper.connect') && voters.length > 0;
  const nodeId = Number(given.get('node.id') ?? 1);
  const self = voters.find(({ id }) => id === nodeId);
  if (!replacesZooKeeper && !(voters.length > 1 && (lacksRoles || self !== undefined))) return given;
  const defaults = [...clusterProperties(voters.length)].filter(([name]) => OF_INTERNAL_TOPICS.test(name));
  if (!lacksRoles) return mergeProperties(new Map(defaults), given);
  const result = mergeProperties(new Map(defaults), likeInterBrokerListener(given), given);
  const [name = 'CONTROLLER'] = controllerListenersOf(given);
  const protocols = protocolsOf(given);
  if (!protocols.has(name)) {
    protocols.set(name, protocols.get(interBrokerListenerOf(given)) ?? 'PLAINTEXT');
    result.set(PROTOCOLS, [...protocols].map((pair) => pair.join(':')).join(','));
  }
  const listeners = splitList(given.get('listeners') ?? '');
  if (self !== undefined && !listeners.some(isAmong([name])))
    result.set('listeners', [...listeners, `${name}://:${self.port}`].join(','));
  return result.set('process.roles', self === undefined ? 'broker' : 'broker,controller');
}

/** The security protocols by the names of listeners, from unchecked configs. */
export function protocolsOf(given: Properties): Map<string, string> {
  const pairs = splitList((given.get(PROTOCOLS) ?? DEFAULT_PROTOCOLS).toUpperCase()).map((pair) => pair.split(':'));
  return new Map(pairs.map(([name = '', protocol = '']) => [name.trim(), protocol.trim()]));
}

export const interBrokerListenerOf = (given: Properties): string =>
  (given.get('inter.broker.listener.name') ?? given.get('security.inter.broker.protocol') ?? 'PLAINTEXT')
    .trim()
    .toUpperCase();

/** An added controller listener has the keys and users of the listener between brokers, so it admits nobody else. */
function likeInterBrokerListener(given: Properties): Properties {
  const [name = 'CONTROLLER'] = controllerListenersOf(given);
  if (protocolsOf(given).has(name)) return new Map();
  const from = `listener.name.${interBrokerListenerOf(given).toLowerCase()}.`;
  const copies = [...given].filter(([config]) => config.startsWith(from));
  const mechanism = given.get('sasl.mechanism.inter.broker.protocol');
  return new Map([
    ...copies.map(
      ([config, value]) => [`listener.name.${name.toLowerCase()}.${config.slice(from.length)}`, value] as const,
    ),
    ...(mechanism === undefined ? [] : [['sasl.mechanism.controller.protocol', mechanism] as const]),
  ]);
}

/** The configs with which a voter is the only controller. */
export const asOnlyController = (given: Properties, { id, host, port }: Voter): Properties =>
  new Map(given).set(VOTERS, `${id}@${addressText({ host, port })}`);

/** The configs with which a voter is only a broker of the controller. */
export function asBrokerOf(given: Properties, controller: Voter): Properties {
  const result = asOnlyBroker(asOnlyController(given, controller));
  result.delete(BOOTSTRAP);
  return result;
}

/** The configs of the broker of a voter that shares a store: it looks for the active controller as any broker does. */
export function asBrokerOfCandidates(given: Properties, voters: readonly Voter[]): Properties {
  const result = asOnlyBroker(given);
  result.delete(VOTERS);
  return result.set(BOOTSTRAP, voters.map(addressText).join(','));
}

function asOnlyBroker(given: Properties): Map<string, string> {
  const isOfController = isAmong(controllerListenersOf(given));
  const listeners = splitList(given.get('listeners') ?? '').filter((each) => !isOfController(each));
  return new Map(given).set('process.roles', 'broker').set('listeners', listeners.join(','));
}
