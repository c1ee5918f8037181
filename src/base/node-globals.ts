import { runInThisContext } from 'node:vm';

/**
 * Node's real timers and clocks, even if a test installs fake timers. Jest replaces the globals in its own realm,
 * Vitest and Sinon in Node's main realm.
 */
const node = runInThisContext('globalThis') as typeof globalThis;

/**
 * Fake timers that were installed before this module was loaded. @sinonjs/fake-timers keeps the originals in `clock`.
 */
interface Fake {
  readonly clock?: Readonly<Record<string, unknown>>;
}

function real<Owner, Name extends keyof Owner & string>(owner: Owner, name: Name): Owner[Name] {
  const current = owner[name];
  return ((current as Fake).clock?.[`_${name}`] ?? current) as Owner[Name];
}

export const Date = real(node, 'Date');
export const setTimeout = real(node, 'setTimeout');
export const clearTimeout = real(node, 'clearTimeout');
export const setImmediate = real(node, 'setImmediate');
export const queueMicrotask = real(node, 'queueMicrotask');

const nodeProcess = node.process;
const hrtime = real(nodeProcess, 'hrtime');

function monotonicMs(): number {
  const time = hrtime();
  return time[0] * 1e3 + time[1] / 1e6;
}

const processStartMs = monotonicMs() - nodeProcess.uptime() * 1e3;

/** Milliseconds since the start of the process; never goes back. `performance.now()` would load nine modules of Node. */
export const elapsedMs = (): number => monotonicMs() - processStartMs;

/** `process.nextTick` */
export const nextTick = real(nodeProcess, 'nextTick').bind(nodeProcess);
