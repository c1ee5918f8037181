/** Decodes text as editors and shells save it. */
import { isUtf8 } from 'node:buffer';

/**
 * Recognizes an encoding by its byte-order mark, or UTF-16 by the zero bytes of ASCII characters. `utf-8` stands for all
 * encodings that extend ASCII.
 * @param bytes a whole file, or the first four bytes of a stream
 */
export function detectEncoding(bytes: Buffer): 'utf-8' | 'utf-16le' | 'utf-16be' | 'utf-32' {
  const start = bytes.toString('hex', 0, 4);
  if (start === 'fffe0000' || start === '0000feff') return 'utf-32';
  if (start.startsWith('fffe')) return 'utf-16le';
  if (start.startsWith('feff')) return 'utf-16be';
  let even = 0;
  let odd = 0;
  for (let at = bytes.indexOf(0); at !== -1; at = bytes.indexOf(0, at + 1)) {
    if (at % 2 === 0) even++;
    else odd++;
  }
  // In UTF-16, ASCII characters have their zero byte always at the same side. Binary data has few zero bytes.
  const zeros = Math.max(even, odd);
  const isFew = zeros < Math.max(Math.min(2, bytes.length / 2), bytes.length / 8);
  if (isFew || zeros <= 10 * Math.min(even, odd)) return 'utf-8';
  return even > odd ? 'utf-16be' : 'utf-16le';
}

/** Returns undefined if the content is not text in UTF-16. */
export function decodeUtf16(content: Buffer): string | undefined {
  const encoding = detectEncoding(content);
  if (encoding !== 'utf-16le' && encoding !== 'utf-16be') return undefined;
  const units = Buffer.from(content.subarray(0, content.length - (content.length % 2)));
  const text = (encoding === 'utf-16be' ? units.swap16() : units).toString('utf16le');
  return text.includes('\0') ? undefined : text.replace(/^\ufeff/, '');
}

/** The characters 0x80 to 0x9f. In several releases of Node, `TextDecoder` decodes Windows-1252 as Latin-1. */
const WINDOWS_1252 = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ';

/** Also decodes Latin-1, whose printable characters are the same. */
export const decodeWindows1252 = (bytes: Buffer): string =>
  bytes.toString('latin1').replace(/[\x80-\x9f]/g, (each) => WINDOWS_1252.charAt(each.charCodeAt(0) - 0x80));

/** Removes the byte-order mark of UTF-8. */
export const withoutByteOrderMark = (bytes: Buffer): Buffer =>
  bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? bytes.subarray(3) : bytes;

/**
 * Decodes UTF-8, UTF-16, Latin-1 and Windows-1252, with or without a byte-order mark. The result for UTF-32 and for most binary
 * content contains `\0`.
 */
export function decodeTextFile(content: Buffer): string {
  const text = decodeUtf16(content) ?? (isUtf8(content) ? content.toString() : decodeMixed(content));
  return text.replace(/^\ufeff+/, '');
}

/** Decodes each run of bytes above 127 by itself, because a file that two editors have changed can contain both encodings. */
const decodeMixed = (content: Buffer): string =>
  withoutByteOrderMark(content)
    .toString('latin1')
    .replace(/[\x80-\xff]+/g, (characters) => {
      const run = Buffer.from(characters, 'latin1');
      return isUtf8(run) ? run.toString() : decodeWindows1252(run);
    });
