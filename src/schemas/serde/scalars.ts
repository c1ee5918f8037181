/** Numbers, text and bytes, which have the same forms for all schema types. */
import { isUtf8 } from 'node:buffer';
import { inspect, types } from 'node:util';
import { splitNumber } from 'lossless-json';
import { andMore, similarNames } from '../../base/index.ts';
import { numberText } from './exact-json.ts';

/** Limits the time and memory that an exponent or a scale can demand. */
const MAX_DIGITS = 10_000;
const NUMBER = /^-?\d+(\.\d+)?([eE][+-]?\d+)?$/;
const FLOAT_DIGITS = 9;
const MAX_CHOICES = 12;

/** The error for a value of the wrong kind. */
export function misfit(value: unknown, expected: string): Error {
  const shown = inspect(value, { depth: 0, maxStringLength: 60, maxArrayLength: 5, breakLength: Infinity });
  return new Error(`${(numberText(value) ?? shown).slice(0, 200)} is not ${expected}`);
}

/** The names that a refusal offers in place of a wrong one: all of a few, or else the similar ones. */
export function choicesFor(wrong: unknown, names: readonly string[]): string {
  if (names.length <= MAX_CHOICES) return names.join(', ');
  const similar = typeof wrong === 'string' ? similarNames(wrong, names).slice(0, MAX_CHOICES) : [];
  const shown = similar.length > 0 ? similar : names.slice(0, MAX_CHOICES);
  return `${shown.join(', ')} ${andMore(names.length - shown.length)}`;
}

/** A number if that is exact. */
export const narrowed = (integer: bigint): number | bigint =>
  Number.isSafeInteger(Number(integer)) ? Number(integer) : integer;

/** The shortest number that results in the same 32-bit float: 0.1 instead of 0.10000000149011612. */
function shortestFloat(float: number): number {
  // As text, -0 would become 0.
  if (float === 0) return float;
  for (let digits = 1; digits <= FLOAT_DIGITS; digits++) {
    const short = Number(float.toPrecision(digits));
    if (Math.fround(short) === float) return short;
  }
  return float;
}

/** JSON has no NaN and no infinities, so they become text, as in ProtoJSON. */
export function floatValue(number: number, type: 'float' | 'double'): number | string {
  if (!Number.isFinite(number)) return String(number);
  return type === 'float' ? shortestFloat(Math.fround(number)) : number;
}

/** The reverse of `floatValue`. */
export function floatOf(value: unknown, type: 'float' | 'double'): number {
  if (typeof value === 'number' && (!Number.isFinite(value) || Number.isFinite(Math.fround(value)))) return value;
  if (value === 'NaN' || value === 'Infinity' || value === '-Infinity') return Number(value);
  const number = Number(numberText(value));
  if (!Number.isFinite(type === 'float' ? Math.fround(number) : number)) throw misfit(value, `a ${type}`);
  return number;
}

/** Throws for text that UTF-8 cannot hold. */
export function checkedText(value: unknown): string {
  if (typeof value !== 'string') throw misfit(value, 'of type string');
  if (value.isWellFormed()) return value;
  throw misfit(value, 'valid Unicode: it has half of a surrogate pair, or \\udcff for bytes that are not UTF-8');
}

/**
 * Replaces U+FFFD by a character that `checkedText` refuses if it stands for other bytes, which an edit would lose.
 * @param text decoded from `bytes`
 */
export const markedText = (text: string, bytes: Uint8Array): string =>
  isUtf8(bytes) ? text : text.replaceAll('\ufffd', '\udcff');

/** `unscaled` × 10^-`scale`, like Java's BigDecimal. */
export interface Decimal {
  readonly unscaled: bigint;
  readonly scale: number;
}

/** Reads a number or its text, with the smallest scale that is not negative. */
export function decimalOf(value: unknown): Decimal {
  const text = typeof value === 'string' ? value : numberText(value);
  if (text === undefined || !NUMBER.test(text)) throw misfit(value, 'a number');
  if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER)
    throw misfit(value, 'exact; give it as a bigint or as text');
  const { sign, digits, exponent } = splitNumber(text);
  if (digits.length + Math.abs(exponent) > MAX_DIGITS) throw misfit(value, `a number of at most ${MAX_DIGITS} digits`);
  const scale = digits.length - 1 - exponent;
  return { unscaled: BigInt(sign + digits + '0'.repeat(Math.max(0, -scale))), scale: Math.max(0, scale) };
}

export function integerOf(value: unknown): bigint {
  if (typeof value === 'bigint' || Number.isSafeInteger(value)) return BigInt(value as number);
  const { unscaled, scale } = decimalOf(value);
  if (scale > 0) throw misfit(value, 'an integer');
  return unscaled;
}

/** The scale of a number with the final zeros of its text: 2 for `'1.50'`. */
export const writtenScale = (value: unknown): number =>
  (typeof value === 'string' ? /\.(\d+)$/.exec(value)?.[1]?.length : undefined) ?? decimalOf(value).scale;

/** The unscaled value of a number as a big-endian two's complement. Throws instead of rounding. */
export function decimalBytes(
  value: unknown,
  { scale, precision = MAX_DIGITS, size }: { scale: number; precision?: number | undefined; size?: number | undefined },
): Buffer {
  const given = decimalOf(value);
  if (given.scale > scale || scale > MAX_DIGITS) throw misfit(value, `a decimal of scale ${scale}`);
  const unscaled = given.unscaled * 10n ** BigInt(scale - given.scale);
  const needed = ((unscaled < 0n ? ~unscaled : unscaled).toString(2).length >> 3) + 1;
  const length = size ?? needed;
  if (String(unscaled).replace('-', '').length > precision || needed > length)
    throw misfit(value, `a decimal of precision ${precision} and scale ${scale}`);
  return Buffer.from(
    BigInt.asUintN(length * 8, unscaled)
      .toString(16)
      .padStart(length * 2, '0'),
    'hex',
  );
}

/** The reverse of `decimalBytes`. */
export function decimalText(bytes: Uint8Array, scale: number): string {
  if (Math.max(bytes.length, Math.abs(scale)) > MAX_DIGITS)
    throw new Error(`a decimal has more than ${MAX_DIGITS} digits`);
  const unscaled = BigInt.asIntN(bytes.length * 8, BigInt(`0x0${Buffer.from(bytes).toString('hex')}`));
  if (scale <= 0) return String(unscaled * 10n ** BigInt(-scale));
  const digits = String(unscaled)
    .replace('-', '')
    .padStart(scale + 1, '0');
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

export const isUuid = (text: string): boolean => /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text);

/** Accepts bytes, or base64 in either alphabet, unless it is a UUID. Throws for other text, where `Buffer.from` would skip characters. */
export function bytesOfBase64(value: unknown): Buffer {
  if (types.isUint8Array(value)) return Buffer.from(value);
  if (typeof value === 'string' && !isUuid(value)) {
    const bytes = Buffer.from(value, 'base64');
    const plain = value.replace(/\r?\n/g, '').replace(/==?$/, '').replaceAll('+', '-').replaceAll('/', '_');
    if (bytes.toString('base64url') === plain) return bytes;
  }
  throw misfit(value, 'bytes or base64');
}
