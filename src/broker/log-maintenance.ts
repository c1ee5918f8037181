import { every, forEachInSlices, inSlices, nextTurn, type Clock } from '../base/index.ts';
import { LogCleaner, type LogDirectories } from '../storage/index.ts';
import type { BrokerContext } from './context.ts';
import { cleanerConfig } from './effective-configs.ts';
import { LOGGERS } from './loggers.ts';

/** The first flush of a log creates and opens files on the event loop. */
const FLUSHES_PER_TURN = 16;

/** Waits for none of the flushes, so that a slow one delays no other. */
async function startDueFlushes(directories: LogDirectories, clock: Clock): Promise<void> {
  let started = 0;
  for (const log of directories.logs())
    if (log.flushIfDue() && ++started % FLUSHES_PER_TURN === 0) await nextTurn(clock);
}

const expireProducers = (directories: LogDirectories, clock: Clock): Promise<void> | undefined =>
  forEachInSlices(clock, directories.logs(), (log) => inSlices(clock, log.expiringProducers(clock.now())));

/** Starts the periodic work on logs: flushing, retention, checkpoints, expiry of producers. */
export function scheduleLogWork(directories: LogDirectories, { current, clock, cleanups }: BrokerContext): void {
  const repeat = (periodMs: number, job: () => void): void => cleanups.add(every(clock, periodMs, job));
  /** Repeats the job; an interval of 0 disables it. */
  const repeatUnlessZero = (periodMs: number, job: () => void): void => {
    if (periodMs > 0) repeat(periodMs, job);
  };
  const started = current.value;
  let flushes: Promise<void> | undefined;
  repeatUnlessZero(started.get('log.flush.scheduler.interval.ms'), () => {
    flushes ??= startDueFlushes(directories, clock).finally(() => (flushes = undefined));
  });
  let localRetention: Promise<void> | undefined;
  let retention: Promise<void> | undefined;
  repeat(started.get('log.retention.check.interval.ms'), () => {
    retention ??= directories.enforceRetention(clock.now()).finally(() => {
      retention = undefined;
      // Not awaited, because remote storage can be slow.
      localRetention ??= directories.enforceLocalRetention(clock.now()).finally(() => (localRetention = undefined));
    });
  });
  repeatUnlessZero(started.get('log.flush.offset.checkpoint.interval.ms'), () => void directories.checkpointLater());
  repeatUnlessZero(
    started.get('log.flush.start.offset.checkpoint.interval.ms'),
    () => void directories.checkpointLogStartsLater(),
  );
  repeat(started.get('producer.id.expiration.check.interval.ms'), () => {
    void expireProducers(directories, clock);
  });
}

/** Starts compaction, unless `log.cleaner.enable` is false. */
export function startCleaner(
  directories: LogDirectories,
  { current, clock, levels, cleanups }: BrokerContext,
): LogCleaner | undefined {
  if (!current.value.get('log.cleaner.enable')) return undefined;
  const cleaner = new LogCleaner({
    directories: () => directories.online,
    config: () => cleanerConfig(current.value),
    clock,
    logger: levels.logger(LOGGERS.broker),
  });
  cleaner.start();
  cleanups.add(() => cleaner.close());
  return cleaner;
}
