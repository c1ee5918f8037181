/** The keys and users that the variables of the images stand for. */
import { posix } from 'node:path';
import {
  interBrokerListenerOf,
  jaasText,
  listenersForAdvertised,
  parseEndpoint,
  protocolsOf,
  splitList,
  type Properties,
} from '../../config/index.ts';
import type { ScramUser } from '../../settings/index.ts';
import {
  BITNAMI_CONFIG_FOLDERS,
  hasJaasFile,
  isForBitnami,
  refuse,
  valueOf,
  type Container,
  type Variables,
} from './variables.ts';

/** Where the images of Apache Kafka and Confluent look for the files that variables name. */
const SECRETS = '/etc/kafka/secrets';
/** Bitnami's default for all users. */
const DEFAULT_PASSWORD = 'bitnami';

type Config = readonly [name: string, value: string | undefined];

interface User {
  readonly name: string;
  readonly password: string;
}

export interface SecurityConfigs {
  /** Defaults for the given configs. */
  readonly configs: Properties;
  readonly scramUsers: readonly ScramUser[];
  readonly notes: readonly string[];
}

/** Throws UnusableConfigError. */
export function securityConfigs(variables: Variables, given: Properties, container: Container): SecurityConfigs {
  const protocols = protocolsOf(given);
  const opened = given.get('listeners') ?? listenersForAdvertised(given.get('advertised.listeners') ?? '') ?? '';
  const names = [
    ...new Set([...splitList(opened).flatMap((text) => parseEndpoint(text)?.name ?? []), controllerOf(given)]),
  ];
  const withTls = names.filter((name) => protocols.get(name)?.endsWith('SSL'));
  const withSasl = names.filter((name) => protocols.get(name)?.startsWith('SASL_'));
  const sasl = bitnamiSasl(variables, given, isForBitnami(variables) ? withSasl : []);
  const tls =
    withTls.length === 0 ? [] : [...bitnamiTls(variables, withTls, container), ...secretFiles(variables, container)];
  const configs = [...tls, ...sasl.configs].flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value] as const],
  );
  return { ...sasl, configs: new Map(configs) };
}

const controllerOf = (given: Properties): string =>
  splitList(given.get('controller.listener.names')?.toUpperCase() ?? '')[0] ?? 'CONTROLLER';

function secretFiles(variables: Variables, { readText }: Container): Config[] {
  const path = (variable: string): string | undefined => {
    const name = valueOf(variables, variable);
    return name && posix.join(SECRETS, name);
  };
  const password = (store: string): Config => {
    const variable = `KAFKA_SSL_${store.toUpperCase()}_CREDENTIALS`;
    const file = path(variable);
    return [`ssl.${store}.password`, file && readText(file, variable)];
  };
  return [
    ['ssl.keystore.location', path('KAFKA_SSL_KEYSTORE_FILENAME')],
    ['ssl.truststore.location', path('KAFKA_SSL_TRUSTSTORE_FILENAME')],
    ...['key', 'keystore', 'truststore'].map(password),
  ];
}

function bitnamiTls(variables: Variables, listeners: readonly string[], { hasFile, readText }: Container): Config[] {
  const type = valueOf(variables, 'KAFKA_TLS_TYPE')?.toUpperCase() ?? 'JKS';
  if (type !== 'JKS' && type !== 'PEM') refuse('KAFKA_TLS_TYPE', `is ${type}: it must be JKS or PEM`);
  const find = (name: string): string | undefined =>
    BITNAMI_CONFIG_FOLDERS.map((folder) => `${folder}/certs/${name}`).find(hasFile);
  const keys = find(`kafka.keystore.${type.toLowerCase()}`);
  if (keys === undefined) return [];
  const trusted = valueOf(variables, 'KAFKA_TLS_TRUSTSTORE_FILE') ?? find(`kafka.truststore.${type.toLowerCase()}`);
  const password = variables['KAFKA_CERTIFICATE_PASSWORD'] || undefined;
  const stores: Config[] =
    type === 'PEM'
      ? [
          ['ssl.keystore.certificate.chain', readText(keys, 'KAFKA_TLS_TYPE')],
          ['ssl.keystore.key', readText(keys.replace(/pem$/, 'key'), 'KAFKA_TLS_TYPE')],
        ]
      : [
          ['ssl.keystore.location', keys],
          ['ssl.keystore.password', password],
          ['ssl.truststore.password', password],
        ];
  return [
    ...stores,
    ['ssl.keystore.type', type],
    ['ssl.truststore.type', type],
    ['ssl.truststore.location', trusted],
    ['ssl.key.password', password],
    ['ssl.client.auth', valueOf(variables, 'KAFKA_TLS_CLIENT_AUTH') ?? 'required'],
    ...listeners.map((name): Config => [
      `listener.name.${name.toLowerCase()}.ssl.client.auth`,
      valueOf(variables, `KAFKA_TLS_${name}_CLIENT_AUTH`),
    ]),
  ];
}

/** A listener with a JAAS config of its own gets no users, so that Bitnami's default password opens nothing by surprise. */
function bitnamiSasl(
  variables: Variables,
  given: Properties,
  listeners: readonly string[],
): Omit<SecurityConfigs, 'configs'> & { readonly configs: readonly Config[] } {
  const enabled = given.get('sasl.enabled.mechanisms') ?? 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512';
  const configs: Config[] = listeners.length === 0 ? [] : [['sasl.enabled.mechanisms', enabled]];
  const scramUsers = new Map<string, ScramUser>();
  const withDefault = new Set<string>();
  for (const listener of listeners) {
    const prefix = `listener.name.${listener.toLowerCase()}.`;
    const isController = listener === controllerOf(given);
    const ofController = isController ? given.get('sasl.mechanism.controller.protocol') : undefined;
    if (ofController !== undefined) configs.push([`${prefix}sasl.enabled.mechanisms`, ofController]);
    const hasJaas =
      hasJaasFile(variables) ||
      [...given.keys()].some((name) => name.startsWith(prefix) && name.endsWith('.jaas.config'));
    const { own, all } = usersOf(
      variables,
      isController ? 'CONTROLLER' : listener === interBrokerListenerOf(given) ? 'INTER_BROKER' : undefined,
    );
    const users = all.filter(({ unset }) => !hasJaas || unset === undefined);
    for (const mechanism of splitList(given.get(`${prefix}sasl.enabled.mechanisms`) ?? ofController ?? enabled)) {
      const name = `${prefix}${mechanism.toLowerCase()}.sasl.jaas.config`;
      if (mechanism === 'SCRAM-SHA-256' || mechanism === 'SCRAM-SHA-512') {
        for (const { name: user, password } of users)
          scramUsers.set(`${mechanism} ${user}`, { user, password, mechanism });
        if (!hasJaas) configs.push([name, jaas('scram.ScramLoginModule', own, [])]);
      } else if (mechanism !== 'PLAIN') continue;
      else if (!hasJaas) configs.push([name, jaas('plain.PlainLoginModule', own, users)]);
      for (const { unset } of users) if (unset !== undefined) withDefault.add(unset);
    }
  }
  const notes = [...withDefault].map((name) => `${name} is not set, so Bitnami's well-known default password applies`);
  return { configs, scramUsers: [...scramUsers.values()], notes };
}

/** `unset` names the missing variable if the user has the default password. */
type BitnamiUser = User & { readonly unset: string | undefined };

/** The users of a listener, and the one as which this node signs in there. */
function usersOf(
  variables: Variables,
  role: 'CONTROLLER' | 'INTER_BROKER' | undefined,
): { readonly own: User | undefined; readonly all: readonly BitnamiUser[] } {
  const user = (name: string, password: string | undefined, variable: string): BitnamiUser => ({
    name,
    password: password ?? DEFAULT_PASSWORD,
    unset: password === undefined ? variable : undefined,
  });
  const list = (what: string): string[] | undefined =>
    [`CLIENT_${what}S`, `CLIENT_${what}`, `BROKER_${what}`]
      .map((name) => valueOf(variables, `KAFKA_${name}`))
      .find((value) => value !== undefined)
      ?.split(/[,;\s]+/);
  const [names = ['user'], passwords] = [list('USER'), list('PASSWORD')];
  if (names.length !== (passwords?.length ?? 1))
    refuse(
      'KAFKA_CLIENT_PASSWORDS',
      `must have one password for each of the ${names.length} users in KAFKA_CLIENT_USERS`,
    );
  const clients = names.map((name, at) => user(name, passwords?.[at], 'KAFKA_CLIENT_PASSWORDS'));
  if (role === undefined) return { own: undefined, all: clients };
  const name = valueOf(variables, `KAFKA_${role}_USER`) ?? (role === 'CONTROLLER' ? 'controller_user' : 'user');
  const own = user(name, valueOf(variables, `KAFKA_${role}_PASSWORD`), `KAFKA_${role}_PASSWORD`);
  return { own, all: role === 'CONTROLLER' ? [own] : [...clients.filter((each) => each.name !== name), own] };
}

function jaas(module: string, own: User | undefined, users: readonly User[]): string {
  return jaasText(module, [
    ...Object.entries(own === undefined ? {} : { username: own.name, password: own.password }),
    ...users.map(({ name, password }) => [`user_${name}`, password] as const),
  ]);
}
