/** Translates the properties of librdkafka and kcat into those of Kafka's Java client. */
import { decodeLeniently, type FileSystem } from '../../base/index.ts';
import { jaasText, type JaasOption, type Properties } from '../../config/index.ts';
import { ClientPropertiesError } from './values.ts';

const RENAMED: ReadonlyMap<string, string> = new Map([
  ['metadata.broker.list', 'bootstrap.servers'],
  ['sasl.mechanisms', 'sasl.mechanism'],
  ['socket.timeout.ms', 'request.timeout.ms'],
  ['request.required.acks', 'acks'],
  ['compression.codec', 'compression.type'],
  ['queue.buffering.max.ms', 'linger.ms'],
  ['auto.commit.enable', 'enable.auto.commit'],
  ['message.timeout.ms', 'delivery.timeout.ms'],
  ['message.send.max.retries', 'retries'],
  ['message.max.bytes', 'max.request.size'],
  ['fetch.wait.max.ms', 'fetch.max.wait.ms'],
  ['fetch.message.max.bytes', 'max.partition.fetch.bytes'],
  ['sasl.oauthbearer.client.id', 'sasl.oauthbearer.client.credentials.client.id'],
  ['sasl.oauthbearer.client.secret', 'sasl.oauthbearer.client.credentials.client.secret'],
]);

/** librdkafka has `.location` and `.pem` for each of these. Java has the text in the second property, or a store in a file. */
const PEM = [
  ['ssl.ca', 'ssl.truststore.certificates', 'ssl.truststore'],
  ['ssl.certificate', 'ssl.keystore.certificate.chain', 'ssl.keystore'],
  ['ssl.key', 'ssl.keystore.key', 'ssl.keystore'],
] as const;

/** Whether a file is meant for librdkafka, in whose files a backslash is an ordinary character. */
export const isForLibrdkafka = (properties: Properties): boolean =>
  !properties.has('sasl.jaas.config') &&
  ['sasl.password', 'sasl.oauthbearer.client.secret', ...PEM.map(([name]) => `${name}.location`)].some((name) =>
    properties.has(name),
  );

/** A property of an earlier layer, and one of a later layer that replaces it. */
const REPLACES: readonly (readonly [name: string, other: string])[] = [
  ['partitioner.class', 'partitioner'],
  ...PEM.map(([name]) => [`${name}.pem`, `${name}.location`] as const),
  ...RENAMED,
  ...PEM.flatMap(([name, java]) => [[`${name}.location`, java] as const, [`${name}.pem`, java] as const]),
  ...PEM.flatMap(([name, java, store]) => [
    ...[`${name}.location`, `${name}.pem`, java].map((pem) => [pem, `${store}.location`] as const),
    ...['location', 'password'].map((end) => [`${store}.${end}`, java] as const),
  ]),
  ...['username', 'password', 'oauthbearer.method', 'oauthbearer.config', 'oauthbearer.extensions'].map(
    (name) => [`sasl.${name}`, 'sasl.jaas.config'] as const,
  ),
];

const PROVIDERS = 'config.providers';

/** Joins properties in either spelling. A later layer overrides an earlier one, also if they spell a setting differently. */
export function mergeLayers(...layers: readonly Properties[]): Properties {
  const merged = new Map<string, string>();
  for (const layer of layers) {
    for (const [name, other] of REPLACES) if (layer.has(other)) merged.delete(name);
    const providers = [merged.get(PROVIDERS), layer.get(PROVIDERS)].flatMap((list) => list?.match(/[^\s,]+/g) ?? []);
    for (const [name, value] of layer) merged.set(name, value);
    // The variables of an earlier layer still need their providers.
    if (providers.length > 0) merged.set(PROVIDERS, [...new Set(providers)].join());
  }
  return merged;
}

/** Keeps the properties that have no other name. If both names are set, librdkafka's counts. Throws ClientPropertiesError. */
export function inJavaSpelling(given: Properties, fs: PemFiles): Properties {
  const properties = new Map(given);
  const take = (name: string): string | undefined => (properties.delete(name) ? given.get(name) : undefined);
  for (const [name, java] of RENAMED) {
    const value = take(name);
    if (value !== undefined) properties.set(java, value);
  }
  for (const [name, java, store] of PEM) {
    const path = take(`${name}.location`);
    const isFile = path !== undefined && path !== 'probe';
    const pem = take(`${name}.pem`) ?? (isFile ? readPem(fs, path, `${name}.location: `) : undefined);
    if (pem === undefined) continue;
    properties.set(java, pem.replaceAll('\\n', '\n')).set(`${store}.type`, 'PEM');
    for (const end of ['location', 'password']) properties.delete(`${store}.${end}`);
  }
  if (given.get('ssl.endpoint.identification.algorithm')?.toLowerCase() === 'none')
    properties.set('ssl.endpoint.identification.algorithm', '');
  const jaas = passwordJaas(take, properties.get('sasl.mechanism') ?? '') ?? bearerJaas(take);
  if (jaas !== undefined) properties.set('sasl.jaas.config', jaas);
  return properties;
}

type PemFiles = Pick<FileSystem, 'readFile' | 'info' | 'list'>;

/** `ssl.ca.location` can name a folder of certificates. */
function readPem(fs: PemFiles, path: string, prefix: string): string {
  if (fs.info(path)?.isDirectory !== true) return decodeLeniently(readFile(fs, path, prefix));
  const files = fs.list(path).map((name) => `${path}/${name}`);
  const texts = files
    .filter((file) => fs.info(file)?.isDirectory === false)
    .map((file) => readFile(fs, file, prefix).toString())
    .filter((text) => text.includes('-----BEGIN CERTIFICATE-----'));
  if (texts.length === 0) throw new ClientPropertiesError(`${prefix}the folder ${path} has no certificate`);
  return [...new Set(texts)].join('\n');
}

/** Throws ClientPropertiesError. */
export function readFile(fs: Pick<FileSystem, 'readFile'>, path: string, prefix = ''): Buffer {
  try {
    return fs.readFile(path);
  } catch (error) {
    const { code } = error as { readonly code?: string };
    if (code === undefined) throw error;
    throw new ClientPropertiesError(
      `${prefix}${path} ${code === 'ENOENT' ? 'does not exist' : `cannot be read: ${code}`}`,
    );
  }
}

type Take = (name: string) => string | undefined;
function passwordJaas(take: Take, mechanism: string): string | undefined {
  const [username, password] = [take('sasl.username'), take('sasl.password')];
  if (username === undefined && password === undefined) return undefined;
  if (username === undefined || password === undefined)
    throw new ClientPropertiesError(`sasl.${username === undefined ? 'username' : 'password'} is missing`);
  const module = /^scram/i.test(mechanism) ? 'scram.ScramLoginModule' : 'plain.PlainLoginModule';
  return jaasText(module, Object.entries({ username, password }));
}

function bearerJaas(take: Take): string | undefined {
  const [method, config, extensions] = ['method', 'config', 'extensions'].map((name) =>
    take(`sasl.oauthbearer.${name}`),
  );
  take('enable.sasl.oauthbearer.unsecure.jwt');
  if ((method ?? config ?? extensions) === undefined) return undefined;
  const claims = pairs(config, /\s+/);
  const claimName = (name: string, fallback: string): string => new Map(claims).get(`${name}ClaimName`) ?? fallback;
  const names = new Map([
    ['principal', `unsecuredLoginStringClaim_${claimName('principal', 'sub')}`],
    ['principalClaimName', 'unsecuredLoginPrincipalClaimName'],
    ['scope', `unsecuredLoginListClaim_${claimName('scope', 'scope')}`],
    ['scopeClaimName', 'unsecuredLoginScopeClaimName'],
    ['lifeSeconds', 'unsecuredLoginLifetimeSeconds'],
  ]);
  return jaasText('oauthbearer.OAuthBearerLoginModule', [
    ...claims.map(([name, value]): JaasOption => [
      names.get(name) ?? name.replace(/^extension_/, 'unsecuredLoginExtension_'),
      // The first character of a list claim is its separator.
      name === 'scope' ? `,${value}` : value,
    ]),
    ...pairs(extensions, /,/).map(([name, value]): JaasOption => [`extension_${name}`, value]),
  ]);
}

const pairs = (text: string | undefined, separator: RegExp): JaasOption[] =>
  (text?.split(separator) ?? [])
    .filter((pair) => pair.includes('='))
    .map((pair) => [pair.slice(0, pair.indexOf('=')).trim(), pair.slice(pair.indexOf('=') + 1)]);
