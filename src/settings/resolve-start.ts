/** Turns the flags and files of a user into the options of the planner, for all front ends. */
import { UnusableConfigError } from '../broker/index.ts';
import { metricsConfigs } from '../metrics/index.ts';
import { registryConfigs } from '../schemas/registry/index.ts';
import { isVerbose } from '../process/index.ts';
import type { Contents } from '../contents-format/index.ts';
import { clusterOf, originsOf, withCluster, withoutSignIn } from './cluster-settings.ts';
import {
  DEFAULT_DATA_DIR,
  LOCAL_CONTROL,
  wordsOf,
  type Caller,
  type KitFlags,
  type StartFlags,
  type StartOptions,
} from './start-options.ts';
import { isAccessible } from './folders.ts';
import { isOnlyForContainers } from './own-broker.ts';
import { configKey, refuseBeyondRepository, repositorySettingsOf } from './repository-rights.ts';
import { PrivateFolder } from '../base/index.ts';

function refuse(name: string, problem: string): never {
  throw new UnusableConfigError([{ name, message: `${name} ${problem}` }]);
}

/**
 * Adds the property `cluster` of the contents and the caller's defaults, and chooses the mode. Throws UnusableConfigError for flags
 * that do not fit together, and for settings that a repository may not have.
 * @param warn gets a sentence about settings of the contents that have no effect
 */
export function resolveStart(
  ofUser: StartFlags,
  caller: Caller,
  contents: readonly Contents[] = [],
  warn: (text: string) => void = () => {},
): StartOptions {
  const { signIn: written, ...others } = clusterOf(contents);
  // The flag --secure stands for the way with a password.
  const way = ofUser.signIn ?? (ofUser.secure !== undefined && written === 'none' ? 'plain' : undefined);
  const cluster =
    way === undefined ? { ...others, ...(written && { signIn: written }) } : withoutSignIn(clusterOf(contents), way);
  const isOfTest = caller === 'kit' || ofUser.startedBy !== undefined;
  const { flags: given, taken, displaced } = withCluster(ofUser, cluster, isOfTest ? 'kit' : caller);
  for (const name of displaced)
    warn(
      `cluster.${name} has no effect, because ${isOfTest && name === 'compose' ? 'only `ottla start` and `ottla run` start a compose file' : 'a flag takes its place'}`,
    );
  if (ofUser.images !== undefined && (given.containers ?? given.compose) === undefined)
    refuse('--images', 'needs --containers or --compose');
  const hasSchemas = contents.some(({ schemas }) => schemas !== undefined);
  // A test has no registry unless it asks for one, which its contents can do too.
  const addsRegistry =
    isOfTest &&
    !given.schemaRegistry &&
    (hasSchemas || cluster.schemaRegistry === true) &&
    !given.config?.has(registryConfigs.listener);
  const configsOfFlags = [...(ofUser.config?.keys() ?? []), ...(ofUser.configOnce?.keys() ?? [])];
  const fromFiles = new Set<string>([
    ...taken,
    ...[...(given.config?.keys() ?? [])].filter((name) => !configsOfFlags.includes(name)).map(configKey),
  ]);
  const options = withMode(
    {
      // A broker in memory would hide the records of an earlier start.
      ...(caller === 'start' &&
        isOnlyForContainers(given) && { port: 0, ...(!isAccessible(DEFAULT_DATA_DIR) && { memory: true as const }) }),
      ...given,
      ...(given.configOnce && { config: new Map([...(given.config ?? []), ...given.configOnce]) }),
      ...(addsRegistry && { schemaRegistry: true, schemaRegistryPort: 0 }),
      ...(given.startedBy !== undefined &&
        given.secure === true &&
        taken.includes('secure') && { secure: PrivateFolder.temporary().path }),
      ...((given.signIn ?? 'none') !== 'none' &&
        typeof ofUser.secure !== 'string' && {
          secure:
            caller === 'start' && !isOfTest && given.control === undefined ? true : PrivateFolder.temporary().path,
        }),
    },
    caller,
    {
      fromFile: taken,
      configsOfFlags,
      origins: new Map(
        originsOf(cluster)
          .entries()
          .filter(([key]) => fromFiles.has(key)),
      ),
      needsRegistry: hasSchemas || given.projectPath !== undefined,
    },
  );
  refuseBeyondRepository(repositorySettingsOf(options));
  return options;
}

function withMode(
  given: StartFlags,
  caller: Caller,
  implied: Pick<StartOptions, 'fromFile' | 'origins' | 'configsOfFlags' | 'needsRegistry'>,
): StartOptions {
  refuseLoneFlags(given);
  const { compose, withServices, build, controllers, brokerPort, ...flags } =
    caller === 'run' ? withDefaultsOfRun(given) : given;
  const { control, turbulence, faults, startedBy } = flags;
  const options = { ...(flags.detach && { logFormat: 'text' as const }), ...flags, ...implied };
  if (compose !== undefined) {
    const { port, brokers, from, signIn, secure, acls, user, image, idsFromZero, writeProperties, ...others } = options;
    const hidden = { image, 'ids-from-zero': idsFromZero, 'write-properties': writeProperties };
    for (const [name, value] of Object.entries({
      port: port || undefined,
      brokers,
      controllers,
      from,
      'sign-in': signIn,
      secure,
      acls,
      user,
      ...hidden,
    }))
      if (value !== undefined) refuse('--compose', `cannot be used with --${name}`);
    // With both flags, the user has asked for a test broker.
    const isForTests = caller === 'run' || startedBy !== undefined || (control !== undefined && flags.memory === true);
    return {
      ...others,
      ...(port === 0 && { port }),
      mode: 'compose',
      compose,
      withServices: withServices === true,
      build: build === true,
      keepsData: !isForTests,
      removesServices: caller === 'run' && !namesFolder(given),
    };
  }
  const isTest = caller !== 'start' || control !== undefined;
  if ((controllers ?? 1) > 1) refuseControllers(flags, isTest);
  if (isTest) return { ...options, mode: 'test', controllers, brokerPort };
  for (const [name, value] of Object.entries({ faults, turbulence }))
    if (value !== undefined) refuse(`--${name}`, 'is for tests: add --control 127.0.0.1:0, or use ottla run');
  return { ...(options as Omit<typeof options, keyof KitFlags>), mode: 'server' };
}

/** Flags that have no effect without another. */
function refuseLoneFlags(flags: StartFlags): void {
  const { compose, withServices, brokerPort } = flags;
  if (withServices === true && compose === undefined) refuse('--with-services', 'needs --compose');
  if (flags.signIn === 'none' && flags.secure !== undefined) refuse('--secure', 'cannot be used with the sign-in none');
  if (flags.kafkaImage !== undefined && flags.containers !== true) refuse('--kafka-image', 'needs --containers');
  if (flags.build === true && withServices !== true) refuse('--build', 'needs --with-services');
  if (brokerPort !== undefined && (flags.control === undefined || brokerPort.length !== flags.brokers))
    refuse('--broker-port', 'needs --control, and must be given once for each of --brokers');
  if (flags.updateBaseline === true && flags.findingsBaseline === undefined)
    refuse('--update-baseline', 'needs --findings-baseline FILE');
}

/** Several controllers on one machine share a store in the memory of the test kit. */
function refuseControllers(flags: StartFlags, isTest: boolean): void {
  const say = wordsOf(flags);
  if (!isTest)
    refuse(
      '--controllers',
      'is for tests, and needs --brokers, --control and --memory. For a cluster that outlives any node, see docs/operating/controllers.md',
    );
  if (flags.from !== undefined) refuse(say('--from'), `starts one controller: remove ${say('--controllers')}`);
  if (flags.brokers === undefined) refuse('--controllers', 'needs --brokers, such as --brokers 3');
  if (flags.memory !== true)
    refuse(
      'several controllers',
      `share a store in memory, which would not last as ${say('--data-dir')} does: use ${say('--memory')}`,
    );
}

const namesFolder = ({ dataDir, config }: StartFlags): boolean =>
  dataDir !== undefined || ['log.dirs', 'log.dir'].some((name) => config?.has(name));

/** Free ports, for this machine only, and no files that stay. A flag or config of the user takes precedence. */
function withDefaultsOfRun(flags: StartFlags): StartFlags {
  const { compose, config = new Map(), metricsPort, schemaRegistry, secure } = flags;
  return {
    ...(!namesFolder(flags) && { memory: true }),
    ...(compose === undefined && !config.has('listeners') && { host: 'localhost', port: 0 }),
    ...(compose === undefined && schemaRegistry && !config.has(registryConfigs.listener) && { schemaRegistryPort: 0 }),
    control: LOCAL_CONTROL,
    ...flags,

    auditLog: flags.auditLog !== false && isVerbose(flags),
    metrics: flags.metrics && (metricsPort !== undefined || config.has(metricsConfigs.listener)),
    console: flags.console !== false && (flags.consolePort ?? flags.consoleHost) !== undefined,
    ...(secure === true && { secure: PrivateFolder.temporary().path }),
  };
}
