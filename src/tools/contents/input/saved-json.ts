/** Reads text and JSON as editors and shells save them. */
import { decodeTextFile } from '../../../base/index.ts';
import { parseExactJson } from '../../../services/serde/index.ts';

/** Half of the longest string of V8. */
export const MAX_JSON_BYTES = 256 * 1024 * 1024;

/** Accepts UTF-8, UTF-16, Latin-1 and Windows-1252, with or without a byte-order mark. */
export function readText(name: string, bytes: Buffer): string {
  const text = decodeTextFile(bytes);
  if (text.includes('\0')) throw new Error(`${name} is not text in UTF-8, UTF-16 or Latin-1`);
  return text;
}

/** Keeps all digits of numbers. Throws an error with the name and the place of a mistake. */
export function readJson(name: string, bytes: Buffer): unknown {
  const text = readText(name, bytes);
  try {
    return parseExactJson(text);
  } catch (cause) {
    const lineOf = (position: string): number => text.slice(0, Number(position)).split(/\r\n?|\n/).length;
    const reason = (cause as Error).message
      .replace(/(?: in JSON)? at position (\d+).*/, (_, position: string) => ` in line ${lineOf(position)}`)
      .replace(/[\s\p{Cc}]+/gu, ' ');
    throw new Error(`${name} is not JSON: ${reason}`, { cause });
  }
}
