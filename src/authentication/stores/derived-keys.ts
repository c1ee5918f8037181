/** Keeps the keys that were derived from passwords. One takes up to seconds, and each change of a node's configs reads its stores again. */
import { createHash } from 'node:crypto';
import { atOnce, inSlices, type Clock, type Work } from '../../base/index.ts';

export interface Derivation {
  now(): Buffer;
  /** Without blocking the event loop. */
  later(clock: Clock): Promise<Buffer>;
}

/** A store needs up to five keys. */
const MAX_KEYS = 256;

/** By a hash of their parameters, oldest first. */
const keys = new Map<string, Buffer>();

/** Set while `deriveKeysLater` calls `read`. `derivedKey` then lists an unknown key here and throws, instead of deriving it. */
let missing: Map<string, Derivation> | undefined;

function keep(id: string, key: Buffer): Buffer {
  keys.delete(id);
  keys.set(id, key);
  const [oldest = ''] = keys.keys();
  if (keys.size > MAX_KEYS) keys.delete(oldest);
  return key;
}

/** @param parameters all values that determine the key */
export function derivedKey(parameters: readonly (string | number | Buffer)[], derivation: Derivation): Buffer {
  const id = createHash('sha256').update(JSON.stringify(parameters)).digest('hex');
  if (missing === undefined || keys.has(id)) return keep(id, keys.get(id) ?? derivation.now());
  missing.set(id, derivation);
  throw new Error('the key is not derived yet');
}

export const slicedDerivation = (work: Work<Buffer>): Derivation => ({
  now: () => atOnce(work),
  async later(clock) {
    let key: Buffer = Buffer.alloc(0);
    function* steps(): Work {
      key = yield* work;
    }
    await inSlices(clock, steps());
    return key;
  },
});

/** Derives the keys that `read` needs without blocking the event loop, so that its next call is quick. */
export async function deriveKeysLater(clock: Clock, read: () => unknown): Promise<void> {
  for (let left = MAX_KEYS; left > 0; left--) {
    const wanted = (missing = new Map<string, Derivation>());
    try {
      read();
    } catch {
      // A key is missing, or the next call reports the error.
    } finally {
      missing = undefined;
    }
    if (wanted.size === 0) return;
    for (const [id, derivation] of wanted) {
      // The next call reports invalid parameters.
      const key = await derivation.later(clock).catch(() => undefined);
      if (key === undefined) return;
      keep(id, key);
    }
  }
}
