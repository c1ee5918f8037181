/**
 * String literals. A literal stands for bytes; in its value, bytes that are not UTF-8 are the lone surrogates U+DC80 to U+DCFF.
 */
import { isUtf8 } from 'node:buffer';

const RAW_BYTE = 0xdc00;
const RAW_BYTES = /[\udc80-\udcff]+/gu;
const MAX_CODE_POINT = 0x10ffff;

const CONTROLS: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };
const LETTERS = new Map(Object.entries(CONTROLS).map(([letter, control]) => [control, letter]));
const ESCAPE = /\\(?:[xX](\p{AHex}{1,2})|([0-7]{1,3})|(u\p{AHex}{4}|U\p{AHex}{8})|.)/gsu;

/** The value of the text between the quotes. */
export function unescaped(literal: string): string {
  const value = literal.replace(ESCAPE, (escape, hex?: string, octal?: string, unicode?: string) => {
    if (unicode !== undefined) return String.fromCodePoint(Math.min(parseInt(unicode.slice(1), 16), MAX_CODE_POINT));
    if (hex === undefined && octal === undefined) return CONTROLS[escape.slice(1)] ?? escape.slice(1);
    const byte = (hex === undefined ? parseInt(octal ?? '', 8) : parseInt(hex, 16)) & 0xff;
    return String.fromCharCode(byte < 0x80 ? byte : RAW_BYTE + byte);
  });
  return value.replace(RAW_BYTES, (raw) => {
    const bytes = Buffer.from(raw, 'latin1');
    return isUtf8(bytes) ? bytes.toString() : raw;
  });
}

/** The text between the quotes for a value. */
export const escaped = (value: string): string =>
  value
    .replace(/[\x07-\r\\'"]/g, (character) => `\\${LETTERS.get(character) ?? character}`)
    .replace(/[\0\udc80-\udcff]/gu, (raw) => octal(raw.charCodeAt(0) & 0xff));

/** The default value of a `bytes` field in a descriptor, which is escaped to ASCII. */
export const escapedBytes = (value: string): string =>
  escaped(value).replace(/[^ -~]+/g, (text) => [...Buffer.from(text)].map(octal).join(''));

const octal = (byte: number): string => `\\${byte.toString(8).padStart(3, '0')}`;
