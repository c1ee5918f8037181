/**
 * A file that comes with a repository is not trusted: it may not open a port beyond loopback, use a config provider, or lead to a file outside
 * the repository. Only a flag or a variable of the user can do that.
 */
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { diskFileSystem, isLoopback, linkIn, realPath, Repository } from '../base/index.ts';
import { storedBrokerConfigs, UnusableConfigError, type NodeSettings } from '../broker/index.ts';
import { effectOf, hasProviderVariable, type Properties } from '../config/index.ts';
import { DEFAULT_DATA_DIR, DEFAULT_SECURE_FOLDER, namesData, type Origin, type StartOptions } from './start-options.ts';
import { isAccessible } from './folders.ts';
import { longFlag } from './cluster-flags.ts';
import { BROKER_FILE, readBrokerFile, SECURE_LISTENERS } from './broker-file.ts';

export interface RepositorySetting {
  readonly origin: Origin;
  /** Ottla reads a `file`, and also writes into a `folder`. */
  readonly kind: 'config' | 'file' | 'folder';
  readonly name: string;
  readonly value: string;
  /** The flag with which the user can allow it. */
  readonly flag: string;
}

/** The key of a config among the origins. Other settings have their own names. */
export const configKey = (name: string): string => `config ${name}`;

export const configSettings = (configs: Properties, origin: Origin, flag: string): RepositorySetting[] =>
  [...configs].map(([name, value]) => ({ origin, kind: 'config', name, value, flag }));

/** Undefined if a repository may have this setting. */
function problemOf({ origin: { repository }, kind, name, value }: RepositorySetting): string | undefined {
  const effect = kind === 'config' ? effectOf(name) : 'file';
  if (effect === 'machine') return `a file of a repository cannot set ${name}`;
  if (kind === 'config' && hasProviderVariable(value))
    return `a file of a repository cannot use a config provider in ${name}`;
  if (effect !== 'file' || (kind === 'config' && /^\s*((https?|data):|$)/i.test(value))) return undefined;
  const isUrl = kind === 'config' && URL.parse(value)?.protocol === 'file:';
  const path = isUrl ? (URL.parse(value)?.host === '' ? fileURLToPath(value) : '/') : value.trim();
  if (!repository.contains(path)) return `${name} must be inside the repository ${repository.root}`;
  if (realPath(resolve(path)) === repository.root)
    return `${name} must be inside the repository, and not its root folder`;
  // A broker would read or truncate the target of a link in the place of a log.
  const link = kind === 'folder' ? linkIn(path) : undefined;
  return link && `${name} has the symbolic link ${link}`;
}

/** Throws UnusableConfigError. */
export function refuseBeyondRepository(settings: Iterable<RepositorySetting>): void {
  for (const setting of settings) {
    const problem = problemOf(setting);
    if (problem === undefined) continue;
    const { origin, name, flag } = setting;
    throw new UnusableConfigError([{ name, message: `${origin.place()}: ${problem}. To allow it, use ${flag}` }]);
  }
}

/** Whether these nodes open a port for other machines. */
export const opensBeyondLoopback = (nodes: readonly NodeSettings[]): boolean =>
  nodes
    .flatMap(({ listeners, metrics, schemaRegistry }) => [...listeners, metrics.listener, schemaRegistry])
    .some((each) => each !== undefined && !isLoopback(each.host));

/** A data folder, and the configs of brokers in its metadata log. Those are read only after the folder has passed. */
export function* dataFolderSettings(
  origin: Origin,
  name: string,
  path: string,
  flag: string,
): Generator<RepositorySetting> {
  yield { origin, kind: 'folder', name, value: path, flag };
  const below = isAccessible(path) && diskFileSystem.info(path)?.isDirectory === true ? diskFileSystem.list(path) : [];
  const isCluster = !below.includes('meta.properties');
  for (const folder of isCluster ? below.map((each) => join(path, each)) : [path])
    for (const configs of storedBrokerConfigs(diskFileSystem, folder))
      yield* configSettings(configs, { ...origin, place: () => `the metadata in ${folder}` }, flag);
}

/** The settings of a start that come from contents files or from the default folders. */
export function* repositorySettingsOf(options: StartOptions): Generator<RepositorySetting> {
  const { origins = new Map<string, Origin>(), config = new Map<string, string>(), projectPath, mode } = options;
  for (const [name, value] of config) {
    const origin = origins.get(configKey(name));
    if (origin !== undefined) yield { origin, kind: 'config', name, value, flag: 'the flag --config' };
  }
  for (const name of ['dataDir', 'from', 'remoteStorage', 'compose'] as const) {
    const origin = origins.get(name);
    const flag = `the flag ${longFlag(name)}`;
    for (const value of origin === undefined ? [] : [options[name] ?? []].flat()) {
      if (origin === undefined || value === 'memory') continue;
      if (name === 'dataDir' || name === 'from') yield* dataFolderSettings(origin, `cluster.${name}`, value, flag);
      else
        yield {
          origin,
          kind: name === 'compose' ? 'file' : 'folder',
          name: `cluster.${name}`,
          value: value.includes('://') ? '/' : value,
          flag,
        };
    }
  }
  const hasDefaultData =
    mode !== 'compose' && namesData(options) === undefined && (options.properties ?? options.image) === undefined;
  const repository =
    hasDefaultData || options.secure === true
      ? (Repository.around('.') ?? (projectPath && new Repository('.')))
      : undefined;
  if (!repository) return;
  const originOf = (path: string): Origin => ({ repository, place: () => path });
  if (hasDefaultData)
    yield* dataFolderSettings(
      originOf(DEFAULT_DATA_DIR),
      'the data folder',
      DEFAULT_DATA_DIR,
      `--data-dir ${DEFAULT_DATA_DIR}`,
    );
  if (options.secure === true) yield* secureFolderSettings(originOf(DEFAULT_SECURE_FOLDER));
}

function* secureFolderSettings(origin: Origin): Generator<RepositorySetting> {
  const flag = `--secure ${DEFAULT_SECURE_FOLDER}`;
  yield { origin, kind: 'folder', name: 'the folder of --secure', value: DEFAULT_SECURE_FOLDER, flag };
  const configs = readBrokerFile(resolve(DEFAULT_SECURE_FOLDER)) ?? new Map<string, string>();
  // Ottla has written this value, and moves it to loopback unless the user has given `--secure`.
  if (configs.get('listeners') === SECURE_LISTENERS) configs.delete('listeners');
  yield* configSettings(configs, { ...origin, place: () => `${DEFAULT_SECURE_FOLDER}/${BROKER_FILE}` }, flag);
}
