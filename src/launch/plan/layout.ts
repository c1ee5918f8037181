/** How the nodes of a local cluster reach each other, without opening a way around the security of its clients. */
import { diskFileSystem, systemRandom } from '../../base/index.ts';
import {
  jaasText,
  listenerProtocol,
  NODE_LISTENER,
  readListeners,
  resolveVariables,
  type BrokerConfig,
  type Properties,
  type SecurityProtocol,
} from '../../config/index.ts';
import { readAuthorizerSettings } from '../../security/authorization/index.ts';
import type { StartOptions } from '../../settings/index.ts';
import { clientListeners, type ClusterListener } from './listeners.ts';

export interface ClusterLayout {
  /** The listeners for clients, and in a cluster with security, `NODE_LISTENER` as the last one. */
  readonly listeners: readonly ClusterListener[];
  /** The controller listens on the loopback interface only. */
  readonly controller: { readonly name: string; readonly host: string };
  /** Configs of all nodes, which take precedence over those of the user. */
  readonly configs: Properties;
  readonly notes: readonly string[];
}

const LOOPBACK = '127.0.0.1';
const CONTROLLER_LISTENER = 'OTTLA_CONTROLLER';
const BROKER_MECHANISM = 'sasl.mechanism.inter.broker.protocol';
const CONTROLLER_MECHANISM = 'sasl.mechanism.controller.protocol';

/**
 * Nodes use the configured listeners for brokers and controllers if they can sign in there. The configs of a single node often
 * lack the credentials for that: nodes then use listeners on the loopback interface, with a user and password that are new at
 * each start. Throws UnusableConfigError.
 * @param texts configs from files, environment variables and flags
 * @param ofSecureFolder the configs of `--secure`
 */
export function clusterLayout(
  options: StartOptions & { readonly brokers: number },
  texts: Properties,
  ofSecureFolder: Properties | undefined,
): ClusterLayout {
  const given = resolveVariables(texts, { fs: diskFileSystem, environment: process.env }).properties;
  const { config, listeners, notes } = clientListeners(options, given, options.brokers);
  const controller = configuredController(config);
  const protocols = new Map([...listeners, controller].map(({ name, securityProtocol }) => [name, securityProtocol]));
  const superUsers = readAuthorizerSettings(given).settings?.superUsers;
  const isOpen = superUsers === undefined && [...protocols.values()].every((each) => each === 'PLAINTEXT');
  // The nodes of a test reach each other in the process, without signing in.
  if (isOpen || options.mode !== 'server')
    return { listeners, controller, configs: new Map([protocolMap(protocols)]), notes };

  const { interBrokerName } = readListeners(config).listeners;
  const needsCertificate = options.signIn === 'mtls' ? 'only clients have certificates for it' : undefined;
  const ofBrokers = needsCertificate ?? obstacle(config, interBrokerName, BROKER_MECHANISM, superUsers);
  const isControllerPlain = controller.securityProtocol === 'PLAINTEXT';
  const ofController = isControllerPlain
    ? undefined
    : obstacle(config, controller.name, CONTROLLER_MECHANISM, superUsers);
  const hasOwnKeys = ofSecureFolder !== undefined && usesKeysOf(ofSecureFolder, given);
  const securityProtocol = hasOwnKeys ? 'SASL_SSL' : 'SASL_PLAINTEXT';
  const { user, jaas } = newAccount();
  const configs = new Map([
    protocolMap(protocols.set(NODE_LISTENER, securityProtocol).set(CONTROLLER_LISTENER, securityProtocol)),
    ...signInConfigs(NODE_LISTENER, BROKER_MECHANISM, jaas),
    ...signInConfigs(CONTROLLER_LISTENER, CONTROLLER_MECHANISM, jaas),
  ]);
  if (ofBrokers !== undefined) configs.set('inter.broker.listener.name', NODE_LISTENER);
  if (superUsers !== undefined) configs.set('super.users', [...superUsers, `User:${user}`].join(';'));
  const note = (listener: string, reason: string | undefined): string[] =>
    reason === undefined || hasOwnKeys
      ? []
      : [
          `the nodes use ${securityProtocol} on ${LOOPBACK} with a generated password instead of listener ${listener}, because ${reason}`,
        ];
  return {
    listeners: [
      ...listeners,
      { name: NODE_LISTENER, securityProtocol, host: LOOPBACK, port: 0, advertisedHost: LOOPBACK },
    ],
    controller:
      isControllerPlain || ofController !== undefined ? { name: CONTROLLER_LISTENER, host: LOOPBACK } : controller,
    configs,
    notes: [...notes, ...note(interBrokerName, ofBrokers), ...note(controller.name, ofController)],
  };
}

function configuredController(config: BrokerConfig): Pick<ClusterListener, 'name' | 'host' | 'securityProtocol'> {
  const name = config.get('controller.listener.names')[0]?.toUpperCase() ?? 'CONTROLLER';
  const securityProtocol = listenerProtocol(config, name) ?? 'PLAINTEXT';
  const addresses = [...config.get('controller.quorum.voters'), ...config.get('controller.quorum.bootstrap.servers')];
  // The certificate may be valid for the configured name only.
  const isNamed = securityProtocol.endsWith('SSL') && addresses.some((each) => /(^|@)localhost:/.test(each));
  return { name, securityProtocol, host: isNamed ? 'localhost' : LOOPBACK };
}

/**
 * The reason if nodes cannot work with each other over this listener.
 * @param superUsers undefined without an authorizer
 */
function obstacle(
  config: BrokerConfig,
  listener: string,
  mechanismConfig: typeof BROKER_MECHANISM | typeof CONTROLLER_MECHANISM,
  superUsers: ReadonlySet<string> | undefined,
): string | undefined {
  const protocol = listenerProtocol(config, listener) ?? 'PLAINTEXT';
  const trustStore =
    config.ofListener(listener, 'ssl.truststore.location') ??
    config.ofListener(listener, 'ssl.truststore.certificates');
  if (protocol.endsWith('SSL') && trustStore === null) return 'it has no trust store';
  if (protocol.startsWith('SASL_')) {
    const mechanism = config.ofListener(listener, mechanismConfig);
    if (mechanism === 'GSSAPI') return `${mechanismConfig} names no supported mechanism`;
    return mechanism.startsWith('SCRAM-') ? 'a new cluster has no SCRAM users' : undefined;
  }
  const isAnonymous = protocol === 'PLAINTEXT' || config.ofListener(listener, 'ssl.client.auth') === 'none';
  return isAnonymous && superUsers?.has('User:ANONYMOUS') === false ? 'User:ANONYMOUS is not a super user' : undefined;
}

/** Whether no other source replaces the stores of `--secure`, whose certificate is valid for the loopback interface. */
const usesKeysOf = (ofSecureFolder: Properties, given: Properties): boolean =>
  [...given].every(([name, value]) => !/^ssl\.(key|trust)store\./.test(name) || ofSecureFolder.get(name) === value);

/** The name is random too, so that no user of another listener has the rights of this one. */
function newAccount(): { readonly user: string; readonly jaas: string } {
  const user = `ottla_node_${systemRandom.bytes(8).toString('hex')}`;
  const password = systemRandom.bytes(24).toString('base64url');
  const options = { username: user, password, [`user_${user}`]: password };
  return { user, jaas: jaasText('plain.PlainLoginModule', Object.entries(options)) };
}

function signInConfigs(listener: string, mechanismConfig: string, jaas: string): [string, string][] {
  const prefix = `listener.name.${listener.toLowerCase()}`;
  return [
    [`${prefix}.sasl.enabled.mechanisms`, 'PLAIN'],
    [`${prefix}.${mechanismConfig}`, 'PLAIN'],
    [`${prefix}.plain.sasl.jaas.config`, jaas],
  ];
}

const protocolMap = (protocols: ReadonlyMap<string, SecurityProtocol>): [string, string] => [
  'listener.security.protocol.map',
  [...protocols].map((pair) => pair.join(':')).join(','),
];
