import { createHash } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { diskFileSystem } from '../../../base/index.ts';

const TYPES: Readonly<Record<string, string>> = {
  'index.html': 'text/html; charset=utf-8',
  'page.js': 'text/javascript; charset=utf-8',
  'page.css': 'text/css; charset=utf-8',
  'icon.svg': 'image/svg+xml',
};

/** Trusted Types without a policy: no script of the page can turn text into markup. */
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; " +
  "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

export const SAFETY_HEADERS = {
  'content-security-policy': POLICY,
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'same-origin',
};

interface PageFile {
  readonly plain: Buffer;
  readonly compressed: Buffer;
  readonly etag: string;
  readonly modifiedMs: number | undefined;
}

/** The built page, which is in dist/console, beside the folder of the chunks. */
export class PageFiles {
  readonly #files = new Map<string, PageFile>();

  async answer({ url, headers: given }: Request): Promise<Response> {
    const name = new URL(url).pathname.slice(1) || 'index.html';
    if (!Object.hasOwn(TYPES, name)) return new Response('not found', { status: 404, headers: SAFETY_HEADERS });
    const file = await read(name, this.#files.get(name));
    this.#files.set(name, file);
    const { etag } = file;
    const headers = { ...SAFETY_HEADERS, etag, 'cache-control': 'no-cache', vary: 'accept-encoding' };
    if (given.get('if-none-match') === etag) return new Response(null, { status: 304, headers });
    const isCompressed = /\bgzip\b/.test(given.get('accept-encoding') ?? '');
    return new Response(isCompressed ? file.compressed : file.plain, {
      headers: { ...headers, 'content-type': TYPES[name] ?? '', ...(isCompressed && { 'content-encoding': 'gzip' }) },
    });
  }
}

/** Reads a file again only if it has changed, as it does with `npm run console:watch`. */
async function read(name: string, known: PageFile | undefined): Promise<PageFile> {
  const path = fileURLToPath(new URL(`../console/${name}`, import.meta.url));
  const modifiedMs = diskFileSystem.info(path)?.modifiedMs ?? known?.modifiedMs;
  if (known !== undefined && known.modifiedMs === modifiedMs) return known;
  const plain = diskFileSystem.readFile(path);
  const etag = `W/"${createHash('sha256').update(plain).digest('base64url')}"`;
  return { plain, compressed: await promisify(gzip)(plain), etag, modifiedMs };
}
