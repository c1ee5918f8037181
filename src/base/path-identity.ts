import { realpathSync, statSync } from 'node:fs';

/** Resolves symbolic links and, on Windows, the letter case. A path that does not exist stays as it is. */
export function realPath(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    return path;
  }
}

/**
 * Stays when a folder is renamed, and differs for a copy and for a new folder at the same path. Undefined for a missing folder, and
 * on a file system without times of creation, because inodes are reused.
 */
export function folderId(path: string): string | undefined {
  try {
    const { ino, birthtimeNs } = statSync(path, { bigint: true });
    // The file ids of NTFS have a sequence number, and Wine's times of creation change.
    if (process.platform === 'win32') return ino > 0n ? `${ino}` : undefined;
    return birthtimeNs > 0n ? `${ino}-${birthtimeNs}` : undefined;
  } catch {
    return undefined;
  }
}
