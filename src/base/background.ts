/** Starts this program again in a session of its own, and waits for its ready signal. */
import { readSync, writeFileSync } from 'node:fs';
import { systemClock } from './clock.ts';
import { attempt, diskFileSystem } from './disk-file-system.ts';
import { every } from './every.ts';
import { openLogFile } from './log-file.ts';

const RELAY_MS = 100;
const CHUNK_BYTES = 64 * 1024;

/** ASCII's record separator. It begins the lines of the new process that are only for its log. */
export const DETAIL_MARK = '\x1e';

/** The message that the new process sends when its parent may exit. */
export interface ReadySignal {
  readonly text: string;
  /** The exit code for the parent; by default 0. */
  readonly exitCode?: number;
}

/**
 * Copies what the new process writes to stderr, without details, until it is ready or has ended, and resolves to its exit code or its signal.
 * Rejects with FileError if it has failed, and its log has no room.
 * @param logPath gets its stderr. The file is removed, unless the new process has renamed it
 */
export function startInBackground(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  logPath: string,
): Promise<ReadySignal | number | NodeJS.Signals> {
  const log = openLogFile(logPath);
  process.once('exit', () => diskFileSystem.remove(logPath));
  const { spawn } = process.getBuiltinModule('node:child_process');
  const child = spawn(process.execPath, [...process.execArgv, ...args], {
    env,
    stdio: ['ignore', 'ignore', log, 'ipc'],
    detached: true,
    windowsHide: true,
  });
  let position = 0;
  let isDetail = false;
  const relay = (): void => {
    const bytes = Buffer.allocUnsafe(CHUNK_BYTES);
    const count = readSync(log, bytes, 0, bytes.length, position);
    if (count === 0) return;
    position += count;
    for (const line of bytes.toString('latin1', 0, count).split(/(?<=\n)/)) {
      isDetail ||= line.startsWith(DETAIL_MARK);
      if (!isDetail) process.stderr.write(line, 'latin1');
      if (line.endsWith('\n')) isDetail = false;
    }
    relay();
  };
  const stopRelaying = every(systemClock, RELAY_MS, relay);
  return new Promise<ReadySignal | number | NodeJS.Signals>((resolve, reject) => {
    child.once('message', resolve).once('error', reject);
    child.once('exit', (code, signal) => resolve(signal ?? code ?? 1));
  })
    .finally(() => {
      stopRelaying();
      relay();
      if (child.connected) child.disconnect();
      child.unref();
    })
    .then((result) => (typeof result === 'object' || result === 0 ? result : (checkRoom(logPath), result)));
}

/** A full disk drops the messages of the new process. Throws FileError. */
const checkRoom = (logPath: string): void =>
  attempt('write', logPath, () => writeFileSync(logPath, Buffer.alloc(CHUNK_BYTES, '.')));
