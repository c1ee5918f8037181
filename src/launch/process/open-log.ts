import {
  LogLevels,
  ROOT_LOGGER,
  systemClock,
  withoutAudit,
  type LogFields,
  type Logger,
  type LoggerLevel,
  type LogLevel,
} from '../../base/index.ts';
import { jsonLine, textLine } from './log-line.ts';

export const LOG_FORMATS = ['text', 'json'] as const;
type LogFormat = (typeof LOG_FORMATS)[number];

export interface LogOptions {
  readonly logLevel: LogLevel;
  readonly logFormat?: LogFormat;
  /** False with `--no-audit-log`. */
  readonly auditLog?: boolean;
}

interface OpenedLog {
  /** Logs messages of the command itself. */
  readonly logger: Logger;
  /** The logger of the broker, with levels that can change at runtime. */
  readonly forBroker: { readonly logger: Logger; readonly logLevel: LoggerLevel };
}

/** @param fields added to each message */
export function openLog({ logLevel, logFormat, auditLog = true }: LogOptions, fields: LogFields = {}): OpenedLog {
  const output = consoleLogger(logFormat, fields);
  const level = logLevel.toUpperCase() as LoggerLevel;
  return {
    logger: new LogLevels(output, [], level).logger(ROOT_LOGGER),
    forBroker: { logger: auditLog ? output : withoutAudit(output), logLevel: level },
  };
}

/**
 * Logs to stderr, one line per message.
 * @param format by default text in a terminal, otherwise JSON
 * @param common fields of every message
 */
export function consoleLogger(
  format: LogFormat = process.stderr.isTTY ? 'text' : 'json',
  common: LogFields = {},
): Logger {
  const { stderr } = process;
  // Ignore write errors: a closed terminal or pipe must not stop the broker.
  stderr.on('error', () => {});
  const line = format === 'json' ? jsonLine : textLine(stderr.isTTY && stderr.hasColors());
  const log =
    (level: LogLevel) =>
    (message: string, fields: LogFields = {}): void =>
      void stderr.write(line(level, message, { ...common, ...fields }, systemClock.now()));
  return { debug: log('debug'), info: log('info'), warn: log('warn'), error: log('error') };
}
