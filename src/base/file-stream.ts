import { closeSync, createReadStream, openSync, readSync } from 'node:fs';
import type { Readable } from 'node:stream';

/** Reads a file from its start to its end. Unlike `FileSystem`, it also reads pipes, such as `<(command)` of a shell. */
export const streamOfFile = (path: string): Readable => createReadStream(path);

const PIECE_BYTES = 1024 * 1024;

/** Reads a pipe or a device, which has no size. Undefined if it has more bytes than the limit. */
export function readUnsized(path: string, maxBytes: number): Buffer | undefined {
  const [file, piece] = [openSync(path, 'r'), Buffer.allocUnsafe(PIECE_BYTES)];
  const pieces: Buffer[] = [];
  try {
    for (let total = 0; total <= maxBytes;) {
      const count = readSync(file, piece);
      if (count === 0) return Buffer.concat(pieces);
      pieces.push(Buffer.from(piece.subarray(0, count)));
      total += count;
    }
    return undefined;
  } finally {
    closeSync(file);
  }
}
