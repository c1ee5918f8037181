import { decodeLeniently, encodingOf, withoutByteOrderMark } from '../../base/index.ts';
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
 * Reads a properties file in Latin-1, as Java does, in UTF-8, or in UTF-16 with a byte-order mark. Returns undefined for other content.
 * @param options.hasEscapes false if a backslash is an ordinary character
 */
export function readPropertiesFile(content: Buffer, { hasEscapes = true } = {}): PropertiesFile | undefined {
  const linesOf = (text: string) => propertyLines(hasEscapes ? text : text.replaceAll('\\', '\\\\'));
  if (encodingOf(content) !== 'utf-8') {
    const wide = decodeLeniently(content);
    if (/[\0\ufffd]/.test(wide)) return undefined;
    const lines = linesOf(wide).map(({ text }) => trimName(parseProperty(text)));
    return { properties: new Map(lines), ambiguous: [] };
  }
  if (content.includes(0)) return undefined;
  const properties = new Map<string, string>();
  const ambiguous = new Map<string, AmbiguousLine>();
  // Decodes each line separately, so that a comment in Latin-1 does not change how the other lines are read.
  for (const { number, text } of linesOf(withoutByteOrderMark(content).toString('latin1'))) {
    const utf8 = asUtf8(text);
    const [name, value] = trimName(parseProperty(utf8 ?? text));
    properties.set(name, value);
    if (utf8 !== undefined && !isAscii(value.trim()))
      ambiguous.set(name, { number, name, latin1: parseProperty(text)[1] });
    else ambiguous.delete(name);
  }
  return { properties, ambiguous: [...ambiguous.values()] };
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
