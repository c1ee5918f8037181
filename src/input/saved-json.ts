/** Reads text and JSON as editors and shells save them. */
import { decodeTextFile, diskFileSystem, readUnsized, type FileError } from '../base/index.ts';
import { JsonScanner, parseExactJson, parseJsonWithNumbersAsText } from '../schemas/serde/index.ts';

/** Half of the longest string of V8. */
export const MAX_JSON_BYTES = 256 * 1024 * 1024;

/** Checks and conversions are recursive. */
const MAX_DEPTH = 500;

export function readFile(path: string): Buffer {
  try {
    const size = diskFileSystem.info(path)?.size ?? 0;
    const bytes =
      size === 0
        ? readUnsized(path, MAX_JSON_BYTES)
        : size > MAX_JSON_BYTES
          ? undefined
          : diskFileSystem.readFile(path);
    if (bytes !== undefined) return bytes;
  } catch (cause) {
    throw new Error(`${path} cannot be read: ${(cause as FileError).code}`, { cause });
  }
  throw new Error(`${path} has more than ${MAX_JSON_BYTES} bytes; divide it into several files`);
}

const lineAt = (text: string, position: number): number => text.slice(0, position).split(/\r\n?|\n/).length;

/** Names the first property that an object has twice with different values, of which JSON keeps only the last. */
export function repeatedProperty(name: string, text: string): string[] {
  const found: string[] = [];
  parseJsonWithNumbersAsText(text, (property, position) => {
    found[0] ??= `${name}, line ${lineAt(text, position)}: ${property} is there twice: remove one`;
  });
  return found;
}

/** Keeps all digits of numbers. Throws an error with the name and the place of a mistake. */
export function readJson(name: string, bytes: Buffer): unknown {
  const text = decodeTextFile(bytes, name);
  const scanner = new JsonScanner();
  for (let at = 0; at < text.length; at++)
    if (scanner.step(text.charCodeAt(at)) && scanner.depth > MAX_DEPTH)
      throw new Error(`${name}, line ${lineAt(text, at)}: lists and objects can be nested at most ${MAX_DEPTH} deep`);
  try {
    return parseExactJson(text);
  } catch (cause) {
    const reason = withoutQuote(cause as Error, text)
      .replace(
        /(?: in JSON)? at position (\d+).*/,
        (_, position: string) => ` in line ${lineAt(text, Number(position))}`,
      )
      .replace(/[\s\p{Cc}]+/gu, ' ');
    throw new Error(`${name} is not JSON: ${reason}`, { cause });
  }
}

/** Some errors of `JSON.parse` quote the text around a mistake, which can have a password. */
function withoutQuote({ message }: Error, text: string): string {
  try {
    if (message.endsWith('is not valid JSON')) parseJsonWithNumbersAsText(text);
    return message;
  } catch (error) {
    return (error as Error).message;
  }
}
