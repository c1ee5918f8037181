/** Keeps the keys that were derived from passwords. One takes up to seconds, and each change of a node's configs reads its stores again. */
import { createHash } from 'node:crypto';

/** A store needs up to five keys. */
const MAX_KEYS = 256;

/** By a hash of their parameters, oldest first. */
const keys = new Map<string, Buffer>();

/** @param parameters all values that determine the key */
export function derivedKey(parameters: readonly (string | number | Buffer)[], derive: () => Buffer): Buffer {
  const id = createHash('sha256').update(JSON.stringify(parameters)).digest('hex');
  const key = keys.get(id) ?? derive();
  keys.delete(id);
  keys.set(id, key);
  const [oldest = ''] = keys.keys();
  if (keys.size > MAX_KEYS) keys.delete(oldest);
  return key;
}
