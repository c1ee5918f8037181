/** The options of Aiven's plug-in, as of its release 1.1.1, except those that name the location. */
import type { S3Location } from '../../adapters/object-store/index.ts';
import type { PluginConfigs } from './plugin-configs.ts';

export const AIVEN = 'io.aiven.kafka.tieredstorage';

/** Infinity stands for no limit. */
interface CacheOptions {
  readonly size?: number;
  readonly retentionMs?: number;
}

export interface SegmentOptions {
  /** The unit in which Aiven's plug-in reads the segments. */
  readonly chunkBytes?: number | undefined;
  readonly readAheadBytes?: number | undefined;
  readonly uploadBytesPerSecond?: number | undefined;
  /** Size in bytes. */
  readonly blockCache?: CacheOptions;
  /** Size in bytes. */
  readonly indexCache?: CacheOptions;
  /** Size in manifests. */
  readonly manifestCache?: CacheOptions;
}

const MIB = 2 ** 20;
const MAX_INT = 2 ** 31 - 1;

/** Options that Ottla lacks, with the value that is accepted because it changes nothing. */
const ONLY_VALUE = {
  'compression.enabled': 'false',
  'encryption.enabled': 'false',
  'segment.format': 'kafka',
};

/** Options that change neither objects nor responses: caches, thread pools, metrics, logging, and details of disabled features. */
export const WITHOUT_EFFECT =
  /^(fetch|custom\.metadata|metrics?|compression|encryption|structure\.provider|iceberg)\.|^key\.prefix\.mask$/;

/** The default chain of the AWS SDK includes the sources of these providers. */
const CREDENTIALS_PROVIDERS = [
  'Default',
  'EnvironmentVariable',
  'Profile',
  'WebIdentityTokenFile',
  'Container',
  'InstanceProfile',
].map((source) => `software.amazon.awssdk.auth.credentials.${source}CredentialsProvider`);

/** The classes from which S3 serves an object at once. */
const STORAGE_CLASSES = [
  'STANDARD',
  'STANDARD_IA',
  'ONEZONE_IA',
  'INTELLIGENT_TIERING',
  'GLACIER_IR',
  'REDUCED_REDUNDANCY',
];

export function segmentOptions(configs: PluginConfigs): SegmentOptions {
  for (const [name, value] of Object.entries(ONLY_VALUE)) configs.oneOf(name, [value]);
  // The size of a cache on disk would be too much for the cache in memory.
  const isInMemory = configs.isUnsetOr('fetch.chunk.cache.class', `${AIVEN}.fetch.cache.MemoryChunkCache`);
  return {
    chunkBytes: configs.integer('chunk.size', 1, 2 ** 30 - 1),
    readAheadBytes: configs.integer('fetch.chunk.cache.prefetch.max.size', 0, MAX_INT),
    uploadBytesPerSecond: configs.integer('upload.rate.limit.bytes.per.second', MIB, 1e9),
    blockCache: isInMemory ? cacheOptions(configs, 'fetch.chunk.cache') : {},
    indexCache: cacheOptions(configs, 'fetch.indexes.cache'),
    manifestCache: cacheOptions(configs, 'fetch.manifest.cache'),
  };
}

function cacheOptions(configs: PluginConfigs, cache: string): CacheOptions {
  const size = configs.integer(`${cache}.size`, -1);
  const retentionMs = configs.integer(`${cache}.retention.ms`, -1);
  return {
    ...(size !== undefined && { size: size === -1 ? Infinity : size }),
    ...(retentionMs !== undefined && { retentionMs: retentionMs === -1 ? Infinity : retentionMs }),
  };
}

export function s3Options(configs: PluginConfigs): Omit<S3Location, 'kind' | 'bucket' | 'prefix'> {
  // Every write has a Content-MD5, and every read is checked.
  configs.boolean('storage.aws.checksum.check.enabled');
  configs.boolean('storage.s3.legacy.md5.plugin.enabled');
  configs.oneOf('storage.aws.credentials.provider.class', CREDENTIALS_PROVIDERS);
  return {
    endpoint: endpointOf(configs),
    region: regionOf(configs),
    isPathStyle: configs.boolean('storage.s3.path.style.access.enabled'),
    credentials: credentialsOf(configs),
    checksCertificate: configs.boolean('storage.aws.certificate.check.enabled'),
    storageClass: configs.oneOf('storage.s3.storage.class', STORAGE_CLASSES),
    partBytes: configs.integer('storage.s3.multipart.upload.part.size', 5 * MIB, MAX_INT),
    callTimeoutMs: configs.integer('storage.s3.api.call.timeout', 1),
    attemptTimeoutMs: configs.integer('storage.s3.api.call.attempt.timeout', 1, MAX_INT),
  };
}

function endpointOf(configs: PluginConfigs): string | undefined {
  const name = 'storage.s3.endpoint.url';
  const text = configs.text(name);
  if (text === undefined || (/^https?:\/\/[^@]+$/i.test(text) && URL.canParse(text))) return text;
  return configs.refuse(name, 'must be an address such as https://host:9000, without a user');
}

function regionOf(configs: PluginConfigs): string | undefined {
  const name = 'storage.s3.region';
  const text = configs.text(name);
  if (text === undefined || /^[a-z0-9]+(-[a-z0-9]+)*$/i.test(text)) return text;
  return configs.refuse(name, `is ${text}: it must be a region such as eu-west-1`);
}

function credentialsOf(configs: PluginConfigs): S3Location['credentials'] {
  const [id, secret] = ['storage.aws.access.key.id', 'storage.aws.secret.access.key'];
  const [accessKeyId, secretAccessKey] = [configs.text(id), configs.text(secret)];
  const sessionToken = configs.text('storage.aws.session.token');
  if ((accessKeyId ?? secretAccessKey ?? sessionToken) === undefined) return undefined;
  if (accessKeyId === undefined) return configs.refuse(id, 'must be set together with a secret key or session token');
  if (secretAccessKey === undefined) return configs.refuse(secret, `must be set together with ${configs.fullName(id)}`);
  return { accessKeyId, secretAccessKey, ...(sessionToken !== undefined && { sessionToken }) };
}
