import { asError, systemClock, systemRandom } from '../../base/index.ts';
import { finishStart } from '../ending/finish-start.ts';
import { readyOutput } from '../ending/ready-message.ts';
import { readStart } from '../plan/read-start.ts';
import type { StartFlags, StartOptions } from '../../settings/index.ts';
import { errorLines, isUserError, openLog } from '../../process/index.ts';
import { runControlled } from '../runners/controlled.ts';
import type { Host, TestKit } from '../runners/running.ts';
import { prepareStart, readStartPlan, type StartPlan } from '../plan/start-plan.ts';

export interface Requested {
  readonly flags: readonly string[];
  /** Returns undefined for flags with which `ottla start` would print something and end. */
  readonly readFlags: (flags: readonly string[]) => StartFlags | undefined;
  readonly testKit: TestKit;
  /** For the log of each broker. */
  readonly warnings: readonly string[];
  /** Gets what a process of its own would print. */
  readonly print: (text: string) => void;
  readonly inputEnded: Promise<void>;
}

/**
 * Whether a broker can share a process. It must leave nothing behind but the keys of `--secure`, because a start that fails is
 * repeated in another process. Syncs of a disk would also delay the other brokers.
 */
const optionsCanShare = ({
  mode,
  memory,
  from,
  dataDir,
  secrets,
  image,
  writeProperties,
  check,
  detach,
}: StartOptions): boolean =>
  mode === 'test' &&
  (memory ?? from) !== undefined &&
  (dataDir ?? secrets ?? image ?? writeProperties ?? check ?? detach) === undefined;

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
  const given = readFlags(flags);
  if (given === undefined) return true;
  let isReady = false;
  try {
    const { options, contents, ...start } = await readStart(
      { ...given, projectFile: false },
      'start',
      testKit.readContents,
    );
    if (!optionsCanShare(options)) return true;
    const { logger, forBroker } = openLog(options, {}, print);
    for (const warning of [...warnings, ...start.warnings]) logger.warn(warning);
    const plan = await readStartPlan(options, { logger, variables: process.env, contents });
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
    const webConsole = await finishStart(plan, running, host, undefined, (ready) => print(readyOutput(ready, options)));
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
