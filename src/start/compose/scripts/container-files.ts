/** The files of a container, in memory. Mounted ones are copied on first use, and the host's are never written. */
import { posix } from 'node:path';
import { InMemoryFs } from 'just-bash/browser';
import { thisContainer } from '../../image/index.ts';
import { isMountedFolder, mountAt, mountedText, pathOnHost, type Service } from '../file/service.ts';
import { UNKNOWN } from '../file/calls.ts';

const MAX_BYTES = 256 * 1024 * 1024;
const KAFKA_PROGRAM = /^\/(usr|opt\/kafka|opt\/bitnami\/kafka)\/bin\/kafka-[\w-]+(\.sh)?$/;
const SOCKET = /^\/dev\/tcp\/([^/]+)\/(\d+)$/;
const NOT_OF_IMAGE = /^\/(tmp|dev|proc)(\/|$)|\/bin(\/|$)/;

/** A live container knows its files and its ports. */
type Knowledge =
  | { readonly isOpen: (host: string, port: number) => boolean }
  /** Gets the path of a file that the image or another container may have. */
  | { readonly onUnknown: (path: string) => void };

export function containerFiles(service: Service, knowledge: Knowledge): InMemoryFs {
  const files = new InMemoryFs({}, { maxTotalBytes: MAX_BYTES });
  const seen = new Set(['/']);
  const listed = new Set<string>();

  function copy(path: string): void {
    if (seen.has(path)) return;
    seen.add(path);
    copy(posix.dirname(path));
    if (isMountedFolder(service, path)) return files.mkdirSync(path, { recursive: true });
    const text = mountedText(service, path) ?? (KAFKA_PROGRAM.test(path) || SOCKET.test(path) ? '' : undefined);
    if (text !== undefined) files.writeFileSync(path, text, 'utf8', { mode: 0o755 });
  }

  async function prepare(method: string, path: string): Promise<void> {
    const [, host, port] = SOCKET.exec(path) ?? [];
    if (host !== undefined && 'isOpen' in knowledge && !knowledge.isOpen(host, Number(port)))
      throw new Error(`${path}: Connection refused`);
    copy(path);
    const mount = mountAt(service, path)?.[1];
    const onHost = mount !== undefined && 'path' in mount ? pathOnHost(service, path) : undefined;
    if (method.startsWith('readdir') && onHost !== undefined && !listed.has(path)) {
      listed.add(path);
      for (const name of thisContainer({}).list(onHost)) copy(posix.join(path, name));
    }
    if ('isOpen' in knowledge || (await files.exists(path)) || path.startsWith('/dev/')) return;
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
        // Otherwise the mounted file would later replace the new one.
        if (/^(mv|cp)$/.test(method)) copy(posix.resolve('/', String(rest[0])));
        return member.call(files, path, ...rest);
      };
    },
  });
}
