import { forEachInSlices, nextTurn, type Clock } from '../base/index.ts';
import type { MetadataDelta } from '../metadata/index.ts';

const OPENING_MS = 100;
/** For inactive segments, spare files and the first connections. */
const OTHER_FILES = 1_000;

/**
 * The time for which a start opens logs before it defers those that need no check, ms. Near the limit of open files, it defers
 * none: spare files and connections could take the descriptors that the logs need, and the broker would stop after it was ready.
 */
export function openingMs({ topics }: MetadataDelta, openFileLimit?: () => number | undefined): number {
  const logs = topics.changed.reduce((sum, { partitions }) => sum + partitions.length, 0);
  return logs > 0 && logs + OTHER_FILES > (openFileLimit?.() ?? Infinity) ? Infinity : OPENING_MS;
}

/**
 * Partitions whose logs are opened after the start, so that a broker with thousands of them answers sooner. A request for one of
 * them opens it at once; the others are opened in slices.
 */
export class DeferredLeaders {
  /** The functions that open the logs and start their leaders, by `<topic>-<partition>`. */
  readonly #starts = new Map<string, () => void>();

  get isEmpty(): boolean {
    return this.#starts.size === 0;
  }

  add(topic: string, partition: number, start: () => void): void {
    this.#starts.set(`${topic}-${partition}`, start);
  }

  has(topic: string, partition: number): boolean {
    return this.#starts.has(`${topic}-${partition}`);
  }

  /** Returns whether the partition was deferred. */
  start(topic: string, partition: number): boolean {
    return !this.isEmpty && this.#start(`${topic}-${partition}`);
  }

  startAll(): void {
    for (const name of this.#starts.keys()) this.#start(name);
  }

  async startAllLater(clock: Clock): Promise<void> {
    await nextTurn(clock);
    await forEachInSlices(clock, this.#starts.keys(), (name) => void this.#start(name));
  }

  cancel(): void {
    this.#starts.clear();
  }

  #start(name: string): boolean {
    const start = this.#starts.get(name);
    this.#starts.delete(name);
    start?.();
    return start !== undefined;
  }
}
