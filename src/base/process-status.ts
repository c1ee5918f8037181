import { readFileSync } from 'node:fs';

export interface ProcessStatus {
  /** File name of the program, truncated to 15 characters. */
  readonly name: string;
  readonly parent: number;
  /** The id of its process group. */
  readonly group: number;
  /** Start time in clock ticks since boot. */
  readonly started: string;
  /** Whether the process has ended and its parent has not waited for it (a zombie). */
  readonly isDead: boolean;
}

/**
 * The status of a process on Linux (proc_pid_stat(5)). Undefined on other systems, or if the process does not exist.
 */
export function processStatus(pid: number): ProcessStatus | undefined {
  let stat: string;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  } catch {
    return undefined;
  }
  // The second field is the program name in parentheses, and can contain spaces and parentheses.
  const end = stat.lastIndexOf(')');
  const fields = stat.slice(end + 2).split(' ');
  return {
    name: stat.slice(stat.indexOf('(') + 1, end),
    parent: Number(fields[1]),
    group: Number(fields[2]),
    started: fields[19] ?? '',
    isDead: fields[0] === 'Z' || fields[0] === 'X',
  };
}

/** The bytes that this process has read from and written to storage devices (proc_pid_io(5)). Undefined outside of Linux. */
export function diskTraffic(): { readonly readBytes: number; readonly writtenBytes: number } | undefined {
  try {
    const [, read, written] =
      /^read_bytes: (\d+)\nwrite_bytes: (\d+)$/m.exec(readFileSync('/proc/self/io', 'utf8')) ?? [];
    return read === undefined ? undefined : { readBytes: Number(read), writtenBytes: Number(written) };
  } catch {
    return undefined;
  }
}

/** The number of files that this process may have open (proc_pid_limits(5)). Undefined outside of Linux. */
export function openFileLimit(): number | undefined {
  try {
    const limit = /Max open files +(\d+)/.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1];
    return limit === undefined ? undefined : Number(limit);
  } catch {
    return undefined;
  }
}
