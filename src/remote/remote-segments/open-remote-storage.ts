import type { RemoteStorageSettings } from '../../config/index.ts';
import { openStore, type ObjectStore, type StoreEnvironment } from '../../adapters/object-store/index.ts';
import { RemoteSegments } from './remote-segments.ts';

/**
 * Sends no request, so it succeeds also while the store is away.
 * @param environment its `store` replaces the one of the settings
 */
export async function openRemoteStorage(
  settings: RemoteStorageSettings,
  environment: StoreEnvironment & { readonly store?: ObjectStore | undefined },
): Promise<RemoteSegments> {
  const store = environment.store ?? (await openStore(settings.location, environment));
  return new RemoteSegments(store, environment.clock, settings);
}
