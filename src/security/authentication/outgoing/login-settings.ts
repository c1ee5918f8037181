import { clientJaasOfFile, type BrokerConfig, type Properties } from '../../../config/index.ts';
import { readJaas } from '../sasl/jaas.ts';
import { SecuritySettingsError } from '../security-settings-error.ts';
import { awsLogin, awsTokenSource } from './aws-login.ts';
import { bearerLogin, readExtensions, type TokenSource } from './bearer-login.ts';
import type { Login, LoginConfig, LoginEnvironment } from './login.ts';
import { passwordLogin, type Account } from './password-login.ts';
import { providerTokens, TOKEN_ENDPOINT } from './provider-tokens.ts';
import { unsecuredTokenSource } from './unsecured-tokens.ts';

const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER', 'AWS_MSK_IAM'] as const;
type Mechanism = (typeof MECHANISMS)[number];

const LOGIN_HANDLER = 'sasl.login.callback.handler.class';
const RETRIEVER = 'sasl.oauthbearer.jwt.retriever.class';
const AWS_HANDLER = 'IAMOAuthBearerLoginCallbackHandler';
const PROVIDER_HANDLER = 'OAuthBearerLoginCallbackHandler';
const UNSECURED_HANDLER = 'OAuthBearerUnsecuredLoginCallbackHandler';

/** The Java classes whose work Ottla does, without their packages, which differ between releases. */
const CLASSES: Readonly<Record<string, readonly string[]>> = {
  [LOGIN_HANDLER]: [PROVIDER_HANDLER, UNSECURED_HANDLER, AWS_HANDLER],
  'sasl.client.callback.handler.class': [
    'SaslClientCallbackHandler',
    'OAuthBearerSaslClientCallbackHandler',
    'IAMClientCallbackHandler',
    AWS_HANDLER,
  ],
  'sasl.login.class': ['DefaultLogin', 'OAuthBearerRefreshingLogin'],
  [RETRIEVER]: ['DefaultJwtRetriever', 'ClientCredentialsJwtRetriever', 'FileJwtRetriever'],
};

/**
 * Reads the credentials with which this broker authenticates to other nodes, from the listener's configs for the mechanism. Throws
 * SecuritySettingsError.
 * @param from the config that names the mechanism
 */
export function readLogin(
  config: BrokerConfig,
  listener: string,
  from: 'sasl.mechanism.inter.broker.protocol' | 'sasl.mechanism.controller.protocol',
  environment: LoginEnvironment,
): Login {
  const mechanism = mechanismIn(from, config.ofListener(listener, from));
  const own = (name: string): string | undefined =>
    config.ownOfListener(listener, `${mechanism.toLowerCase()}.${name}`);
  const ofBroker = (name: string): string | undefined =>
    config.layers.find(({ properties }) => properties.has(name))?.properties.get(name);
  const get = (name: string): string | undefined =>
    (own(name) ?? config.ownOfListener(listener, name) ?? ofBroker(name))?.trim() || undefined;
  const jaasName = `listener.name.${listener}.${mechanism}.sasl.jaas.config`.toLowerCase();
  return loginOf(mechanism, loginConfig(jaasName, own('sasl.jaas.config'), get), environment);
}

/** Reads the `sasl.*` properties of Kafka's Java client. Throws SecuritySettingsError. */
export function readClientLogin(properties: Properties, environment: LoginEnvironment): Login {
  const get = (name: string): string | undefined => properties.get(name)?.trim() || undefined;
  const mechanism = mechanismIn('sasl.mechanism', get('sasl.mechanism'));
  const { text, problem } = properties.has('sasl.jaas.config')
    ? { text: get('sasl.jaas.config') }
    : clientJaasOfFile(mechanism, environment);
  if (problem !== undefined) throw new SecuritySettingsError(problem);
  return loginOf(mechanism, loginConfig('sasl.jaas.config', text, get), environment);
}

function mechanismIn(config: string, text: string | undefined): Mechanism {
  const mechanism = MECHANISMS.find((each) => each === text?.toUpperCase());
  if (mechanism !== undefined) return mechanism;
  throw new SecuritySettingsError(`${config} is ${text ?? 'not set'}: Ottla supports ${MECHANISMS.join(', ')}`);
}

function loginConfig(jaasName: string, text: string | undefined, get: LoginConfig['get']): LoginConfig {
  const jaas = text === undefined ? { module: '', options: new Map() } : readJaas(text);
  if (typeof jaas === 'string') throw new SecuritySettingsError(`${jaasName}: ${jaas}`);
  return { jaas, jaasName, get };
}

function loginOf(mechanism: Mechanism, config: LoginConfig, environment: LoginEnvironment): Login {
  if (mechanism !== 'OAUTHBEARER' && mechanism !== 'AWS_MSK_IAM')
    return passwordLogin(mechanism, accountOf(config), environment.random);
  refuseJavaClasses(config);
  if (mechanism === 'AWS_MSK_IAM') return awsLogin(config, environment);
  return bearerLogin(tokenSource(config, environment), readExtensions(config));
}

function accountOf(config: LoginConfig): Account {
  const [username, password, tokenauth] = ['username', 'password', 'tokenauth'].map((name) =>
    config.jaas.options.get(name),
  );
  if (username !== undefined && password !== undefined)
    return { username, password, isToken: tokenauth?.toLowerCase() === 'true' };
  refuseJavaClasses(config);
  throw new SecuritySettingsError(`${config.jaasName} needs username and password to sign in with`);
}

function tokenSource(config: LoginConfig, environment: LoginEnvironment): TokenSource {
  const implied = config.get(TOKEN_ENDPOINT) === undefined ? UNSECURED_HANDLER : PROVIDER_HANDLER;
  const handler = withoutPackage(config.get(LOGIN_HANDLER) ?? implied);
  if (handler === AWS_HANDLER || withoutPackage(config.jaas.module) === 'IAMLoginModule')
    return awsTokenSource(config, environment);
  return handler === PROVIDER_HANDLER
    ? providerTokens(config, environment)
    : unsecuredTokenSource(config, environment.clock);
}

function refuseJavaClasses({ get }: LoginConfig): void {
  for (const [name, known] of Object.entries(CLASSES)) {
    const value = get(name);
    if (value !== undefined && !known.includes(withoutPackage(value)))
      throw new SecuritySettingsError(`${name} is ${value}, a Java class that Ottla cannot run: leave it out`);
  }
}

const withoutPackage = (name: string): string => name.slice(name.lastIndexOf('.') + 1);
