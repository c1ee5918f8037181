/** The archive inside the executable: a line of JSON with paths and sizes, then the contents, all compressed. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';

export function pack(files: ReadonlyMap<string, Buffer>): Buffer {
  const index = [...files].map(([path, content]) => [path, content.length]);
  return gzipSync(Buffer.concat([Buffer.from(`${JSON.stringify(index)}\n`), ...files.values()]));
}

export function unpack(archive: ArrayBuffer, folder: string): void {
  const bytes = gunzipSync(archive);
  let at = bytes.indexOf('\n') + 1;
  for (const [path, size] of JSON.parse(bytes.toString('utf8', 0, at)) as [string, number][]) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), bytes.subarray(at, (at += size)));
  }
}
