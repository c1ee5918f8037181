import { FolderStore, type StoreEnvironment } from './folder-store.ts';
import { MemoryStore } from './memory-store.ts';
import type { ObjectStore } from './object-store.ts';
import { withPrefix } from './prefixed-store.ts';
import type { StoreLocation } from './store-location.ts';

/** Sends no request to the store, so it succeeds also while the store is away. */
export async function openStore(location: StoreLocation, environment: StoreEnvironment): Promise<ObjectStore> {
  if (location.kind === 'memory') return new MemoryStore(environment.clock);
  if (location.kind === 'folder') return withPrefix(new FolderStore(location.path, environment), location.prefix);
  const { openS3Store } = await import('./s3-store.ts');
  return withPrefix(await openS3Store(location, environment.clock), location.prefix);
}
