/** Parsers for the values of flags and arguments. */
import { InvalidArgumentError } from 'commander';
import { milliseconds } from '../../base/index.ts';
import { checkedTime } from '../../schemas/serde/index.ts';

/** The command line is wrong. The exit code is 2. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

const INT32_MAX = 2 ** 31 - 1;

export const wholeNumber =
  (lowest: number, highest = INT32_MAX) =>
  (text: string): number => {
    const value = Number(text);
    if (/^[+-]?\d+$/.test(text) && value >= lowest && value <= highest) return value;
    throw new InvalidArgumentError(`Expected a whole number from ${lowest} to ${highest}.`);
  };

/** For a flag that can be repeated, or an argument with several values. */
export const repeated =
  <T>(parse: (text: string) => T) =>
  (text: string, earlier: readonly T[] = []): T[] => [...earlier, parse(text)];

/** Like `repeated`; each value can also be a list with commas. */
export const listOf =
  <T>(parse: (text: string) => T) =>
  (text: string, earlier: readonly T[] = []): T[] => [...earlier, ...text.split(',').map((each) => parse(each.trim()))];

export type Assignment = readonly [name: string, value: string];

export function assignment(text: string): Assignment {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('Expected NAME=VALUE.');
  return [text.slice(0, at).trim(), text.slice(at + 1)];
}

/** Ignores letter case, dashes and underscores. */
export const oneOf =
  <const C extends string>(choices: readonly C[]) =>
  (text: string): C => {
    const plain = (name: string): string => name.toLowerCase().replace(/[-_]/g, '');
    const choice = choices.find((each) => plain(each) === plain(text));
    if (choice === undefined) throw new InvalidArgumentError(`Expected one of ${choices.join(', ')}.`);
    return choice;
  };

/** Returns ms. */
export function duration(text: string): number {
  try {
    return milliseconds(text);
  } catch {
    throw new InvalidArgumentError('Expected a duration such as 500ms, 30s, 1h30m or 7d.');
  }
}

/** Reads an ISO time, ms since the epoch, or a duration before `nowMs`. Returns ms since the epoch. Throws UsageError. */
export function pointInTime(text: string, nowMs: number): number {
  if (/^\d{12,14}$/.test(text)) return Number(text);
  try {
    return /^\d{4}-/.test(text) ? checkedTime(text) : Math.round(nowMs - milliseconds(text.replace(/^-| ago$/, '')));
  } catch {
    throw new UsageError(
      `${text} is not a time: expected 2026-03-01T12:00:00Z with its time zone, ms since 1970, or a duration before now such as 2h`,
    );
  }
}
