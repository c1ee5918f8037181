import {
  DETAIL_MARK,
  LogLevels,
  ROOT_LOGGER,
  systemClock,
  withoutAudit,
  type LogFields,
  type Logger,
  type LoggerLevel,
  type LogLevel,
} from '../base/index.ts';
import { jsonLine, textLine } from './log-line.ts';

export const LOG_FORMATS = ['text', 'json'] as const;
type LogFormat = (typeof LOG_FORMATS)[number];

export interface LogOptions {
  readonly logLevel?: LogLevel | undefined;
  readonly logFormat?: LogFormat;
  /** False with `--no-audit-log`. */
  readonly auditLog?: boolean;
  /** Gets the log too, as text, with the level info and the audit log even if stderr gets less. */
  readonly copyLog?: Print;
  /** Whether lines below the level warn begin with `DETAIL_MARK`. */
  readonly marksDetails?: boolean;
}

interface OpenedLog {
  /** Logs messages of the command itself. */
  readonly logger: Logger;
  /** The logger of the broker, with levels that can change at runtime. */
  readonly forBroker: { readonly logger: Logger; readonly logLevel: LoggerLevel };
}

type Print = (text: string) => void;

/**
 * @param fields added to each message
 * @param print gets the lines instead of stderr
 */
export function openLog(options: LogOptions, fields: LogFields = {}, print?: Print): OpenedLog {
  const { logLevel = 'info', logFormat, auditLog = true, copyLog } = options;
  const output = print
    ? lineLogger(print, logFormat ?? 'json', false, fields)
    : consoleLogger(logFormat, fields, options.marksDetails);
  const shown = auditLog ? output : withoutAudit(output);
  const logger = copyLog === undefined ? shown : withCopy(shown, logLevel, lineLogger(copyLog, 'text', false, fields));
  const level = (copyLog === undefined || logLevel === 'debug' ? logLevel : 'info').toUpperCase() as LoggerLevel;
  return { logger: new LogLevels(logger, [], level).logger(ROOT_LOGGER), forBroker: { logger, logLevel: level } };
}

function withCopy(shown: Logger, lowestShown: LogLevel, copy: Logger): Logger {
  const levels = ['debug', 'info', 'warn', 'error'];
  const log =
    (level: LogLevel): Logger[LogLevel] =>
    (message, fields) => {
      copy[level](message, fields);
      if (levels.indexOf(level) >= levels.indexOf(lowestShown)) shown[level](message, fields);
    };
  return { debug: log('debug'), info: log('info'), warn: log('warn'), error: log('error') };
}

/**
 * Logs to stderr, one line per message.
 * @param format by default text in a terminal, otherwise JSON
 * @param common fields of every message
 */
export function consoleLogger(
  format: LogFormat = process.stderr.isTTY ? 'text' : 'json',
  common: LogFields = {},
  marksDetails = false,
): Logger {
  const { stderr } = process;
  // Ignore write errors: a closed terminal or pipe must not stop the broker.
  stderr.on('error', () => {});
  const hasColors = format === 'text' && stderr.isTTY && stderr.hasColors();
  const markOf = (level: LogLevel): string => (marksDetails && ['debug', 'info'].includes(level) ? DETAIL_MARK : '');
  return lineLogger((text, level) => void stderr.write(markOf(level) + text), format, hasColors, common);
}

function lineLogger(
  print: (text: string, level: LogLevel) => void,
  format: LogFormat,
  hasColors: boolean,
  common: LogFields,
): Logger {
  const line = format === 'json' ? jsonLine : textLine(hasColors);
  const log =
    (level: LogLevel) =>
    (message: string, fields: LogFields = {}): void =>
      print(line(level, message, { ...common, ...fields }, systemClock.now()), level);
  return { debug: log('debug'), info: log('info'), warn: log('warn'), error: log('error') };
}

export const isVerbose = ({ logLevel = 'info' }: LogOptions): boolean => logLevel === 'info' || logLevel === 'debug';
