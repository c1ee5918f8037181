import assert from 'node:assert/strict';
import { SeededRandom, sleep, type MemoryFileSystem } from '../../../src/base/index.ts';
import type { Process } from './process.ts';

/** A broker that stops by itself, because another process has replaced it, serves no partition any more. */
const STOPPING = /Replicas\.close/;
/** A directory stores the loss of a segment before it fails, because that can stop the broker. */
const FAILING = /LogDirectory\.#noteMissingSegments/;
/** A replica completes its writes on the event loop when its role or its log directory changes (docs/design/performance.md). */
const CHANGING = /Replicas\.end|PartitionLeader\.update|ReplicaMove\.#tryToReplace/;
/** So does a roll, for the batches that have overtaken its preparation. Random delays cause that. */
const OVERTAKEN = /rollIfDue.*PartitionLeader\.append/;

/** Most slow syncs take up to the first time, and one in twenty up to the second, ms. */
const SYNC_MS = [30, 600] as const;
/** The same for writes in the thread pool. */
const WRITE_MS = [10, 300] as const;
/** A slow disk is busy in some phases, which repeat. Logs then write in the thread pool. */
const [PHASES, PHASE_MS, BUSY_PERCENT] = [50, 250, 70];

/** A temporary segment is empty. */
const SEGMENT = /\d\.log\b(?!\.tmp)/;

/**
 * Notes the calls that would block the event loop of a node that serves clients: each sync, and each write of records to a
 * busy disk. Can make the calls in the thread pool slow.
 */
export class Disks {
  readonly #random: SeededRandom | undefined;
  readonly #blockingCalls = new Set<string>();

  /** @param seed of the durations of syncs and writes; without it they take no time */
  constructor(seed: number | undefined) {
    this.#random = seed === undefined ? undefined : new SeededRandom(seed);
  }

  watch(fs: MemoryFileSystem, { clock }: Process, isServing: () => boolean): void {
    const random = this.#random;
    const writers = [STOPPING, CHANGING, ...(random === undefined ? [] : [OVERTAKEN])];
    fs.onBlockingWrite = (path) => {
      if (fs.isKnownSlow() && SEGMENT.test(path) && isServing()) this.#note(`write ${path}`, writers);
    };
    fs.slowSync = (path, isBlocking) => {
      if (isBlocking && isServing()) this.#note(`sync ${path}`, [STOPPING, FAILING]);
      if (isBlocking || random === undefined) return undefined;
      return sleep(clock, random.below(SYNC_MS[random.chance(5) ? 1 : 0]));
    };
    if (random === undefined) return;
    const phases = Array.from({ length: PHASES }, () => random.chance(BUSY_PERCENT));
    fs.isKnownSlow = () => phases[Math.floor(clock.elapsed() / PHASE_MS) % PHASES] === true;
    fs.busy = () => sleep(clock, random.below(WRITE_MS[random.chance(5) ? 1 : 0]));
  }

  #note(call: string, allowedCallers: readonly RegExp[]): void {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 30;
    const callers = [...(new Error().stack ?? '').matchAll(/at (?:async )?(\S+) (?:\[as \S+ )?\(/g)]
      .map(([, name]) => name)
      .join(' < ');
    Error.stackTraceLimit = stackTraceLimit;
    if (!allowedCallers.some((allowed) => allowed.test(callers))) this.#blockingCalls.add(`${call}: ${callers}`);
  }

  assertNoBlockingCall(): void {
    assert.ok(
      this.#blockingCalls.size === 0,
      ['the event loop waits for the disk while a node serves clients:', ...this.#blockingCalls].join('\n'),
    );
  }
}
