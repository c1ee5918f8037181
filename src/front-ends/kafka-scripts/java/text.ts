/** Java's rules for reading and printing text. */
import { fail } from '../failures.ts';

/** `Short.parseShort`, `Integer.parseInt` or `Long.parseLong`; undefined where they throw. */
export function parseInteger(text: string, bits: 16 | 32 | 64 = 32): number | undefined {
  // Java reads the digits of all scripts. Input methods for Chinese and Japanese type these.
  const digits = text.replace(/[０-９]/g, (digit) => digit.normalize('NFKC'));
  if (!/^[+-]?\d{1,30}$/.test(digits)) return undefined;
  const value = BigInt(digits);
  return BigInt.asIntN(bits, value) === value ? Number(value) : undefined;
}

/** `Double.parseDouble` for decimal numbers and infinity; undefined for other text. */
export const parseDouble = (text: string): number | undefined =>
  /^[+-]?(Infinity|(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?[dDfF]?)$/.test(text.trim()) ? parseFloat(text) : undefined;

/** `String.split`, which drops empty parts at the end. */
export function split(text: string, separator: string | RegExp): string[] {
  const parts = text.split(separator);
  if (text !== '') while (parts.at(-1) === '') parts.pop();
  return parts;
}

/** Splits `name=value` at the first equals sign. */
export function nameAndValue(text: string): [name: string, value: string | undefined] {
  const at = text.indexOf('=');
  return at === -1 ? [text, undefined] : [text.slice(0, at), text.slice(at + 1)];
}

export const isTrue = (text: string | undefined): boolean => text?.trim().toLowerCase() === 'true';

/** Kafka's `Uuid.fromString`. Returns the canonical text. */
export function parseUuid(text: string): string {
  if (!/^[\w-]{22}(==)?$/.test(text)) fail(`${text} is not a UUID of 22 characters in base64url`);
  return Buffer.from(text, 'base64url').toString('base64url');
}

/** The name of an enum constant: `DESCRIBE_CONFIGS` for `DescribeConfigs`. */
export const constantName = (name: string): string => name.replace(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase();

/** The key that has this code in a table of codes. */
export const nameOfCode = (codes: Readonly<Record<string, number>>, code: number): string =>
  Object.keys(codes).find((name) => codes[name] === code) ?? 'unknown';

/** The ending of a noun for these items. */
export const plural = (items: readonly unknown[]): string => (items.length === 1 ? '' : 's');
