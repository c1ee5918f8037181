/** Whether bytes are text. */
import { isUtf8 } from 'node:buffer';

/** Zero bytes are valid UTF-8, but they come from UTF-16, or from binary data. */
export const isText = (bytes: Buffer): boolean => isUtf8(bytes) && !bytes.includes(0);

/** Control characters, except white space and the escape of coloured text. */
const isControl = (byte: number): boolean => byte < 0x09 || (byte > 0x0d && byte < 0x1b);

/**
 * Text that a person would write. Avro and Protobuf can be valid text, with lengths and tags as control characters.
 * @param isCut whether the bytes can end within a character
 */
export function isReadable(bytes: Buffer, isCut = false): boolean {
  const lastStart = isCut ? bytes.findLastIndex((byte) => (byte & 0xc0) !== 0x80) : bytes.length;
  return isUtf8(bytes.subarray(0, Math.max(lastStart, bytes.length - 4, 0))) && !bytes.some(isControl);
}
