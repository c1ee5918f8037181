import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { StoreLocation } from '../../adapters/object-store/index.ts';
import type { ConfigProblem, Properties } from '../definitions/definition.ts';
import { splitFolders } from '../definitions/text.ts';
import { PluginConfigs } from './plugin-configs.ts';
import { AIVEN, s3Options, segmentOptions, WITHOUT_EFFECT, type SegmentOptions } from './plugin-options.ts';

/** The config that `--remote-storage` sets: `s3://bucket/prefix`, a folder, or `memory`. */
export const REMOTE_STORAGE = 'ottla.remote.storage';

export interface RemoteStorageSettings extends SegmentOptions {
  readonly location: StoreLocation;
}

const ENABLE = 'remote.log.storage.system.enable';
const MANAGER = 'remote.log.storage.manager.class.name';
const AIVEN_MANAGER = `${AIVEN}.RemoteStorageManager`;
const LOCAL_MANAGER = 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage';
const S3_BACKEND = `${AIVEN}.storage.s3.S3Storage`;
const FOLDER_BACKEND = `${AIVEN}.storage.filesystem.FileSystemStorage`;
const OF_LOCATION = ['storage.backend.class', 'storage.s3.bucket.name', 'storage.root', 'key.prefix', 'dir'];
const SUBJECT = `--remote-storage (${REMOTE_STORAGE})`;

const managerPrefix = (given: Properties): string =>
  given.get('remote.log.storage.manager.impl.prefix')?.trim() || 'rsm.config.';

const metadataPrefix = (given: Properties): string =>
  given.get('remote.log.metadata.manager.impl.prefix')?.trim() || 'rlmm.config.';

/** The options after `metadataPrefix` that have an effect. */
const OF_METADATA_TOPIC =
  /^remote\.log\.metadata\.topic\.(num\.partitions|replication\.factor|retention\.ms|min\.isr)$/;

/** Whether the name belongs to tiered storage although the table of broker configs does not have it. */
export function isRemoteStorageConfig(name: string, given: Properties): boolean {
  return name === REMOTE_STORAGE || name.startsWith(managerPrefix(given)) || name.startsWith(metadataPrefix(given));
}

/** The configs that `REMOTE_STORAGE` implies. */
export const remoteStorageDefaults = (given: Properties): Properties =>
  new Map(given.get(REMOTE_STORAGE)?.trim() ? [[ENABLE, 'true']] : []);

/** Reads `REMOTE_STORAGE`, or the configs for Aiven's plug-in or for LocalTieredStorage. No settings means no remote storage. */
export function readRemoteStorage(given: Properties): {
  readonly settings: RemoteStorageSettings | undefined;
  readonly problems: readonly ConfigProblem[];
  readonly notes: readonly string[];
} {
  const address = given.get(REMOTE_STORAGE)?.trim() ?? '';
  const enable = given.get(ENABLE)?.trim().toLowerCase();
  const manager = given.get(MANAGER)?.trim();
  const none = { settings: undefined, problems: [], notes: [] };
  const refusal = (problem: string): ReturnType<typeof readRemoteStorage> => ({
    ...none,
    problems: [{ name: REMOTE_STORAGE, message: `${SUBJECT} ${problem}` }],
  });
  const configs = new PluginConfigs(given, managerPrefix(given));
  let location: StoreLocation | string | undefined;
  if (address !== '') {
    if (enable === 'false') return refusal(`and ${ENABLE}=false contradict each other: use only one of them`);
    // Records that another plug-in has stored could not be read.
    if (manager && manager !== AIVEN_MANAGER && manager !== LOCAL_MANAGER)
      return refusal(`cannot be used with ${MANAGER}=${manager}, which Ottla cannot run: remove that config`);
    location = parseLocation(address, configs);
    if (typeof location === 'string') return refusal(location);
    for (const name of OF_LOCATION.filter((each) => configs.text(each) !== undefined))
      configs.refuse(name, `and ${SUBJECT} both set the location: use only one of them`);
  } else if (enable !== 'true') {
    const unused =
      manager === undefined ? [...given.keys()].find((name) => name.startsWith(managerPrefix(given))) : MANAGER;
    return unused === undefined ? none : { ...none, notes: [`${unused} has no effect without ${ENABLE}=true`] };
  } else if (manager === AIVEN_MANAGER) location = locationOfPlugin(configs);
  else if (manager === LOCAL_MANAGER)
    location = { kind: 'folder', path: resolve(configs.text('dir') ?? besideData(given)), prefix: '' };
  else {
    const cause = manager === undefined ? `${ENABLE} needs a location` : `Ottla cannot run ${manager} (${MANAGER})`;
    return { ...none, notes: [`${cause}, so all records stay on the local disk: use --remote-storage`] };
  }
  if (location === undefined) return { ...none, problems: configs.problems };
  const settings = { location, ...segmentOptions(configs) };
  const place = { s3: 'S3', folder: 'a folder', memory: 'memory' }[location.kind];
  const ignored = [...configs.ignore(WITHOUT_EFFECT), ...unusedMetadataOptions(given)];
  configs.refuseUnread(`is not supported for remote storage in ${place}: remove it (docs/reference/remote-storage.md)`);
  return configs.problems.length > 0
    ? { ...none, problems: configs.problems }
    : { ...none, settings, notes: ignored.length === 0 ? [] : [`these configs have no effect: ${ignored.join(', ')}`] };
}

/** The brokers reach `__remote_log_metadata` as they reach each other, so options for its clients are harmless. */
function unusedMetadataOptions(given: Properties): string[] {
  const prefix = metadataPrefix(given);
  return [...given.keys()].filter(
    (name) => name.startsWith(prefix) && !OF_METADATA_TOPIC.test(name.slice(prefix.length)),
  );
}

/** Without `dir`, LocalTieredStorage uses a temporary folder. This one outlasts a restart. */
function besideData(given: Properties): string {
  const [first = ''] = splitFolders(given.get('log.dirs') ?? given.get('log.dir') ?? 'data');
  return `${resolve(first)}-remote`;
}

/** Returns the location, or the problem. An address with a problem may contain a secret, and is not repeated. */
function parseLocation(address: string, configs: PluginConfigs): StoreLocation | string {
  if (address === 'memory') return { kind: 'memory' };
  const [, scheme, rest = ''] = /^([a-z][a-z0-9+.-]+):(.*)$/is.exec(address) ?? [];
  if (scheme === undefined) return { kind: 'folder', path: resolve(address), prefix: '' };
  if (scheme.toLowerCase() === 'file') {
    try {
      return { kind: 'folder', path: resolve(fileURLToPath(address)), prefix: '' };
    } catch {
      return 'is not a valid file address: write file:///path, or only the path';
    }
  }
  if (scheme.toLowerCase() !== 's3' || !rest.startsWith('//') || /[?#@]/.test(rest))
    return (
      'must be s3://bucket/prefix or a folder; set the address of another S3 server in AWS_ENDPOINT_URL, and the keys in ' +
      'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY'
    );
  const [bucket = '', ...folders] = rest.slice(2).split('/');
  const prefix = folders.map((folder) => (folder === '' ? '' : `${folder}/`)).join('');
  return bucketProblem(bucket) ?? prefixProblem(prefix) ?? { kind: 's3', bucket, prefix, ...s3Options(configs) };
}

function locationOfPlugin(configs: PluginConfigs): StoreLocation | undefined {
  const name = 'storage.backend.class';
  const backend = configs.oneOf(name, [S3_BACKEND, FOLDER_BACKEND]);
  if (backend === undefined) return configs.problems.length > 0 ? undefined : configs.refuse(name, 'must be set');
  const prefix = configs.text('key.prefix') ?? '';
  const ofPrefix = prefixProblem(prefix);
  if (ofPrefix !== undefined) configs.refuse('key.prefix', ofPrefix);
  if (backend === FOLDER_BACKEND) {
    // The plug-in overwrites with either value.
    configs.boolean('storage.overwrite.enabled');
    return { kind: 'folder', path: resolve(configs.required('storage.root')), prefix };
  }
  const bucket = configs.required('storage.s3.bucket.name');
  const ofBucket = bucket === '' ? undefined : bucketProblem(bucket);
  if (ofBucket !== undefined) configs.refuse('storage.s3.bucket.name', ofBucket);
  return { kind: 's3', bucket, prefix, ...s3Options(configs) };
}

/** Old buckets of AWS, and those of other servers, may have capitals and underscores. */
const bucketProblem = (bucket: string): string | undefined =>
  /^[a-z0-9][\w.-]{1,253}[a-z0-9]$/i.test(bucket)
    ? undefined
    : 'needs the name of a bucket: three or more letters, digits, dots and dashes';

const prefixProblem = (prefix: string): string | undefined =>
  /(^|[/\\])\.{0,2}[/\\]/.test(prefix) ? 'has a prefix with an empty part, . or .. between its slashes' : undefined;
