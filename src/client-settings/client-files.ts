/** Prints the settings for clients in the forms of Java, librdkafka, Python and JavaScript. */
import { hasPassword, IAM_MODULE, isPrintable, type ClientAddresses, type ClientSignIn } from './client-settings.ts';
import { jaasText, type Properties } from '../config/index.ts';
import { propertiesText } from '../settings/index.ts';
import { UnusableConfigError } from '../broker/index.ts';

type ClientOptions = ClientSignIn & ClientAddresses;
type Settings = Readonly<Record<string, string>>;

/** The properties of one way of signing in. `kafkajs` is the code of its option `sasl`. */
function settingsOf(
  options: ClientOptions,
  identity: string,
): { java: Settings; librdkafka: Settings; kafkajs?: string } {
  const { way, mechanism, username, tokenUrl = '', token, scope } = options;
  const password = options.password.reveal();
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
      const common = { 'sasl.mechanism': 'OAUTHBEARER', 'sasl.oauthbearer.token.endpoint.url': tokenUrl };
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
        kafkajs: `{ mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: ${JSON.stringify(token?.reveal())} }) }`,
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

/** Without the properties of the schema registry. @param name of the file with the client's key */
function propertiesOf(
  options: ClientOptions,
  name: string,
): { java: Settings; librdkafka: Settings; kafkajs?: string } {
  const { folder, caPath, bootstrapServers, protocol } = options;
  const own = settingsOf(options, `${folder}/${name}.pem`);
  const common = { 'bootstrap.servers': bootstrapServers, 'security.protocol': protocol };
  const trust = protocol !== 'SASL_PLAINTEXT' && { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': caPath };
  return {
    ...own,
    java: { ...common, ...own.java, ...trust },
    librdkafka: { ...common, ...own.librdkafka, 'ssl.ca.location': caPath },
  };
}

const tlsOf = (settings: Settings): [string, string][] =>
  Object.entries(settings).filter(([each]) => each.startsWith('ssl.'));

const registryAccount = (options: ClientOptions): Settings =>
  hasPassword(options) ? { 'basic.auth.user.info': `${options.username}:${options.password.reveal()}` } : {};

export const librdkafkaProperties = (options: ClientOptions): Properties =>
  new Map(Object.entries(propertiesOf(options, 'client').librdkafka));

/** With those of Confluent's serializers. */
export function javaProperties(options: ClientOptions, name = 'client'): Properties {
  const { java } = propertiesOf(options, name);
  const { registryUrl } = options;
  const registry = registryUrl !== undefined && {
    'schema.registry.url': registryUrl,
    ...(hasPassword(options) && { 'basic.auth.credentials.source': 'USER_INFO' }),
    ...registryAccount(options),
    ...Object.fromEntries(tlsOf(java).map(([each, value]) => [`schema.registry.${each}`, value])),
  };
  return new Map(Object.entries({ ...java, ...registry }));
}

/** The files for Java's client, by their names. */
export const javaFiles = (options: ClientOptions, name: string): Record<string, string> => ({
  ...(options.key !== undefined && { [`${name}.pem`]: `${options.key.reveal()}${options.cert}` }),
  [`${name}.properties`]: propertiesText(javaProperties(options, name)),
});

/** The files for all clients, by their names. */
export function clientFiles(options: ClientOptions): Record<string, string> {
  const { folder, caPath: ca, bootstrapServers, registryUrl, protocol, key, token } = options;
  const hasTls = protocol !== 'SASL_PLAINTEXT';
  const identity = `${folder}/client.pem`;
  const { librdkafka, kafkajs } = propertiesOf(options, 'client');
  const unprintable = Object.keys(librdkafka).find((name) => !isPrintable(librdkafka[name] ?? ''));
  if (unprintable !== undefined) {
    const message = `${unprintable} of the clients has a control character, or a space at one end, which their files cannot hold`;
    throw new UnusableConfigError([{ name: unprintable, message }]);
  }
  const python = (variable: string, config: object): string =>
    `${variable} = ${JSON.stringify(config, undefined, 4)}\n`;
  const read = (path: string): string => `readFileSync(${JSON.stringify(path)}, 'utf8')`;
  const ssl = `{ ca: [${read(ca)}]${key === undefined ? '' : `, key: ${read(identity)}, cert: ${read(identity)}`} }`;
  return {
    ...javaFiles(options, 'client'),
    ...(token !== undefined && { 'token.jwt': token.reveal() }),
    ...(registryUrl !== undefined && { 'schema-registry.cjs': registryModule(options) }),
    'librdkafka.conf': Object.entries(librdkafka)
      .map(([each, value]) => `${each}=${value}\n`)
      .join(''),
    'client.py':
      python('config', librdkafka) +
      (registryUrl === undefined
        ? ''
        : python('schema_registry', {
            url: registryUrl,
            ...Object.fromEntries(tlsOf(librdkafka)),
            ...registryAccount(options),
          })),
    'kafkajs.cjs': `const { readFileSync } = require('node:fs');

module.exports = {
  brokers: ${JSON.stringify(bootstrapServers.split(','))},
  ssl: ${hasTls ? ssl : 'false'},
  sasl: ${kafkajs},
};
`,
  };
}

/** Options of the two libraries for JavaScript. */
const registryModule = ({
  caPath,
  registryUrl,
  protocol,
  username,
  password,
}: ClientOptions): string => `const { readFileSync } = require('node:fs');
const { Agent } = require('node:https');

const url = ${JSON.stringify(registryUrl)};
const agent = new Agent({ ca: readFileSync(${JSON.stringify(caPath)}, 'utf8') });

module.exports = {
  // new SchemaRegistry(options) of @kafkajs/confluent-schema-registry
  kafkajs: { host: url, auth: { username: ${JSON.stringify(username)}, password: ${JSON.stringify(password.reveal())} }${protocol === 'SASL_PLAINTEXT' ? '' : ', agent'} },
  // new SchemaRegistryClient(options) of @confluentinc/schemaregistry
  confluent: {
    baseURLs: [url],
    basicAuthCredentials: { credentialsSource: 'USER_INFO', userInfo: ${JSON.stringify(`${username}:${password.reveal()}`)} },
    createAxiosDefaults: { httpsAgent: agent },
  },
};
`;
