import { silentLogger, type Logger } from '../../base/index.ts';

/** Warns the author of a test, even if the broker logs nothing. */
export function warn(logger: Logger, text: string): void {
  if (logger === silentLogger) process.emitWarning(text, 'OttlaWarning');
  else logger.warn(text);
}
