import { diskFileSystem, every, isFileError, processStatus, systemClock } from '../base/index.ts';

const CHECK_MS = 500;
const SHELL = /^(ba|da|z|k|a)?sh$/;
/** Matches a shell's background operator, but not `&&`, `2>&1` or `&>`. */
const BACKGROUND = /(^|[^&>])&(?![&>])/;

/**
 * Calls `then` once when the package manager that started this program (npm run, for example) has ended: a signal to
 * npm ends npm and its shell, but does not reach the broker. Returns a function that stops watching. Ignores scripts
 * that start the broker in the background.
 */
export function onPackageManagerEnded(then: () => void): () => void {
  const script = process.env['npm_lifecycle_script'] ?? '';
  if (!/\b(ottla|main\.js)\b/.test(script) || BACKGROUND.test(script)) return () => {};
  const parent = process.ppid;
  const status = processStatus(parent);
  const beyondShell = status !== undefined && SHELL.test(status.name) ? status.parent : undefined;
  const stop = every(systemClock, CHECK_MS, () => {
    const isThere =
      process.ppid === parent && (beyondShell === undefined || processStatus(parent)?.parent === beyondShell);
    if (isThere) return;
    stop();
    then();
  });
  return stop;
}

/**
 * Whether `nohup` started this program. Node resets the ignored SIGHUP, so this checks two other signs: shells set `_`
 * to the path of the started program, and GNU nohup replaces a terminal on stdin by a write-only file.
 */
export function isUnderNohup(): boolean {
  return /(^|\/)nohup$/.test(process.env['_'] ?? '') || isStdinWriteOnly();
}

/** Access mode of an open file, in the lowest bits of its flags (open(2)). */
const ACCESS = { mask: 3, writeOnly: 1 } as const;

/** Linux only: proc_pid_fdinfo(5). */
function isStdinWriteOnly(): boolean {
  try {
    const info = diskFileSystem.readFile('/proc/self/fdinfo/0').toString();
    const flags = parseInt(/^flags:\s*(\d+)/m.exec(info)?.[1] ?? '0', 8);
    return (flags & ACCESS.mask) === ACCESS.writeOnly;
  } catch (error) {
    if (isFileError(error)) return false;
    throw error;
  }
}
