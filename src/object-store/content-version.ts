import { atOnce, nodeCrypto, type Work } from '../base/index.ts';
import type { PutCondition } from './object-store.ts';

/** The indexes of a segment can have many MB. */
const STEP_BYTES = 128 * 1024;

/** The version of an object in memory or in a folder. Like an ETag of S3, it depends on the content only. */
export function* computingVersion(bytes: Uint8Array): Work<string> {
  const hash = nodeCrypto().createHash('sha256');
  for (let at = 0; at < bytes.length; at += STEP_BYTES) {
    if (at > 0) yield;
    hash.update(bytes.subarray(at, at + STEP_BYTES));
  }
  return hash.digest('base64url');
}

export const versionOf = (bytes: Uint8Array): string => atOnce(computingVersion(bytes));

export function holds(condition: PutCondition, current: Uint8Array | undefined): boolean {
  if (condition === 'absent') return current === undefined;
  return current !== undefined && versionOf(current) === condition.version;
}
