import type { File } from '../../base/index.ts';

const CHUNK_BYTES = 256 * 1024;

/** Whether the file has only zeros from `position` to its end. @throws FileError */
export function isZeroFrom(file: File, position: number): boolean {
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  const zeros = Buffer.alloc(CHUNK_BYTES);
  for (let at = position; ;) {
    const bytes = file.read(chunk, at);
    if (bytes === 0) return true;
    if (chunk.compare(zeros, 0, bytes, 0, bytes) !== 0) return false;
    at += bytes;
  }
}
