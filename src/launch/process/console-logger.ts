import { type LogFields, type Logger, type LogLevel, systemClock } from '../../base/index.ts';
import { jsonLine, textLine } from './log-line.ts';

export const LOG_FORMATS = ['text', 'json'] as const;
export type LogFormat = (typeof LOG_FORMATS)[number];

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
