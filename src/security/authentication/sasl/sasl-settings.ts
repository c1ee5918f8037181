import { imitatesBeforeKafka4, type BrokerConfig } from '../../../config/index.ts';
import { SecuritySettingsError } from '../security-settings-error.ts';
import type { SaslMechanism, SaslMechanisms, SaslSettings } from './exchange.ts';
import { readJaas, type JaasModule } from './jaas.ts';
import type { MechanismConfig, SaslEnvironment } from './mechanism-config.ts';
import { awsMskIam, awsTokens } from './aws-msk-iam.ts';
import { oauthBearer } from './oauthbearer.ts';
import { settingForSignedTokens, signedTokens, unsecuredTokens } from '../oauth/token-validation.ts';
import { plain } from './plain.ts';
import { scram, type ScramCredentialSource, type ScramName } from './scram.ts';
import { generatedPasswordOf, generatedScramSecret } from './generated-passwords.ts';

type Reader = (config: MechanismConfig, environment: SaslEnvironment) => SaslMechanism;

const scramReader =
  (name: ScramName): Reader =>
  ({ config, jaas }, { credentialsFor, random }) => {
    const stored = credentialsFor(name);
    const credentials: ScramCredentialSource = {
      ofUser: (user) => stored.ofUser(user) ?? generatedScramSecret(jaas, name, user),
      ofToken: (id) => stored.ofToken(id),
    };
    return scram(name, { credentials, random, takesLongerNonce: imitatesBeforeKafka4(config) });
  };

const SCRAM_MODULE = 'org.apache.kafka.common.security.scram.ScramLoginModule';
const BEARER_MODULE = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule';
/**
 * The login module of Amazon's Java library. In the config of an Ottla broker, its option `user_<access key id>` is the secret
 * access key.
 */
const IAM_MODULE = 'software.amazon.msk.auth.iam.IAMLoginModule';
/** Callback handlers of Apache Kafka that Ottla supports. */
const SIGNED_TOKENS = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler';
const UNSECURED_TOKENS =
  'org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler';

const userOption =
  (jaas: JaasModule) =>
  (name: string): string | undefined =>
    jaas.options.get(`user_${name}`) ?? generatedPasswordOf(jaas, name);

interface MechanismReader {
  /** Accepted login modules. Error messages suggest the first one. */
  readonly modules: readonly [string, ...string[]];
  /** Accepted callback handlers. */
  readonly handlers?: readonly string[];
  readonly read: Reader;
}

const READERS: Readonly<Record<string, MechanismReader>> = {
  PLAIN: {
    modules: ['org.apache.kafka.common.security.plain.PlainLoginModule'],
    read: ({ jaas }) => plain(userOption(jaas)),
  },
  'SCRAM-SHA-256': { modules: [SCRAM_MODULE], read: scramReader('SCRAM-SHA-256') },
  'SCRAM-SHA-512': { modules: [SCRAM_MODULE], read: scramReader('SCRAM-SHA-512') },
  OAUTHBEARER: {
    modules: [BEARER_MODULE, IAM_MODULE],
    handlers: [SIGNED_TOKENS, UNSECURED_TOKENS],
    read: (own, environment) => {
      if (own.jaas.module === IAM_MODULE) return oauthBearer(awsTokens(userOption(own.jaas), environment.clock));
      const unread = own.callbackHandler === undefined ? settingForSignedTokens(own) : undefined;
      if (unread !== undefined)
        throw new SecuritySettingsError(
          `${unread} is set, but listener ${own.listener} would take tokens without a signature. Add ` +
            `listener.name.${own.listener.toLowerCase()}.oauthbearer.sasl.server.callback.handler.class=${SIGNED_TOKENS}`,
        );
      return oauthBearer(
        own.callbackHandler === SIGNED_TOKENS ? signedTokens(own, environment) : unsecuredTokens(own, environment),
      );
    },
  },
  AWS_MSK_IAM: { modules: [IAM_MODULE], read: ({ jaas }, environment) => awsMskIam(userOption(jaas), environment) },
};

/** Reads the `sasl.*` configs of a listener. Throws SecuritySettingsError. */
export function readSaslSettings(config: BrokerConfig, listener: string, environment: SaslEnvironment): SaslSettings {
  const names = config.ofListener(listener, 'sasl.enabled.mechanisms');
  if (names.length === 0) throw new SecuritySettingsError(`sasl.enabled.mechanisms is empty for listener ${listener}`);
  return {
    ...mechanismsOf(config, listener, usableMechanisms(config, listener, names, environment), environment),
    maxSessionMs: (name) => config.ofListener(listener, 'connections.max.reauth.ms', name),
    maxRequestBytes: config.ofListener(listener, 'sasl.server.max.receive.size'),
    failureDelayMs: config.get('connection.failed.authentication.delay.ms'),
  };
}

/** Whether the users of a mechanism are defined elsewhere: in the metadata, or by an identity provider. */
const needsNoJaas = (config: BrokerConfig, listener: string, mechanism: string): boolean =>
  mechanism.startsWith('SCRAM-') || callbackHandlerOf(config, listener, mechanism) === SIGNED_TOKENS;

const callbackHandlerOf = (config: BrokerConfig, listener: string, mechanism: string): string | undefined =>
  config.ownOfListener(listener, `${mechanism.toLowerCase()}.sasl.server.callback.handler.class`)?.trim();

/**
 * Leaves out mechanisms without users: Apache Kafka starts with them if its JAAS file has a module for any mechanism. If none has
 * users, returns all, so that the first one reports what it needs.
 */
function usableMechanisms(
  config: BrokerConfig,
  listener: string,
  names: readonly string[],
  { logger }: SaslEnvironment,
): readonly string[] {
  const unused = names.filter(
    (name) =>
      (name === 'GSSAPI' || Object.hasOwn(READERS, name)) &&
      config.ownOfListener(listener, `${name.toLowerCase()}.sasl.jaas.config`) === undefined &&
      !needsNoJaas(config, listener, name),
  );
  if (unused.length === names.length) return names;
  for (const name of unused) {
    const reason = name === 'GSSAPI' ? 'Ottla does not support Kerberos' : 'it has no sasl.jaas.config';
    logger.warn(`listener ${listener} does not offer ${name}, because ${reason}`);
  }
  return names.filter((name) => !unused.includes(name));
}

/**
 * Password mechanisms for HTTP if the listener has no SASL: SCRAM, and PLAIN if `plain.sasl.jaas.config` is set for the listener.
 * Throws SecuritySettingsError.
 */
export function readPasswords(config: BrokerConfig, listener: string, environment: SaslEnvironment): SaslMechanisms {
  const hasPlain = config.ownOfListener(listener, 'plain.sasl.jaas.config') !== undefined;
  const plainUsers = mechanismsOf(config, listener, hasPlain ? ['PLAIN'] : [], environment);
  const scramNames = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
  return {
    mechanisms: [...plainUsers.mechanisms, ...scramNames],
    begin: (name) => {
      const found = scramNames.find((each) => each === name);
      return found === undefined
        ? plainUsers.begin(name)
        : scram(found, { ...environment, credentials: environment.credentialsFor(found) })();
    },
  };
}

function mechanismsOf(
  config: BrokerConfig,
  listener: string,
  names: readonly string[],
  environment: SaslEnvironment,
): SaslMechanisms {
  const mechanisms = new Map(names.map((name) => [name, readMechanism(config, listener, name, environment)]));
  return {
    mechanisms: names,
    begin: (name) => {
      const mechanism = mechanisms.get(name);
      if (mechanism === undefined) throw new Error(`${name} is not enabled`);
      return mechanism();
    },
  };
}

function readMechanism(
  config: BrokerConfig,
  listener: string,
  mechanism: string,
  environment: SaslEnvironment,
): SaslMechanism {
  const supported = Object.keys(READERS).join(', ');
  if (mechanism === 'GSSAPI')
    throw new SecuritySettingsError(
      `sasl.enabled.mechanisms has GSSAPI (Kerberos) for listener ${listener}, which Ottla does not support: set it to some of ${supported}`,
    );
  const reader = READERS[mechanism];
  if (reader === undefined)
    throw new SecuritySettingsError(`sasl.enabled.mechanisms: ${mechanism} is not supported; there are ${supported}`);
  const prefix = `listener.name.${listener.toLowerCase()}.${mechanism.toLowerCase()}`;
  const text = config.ownOfListener(listener, `${mechanism.toLowerCase()}.sasl.jaas.config`);
  if (text === undefined && !needsNoJaas(config, listener, mechanism))
    throw new SecuritySettingsError(`${prefix}.sasl.jaas.config must be set: ${reader.modules[0]} required ...;`);
  const jaas = readJaas(text ?? `${reader.modules[0]} required;`);
  if (typeof jaas === 'string') throw new SecuritySettingsError(`${prefix}.sasl.jaas.config: ${jaas}`);
  if (!reader.modules.includes(jaas.module))
    throw new SecuritySettingsError(
      `${prefix}.sasl.jaas.config: only ${reader.modules.join(' or ')} is supported, not ${jaas.module}`,
    );
  const callbackHandler = callbackHandlerOf(config, listener, mechanism);
  if (callbackHandler !== undefined && reader.handlers?.includes(callbackHandler) !== true)
    throw new SecuritySettingsError(
      `${prefix}.sasl.server.callback.handler.class is ${callbackHandler}, a Java class that Ottla cannot run: leave it out`,
    );
  return reader.read({ config, listener, mechanism, jaas, callbackHandler }, environment);
}
