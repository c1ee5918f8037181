import { closeSync, openSync, readSync } from 'node:fs';

/** The only access to random numbers. */
export interface Random {
  /** `size` random bytes. */
  bytes(size: number): Buffer;
  /** A random integer from 0 to `bound - 1`; `bound` is 1 to 2^32. */
  below(bound: number): number;
}

/** Enough for the ids of a start, which then does not load node:crypto. */
const FIRST_BYTES = 256;
/** Size of a refill. Each call of node:crypto has an overhead of some microseconds. */
const LATER_BYTES = 4096;
let unused: Buffer | undefined;

/** Returns no bytes if the system has no such device. */
function readFirstBytes(): Buffer {
  const bytes = Buffer.alloc(FIRST_BYTES);
  let device: number | undefined;
  try {
    if (process.platform === 'linux') device = openSync('/dev/urandom', 'r');
    return bytes.subarray(0, device === undefined ? 0 : readSync(device, bytes));
  } catch {
    return bytes.subarray(0, 0);
  } finally {
    if (device !== undefined) closeSync(device);
  }
}

function randomBytes(size: number): Buffer {
  if (size > FIRST_BYTES) return process.getBuiltinModule('node:crypto').randomBytes(size);
  unused ??= readFirstBytes();
  if (size > unused.length) unused = process.getBuiltinModule('node:crypto').randomBytes(LATER_BYTES);
  const bytes = Buffer.from(unused.subarray(0, size));
  unused = unused.subarray(size);
  return bytes;
}

export const systemRandom: Random = {
  bytes: (size) => randomBytes(size),
  below: (bound) => Math.floor((randomBytes(4).readUInt32BE() / 2 ** 32) * bound),
};

/** Repeatable random numbers: the seed reproduces a failed run. */
export class SeededRandom implements Random {
  #state: number;

  constructor(seed: number) {
    // Small seeds differ in few bits. Mixing makes the first numbers of neighbouring seeds different.
    this.#state = Math.imul(seed ^ 0x9e3779b9, 0x85ebca6b) >>> 0 || 1;
  }

  /** xorshift32 */
  #next(): number {
    let x = this.#state;
    x ^= x << 13;
    x ^= x >>> 17;
    x ^= x << 5;
    return (this.#state = x >>> 0);
  }

  bytes(size: number): Buffer {
    const out = Buffer.alloc(size);
    for (let i = 0; i < size; i++) out[i] = this.#next() >>> 24;
    return out;
  }

  below(bound: number): number {
    return Math.floor((this.#next() / 2 ** 32) * bound);
  }

  /** Returns true with a probability of `percent` %. */
  chance(percent: number): boolean {
    return this.below(100) < percent;
  }

  pick<T>(items: readonly T[]): T {
    const item = items[this.below(items.length)];
    if (item === undefined) throw new RangeError('nothing to pick from');
    return item;
  }
}

/**
 * A random uuid in Kafka's format: 22 characters of base64url. As in Kafka, it never starts with a dash, which command
 * lines would read as a flag, and is never a reserved id (zero, one).
 */
export function randomUuid(random: Random): string {
  for (;;) {
    const bytes = random.bytes(16);
    bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40;
    bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80;
    const text = bytes.toString('base64url');
    if (!text.startsWith('-')) return text;
  }
}

/** The uuid of sixteen zero bytes: "no id". */
export const ZERO_UUID = 'AAAAAAAAAAAAAAAAAAAAAA';
