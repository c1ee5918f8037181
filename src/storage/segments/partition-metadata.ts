import { readFileIfThere, ZERO_UUID, type FileSystem } from '../../base/index.ts';
import { fileIn } from './file-names.ts';

const FILE = 'partition.metadata';

/** The file with the topic id in a partition's folder. */
export function topicIdPath(directory: string): string {
  return fileIn(directory, FILE);
}

/** The topic id in `partition.metadata`; undefined if the file is missing or unreadable. */
export function readTopicId(fs: FileSystem, directory: string): string | undefined {
  const text = readFileIfThere(fs, fileIn(directory, FILE))?.toString('utf8') ?? '';
  return /^version: 0\ntopic_id: ([A-Za-z0-9_-]{22})\n?$/.exec(text)?.[1];
}

/**
 * Whether an id read from a file is the expected one, allowing for one corrupt character. Ids are random, so two different ones
 * never differ in a single character.
 */
export function isSameTopicId(found: string, expected: string): boolean {
  let different = 0;
  for (let i = 0; i < expected.length; i++) if (found[i] !== expected[i]) different++;
  return different < 2;
}

export const topicIdText = (topicId: string): string => `version: 0\ntopic_id: ${topicId}`;

/** Whether a part of the file was never written, as opposed to changed afterwards. @throws FileError */
export function isTopicIdTorn(fs: FileSystem, directory: string): boolean {
  const bytes = readFileIfThere(fs, topicIdPath(directory));
  return (bytes?.[topicIdText(ZERO_UUID).length - 1] ?? 0) === 0;
}

/** The first sync of the folder includes this file. If a power failure damages it before that, it is written again. */
export function writeTopicId(fs: FileSystem, directory: string, topicId: string): void {
  const file = fs.open(fileIn(directory, FILE), { create: true });
  try {
    file.truncate(0);
    file.write([Buffer.from(topicIdText(topicId))], 0);
  } finally {
    file.close();
  }
}
