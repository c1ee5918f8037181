/** Translates the options of `startBroker` and `startCluster` for the planner, which names them in its messages. */
import * as v from 'valibot';
import { MAX_PORT, silentLogger } from '../../base/index.ts';
import {
  hasContents,
  MAX_CONTROLLERS,
  prepareStart,
  readStartPlan,
  surroundingRun,
  withCellOfRun,
} from '../../launch/index.ts';
import {
  clusterOf,
  MAX_BROKERS,
  resolveStart,
  SIGN_IN_WAYS,
  withoutSignIn,
  type StartFlags,
} from '../../settings/index.ts';
import { imitationConfigs } from '../../server/index.ts';
import {
  about,
  anyJson,
  anyObject,
  between,
  boolean,
  check,
  closedObject,
  listOf,
  mapOf,
  number,
  propertiesOf,
  text,
  warn,
  type PropertiesOf,
  type Schema,
} from '../../input/index.ts';
import { metricsConfigs } from '../../metrics/index.ts';
import { registryConfigs } from '../../schemas/registry/index.ts';
import { contentsProperties, readAllContents, usersOf } from '../../operations/contents/index.ts';
import type { Contents, TestBrokerOptions, TestClusterOptions } from '../api/index.ts';
import { secure } from '../nodes/security.ts';
import type { KitSettings } from '../nodes/settings.ts';
import { seedOf } from '../turbulence/turbulence.ts';

const ANY_LOCAL_PORT = { host: '127.0.0.1', port: 0 };

const ofContents = Object.keys(contentsProperties).map((name) => [name, anyJson('Checked with the files')] as const);

const brokerProperties = {
  ...Object.fromEntries(ofContents),
  as: text,
  strict: boolean,
  config: mapOf(v.union([text, number, boolean])),
  port: v.union([between(0, MAX_PORT), about('From an environment variable', text)]),
  dataDir: text,
  from: text,
  remoteStorage: v.union([boolean, text]),
  schemaRegistry: boolean,
  proxy: boolean,
  control: boolean,
  security: v.union([boolean, v.picklist(SIGN_IN_WAYS)]),
  files: listOf(text),
  stampRecords: boolean,
  turbulence: anyObject,
  logger: anyObject,
} satisfies PropertiesOf<Omit<TestBrokerOptions, keyof Contents>>;

/** A parsed contents file can be spread into the options. */
const NOTES = /^(x-|\$schema$)/;

const brokerOptions = closedObject({}, brokerProperties, { noun: 'a test broker', allows: NOTES });
const clusterOptions = closedObject(
  {},
  { ...brokerProperties, brokers: between(1, MAX_BROKERS), controllers: between(1, MAX_CONTROLLERS) },
  { noun: 'a test cluster', allows: NOTES },
);

/** The flags in the planner's messages that no option of the same name stands for. */
const SPELLINGS: Readonly<Record<string, string>> = {
  '--config': 'the config',
  '--control': 'a test broker',
  '--data-dir': 'the option dataDir',
  '--memory': 'data in memory',
  '--remote-storage': 'the option remoteStorage',
  '--secure': 'the option security',
};

interface ReadOptions {
  readonly settings: KitSettings;
  readonly contents: readonly Contents[];
}

export const brokerSettings = (options: TestBrokerOptions): Promise<ReadOptions> => settingsOf(options, brokerOptions);

export const clusterSettings = (options: TestClusterOptions): Promise<ReadOptions> =>
  settingsOf(options, clusterOptions, 3);

/** @param defaultBrokers undefined for a single node */
async function settingsOf(options: TestClusterOptions, schema: Schema, defaultBrokers?: number): Promise<ReadOptions> {
  check(schema, options, 'the options');
  const { files = [], logger = silentLogger, turbulence } = options;
  const stated = Object.entries(options).filter(([name]) => name in contentsProperties);
  const all = await readAllContents([...files, Object.fromEntries(stated)]);
  // The keys of a test are in memory, so the planner does not get these two.
  const {
    signIn: named,
    secure: isSecure,
    ...flags
  } = withCellOfRun(flagsOf(options), clusterOf(all), defaultBrokers !== undefined);
  const { signIn: written, ...cluster } = named === undefined ? clusterOf(all) : withoutSignIn(clusterOf(all), named);
  const way = named ?? (isSecure && written === 'none' ? undefined : written);
  const contents = all.filter(hasContents);
  const given = new Map([...propertiesOf(cluster.config), ...(flags.config ?? [])]);
  const { signIn, credentials } =
    way !== 'none' && (way ?? isSecure ?? cluster.secure)
      ? await secure({ given, users: usersOf(contents), user: cluster.user, way })
      : {};
  if (signIn !== undefined) contents.push({ users: { ...signIn.users, [signIn.username]: signIn.password } });
  // The keys of a test are in memory, so its authorizer is turned on as ACLs do it.
  if (cluster.acls === true && credentials !== undefined) contents.push({ acls: [] });
  const warnings = { ...silentLogger, warn: (message: string) => warn(logger, message) };
  const brokers = flags.brokers ?? (defaultBrokers && (cluster.brokers ?? defaultBrokers));
  const rules = [
    ...contents.map((each) => ({ ...each, cluster: {} })),
    { cluster: { ...cluster, secure: false, acls: false, ...(options.strict === false && { strict: false }) } },
  ];
  const resolved = resolveStart({ ...flags, brokers }, 'kit', rules, warnings.warn);
  const plan = await readStartPlan(resolved, {
    logger: warnings,
    variables: {},
    contents,
    security: signIn && { properties: signIn.properties, user: signIn.superUser.username },
  });
  prepareStart(plan, warnings);
  const turbulenceSeed = turbulence === undefined ? plan.options.turbulence : seedOf(turbulence);
  // Jest and Vitest do not tell a broker that a test has failed, and without the seed nobody could repeat it.
  if (turbulence !== undefined && turbulenceSeed !== turbulence.seed)
    warn(logger, `turbulence has the random seed ${turbulenceSeed}`);
  const proxy = (options.proxy ?? resolved.proxyPort !== undefined) ? ANY_LOCAL_PORT : undefined;
  return {
    settings: { ...plan, logger, security: credentials, tokens: signIn?.tokens, turbulenceSeed, proxy },
    contents: contents.splice(0),
  };
}

/** Like the flags with which the packages for other languages start a broker. */
function flagsOf(options: TestClusterOptions): StartFlags {
  const { as, dataDir, from, brokers, controllers, security, remoteStorage = false } = options;
  const port = Number(options.port ?? 0);
  check(between(0, MAX_PORT), port, 'port');
  const config = propertiesOf(options.config);
  if (options.strict === false && surroundingRun()?.strict && !config.has(imitationConfigs.strict))
    config.set(imitationConfigs.strict, 'false');
  if (options.stampRecords === true) config.set('log.message.timestamp.type', 'LogAppendTime');
  if (options.schemaRegistry === true && !config.has(registryConfigs.listener))
    config.set(registryConfigs.listener, '127.0.0.1:0');
  const listeners = config.get('listeners');
  const hasOwnListeners = listeners !== undefined && (port === 0 || listeners.includes(`:${port}`));
  return {
    ...(!hasOwnListeners && { host: ANY_LOCAL_PORT.host, port }),
    ...(security === true ? { secure: true } : { signIn: security === false ? 'none' : security }),
    as,
    strict: options.strict === true || undefined,
    config,
    dataDir,
    from,
    memory: dataDir === undefined || undefined,
    brokers,
    controllers,
    remoteStorage: remoteStorage === true ? 'memory' : remoteStorage || undefined,
    metrics: config.has(metricsConfigs.listener),
    schemaRegistry: config.has(registryConfigs.listener),
    spelling: (flag) => SPELLINGS[flag] ?? `the option ${flag.slice(2)}`,
  };
}
