import { success, type ObjectStore, type Outcome } from '../../adapters/object-store/index.ts';
import { decodeManifest, isDamage, isIntactIndex, type Manifest } from './manifest.ts';
import { keyOf } from './object-keys.ts';
import { INDEX_KINDS, type RemoteSegment } from './remote-segment.ts';

interface LostObject {
  readonly kind: 'rsm-manifest' | 'indexes' | 'log';
  readonly message: string;
  /** Aiven's plug-in can compress or encrypt a segment. Ottla's objects would not fit its manifest. */
  readonly hasOtherFormat?: boolean;
}

/** The first of a segment's objects that is missing or too short, or its damaged manifest or indexes. Reads no cache and no records. */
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
  return isUnread ? success(undefined) : findDamagedIndexes(store, keyOf(segment, 'indexes'), manifest, sizes.indexes);
}

/** Two replicas that repair a segment at the same time can leave the indexes of one with the manifest of the other. */
async function findDamagedIndexes(
  store: ObjectStore,
  key: string,
  manifest: Manifest,
  sizeInBytes: number,
): Promise<Outcome<LostObject | undefined>> {
  if (manifest.checksums === undefined || sizeInBytes === 0) return success(undefined);
  const bytes = Buffer.allocUnsafe(sizeInBytes);
  const read = await store.read(key, 0, [bytes]);
  if (!read.ok) return read;
  const isIntact = INDEX_KINDS.every((kind) => {
    const { position, size } = manifest.indexes[kind];
    return isIntactIndex(manifest, kind, bytes.subarray(position, position + size));
  });
  return success(
    isIntact ? undefined : { kind: 'indexes', message: `${key} in ${store.name} does not fit its manifest` },
  );
}

async function checkLength(store: ObjectStore, key: string, bytes: number): Promise<Outcome<unknown>> {
  const found = await store.head(key);
  // A proxy can leave out the length, so the last byte decides.
  return found.ok && found.value.size < bytes ? store.read(key, bytes - 1, [Buffer.alloc(1)]) : found;
}
