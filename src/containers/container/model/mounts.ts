/** The files that are mounted into a container. */
import { hash } from 'node:crypto';
import { join, posix } from 'node:path';
import { decodeLeniently, diskFileSystem, isFileError, PrivateFolder } from '../../../base/index.ts';
import { isAccessible } from '../../../settings/index.ts';
import type { ContainerSpec, Mount } from './spec.ts';

const MAX_MOUNTED_BYTES = 32 * 1024 * 1024;

/** The mount that has this path of the container, and its target. The longest applies. */
export function mountAt({ mounts }: ContainerSpec, path: string): readonly [string, Mount] | undefined {
  const wanted = `${posix.resolve('/', path.trim())}/`;
  return [...mounts]
    .filter(([target]) => wanted.startsWith(`${target}/`))
    .sort(([one], [other]) => other.length - one.length)[0];
}

let folderOfFiles: PrivateFolder | undefined;

/** A file that only this user can read, and that is removed at the exit. */
export function fileWith(content: string | Buffer): string {
  const folder = (folderOfFiles ??= PrivateFolder.temporary().create());
  const name = hash('sha256', content);
  return isAccessible(folder.pathOf(name)) ? folder.pathOf(name) : folder.write(name, content);
}

/** Undefined if no file of this machine, config or secret is mounted there. */
export function pathOnHost(service: ContainerSpec, path: string): string | undefined {
  const [target = '', mount] = mountAt(service, path) ?? [];
  if (mount === undefined || 'volume' in mount) return undefined;
  const onHost = join(
    'path' in mount ? mount.path : fileWith(mount.content),
    posix.resolve('/', path.trim()).slice(target.length),
  );
  return 'path' in mount && service.mayRead?.(onHost) === false ? undefined : onHost;
}

export function isMountedFolder(service: ContainerSpec, path: string): boolean {
  const onHost = contentAt(service, path) === undefined ? pathOnHost(service, path) : undefined;
  return onHost !== undefined && isAccessible(onHost) && diskFileSystem.info(onHost)?.isDirectory === true;
}

export const workingFolderOf = ({ workingFolder, image }: ContainerSpec): string =>
  workingFolder ?? (image.includes('strimzi') ? '/opt/kafka' : image.includes('confluentinc') ? '/home/appuser' : '/');

function contentAt({ mounts }: ContainerSpec, path: string): Buffer | undefined {
  const mount = mounts.get(posix.resolve('/', path.trim()));
  return mount !== undefined && 'content' in mount ? Buffer.from(mount.content) : undefined;
}

/** Undefined if no such file is mounted, or if it cannot be read or is large. */
export function mountedText(service: ContainerSpec, path: string): string | undefined {
  const bytes = mountedBytes(service, path);
  return bytes && decodeLeniently(bytes).replace(/\r\n/g, '\n');
}

export function mountedBytes(service: ContainerSpec, path: string): Buffer | undefined {
  const content = contentAt(service, path);
  if (content !== undefined) return content;
  const onHost = pathOnHost(service, path);
  try {
    const info = onHost === undefined ? undefined : diskFileSystem.info(onHost);
    if (onHost === undefined || info === undefined || info.isDirectory || info.size > MAX_MOUNTED_BYTES)
      return undefined;
    // Devices and pipes have no size, and may have no end.
    return info.size === 0 ? Buffer.alloc(0) : diskFileSystem.readFile(onHost);
  } catch (error) {
    if (!isFileError(error)) throw error;
    return undefined;
  }
}
