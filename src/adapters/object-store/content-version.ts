import type { PutCondition } from './object-store.ts';

/** The version of an object in memory or in a folder. Like an ETag of S3, it depends on the content only. */
export const versionOf = (bytes: Uint8Array): string =>
  process.getBuiltinModule('node:crypto').createHash('sha256').update(bytes).digest('base64url');

export function holds(condition: PutCondition, current: Uint8Array | undefined): boolean {
  if (condition === 'absent') return current === undefined;
  return current !== undefined && versionOf(current) === condition.version;
}
