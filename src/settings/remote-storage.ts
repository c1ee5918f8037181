import { isInside } from '../base/index.ts';
import { UnusableConfigError } from '../broker/index.ts';
import { REMOTE_STORAGE, type RemoteStorageSettings } from '../config/index.ts';

/**
 * Throws UnusableConfigError for remote storage that would lose records.
 * @param dataFolders undefined for a single broker with its data in memory
 */
export function refuseRemoteStorage(
  settings: RemoteStorageSettings | undefined,
  dataFolders: readonly string[] | undefined,
  say: (flag: string) => string = String,
): void {
  if (settings === undefined || dataFolders === undefined) return;
  const { location } = settings;
  if (location.kind === 'memory')
    refuse(
      `${say('--remote-storage')} memory is for a single broker with ${say('--memory')}: name a folder or s3://bucket/prefix`,
    );
  if (location.kind !== 'folder') return;
  const outer = dataFolders.find((folder) => isInside(location.path, folder));
  if (outer !== undefined)
    refuse(`the remote storage ${location.path} is in the data folder ${outer}: choose a folder outside of it`);
}

function refuse(message: string): never {
  throw new UnusableConfigError([{ name: REMOTE_STORAGE, message }]);
}
