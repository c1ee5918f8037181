import { diskFileSystem } from '../base/index.ts';
import {
  BrokerConfig,
  isControllerStoreConfig,
  isRemoteStorageConfig,
  listenerProtocol,
  memberProperties,
  mergeProperties,
  readControllerStore,
  readListeners,
  readRemoteStorage,
  remoteStorageDefaults,
  removedConfigNotes,
  resolveVariables,
  standaloneProperties,
  unknownConfigMessage,
  unsupportedConfigs,
  withJaasFile,
  type ConfigProblem,
  type ControllerStoreSettings,
  type Listener,
  type Properties,
  type RemoteStorageSettings,
} from '../config/index.ts';
import { sendsPlainPasswords, type HttpEndpoint } from '../adapters/http/index.ts';
import { hasRemoteController } from './cluster.ts';
import { persisterNotes } from './share-settings.ts';
import { listenerForHttp, requiresSignIn } from './sign-in-rules.ts';
import { isMetricsConfig, metricsConfigs, readMetricsSettings, type MetricsSettings } from '../metrics/index.ts';
import { isAuthorizerConfig, readAuthorizerSettings } from '../security/authorization/index.ts';
import { isRegistryConfig, readRegistrySettings } from '../schemas/registry/index.ts';
import { defaultsOf, isImitationConfig, readImitation } from '../server/index.ts';

/** A listener to open, and its advertised address. */
export interface ListenerPlan {
  readonly name: string;
  /** Empty for all interfaces. */
  readonly host: string;
  /** 0 for any free port. */
  readonly port: number;
  /** Undefined if the listener is not advertised. Port 0 stands for the port that was opened. */
  readonly advertised: { readonly host: string; readonly port: number } | undefined;
  /** Kafka's number of the security protocol. */
  readonly securityProtocol: number;
}

/** Configs are invalid or contradict each other. The message has one line for each problem. */
export class UnusableConfigError extends Error {
  override name = 'UnusableConfigError';
  readonly problems: readonly ConfigProblem[];

  constructor(problems: readonly ConfigProblem[]) {
    super(problems.map(({ message }) => message).join('\n'));
    this.problems = problems;
  }
}

/** Valid settings to start a broker with. */
export interface NodeSettings {
  readonly config: BrokerConfig;
  /** Listeners for clients and brokers; none with `process.roles=controller`. */
  readonly listeners: readonly ListenerPlan[];
  /** Listeners of this node's controller for other nodes. */
  readonly controllerListeners: readonly ListenerPlan[];
  readonly metrics: MetricsSettings;
  /** Undefined disables the schema registry. */
  readonly schemaRegistry: HttpEndpoint | undefined;
  /** Undefined without tiered storage. */
  readonly remoteStorage: RemoteStorageSettings | undefined;
  /** Undefined if one controller keeps the metadata log in its folder. */
  readonly controllerStore: ControllerStoreSettings | undefined;
  /** Warnings about unknown configs, and about configs without effect. */
  readonly notes: readonly string[];
}

/** `true` opens a data folder without the guards that it has had. */
export const UNGUARDED = 'ottla.unguarded';

/** Kafka's numbers of security protocols. */
export const SECURITY_PROTOCOL_ID = { PLAINTEXT: 0, SSL: 1, SASL_PLAINTEXT: 2, SASL_SSL: 3 } as const;

/**
 * Validates the configs of a node and adds the defaults. Throws UnusableConfigError.
 * @param wildcardHost the advertised host of a listener on all interfaces, unless one is configured
 */
export function readNodeSettings(texts: Properties, { wildcardHost }: { readonly wildcardHost: string }): NodeSettings {
  const sources = { fs: diskFileSystem, environment: process.env };
  const variables = resolveVariables(texts, sources);
  if (variables.problems.length > 0) throw new UnusableConfigError(variables.problems);
  const { properties: given, notes: ofJaasFile } = withJaasFile(variables.properties, sources);
  const { settings: metrics, problems: ofMetrics } = readMetricsSettings(given);
  const { settings: registry, problems: ofRegistry } = readRegistrySettings(given);
  const { problems: ofAuthorizer } = readAuthorizerSettings(given);
  const { settings: imitation, problems: ofImitation } = readImitation(given);
  const remote = readRemoteStorage(given);
  const store = readControllerStore(given);
  const unreadable = [
    ...ofMetrics,
    ...ofRegistry,
    ...ofAuthorizer,
    ...ofImitation,
    ...remote.problems,
    ...store.problems,
    ...(/^(true|false)$/.test(given.get(UNGUARDED)?.trim() ?? 'false')
      ? []
      : [{ name: UNGUARDED, message: `${UNGUARDED} must be true or false` }]),
  ];
  if (unreadable.length > 0) throw new UnusableConfigError(unreadable);
  const ofKafka = new Map([...given].filter(([name]) => !isMetricsConfig(name) && !isRegistryConfig(name)));
  const isMember = given.get('process.roles')?.trim() === 'broker';
  const defaults = isMember ? memberProperties : standaloneProperties;
  const { config, problems, unknown } = BrokerConfig.from(
    mergeProperties(defaults, defaultsOf(imitation), remoteStorageDefaults(given), ofKafka),
    [...defaults.keys(), ...defaultsOf(imitation).keys()].filter((name) => !given.has(name)),
  );
  if (problems.length > 0) throw new UnusableConfigError(problems);
  const { listeners } = readListeners(config);
  const unserved = [...unsupportedRoles(config), ...unsupportedPolicies(config)];
  if (unserved.length > 0) throw new UnusableConfigError(unserved);
  const ignored = unsupportedConfigs(given);
  const notes = [
    ...variables.notes,
    ...ofJaasFile,
    ...remote.notes,
    ...persisterNotes(config),
    ...removedConfigNotes(given.keys(), imitation.release),
    ...[...given.keys()]
      .filter((name) => /^listener\.name\.[^.]*[A-Z]/.test(name))
      .map((name) => `${name} has no effect, as in Apache Kafka: write the name of the listener in lower case`),
    ...unknown
      .filter((name) => !isAuthorizerConfig(name) && !isImitationConfig(name) && !isRemoteStorageConfig(name, given))
      .filter((name) => !isControllerStoreConfig(name) && name !== UNGUARDED)
      .map(unknownConfigMessage),
  ];
  // The metrics have the names of topics and groups.
  const hasMetricsUsers = given.has(metricsConfigs.authentication)
    ? metrics.listener?.hasUsers === true
    : requiresSignIn(config, listenerForHttp(config));
  const { hasTls, ...ofBroker } = likeBroker(config);
  const metricsAccess = {
    ...ofBroker,
    hasUsers: hasMetricsUsers,
    ...(hasTls && hasMetricsUsers && { offersTls: true }),
  };
  if (ignored.length > 0) notes.push(`these configs have no effect yet: ${ignored.join(', ')}`);
  return {
    config,
    listeners: plan(listeners.listeners, listeners.advertised, wildcardHost),
    controllerListeners: plan(listeners.controllerListeners, listeners.advertisedControllers, wildcardHost),
    metrics: { ...metrics, listener: metrics.listener && { ...metrics.listener, ...metricsAccess } },
    schemaRegistry: registry && { hasTls, ...ofBroker, ...registry },
    remoteStorage: remote.settings,
    controllerStore: store.settings,
    notes,
  };
}

/** By default, an HTTP interface has TLS and authentication if `listenerForHttp` has them. */
export function likeBroker(config: BrokerConfig): Pick<HttpEndpoint, 'hasTls' | 'hasUsers' | 'allowsPlainPasswords'> {
  const listener = listenerForHttp(config);
  const protocol = listenerProtocol(config, listener) ?? 'PLAINTEXT';
  const isPlain = sendsPlainPasswords(protocol, config.ofListener(listener, 'sasl.enabled.mechanisms'));
  return {
    hasTls: protocol.endsWith('SSL'),
    hasUsers: protocol.startsWith('SASL_'),
    ...(isPlain && { allowsPlainPasswords: true }),
  };
}

/** Without these classes, the node would accept requests that they refuse. Only a controller runs the policy for new topics. */
function unsupportedPolicies(config: BrokerConfig): ConfigProblem[] {
  const names = [
    'create.topic.policy.class.name',
    'alter.config.policy.class.name',
    'client.quota.callback.class',
  ] as const;
  return names
    .filter((name) => config.get(name) && !(name === names[0] && hasRemoteController(config)))
    .map((name) => ({
      name,
      message: `${name} is ${config.get(name)}, a Java class that Ottla cannot run: leave it out, which drops its rules`,
    }));
}

/** Returns the problem if Ottla does not support the node's roles or quorum. */
function unsupportedRoles(config: BrokerConfig): ConfigProblem[] {
  const nodeId = config.get('node.id');
  const voters = config.get('controller.quorum.voters');
  const problem = (name: string, message: string): ConfigProblem[] => [{ name, message: `${name} ${message}` }];
  if (hasRemoteController(config)) {
    if (voters.some((voter) => voter.startsWith(`${nodeId}@`)))
      return problem(
        'controller.quorum.voters',
        `names this node, ${nodeId}, and process.roles makes it a broker only: give it a node.id of its own`,
      );
    if (voters.length === 0 && config.get('controller.quorum.bootstrap.servers').length === 0)
      return problem(
        'controller.quorum.bootstrap.servers',
        'must name the controllers of the cluster as host:port, because process.roles makes this node a broker only',
      );
    return [];
  }
  if (voters.length > 1)
    return problem(
      'controller.quorum.voters',
      `names ${voters.length} controllers, and a controller of Ottla is always the only one: name this node only, or run the ` +
        'controllers with Apache Kafka and set process.roles=broker here',
    );
  const [voter] = voters;
  if (voter !== undefined && !voter.startsWith(`${nodeId}@`))
    return problem(
      'controller.quorum.voters',
      `names ${voter}, but process.roles makes this node, ${nodeId}, the controller: name this node, or set process.roles=broker`,
    );
  return [];
}

function plan(listeners: readonly Listener[], advertised: readonly Listener[], wildcardHost: string): ListenerPlan[] {
  return listeners.map(({ name, host, port, securityProtocol }) => {
    const address = advertised.find((each) => each.name === name);
    return {
      name,
      host,
      port,
      advertised:
        address === undefined
          ? undefined
          : { host: address.host === '' ? wildcardHost : address.host, port: address.port },
      securityProtocol: SECURITY_PROTOCOL_ID[securityProtocol],
    };
  });
}
