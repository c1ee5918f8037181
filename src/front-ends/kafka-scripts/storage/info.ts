import { normalize } from 'node:path';
import { readMetaFields } from '../../../storage/index.ts';
import type { Session } from '../session.ts';

type Fields = ReadonlyMap<string, string>;

const PRINTED_FIELDS = ['broker.id', 'cluster.id', 'directory.id', 'node.id', 'version'];

/** `kafka-storage info`. Returns the exit code. */
export function printInfo(directories: readonly string[], session: Session): number {
  const found: string[] = [];
  const problems: string[] = [];
  let first: Fields | undefined;
  for (const path of directories.map((each) => normalize(each).replace(/(?<=.)\/$/, ''))) {
    const info = session.fs.info(path);
    if (info?.isDirectory !== true) {
      problems.push(`${path} ${info === undefined ? 'does not exist' : 'is not a directory'}`);
      continue;
    }
    found.push(path);
    const fields = readMetaFields(session.fs, path);
    if (fields === undefined) problems.push(`${path} is not formatted.`);
    else problems.push(...mismatch((first ??= fields), fields));
  }
  if (first !== undefined && (first.get('version') ?? '0') === '0')
    problems.push('The directories are formatted for ZooKeeper, not for KRaft.');
  session.printAll(section('log directory', 'log directories', found));
  if (first !== undefined) session.print(`Found metadata: {${fieldsText(first)}}\n`);
  session.printAll(section('problem', 'problems', problems));
  return problems.length > 0 ? 1 : 0;
}

function mismatch(one: Fields, other: Fields): string[] {
  const id = ['cluster', 'node'].find((name) => one.get(`${name}.id`) !== other.get(`${name}.id`));
  return id === undefined ? [] : [`Mismatched ${id} IDs between storage directories.`];
}

const fieldsText = (fields: Fields): string =>
  PRINTED_FIELDS.filter((name) => fields.has(name))
    .map((name) => `${name}=${fields.get(name)}`)
    .join(', ');

const section = (singular: string, plural: string, items: readonly string[]): string[] =>
  items.length === 0
    ? []
    : [`Found ${items.length === 1 ? singular : plural}:`, ...items.map((item) => `  ${item}`), ''];
