import type { Properties } from '../definitions/definition.ts';
import { parseProperty, propertyLines } from './properties.ts';

/** A line whose value depends on the encoding: it is valid UTF-8, but Java reads properties files as Latin-1. */
export interface AmbiguousLine {
  readonly number: number;
  readonly name: string;
  readonly latin1: string;
}

/** The content of a properties file. */
export interface PropertiesFile {
  /** Ambiguous lines are decoded as UTF-8. */
  readonly properties: Properties;
  readonly ambiguous: readonly AmbiguousLine[];
}

/**
 * Reads a properties file in the encodings that editors use: ASCII, Latin-1, UTF-8 and UTF-16, with or without a
 * byte-order mark. Returns undefined for other content.
 * @param options.hasEscapes false if a backslash is an ordinary character
 */
export function readPropertiesFile(content: Buffer, { hasEscapes = true } = {}): PropertiesFile | undefined {
  const linesOf = (text: string) => propertyLines(hasEscapes ? text : text.replaceAll('\\', '\\\\'));
  const wide = decodeUtf16(content);
  if (wide !== undefined) {
    const lines = linesOf(wide).map(({ text }) => trimName(parseProperty(text)));
    return { properties: new Map(lines), ambiguous: [] };
  }
  if (content.includes(0)) return undefined;
  const properties = new Map<string, string>();
  const ambiguous = new Map<string, AmbiguousLine>();
  const isMarked = content.subarray(0, 3).equals(UTF8_MARK);
  // Decodes each line separately, so that a comment in Latin-1 does not change how the other lines are read.
  for (const { number, text } of linesOf(content.toString('latin1', isMarked ? 3 : 0))) {
    const utf8 = asUtf8(text);
    const [name, value] = trimName(parseProperty(utf8 ?? text));
    properties.set(name, value);
    if (utf8 !== undefined && !isAscii(value.trim()))
      ambiguous.set(name, { number, name, latin1: parseProperty(text)[1] });
    else ambiguous.delete(name);
  }
  return { properties, ambiguous: [...ambiguous.values()] };
}

/** Decodes another text file of the user: UTF-8 or UTF-16, with or without a byte-order mark. */
export const decodeTextFile = (content: Buffer): string =>
  decodeUtf16(content) ?? content.toString('utf8').replace(/^\ufeff/, '');

const UTF8_MARK = Buffer.from([0xef, 0xbb, 0xbf]);

/**
 * Decodes UTF-16, recognised by its byte-order mark or by the zero bytes of ASCII characters. Returns undefined for
 * other encodings.
 */
function decodeUtf16(content: Buffer): string | undefined {
  const mark = content.length < 2 ? 0 : content.readUInt16BE(0);
  const hasMark = mark === 0xfffe || mark === 0xfeff;
  let isBigEndian = mark === 0xfeff;
  if (!hasMark) {
    let [even, odd] = [0, 0];
    for (let at = content.indexOf(0); at !== -1; at = content.indexOf(0, at + 1)) {
      if (at % 2 === 0) even++;
      else odd++;
    }
    // In UTF-16, ASCII characters have their zero byte always at the same side. Binary data has few zero bytes.
    const zeros = Math.max(even, odd);
    if (zeros <= 10 * Math.min(even, odd) || 8 * zeros < content.length) return undefined;
    isBigEndian = even > odd;
  }
  const units = Buffer.from(content.subarray(hasMark ? 2 : 0, content.length - (content.length % 2)));
  const text = (isBigEndian ? units.swap16() : units).toString('utf16le');
  return text.includes('\0') ? undefined : text;
}

/** Decodes bytes, given as a Latin-1 string, as UTF-8. Returns undefined if they are ASCII or invalid UTF-8. */
function asUtf8(latin1: string): string | undefined {
  if (isAscii(latin1)) return undefined;
  const text = Buffer.from(latin1, 'latin1').toString('utf8');
  return text.includes('\ufffd') ? undefined : text;
}

const isAscii = (text: string): boolean => /^[\0-\x7f]*$/.test(text);

/** Removes invisible characters from names; text copied from web pages and chats contains them. */
const trimName = ([name, value]: [string, string]): [string, string] => [
  name.replace(/[\u00a0\u200b-\u200f\u2060\ufeff]/g, ''),
  value,
];
