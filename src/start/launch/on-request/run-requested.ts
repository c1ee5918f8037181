import { asError, systemClock, systemRandom } from '../../../base/index.ts';
import { finishStart } from '../ending/finish-start.ts';
import type { LaunchOptions } from '../../settings/index.ts';
import { errorLines, isUserError, openLog } from '../../process/index.ts';
import { runControlled } from '../runners/controlled.ts';
import type { Host, TestKit } from '../runners/running.ts';
import { prepareStart, readStartPlan, type StartPlan } from '../plan/start-plan.ts';

export interface Requested {
  readonly flags: readonly string[];
  /** Returns undefined for flags with which `ottla start` would print something and end. */
  readonly readFlags: (flags: readonly string[]) => LaunchOptions | undefined;
  readonly testKit: TestKit;
  /** For the log of each broker. */
  readonly warnings: readonly string[];
  /** Gets what a process of its own would print. */
  readonly print: (text: string) => void;
  readonly inputEnded: Promise<void>;
}

/**
 * Whether a broker with this option can share a process. It must leave nothing behind but the keys of `--secure`, because a start
 * that fails is repeated in another process. Syncs of a disk would also delay the other brokers.
 */
const CAN_SHARE: Readonly<Record<keyof LaunchOptions, boolean>> = {
  host: true,
  port: true,
  brokerPort: true,
  idsFromZero: true,
  memory: true,
  from: true,
  remoteStorage: true,
  properties: true,
  metrics: true,
  metricsPort: true,
  schemaRegistry: true,
  schemaRegistryPort: true,
  isRegistryForSchemas: true,
  console: true,
  consolePort: true,
  consoleHost: true,
  consoleOrigin: true,
  consoleReadOnly: true,
  consoleConnect: true,
  proxyPort: true,
  proxyHost: true,
  proxyOrigin: true,
  proxyAdvertisedUrl: true,
  secure: true,
  acls: true,
  config: true,
  as: true,
  defaultAs: true,
  strict: true,
  stopWithStdin: true,
  contents: true,
  topics: true,
  startedBy: true,
  control: true,
  isTest: true,
  isKept: false,
  turbulence: true,
  faults: true,
  brokers: true,
  controllers: true,
  logLevel: true,
  logFormat: true,
  auditLog: true,
  givenFlags: true,
  dataDir: false,
  compose: false,
  nodes: false,
  withServices: false,
  build: false,
  removesServices: false,
  clientVariables: false,
  spelling: false,
  secrets: false,
  image: false,
  writeProperties: false,
  check: false,
  failOnFindings: false,
  allFindings: false,
  allowFindings: false,
  findingsJunit: false,
  findingKindsFile: false,
  findingsBaseline: false,
  updateBaseline: false,
  evidence: false,
  copyLog: false,
  detach: false,
};

const optionsCanShare = (options: LaunchOptions): boolean =>
  (options.memory ?? options.from) !== undefined &&
  Object.keys(options).every((name) => CAN_SHARE[name as keyof LaunchOptions]);

/** Files can set these configs too. A provider can read any variable of the process. */
const planCanShare = ({ settings: { config, remoteStorage } }: StartPlan): boolean =>
  (remoteStorage?.location.kind ?? 'memory') === 'memory' && !config.isSet('config.providers');

/**
 * Does what `ottla start` does until its input ends. Resolves without a ready message if the broker needs a process of its own, or
 * does not start: that process then reports the cause. Resolves to false if a part of the broker may still be running.
 */
export async function runRequested(requested: Requested): Promise<boolean> {
  const { flags, readFlags, testKit, warnings, print, inputEnded } = requested;
  const startedMs = systemClock.elapsed();
  const options = readFlags(flags);
  if (options?.control === undefined || !optionsCanShare(options)) return true;
  const { logger, forBroker } = openLog(options, {}, print);
  for (const warning of warnings) logger.warn(warning);
  let isReady = false;
  try {
    const plan = await readStartPlan(options, {
      logger,
      variables: process.env,
      contents: await testKit.readContents(options),
    });
    if (!planCanShare(plan)) return true;
    prepareStart(plan, logger);
    const host: Host = {
      environment: { fs: plan.fs, clock: systemClock, random: systemRandom, ...forBroker },
      logger,
      testKit,
      startedMs,
      // Only the end of the input stops this broker, and that waits for the start.
      stopping: { started: () => {}, closeFirst: () => {}, waitFor: () => {}, isRequested: false },
    };
    const running = await runControlled(plan, host);
    const { webConsole } = await finishStart(plan, running, host, undefined, (_running, message) => print(message));
    isReady = true;
    await inputEnded;
    logger.info('Stopping: the test has closed the broker');
    await webConsole?.close();
    await running.close();
    return true;
  } catch (error) {
    if (isReady) print(errorLines(asError(error), 'the broker did not stop cleanly: '));
    return !isReady && isUserError(error);
  }
}
