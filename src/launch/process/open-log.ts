import {
  LogLevels,
  ROOT_LOGGER,
  type LogFields,
  type Logger,
  type LoggerLevel,
  type LogLevel,
} from '../../base/index.ts';
import { consoleLogger, type LogFormat } from './console-logger.ts';

export interface LogOptions {
  readonly logLevel: LogLevel;
  readonly logFormat?: LogFormat;
}

interface OpenedLog {
  /** Logs messages of the command itself. */
  readonly logger: Logger;
  /** The logger of the broker, with levels that can change at runtime. */
  readonly forBroker: { readonly logger: Logger; readonly logLevel: LoggerLevel };
}

/** @param fields added to each message */
export function openLog({ logLevel, logFormat }: LogOptions, fields: LogFields = {}): OpenedLog {
  const output = consoleLogger(logFormat, fields);
  const level = logLevel.toUpperCase() as LoggerLevel;
  return {
    logger: new LogLevels(output, [], level).logger(ROOT_LOGGER),
    forBroker: { logger: output, logLevel: level },
  };
}
