import { join } from 'node:path';
import { isFileError, randomUuid, type FileSystem, type Random } from '../../base/index.ts';
import { withChecksum, withoutChecksum } from '../segments/blank-checksum.ts';
import { LogDirectoryError } from './log-directory-error.ts';

const FILE = 'meta.properties';
const VERSION = '1';

/** The cluster, broker and directory ids of a log directory. */
export interface MetaProperties {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly directoryId: string;
}

export interface ExpectedMeta {
  readonly nodeId: number;
  readonly clusterId: string | undefined;
}

/** The unchecked fields of `meta.properties`; undefined if the directory has no such file. Throws FileError. */
export function readMetaFields(fs: FileSystem, directory: string): ReadonlyMap<string, string> | undefined {
  const path = join(directory, FILE);
  return fs.info(path) && parse(fs.readFile(path).toString('utf8'));
}

/** The cluster and the node that a log directory belongs to; undefined if it is new or its file cannot be read. */
export function identityOf(
  fs: FileSystem,
  directory: string,
): { readonly clusterId: string | undefined; readonly nodeId: number } | undefined {
  try {
    const fields = readMetaFields(fs, directory);
    return fields && { clusterId: fields.get('cluster.id'), nodeId: Number(fields.get('node.id')) };
  } catch (error) {
    if (!isFileError(error)) throw error;
    return undefined;
  }
}

/**
 * Reads `meta.properties` (version 1) and compares it with the expected ids, or writes it in a new directory.
 * @throws LogDirectoryError if the directory belongs to another broker or cluster, or has a later format
 */
export function checkMetaProperties(
  fs: FileSystem,
  random: Random,
  directory: string,
  expected: ExpectedMeta,
): MetaProperties {
  const path = join(directory, FILE);
  if (fs.info(path) === undefined) {
    const created = {
      clusterId: expected.clusterId ?? randomUuid(random),
      nodeId: expected.nodeId,
      directoryId: randomUuid(random),
    };
    writeMetaProperties(fs, directory, created);
    return created;
  }
  const text = fs.readFile(path).toString('utf8');
  if (withoutChecksum(text) === undefined) {
    throw new LogDirectoryError(
      directory,
      `${path} is damaged: its last line does not match the others. Restore the file; if it was edited on purpose, remove that line`,
    );
  }
  const fields = parse(text);
  const version = fields.get('version');
  if (version !== VERSION) {
    const what = version === undefined ? 'has no version' : `has version ${version}`;
    throw new LogDirectoryError(
      directory,
      `${path} ${what}, and only version ${VERSION} is known: use a broker of the version that wrote it, or another directory`,
    );
  }
  const clusterId = fields.get('cluster.id');
  if (clusterId === undefined || clusterId === '') {
    throw new LogDirectoryError(directory, `${path} has no cluster.id: restore the file, or use another directory`);
  }
  if (expected.clusterId !== undefined && clusterId !== expected.clusterId) {
    throw new LogDirectoryError(
      directory,
      `${directory} belongs to cluster ${clusterId}, and this broker to ${expected.clusterId}: start with that cluster id, or use another directory`,
    );
  }
  const nodeId = fields.get('node.id');
  if (nodeId !== String(expected.nodeId)) {
    throw new LogDirectoryError(
      directory,
      `${directory} belongs to node ${nodeId ?? '(none)'}, and this is node ${expected.nodeId}: set node.id to ${nodeId ?? 'the right one'}, or use another directory`,
    );
  }
  const directoryId = fields.get('directory.id') ?? randomUuid(random);
  const found = { clusterId, nodeId: expected.nodeId, directoryId };
  if (!fields.has('directory.id')) writeMetaProperties(fs, directory, found);
  return found;
}

export function writeMetaProperties(
  fs: FileSystem,
  directory: string,
  { clusterId, nodeId, directoryId }: MetaProperties,
): void {
  const lines = [`cluster.id=${clusterId}`, `directory.id=${directoryId}`, `node.id=${nodeId}`, `version=${VERSION}`];
  fs.replaceFile(join(directory, FILE), withChecksum(`#\n${lines.join('\n')}\n# checksum:\n`));
}

/** Parses the subset of Java's properties format that brokers write: `name=value`, comments, and backslash escapes. */
function parse(text: string): Map<string, string> {
  const fields = new Map<string, string>();
  for (const line of text.split(/\r?\n/)) {
    const match = /^\s*([^#!\s=:][^\s=:]*)\s*[=:]\s*(.*?)\s*$/.exec(line);
    if (match !== null) fields.set(match[1] as string, (match[2] as string).replace(/\\(.)/g, '$1'));
  }
  return fields;
}
