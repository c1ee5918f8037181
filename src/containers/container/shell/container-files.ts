/** The files of a container, in memory. Mounted ones are copied on first use, and the host's are never written. */
import { posix } from 'node:path';
import { InMemoryFs } from 'just-bash/browser';
import { thisContainer } from '../../image/index.ts';
import { UNKNOWN } from '../model/calls.ts';
import { isMountedFolder, mountAt, mountedText, pathOnHost } from '../model/mounts.ts';
import type { ContainerSpec } from '../model/spec.ts';

const MAX_BYTES = 256 * 1024 * 1024;
const KAFKA_PROGRAM = /^\/(usr|opt\/kafka|opt\/bitnami\/kafka)\/bin\/kafka-[\w-]+(\.sh)?$/;
const NOT_OF_IMAGE = /^\/(tmp|dev|proc)(\/|$)|\/bin(\/|$)/;

type Knowledge =
  /** For a live container, which knows all its files. Gets each file or folder that a program writes. */
  | { readonly onWrite: (path: string) => void }
  /** Gets the path of a file that the image or another container may have. */
  | { readonly onUnknown: (path: string) => void };

export function containerFiles(service: ContainerSpec, knowledge: Knowledge): InMemoryFs {
  const files = new InMemoryFs({}, { maxTotalBytes: MAX_BYTES });
  const seen = new Set(['/']);
  const listed = new Set<string>();

  function copy(path: string): void {
    if (seen.has(path)) return;
    seen.add(path);
    copy(posix.dirname(path));
    if (isMountedFolder(service, path)) return files.mkdirSync(path, { recursive: true });
    const text = mountedText(service, path) ?? (KAFKA_PROGRAM.test(path) ? '' : undefined);
    if (text !== undefined) files.writeFileSync(path, text, 'utf8', { mode: 0o755 });
  }

  async function prepare(method: string, path: string): Promise<void> {
    copy(path);
    const mount = mountAt(service, path)?.[1];
    const onHost = mount !== undefined && 'path' in mount ? pathOnHost(service, path) : undefined;
    if (method.startsWith('readdir') && onHost !== undefined && !listed.has(path)) {
      listed.add(path);
      for (const name of thisContainer({}).list(onHost)) copy(posix.join(path, name));
    }
    if ('onWrite' in knowledge || (await files.exists(path)) || path.startsWith('/dev/')) return;
    // A mounted file that was not copied is too large, or cannot be read.
    if (onHost !== undefined && !thisContainer({}).hasFile(onHost)) return;
    const isRead = method.startsWith('readFile');
    const isOfOthers = service.isBuilt || mountAt(service, path) !== undefined;
    if (isRead || (isOfOthers && /^(exists|l?stat|readdir)/.test(method) && !NOT_OF_IMAGE.test(path)))
      knowledge.onUnknown(path);
    if (isRead) files.writeFileSync(path, `${UNKNOWN}\n`);
  }

  for (const [target, mount] of service.mounts)
    if ('volume' in mount) files.mkdirSync(target, { recursive: true });
    else copy(target);
  for (const folder of ['/tmp', '/opt/kafka/bin', '/opt/bitnami/kafka/bin'])
    files.mkdirSync(folder, { recursive: true });
  return new Proxy(files, {
    get(_, method: string) {
      const member = (files as unknown as Record<string, (...args: unknown[]) => unknown>)[method];
      if (typeof member !== 'function') return member;
      // just-bash writes a file for each of its programs, but not as an executable one.
      if (method === 'writeFileSync')
        return (path: string, text: string) => files.writeFileSync(path, text, 'utf8', { mode: 0o755 });
      if (/Sync$|^(resolvePath|getAllPaths)$/.test(method)) return member.bind(files);
      return async (path: string, ...rest: unknown[]) => {
        await prepare(method, posix.resolve('/', path));
        const target = posix.resolve('/', /^(mv|cp)$/.test(method) ? String(rest[0]) : path);
        // Otherwise the mounted file would later replace the new one.
        copy(target);
        if ('onWrite' in knowledge && /^(mv|cp|writeFile|appendFile)$/.test(method)) knowledge.onWrite(target);
        return member.call(files, path, ...rest);
      };
    },
  });
}
