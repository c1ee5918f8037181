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

/**
 * Each bundle has a copy of this module, and those that are loaded on first use could find the fake timers of node:test,
 * which hide the originals. So all copies use what the first one has found.
 */
const found = ((node as unknown as Record<symbol, Record<string, unknown>>)[Symbol.for('ottla.globals')] ??= {});

function real<Owner, Name extends keyof Owner & string>(owner: Owner, name: Name): Owner[Name] {
  const current = owner[name];
  return (found[name] ??= (current as Fake).clock?.[`_${name}`] ?? current) as Owner[Name];
}

export const Date = real(node, 'Date');
export const setTimeout = real(node, 'setTimeout');
export const clearTimeout = real(node, 'clearTimeout');
export const setImmediate = real(node, 'setImmediate');
export const queueMicrotask = real(node, 'queueMicrotask');

const performance = real(node, 'performance');
const { prototype } = performance.constructor as unknown as { readonly prototype: Partial<typeof performance> };
/**
 * `performance.now()`: milliseconds since the start of the process; never goes back. This is the method of the prototype, because
 * fake timers replace that of the object. In Bun, only the object has it.
 */
export const elapsedMs: () => number = prototype.now?.bind(performance) ?? performance.now.bind(performance);

const nodeProcess = node.process;
/** `process.nextTick` */
export const nextTick = real(nodeProcess, 'nextTick').bind(nodeProcess);
