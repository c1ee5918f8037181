import { FolderStore, type StoreEnvironment } from './folder-store.ts';
import { MemoryStore } from './memory-store.ts';
import type { ObjectStore } from './object-store.ts';
import { withPrefix } from './prefixed-store.ts';

export type StoreLocation =
  { readonly kind: 'memory' } | { readonly kind: 'folder'; readonly path: string; readonly prefix: string };

/** Sends no request, so it succeeds also while the store is away. */
export async function openStore(location: StoreLocation, environment: StoreEnvironment): Promise<ObjectStore> {
  if (location.kind === 'memory') return new MemoryStore(environment.clock);
  return withPrefix(new FolderStore(location.path, environment), location.prefix);
}
