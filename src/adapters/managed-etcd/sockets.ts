import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { diskFileSystem, isFileError, PrivateFolder, type Random } from '../../base/index.ts';

/** The path of a Unix socket has at most 103 bytes on macOS. */
const MAX_FOLDER_BYTES = 80;

/** Names in the folder of the sockets. etcd wants a port in each. */
export const CLIENT_SOCKET = 'client:0';
export const peerSocket = (voterId: number): string => `peer${voterId}:0`;

/** Relative to etcd's working directory, so a member has the same URL on all nodes. */
export const peerUrl = (voterId: number): string => `unix://${peerSocket(voterId)}`;
export const voterOfUrl = (url: string): number => Number(/^unix:\/\/peer(\d+):0$/.exec(url)?.[1]);

/**
 * Creates a folder that only this user can enter. The data folder is the last choice, because its path may be long, and shared
 * folders of virtual machines take no sockets. Returns undefined if no place is usable.
 */
export function makeSocketFolder(dataFolder: string, random: Random): string | undefined {
  const name = `ottla-etcd-${random.bytes(8).toString('hex')}`;
  for (const parent of [tmpdir(), '/tmp', '/dev/shm', dataFolder]) {
    const folder = join(parent, name);
    if (Buffer.byteLength(folder) > MAX_FOLDER_BYTES) continue;
    try {
      return new PrivateFolder(folder).create().path;
    } catch (error) {
      if (!isFileError(error)) throw error;
    }
  }
  return undefined;
}

/** Cleaners such as systemd-tmpfiles remove old files from /tmp, and do not recognize etcd's sockets as open by their relative paths. */
export function touchSockets(folder: string, nowMs: number): void {
  try {
    for (const name of diskFileSystem.list(folder)) diskFileSystem.setModified(join(folder, name), nowMs);
  } catch (error) {
    // etcd removes its sockets when it ends.
    if (!isFileError(error)) throw error;
  }
}
