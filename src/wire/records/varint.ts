const TWO_31 = 2 ** 31;

/** Size of an int32 as a zigzag varint: 1 to 5 bytes. */
export function sizeOfVarint(value: number): number {
  const zigzag = ((value << 1) ^ (value >> 31)) >>> 0;
  if (zigzag < 0x80) return 1;
  if (zigzag < 0x4000) return 2;
  if (zigzag < 0x200000) return 3;
  return zigzag < 0x10000000 ? 4 : 5;
}

/** Writes an int32 as a zigzag varint. Returns the end position. */
export function writeVarint(out: Buffer, value: number, at: number): number {
  let left = ((value << 1) ^ (value >> 31)) >>> 0;
  let position = at;
  while (left >= 0x80) {
    out[position++] = (left & 0x7f) | 0x80;
    left >>>= 7;
  }
  out[position++] = left;
  return position;
}

/** Size of an integer of up to 53 bits as a zigzag varint: 1 to 8 bytes. */
export function sizeOfVarlong(value: number): number {
  if (value >= -TWO_31 && value < TWO_31) return sizeOfVarint(value);
  let bytes = 1;
  for (let left = zigzagOf(value); left >= 0x80; left = Math.floor(left / 128)) bytes++;
  return bytes;
}

/** Writes an integer of up to 53 bits as a zigzag varint. Returns the end position. */
export function writeVarlong(out: Buffer, value: number, at: number): number {
  if (value >= -TWO_31 && value < TWO_31) return writeVarint(out, value, at);
  let position = at;
  let left = zigzagOf(value);
  while (left >= 0x80) {
    out[position++] = (left % 128) | 0x80;
    left = Math.floor(left / 128);
  }
  out[position++] = left;
  return position;
}

// Doubling a number is always exact. For negative numbers above 2^53, subtracting 1 has no effect.
function zigzagOf(value: number): number {
  return value < 0 ? -value * 2 - 1 : value * 2;
}

/** Reads a varint of at most three bytes. Returns its zigzag value times four plus its size; 0 if it is longer. */
export function shortVarint(bytes: Buffer, at: number): number {
  const first = bytes[at]!;
  if (first < 0x80) return (first << 2) | 1;
  const second = bytes[at + 1]!;
  if (second < 0x80) return (second << 9) | ((first & 0x7f) << 2) | 2;
  const third = bytes[at + 2]!;
  return third < 0x80 ? (third << 16) | ((second & 0x7f) << 9) | ((first & 0x7f) << 2) | 3 : 0;
}

/** Decodes the signed value from the result of `shortVarint`. */
export const signed = (short: number): number => (short >>> 3) ^ -((short >>> 2) & 1);
