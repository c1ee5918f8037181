import { silentLogger, type Logger } from '../base/index.ts';
import { isPlainObject } from '../schemas/serde/index.ts';

/** Warnings that nobody collects must not fill the memory. */
const MAX_PENDING = 100;

const mailboxes = new WeakMap<Logger, Set<string>>();

/** Keeps the warnings for this logger, because a test in another process does not read the log. The caller removes those it has passed on. */
export function keepWarnings(logger: Logger, first: readonly string[]): Set<string> {
  const pending = new Set(first);
  mailboxes.set(logger, pending);
  return pending;
}

/** Warns the author of a test, even if the broker logs nothing. */
export function warn(logger: Logger, text: string): void {
  const pending = mailboxes.get(logger);
  if (pending !== undefined && pending.size < MAX_PENDING) pending.add(text);
  if (logger === silentLogger) process.emitWarning(text, 'OttlaWarning');
  else logger.warn(text);
}

/** Warns once of each unknown property in a list. It is no error, because the objects can come from other libraries. */
export function warnOfUnknown(
  logger: Logger,
  list: readonly unknown[],
  known: object,
  textOf: (name: string) => string,
): void {
  const unknown = new Set<string>();
  for (const each of list.filter(isPlainObject))
    for (const name of Object.keys(each))
      if (!Object.hasOwn(known, name) && each[name] !== undefined) unknown.add(name);
  for (const name of unknown) warn(logger, textOf(name));
}
