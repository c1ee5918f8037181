/** The settings for clients in the folder of `--secure`. */
import { jaasText } from '../../../config/index.ts';
import { propertiesText } from '../../settings/index.ts';
import { hasPassword, IAM_MODULE } from './sign-in-ways.ts';
import type { SignIn } from './sign-in.ts';

export interface ClientOptions extends SignIn {
  readonly folder: string;
  readonly bootstrapServers: string;
  readonly registryUrl: string | undefined;
}

type Settings = Readonly<Record<string, string>>;

/** The properties of one way of signing in. `kafkajs` is the code of its option `sasl`. */
function settingsOf(
  options: ClientOptions,
  identity: string,
): { java: Settings; librdkafka: Settings; kafkajs?: string } {
  const { way, mechanism, username, password, tokens, token, scope } = options;
  const account = { 'sasl.username': username, 'sasl.password': password };
  switch (way) {
    case 'tls':
      return { java: {}, librdkafka: {} };
    case 'mtls':
      return {
        java: { 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': identity },
        librdkafka: { 'ssl.key.location': identity, 'ssl.certificate.location': identity },
      };
    case 'oauthbearer': {
      const common = { 'sasl.mechanism': 'OAUTHBEARER', 'sasl.oauthbearer.token.endpoint.url': tokens?.url ?? '' };
      const client = { clientId: username, clientSecret: password, ...(scope && { scope }) };
      return {
        java: {
          ...common,
          'sasl.jaas.config': jaasText('oauthbearer.OAuthBearerLoginModule', Object.entries(client)),
          'sasl.login.callback.handler.class':
            'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler',
        },
        librdkafka: {
          ...common,
          'sasl.oauthbearer.method': 'oidc',
          'sasl.oauthbearer.client.id': username,
          'sasl.oauthbearer.client.secret': password,
          ...(scope && { 'sasl.oauthbearer.scope': scope }),
        },
        kafkajs: `{ mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: '${token}' }) }`,
      };
    }
    case 'aws-msk-iam':
      return {
        java: {
          'sasl.mechanism': 'AWS_MSK_IAM',
          'sasl.jaas.config': jaasText(IAM_MODULE),
          'sasl.client.callback.handler.class': 'software.amazon.msk.auth.iam.IAMClientCallbackHandler',
        },
        librdkafka: { 'sasl.mechanism': 'OAUTHBEARER', ...account },
      };
    default: {
      const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule';
      return {
        java: {
          'sasl.mechanism': mechanism,
          'sasl.jaas.config': jaasText(module, Object.entries({ username, password })),
        },
        librdkafka: { 'sasl.mechanism': mechanism, ...account },
        kafkajs: `{ mechanism: '${way}', username: ${JSON.stringify(username)}, password: ${JSON.stringify(password)} }`,
      };
    }
  }
}

/** By their names. @param name of the files for Java and with the client's key */
export function clientFiles(options: ClientOptions, name = 'client'): Record<string, string> {
  const { folder, bootstrapServers, registryUrl, protocol, username, password, key, cert, token } = options;
  const hasTls = protocol !== 'SASL_PLAINTEXT';
  const [ca, identity] = [`${folder}/ca.pem`, `${folder}/${name}.pem`];
  const own = settingsOf(options, identity);
  const common = { 'bootstrap.servers': bootstrapServers, 'security.protocol': protocol };
  const librdkafka = { ...common, ...own.librdkafka, 'ssl.ca.location': ca };
  const java = {
    ...common,
    ...own.java,
    ...(hasTls && { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': ca }),
  };
  const tlsOf = (settings: Settings): [string, string][] =>
    Object.entries(settings).filter(([each]) => each.startsWith('ssl.'));
  const account = hasPassword(options) ? { 'basic.auth.user.info': `${username}:${password}` } : undefined;
  const python = (variable: string, config: object): string =>
    `${variable} = ${JSON.stringify(config, undefined, 4)}\n`;
  const read = (path: string): string => `readFileSync(${JSON.stringify(path)}, 'utf8')`;
  const ssl = `{ ca: [${read(ca)}]${key === undefined ? '' : `, key: ${read(identity)}, cert: ${read(identity)}`} }`;
  return {
    ...(key !== undefined && { [`${name}.pem`]: `${key}${cert}` }),
    ...(token !== undefined && { 'token.jwt': token }),
    [`${name}.properties`]: propertiesText([
      ...Object.entries(java),
      ...(registryUrl === undefined
        ? []
        : [
            ['schema.registry.url', registryUrl],
            ...Object.entries(account ? { 'basic.auth.credentials.source': 'USER_INFO', ...account } : {}),
            ...tlsOf(java).map(([each, value]) => [`schema.registry.${each}`, value]),
          ]),
    ]),
    'librdkafka.conf': Object.entries(librdkafka)
      .map(([each, value]) => `${each}=${value}\n`)
      .join(''),
    'client.py':
      python('config', librdkafka) +
      (registryUrl === undefined
        ? ''
        : python('schema_registry', { url: registryUrl, ...Object.fromEntries(tlsOf(librdkafka)), ...account })),
    'kafkajs.cjs': `const { readFileSync } = require('node:fs');

module.exports = {
  brokers: ${JSON.stringify(bootstrapServers.split(','))},
  ssl: ${hasTls ? ssl : 'false'},
  sasl: ${own.kafkajs},
};
`,
  };
}

/** Options of the two libraries for JavaScript. */
export const registryModule = ({
  folder,
  registryUrl,
  protocol,
  username,
  password,
}: ClientOptions): string => `const { readFileSync } = require('node:fs');
const { Agent } = require('node:https');

const url = ${JSON.stringify(registryUrl)};
const agent = new Agent({ ca: readFileSync(${JSON.stringify(`${folder}/ca.pem`)}, 'utf8') });

module.exports = {
  // new SchemaRegistry(options) of @kafkajs/confluent-schema-registry
  kafkajs: { host: url, auth: { username: ${JSON.stringify(username)}, password: ${JSON.stringify(password)} }${protocol === 'SASL_PLAINTEXT' ? '' : ', agent'} },
  // new SchemaRegistryClient(options) of @confluentinc/schemaregistry
  confluent: {
    baseURLs: [url],
    basicAuthCredentials: { credentialsSource: 'USER_INFO', userInfo: ${JSON.stringify(`${username}:${password}`)} },
    createAxiosDefaults: { httpsAgent: agent },
  },
};
`;
