/** A repair removes signs of damage before it has finished, so it stores its findings until then. */
import { join, relative } from 'node:path';
import { readFileIfThere, type FileSystem } from '../../base/index.ts';
import { crc32c } from '../../wire/records/index.ts';
import { LogDirectoryError } from '../directories/log-directory-error.ts';
import { UNFINISHED_REPAIR } from '../directories/unfinished-commands.ts';
import type { Finding } from './finding.ts';

const REMARK = ' (found by an unfinished repair)';

const checksumOf = (lines: readonly string[]): string => String(crc32c(Buffer.from(lines.join('\n'))));

/** Writes a checksum, and a line of JSON for each finding. Paths are relative, because the directory may move to a larger disk. */
export function storeFindings(fs: FileSystem, directory: string, findings: readonly Finding[]): void {
  const lineOf = (finding: Finding): string =>
    JSON.stringify({
      ...finding,
      path: relative(directory, finding.path),
      problem: finding.problem.replace(REMARK, ''),
    });
  const lines = [...new Set(findings.map(lineOf))];
  fs.replaceFile(join(directory, UNFINISHED_REPAIR), [checksumOf(lines), ...lines].join('\n'));
}

/** None if the last repair has finished. @throws FileError, LogDirectoryError */
export function storedFindings(fs: FileSystem, directory: string): Finding[] {
  const path = join(directory, UNFINISHED_REPAIR);
  const [checksum, ...lines] = readFileIfThere(fs, path)?.toString().trimEnd().split(/\r?\n/) ?? [];
  if (checksum === undefined) return [];
  const findings = checksum === checksumOf(lines) ? lines.map((line) => JSON.parse(line) as Finding) : [];
  if (findings.length === 0 || findings.some((each) => each.path.split(/[\\/]/).includes('..')))
    throw new LogDirectoryError(
      directory,
      `${path} is damaged. If you remove it, transactions in the repaired logs may get wrong results`,
    );
  return findings.map((each) => ({ ...each, path: join(directory, each.path), problem: each.problem + REMARK }));
}

export function removeFindings(fs: FileSystem, directory: string): void {
  fs.remove(join(directory, UNFINISHED_REPAIR));
  fs.syncDirectory(directory);
}
