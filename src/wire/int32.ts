/**
 * Like `buffer.readInt32BE`, which takes five times as long in Node 20. For fields that are read for each batch.
 * @throws RangeError
 */
export function readInt32(buffer: Buffer, at: number): number {
  const first = buffer[at];
  const last = buffer[at + 3];
  if (first === undefined || last === undefined) return buffer.readInt32BE(at);
  return (first << 24) | (buffer[at + 1]! << 16) | (buffer[at + 2]! << 8) | last;
}
