import { isFileError } from '../base/index.ts';

/** Advice for errors of the file system, by Node's error code. */
const ADVICE: Readonly<Record<string, string>> = {
  EACCES: 'permission denied; grant this user access, or choose another path',
  EPERM: 'permission denied; grant this user access, or choose another path',
  EROFS: 'the file system is read-only; choose another path',
  EEXIST: 'a file with this name exists; choose a directory',
  ENOTDIR: 'a part of the path is a file; choose a directory',
  EISDIR: 'the path is a directory; choose a file',
  ENOENT: 'the file or directory does not exist; check the path',
  ENOSPC: 'the disk is full; free some space, or choose another path',
  EDQUOT: 'the quota of the disk is used up; free some space, or choose another path',
  EMFILE: 'too many files are open; raise the limit (ulimit -n)',
  ENFILE: 'this machine has too many files open; close some programs',
  EIO: 'the disk failed; check the system log',
  ENAMETOOLONG: 'the path is too long; choose another path',
};

/** Returns advice for a file system error; undefined if the error message is sufficient. */
export function adviceOn(error: unknown): string | undefined {
  if (isFileError(error)) return ADVICE[error.code];
  return Error.isError(error) ? adviceOn(error.cause) : undefined;
}

/** The message of an error with advice, as the command prints it. */
export function errorLines(error: Error, before = ''): string {
  const advice = adviceOn(error);
  const lines = `${before}${error.message}${advice === undefined ? '' : `: ${advice}`}`.split('\n');
  return lines.map((line) => `ottla: ${line}\n`).join('');
}

export const printError = (error: Error, before = ''): void => void process.stderr.write(errorLines(error, before));

/** A broker cannot start on a full disk, so it cannot delete anything itself. */
const MAKING_ROOM =
  'to make room in the data folder, remove the folders that end in -delete, or the folders TOPIC-0, TOPIC-1, ... of a topic ' +
  'that you can lose; then start, and delete that topic. Keep all other files, and the folders that begin with _';

const isDiskFull = (error: unknown): boolean =>
  isFileError(error) ? ['ENOSPC', 'EDQUOT'].includes(error.code) : Error.isError(error) && isDiskFull(error.cause);

/** Like `errorLines`, for an error that ends a node or its start. */
export const failureLines = (error: Error, before = ''): string =>
  errorLines(error, before) + (isDiskFull(error) ? `ottla: ${MAKING_ROOM}\n` : '');

/** Exit codes that scripts can rely on. */
const EXIT = { failed: 1, misused: 2 } as const;

export function exitWith(error: Error): never {
  process.stderr.write(failureLines(error));
  process.exit(error.name === 'UnusableConfigError' ? EXIT.misused : EXIT.failed);
}

/** For `catch`: ends the process for a mistake of the user, and throws any other error again. */
export function exitOnUserError(error: unknown): never {
  if (!isUserError(error)) throw error;
  return exitWith(error);
}

/** By name, because some belong to higher layers or to parts that load on first use. */
const USER_ERRORS = [
  'UnusableConfigError',
  'LogDirectoryError',
  'MetadataLogError',
  'ListenError',
  'ClusterStartError',
  'FileError',
  'ForeignFileError',
  'ContentsError',
  'ProjectError',
];

/** Whether the message is meant for the user. Other errors are defects. */
export const isUserError = (error: unknown): error is Error => Error.isError(error) && USER_ERRORS.includes(error.name);
