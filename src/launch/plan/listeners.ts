/** The listeners of a local cluster: those of a single node with the same configs, with one port for each broker. */
import { UnusableConfigError } from '../../broker/index.ts';
import {
  BrokerConfig,
  mergeProperties,
  readListeners,
  standaloneProperties,
  type Listener,
  type Properties,
} from '../../config/index.ts';
import { DEFAULT_PORT, defaultListeners, wordsOf, type StartOptions } from '../../settings/index.ts';

/** A listener of all brokers. `port` is that of the first broker. */
export interface ClusterListener extends Listener {
  readonly advertisedHost: string;
}

export interface ClientListeners {
  /** The given configs, read as those of a single node. */
  readonly config: BrokerConfig;
  readonly listeners: readonly ClusterListener[];
  /** Warnings about configured addresses that do not apply. */
  readonly notes: readonly string[];
}

const WILDCARDS = ['0.0.0.0', '::', '*'];

/**
 * Throws UnusableConfigError if a listener has no protocol or is malformed.
 * @param given configs from files, environment variables and flags
 */
export function clientListeners(options: StartOptions, given: Properties, count: number): ClientListeners {
  // The addresses of controllers do not count, because the cluster has its own.
  const named = new Map([...given].filter(([name]) => name === 'advertised.listeners'));
  const text = given.get('listeners') ?? defaultListeners(named, options);
  const ofSingleNode = new Map([
    // The cluster has its own ports for the controller, so equal ports are no error.
    ['listeners', text.replace(/(CONTROLLER:\/\/[^,]*:)\d+/i, '$10')],
    ['process.roles', 'broker,controller'],
  ]);
  const { config, problems } = BrokerConfig.from(mergeProperties(standaloneProperties, given, ofSingleNode));
  const unusable = problems.filter(({ name }) => name === 'listeners' || name === 'listener.security.protocol.map');
  if (unusable.length > 0) throw new UnusableConfigError(unusable);
  const configured = readListeners(config).listeners;
  const listeners: ClusterListener[] = [];
  const notes: string[] = [];
  for (const listener of configured.listeners) {
    const advertised = given.has('advertised.listeners')
      ? configured.advertised.find(({ name }) => name === listener.name)
      : undefined;
    const placed = place(listener, advertised, { options, count, earlier: listeners });
    const isMoved =
      options.port === undefined && [listener, advertised ?? listener].some(({ port }) => port !== placed.port);
    if (isMoved || (advertised?.host || placed.advertisedHost) !== placed.advertisedHost)
      notes.push(
        `with ${wordsOf(options)('--brokers')}, clients reach listener ${placed.name} on ${placed.advertisedHost} from port ${placed.port} on, instead of its configured address`,
      );
    listeners.push(placed);
  }
  return { config, listeners, notes };
}

function place(
  listener: Listener,
  advertised: Listener | undefined,
  { options, count, earlier }: { options: StartOptions; count: number; earlier: readonly Listener[] },
): ClusterListener {
  const isFirst = earlier.length === 0;
  // Only flags move the default listener, because nearly every properties file has the address of one node for it.
  const isDefault = (config: string): boolean =>
    isFirst && listener.name === 'PLAINTEXT' && options.config?.has(config) !== true;
  const named = options.host ?? listener.host;
  const host = WILDCARDS.includes(named) ? '' : named;
  const ofFlag = isFirst || options.port === 0 ? options.port : undefined;
  let port = ofFlag ?? (isDefault('listeners') ? DEFAULT_PORT : listener.port);
  while (port !== 0 && earlier.some((other) => other.port !== 0 && Math.abs(other.port - port) < count)) port++;
  const advertisedHost = (isDefault('advertised.listeners') ? '' : advertised?.host) || host || 'localhost';
  return { ...listener, host, port, advertisedHost };
}
