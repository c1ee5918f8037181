import assert from 'node:assert/strict';
import { SeededRandom, sleep, type MemoryFileSystem } from '../../../src/base/index.ts';
import type { Process } from './process.ts';

/** A broker that stops by itself, because another process has replaced it, serves no partition any more. */
const STOPPING = 'Replicas.close';

/** Most slow syncs take up to the first time, and one in twenty up to the second, ms. */
const SYNC_MS = [30, 600] as const;

/** Notes each sync on the event loop of a node that serves clients, and can make the other syncs slow. */
export class Disks {
  readonly #random: SeededRandom | undefined;
  readonly #blockingSyncs = new Set<string>();

  /** @param seed of the durations of syncs; without it they take no time */
  constructor(seed: number | undefined) {
    this.#random = seed === undefined ? undefined : new SeededRandom(seed);
  }

  watch(fs: MemoryFileSystem, process: Process, isServing: () => boolean): void {
    const random = this.#random;
    fs.slowSync = (path, isBlocking) => {
      if (isBlocking && isServing()) this.#note(path);
      if (isBlocking || random === undefined) return undefined;
      return sleep(process.clock, random.below(SYNC_MS[random.chance(5) ? 1 : 0]));
    };
  }

  #note(path: string): void {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 30;
    const callers = [...(new Error().stack ?? '').matchAll(/at (?:async )?(\S+) \(/g)]
      .map(([, name]) => name)
      .join(' < ');
    Error.stackTraceLimit = stackTraceLimit;
    if (!callers.includes(STOPPING)) this.#blockingSyncs.add(`${path}: ${callers}`);
  }

  assertNoBlockingSync(): void {
    assert.deepEqual([...this.#blockingSyncs], [], 'no sync blocks the event loop while a node serves clients');
  }
}
