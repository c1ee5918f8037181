import { success, type ObjectStore, type Outcome } from '../object-store/index.ts';
import { decodeManifest, isDamage } from './manifest.ts';
import { keyOf } from './object-keys.ts';
import type { RemoteSegment } from './remote-segment.ts';

interface LostObject {
  readonly kind: 'rsm-manifest' | 'indexes' | 'log';
  readonly message: string;
  /** Aiven's plug-in can compress or encrypt a segment. Ottla's objects would not fit its manifest. */
  readonly hasOtherFormat?: boolean;
}

/** The first of a segment's objects that is missing or too short, or its damaged manifest. Reads no cache and no records. */
export async function findLostObject(
  store: ObjectStore,
  segment: RemoteSegment,
): Promise<Outcome<LostObject | undefined>> {
  const key = keyOf(segment, 'rsm-manifest');
  const object = await store.get(key);
  if (!object.ok) return object.kind === 'absent' ? success({ kind: 'rsm-manifest', message: object.message }) : object;
  const manifest = decodeManifest(object.value.bytes, segment);
  const isUnread = typeof manifest === 'string';
  if (isUnread && isDamage(manifest))
    return success({ kind: 'rsm-manifest', message: `${key} in ${store.name} ${manifest}` });
  // The sizes of another format are unknown, so its objects only need to exist.
  const ends = isUnread ? [0] : Object.values(manifest.indexes).map(({ position, size }) => position + size);
  const sizes = { indexes: Math.max(...ends), log: isUnread ? 0 : segment.sizeInBytes };
  for (const kind of ['indexes', 'log'] as const) {
    const found = await checkLength(store, keyOf(segment, kind), sizes[kind]);
    if (found.ok) continue;
    return found.kind === 'absent' || found.kind === 'damaged'
      ? success({ kind, message: found.message, hasOtherFormat: isUnread })
      : found;
  }
  return success(undefined);
}

async function checkLength(store: ObjectStore, key: string, bytes: number): Promise<Outcome<unknown>> {
  const found = await store.head(key);
  // A proxy can leave out the length, so the last byte decides.
  return found.ok && found.value.size < bytes ? store.read(key, bytes - 1, [Buffer.alloc(1)]) : found;
}
