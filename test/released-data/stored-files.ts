import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';

/** The content of each file as base64, by its path in the data folder. */
export type Files = Readonly<Record<string, string>>;

/** What clients have read from a release, and its data folder after a kill and after a clean stop. */
export interface Stored {
  readonly contents: unknown;
  readonly killed: Files;
  readonly stopped: Files;
}

/** The folders with one file for each release. */
export const OF_NODES = fileURLToPath(new URL('.', import.meta.url));
export const OF_CLUSTERS = join(OF_NODES, 'clusters');
const SUFFIX = '.json.gz';

export function filesIn(folder: string): Files {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name));
  const regular = paths.filter((path) => statSync(path).isFile());
  return Object.fromEntries(regular.map((path) => [relative(folder, path), readFileSync(path).toString('base64')]));
}

export const releasesIn = (folder: string): string[] =>
  readdirSync(folder).flatMap((name) => (name.endsWith(SUFFIX) ? name.slice(0, -SUFFIX.length) : []));

export const load = (folder: string, release: string): Stored =>
  JSON.parse(gunzipSync(readFileSync(join(folder, release + SUFFIX))).toString()) as Stored;

export const store = (folder: string, release: string, stored: Stored): void =>
  writeFileSync(join(folder, release + SUFFIX), gzipSync(JSON.stringify(stored), { level: 9 }));
