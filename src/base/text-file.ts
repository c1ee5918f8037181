import { FileError } from './file-system.ts';

/** The encoding that a byte-order mark names. Nothing is guessed: text without a mark is UTF-8. */
export const encodingOf = (bytes: Buffer): 'utf-8' | 'utf-16le' | 'utf-16be' =>
  ({ fffe: 'utf-16le', feff: 'utf-16be' } as const)[bytes.toString('hex', 0, 2)] ?? 'utf-8';

export const NOT_TEXT = 'its encoding is not UTF-8, or UTF-16 with a byte-order mark; save it as UTF-8';

/** Decodes a user's file. Throws a FileError with the code `NOT_TEXT` for another encoding. */
export function decodeTextFile(bytes: Buffer, path: string): string {
  try {
    const text = new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
    // UTF-32, and UTF-16 without a mark, decode without an error.
    if (!text.includes('\0')) return text;
  } catch (cause) {
    throw new FileError(NOT_TEXT, 'read', path, cause);
  }
  throw new FileError(NOT_TEXT, 'read', path);
}

/** For formats such as PEM, where only comments have more than ASCII. Invalid bytes become U+FFFD. */
export const decodeLeniently = (bytes: Buffer): string => new TextDecoder(encodingOf(bytes)).decode(bytes);

/** Removes the byte-order mark of UTF-8 from bytes that are not decoded. */
export const withoutByteOrderMark = (bytes: Buffer): Buffer =>
  bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? bytes.subarray(3) : bytes;
