/** Puts the property `cluster` of contents files under the flags. */
import { mergeProperties } from '../config/index.ts';
import { propertiesOf } from '../input/index.ts';
import type { ClusterSettings, Contents } from '../contents-format/index.ts';
import { imitationConfigs } from '../server/index.ts';
import { CLUSTER_FLAGS, longFlag, type ClusterFlagName } from './cluster-flags.ts';
import { namesData, SUPER_USER, type Caller, type Origin, type SignInWay, type StartFlags } from './start-options.ts';

/** Under this key, the `cluster` of a file has the origin of each setting. */
export const ORIGINS: unique symbol = Symbol('origins');
export type Origins = ReadonlyMap<string, Origin>;

export const originsOf = (cluster: ClusterSettings): Origins =>
  (Reflect.get(cluster, ORIGINS) as Origins | undefined) ?? new Map();

/** That of a later file takes precedence. */
export function clusterOf(contents: readonly Contents[]): ClusterSettings {
  const all = contents.flatMap(({ cluster }) => cluster ?? []);
  const configs = all.map(({ config }) => config).filter((each) => each !== undefined);
  return Object.assign({}, ...all, configs.length > 0 && { config: Object.assign({}, ...configs) as object }, {
    [ORIGINS]: new Map(all.flatMap((each) => [...originsOf(each)])),
  }) as ClusterSettings;
}

/** The settings of a file, for a start that has chosen its way of signing in itself. */
export function withoutSignIn(
  { secure, signIn, user, acls, config, ...cluster }: ClusterSettings,
  way: SignInWay,
): ClusterSettings {
  const kept = Object.entries(config ?? {}).filter(
    ([name]) => signIn === way || !(secure || signIn) || !/^(sasl|ssl|security)\./.test(name),
  );
  // Without users, ACLs would deny everything.
  const hasUsers = way !== 'none' && way !== 'tls';
  return {
    ...cluster,
    ...(config && { config: Object.fromEntries(kept) }),
    ...(hasUsers && { secure: true, ...(user !== undefined && { user }), ...(acls && { acls }) }),
  };
}

/** The flags that replace a setting of the file, besides that of the same name. */
const REPLACED_BY: Readonly<Partial<Record<ClusterFlagName, (flags: StartFlags) => unknown>>> = {
  dataDir: namesData,
  memory: namesData,
  from: ({ dataDir, compose }) => dataDir ?? compose,
  port: ({ config }) => config?.get('listeners'),
  brokers: ({ compose }) => compose,
  secure: ({ compose }) => compose,
  signIn: ({ compose }) => compose,
  acls: ({ compose }) => compose,
  user: ({ compose }) => compose,
  compose: ({ port, brokers, controllers, from, secure, signIn }) =>
    (port || undefined) ?? brokers ?? controllers ?? from ?? secure ?? signIn,
  metrics: ({ metricsPort }) => metricsPort,
  metricsPort: ({ metrics }) => (metrics ? undefined : true),
  schemaRegistry: ({ schemaRegistryPort }) => schemaRegistryPort,
  schemaRegistryPort: ({ schemaRegistry }) => (schemaRegistry ? undefined : true),
  console: ({ consolePort, consoleHost }) => consolePort ?? consoleHost,
  consolePort: (flags) => (flags.console === false ? true : undefined),
};

/** Their flags can only turn them off. */
const ON_BY_DEFAULT: readonly string[] = ['metrics', 'schemaRegistry', 'console'];

/** The value that the flag would have. Undefined for the default. */
function valueAsFlag(name: ClusterFlagName, value: unknown, isForTests: boolean): unknown {
  const { kind, isPlace } = CLUSTER_FLAGS[name];
  if (kind === 'boolean' && value === ON_BY_DEFAULT.includes(name)) return undefined;
  if (isPlace && isForTests && value !== 'auto') return { proxyPort: 0, remoteStorage: 'memory' }[name as string];
  if (kind === 'paths') return [value].flat();
  if (kind === 'release') return releaseText(value);
  return value === 'auto' ? 0 : value;
}

/** The super users of the team's cluster do not replace that of `secure`. */
function configsOf({ config, secure, signIn = 'none' }: ClusterSettings): Map<string, string> {
  const configs = propertiesOf(config);
  const superUsers = configs.get('super.users');
  return (secure === true || signIn !== 'none') && superUsers !== undefined
    ? configs.set('super.users', `${superUsers};User:${SUPER_USER}`)
    : configs;
}

/** YAML reads `4.0` as the number 4. */
export const releaseText = (value: unknown): string =>
  typeof value === 'number' && Number.isInteger(value) ? value.toFixed(1) : String(value);

interface Joined {
  readonly flags: StartFlags;
  readonly taken: ClusterFlagName[];
  /** The settings that do not fit the other flags. */
  readonly displaced: ClusterFlagName[];
}

export function withCluster(flags: StartFlags, cluster: ClusterSettings, caller: Caller): Joined {
  const isForTests = caller !== 'start';
  const values = new Map<ClusterFlagName, unknown>();
  const displaced: ClusterFlagName[] = [];
  for (const [name, stated] of Object.entries(cluster) as [ClusterFlagName, unknown][]) {
    const value =
      stated === undefined ? undefined : name === 'config' ? configsOf(cluster) : valueAsFlag(name, stated, isForTests);
    const isGiven = ON_BY_DEFAULT.includes(name) ? flags[name] === false : flags[name] !== undefined;
    const isInConfig = name === 'strict' && flags.config?.has(imitationConfigs.strict) === true;
    if (value === undefined || isInConfig || (isGiven && name !== 'config' && name !== 'images')) continue;
    const fitsCompose =
      name === 'compose' ? caller !== 'kit' : name !== 'port' || value === 0 || flags.compose === undefined;
    if (!fitsCompose || REPLACED_BY[name]?.(flags) !== undefined) displaced.push(name);
    else if (name === 'images') values.set(name, { ...cluster.images, ...flags.images });
    else
      values.set(
        name,
        name === 'config' ? mergeProperties(value as Map<string, string>, flags.config ?? new Map()) : value,
      );
  }
  const asFlags = values.entries().map(([name, value]) => [longFlag(name), value] as const);
  const givenFlags = new Map([...(flags.givenFlags ?? []), ...asFlags]);
  return { flags: { ...flags, ...Object.fromEntries(values), givenFlags }, taken: [...values.keys()], displaced };
}
