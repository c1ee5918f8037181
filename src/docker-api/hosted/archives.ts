/** Copies files to and from the memory of a container, as tar archives. */
import { posix } from 'node:path';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { packTar, unpackTar, type TarEntry } from 'modern-tar';
import { messageOf } from '../../base/index.ts';
import { mountedBytes } from '../../containers/container/index.ts';
import type { HostedContainer } from './container.ts';
import { DockerError } from './docker-error.ts';

export const MAX_ARCHIVE_BYTES = 64 * 1024 * 1024;
const MAX_ENTRIES = 10_000;
const GZIP = Buffer.from([0x1f, 0x8b]);

/** Resolves to the paths in the container. Rejects with DockerError. */
export async function unpack({ files }: HostedContainer, folder: string, archive: Buffer): Promise<string[]> {
  try {
    const isCompressed = archive.subarray(0, GZIP.length).equals(GZIP);
    const bytes = isCompressed ? await promisify(gunzip)(archive, { maxOutputLength: MAX_ARCHIVE_BYTES }) : archive;
    const entries = await unpackTar(bytes);
    if (entries.length > MAX_ENTRIES) throw new Error(`it has more than ${MAX_ENTRIES} entries`);
    if (entries.length === 0 && bytes.some(Boolean)) throw new Error('it is no tar archive');
    for (const { header, data = new Uint8Array() } of entries) {
      const path = posix.join('/', folder, header.name);
      await files.mkdir(header.type === 'directory' ? path : posix.dirname(path), { recursive: true });
      if (header.type === 'file') await files.writeFile(path, data).then(() => files.chmod(path, 0o755));
      else if (header.type !== 'directory') throw new Error(`${header.name} is a ${header.type}`);
    }
    return entries.map(({ header }) => posix.join('/', folder, header.name));
  } catch (error) {
    throw new DockerError(400, `Ottla cannot unpack the archive: ${messageOf(error)}`);
  }
}

/** Resolves to the archive and to the value of Docker's header about the path. Rejects with DockerError. */
export async function pack(container: HostedContainer, given: string): Promise<{ archive: Buffer; stat: string }> {
  const { files, id } = container;
  const root = posix.resolve('/', given);
  const service = await container.withFiles();
  const info = await files.stat(root).catch(() => {
    throw new DockerError(404, `Could not find the file ${given} in container ${id}`);
  });

  async function entriesOf(path: string, name: string): Promise<TarEntry[]> {
    if ((await files.stat(path)).isFile) {
      const body = mountedBytes(service, path) ?? (await files.readFileBuffer(path));
      return [{ header: { name, size: body.length }, body }];
    }
    const inside = (await files.readdir(path)).map((each) => entriesOf(posix.join(path, each), `${name}/${each}`));
    return [{ header: { name: `${name}/`, size: 0, type: 'directory' } }, ...(await Promise.all(inside)).flat()];
  }

  const name = posix.basename(root) || '.';
  // Go's file mode has its highest bit for a folder.
  const stat = {
    name,
    size: info.size,
    mode: info.mode + (info.isDirectory ? 2 ** 31 : 0),
    mtime: info.mtime,
    linkTarget: '',
  };
  const archive = Buffer.from(await packTar(await entriesOf(root, name)));
  return { archive, stat: Buffer.from(JSON.stringify(stat)).toString('base64') };
}
