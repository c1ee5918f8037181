import { AuditLog } from './audit-log.ts';
import { systemClock, type Clock } from './clock.ts';
import type { LogFields, Logger, LogLevel } from './logger.ts';
import { RepeatLimit } from './repeat-limit.ts';

/** Kafka's levels, from most to least verbose (LogLevelConfig). */
export const LOG_LEVELS = ['TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL'] as const;
export type LoggerLevel = (typeof LOG_LEVELS)[number];

/** The logger whose level applies to loggers without their own. */
export const ROOT_LOGGER = 'root';

/** For each level of Ottla, the position of its Kafka level. */
const severity: Readonly<Record<LogLevel, number>> = {
  debug: LOG_LEVELS.indexOf('DEBUG'),
  info: LOG_LEVELS.indexOf('INFO'),
  warn: LOG_LEVELS.indexOf('WARN'),
  error: LOG_LEVELS.indexOf('ERROR'),
};

/** The named loggers of a broker, each with a level that can change at runtime. All write to one logger. */
export class LogLevels {
  /** Ignores the levels, so that neither a quiet log nor a client turns it off. */
  readonly audit: AuditLog;
  readonly #sink: Logger;
  readonly #repeats: RepeatLimit;
  readonly #own: Map<string, LoggerLevel>;
  readonly #names: readonly string[];

  /** @param names the loggers besides the root */
  constructor(sink: Logger, names: readonly string[], rootLevel: LoggerLevel = 'INFO', clock: Clock = systemClock) {
    this.audit = new AuditLog(sink, clock);
    this.#repeats = new RepeatLimit(sink, clock);
    this.#sink = sink;
    this.#own = new Map([[ROOT_LOGGER, rootLevel]]);
    this.#names = [ROOT_LOGGER, ...names];
  }

  /** The names of all loggers, the root first. */
  get names(): readonly string[] {
    return this.#names;
  }

  /** The effective level. */
  level(name: string): LoggerLevel {
    return this.#own.get(name) ?? this.#own.get(ROOT_LOGGER) ?? 'INFO';
  }

  set(name: string, level: LoggerLevel): void {
    this.#own.set(name, level);
  }

  /** Resets a logger to the level of the root. The root keeps its own. */
  unset(name: string): void {
    if (name !== ROOT_LOGGER) this.#own.delete(name);
  }

  /** Logs the number of repeated messages that were left out so far. */
  flush(): void {
    this.#repeats.flush();
    this.audit.flush();
  }

  /**
   * Returns the logger with this name, which drops messages below its level. Above the level DEBUG, it limits repeated
   * messages (RepeatLimit).
   * @param options.isComplete for messages that carry data, of which none may be left out
   */
  logger(name: string, { isComplete = false } = {}): Logger {
    const log =
      (level: LogLevel) =>
      (message: string, fields?: LogFields): void => {
        const lowest = LOG_LEVELS.indexOf(this.level(name));
        if (severity[level] < lowest) return;
        if (isComplete || lowest <= severity.debug) this.#sink[level](message, fields);
        else this.#repeats.log(level, message, fields);
      };
    return { debug: log('debug'), info: log('info'), warn: log('warn'), error: log('error') };
  }
}
