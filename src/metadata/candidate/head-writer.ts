import { sleep, type Clock } from '../../base/index.ts';
import type { KeyRange, QuorumStore, Version } from '../../adapters/quorum-store/index.ts';
import { encodeValue, HEAD, type Head, type Piece } from './head.ts';
import { TimeLimit } from './time-limit.ts';

/** Longer than an election of etcd, so that a leader outlives one. */
const GIVE_UP_MS = 8_000;
const RETRY_MS = 100;
/** Further time for a write, as on a line of 250 KiB/s. */
const BYTES_PER_MS = 256;

export interface Change {
  /** Must differ from all earlier values. Undefined only before the store has a head. */
  readonly head: Head | undefined;
  readonly puts?: readonly Piece[];
  readonly deletions?: readonly KeyRange[];
}

/** Writes one change after another, each on the condition that `head` is as this writer has left it. */
export class HeadWriter {
  readonly #store: QuorumStore;
  readonly #clock: Clock;
  readonly #limit: TimeLimit;
  readonly #holdsOn: () => boolean;
  #version: Version | undefined;

  /**
   * @param version the head that the first change replaces; undefined for an empty store
   * @param holdsOn whether a write is repeated beyond the usual time
   */
  constructor(store: QuorumStore, clock: Clock, version: Version | undefined, holdsOn = (): boolean => false) {
    this.#store = store;
    this.#clock = clock;
    this.#holdsOn = holdsOn;
    this.#limit = new TimeLimit(clock);
    this.#version = version;
  }

  /**
   * Resolves to undefined when the change is stored. Otherwise resolves to the reason: the change may then still happen, and
   * this writer must not be used again.
   */
  async write({ head, puts = [], deletions = [] }: Change, isStopped: () => boolean): Promise<string | undefined> {
    const value = head && encodeValue(head);
    const all = value === undefined ? puts : [{ key: HEAD, value }, ...puts];
    const write = { key: HEAD, expected: this.#version, puts: all, deletions };
    const extraMs = Math.floor(puts.reduce((sum, put) => sum + put.value.length, 0) / BYTES_PER_MS);
    const endsAt = this.#clock.elapsed() + GIVE_UP_MS + extraMs;
    // A process that was suspended during its first attempt tries again.
    for (let attempt = 1; !isStopped(); attempt++) {
      const result = await this.#limit.run((timeoutMs) => this.#store.write(write, timeoutMs), extraMs);
      if (result.kind === 'written') {
        this.#version = value && { revision: result.revision, value };
        return undefined;
      }
      if (result.kind === 'refused') {
        if (result.current === undefined) return `${this.#store.name} has lost its content`;
        // An attempt with an unknown outcome has succeeded, and its condition keeps the others from having an effect.
        if (value?.equals(result.current.value) !== true)
          return `another controller has written to ${this.#store.name}`;
        this.#version = result.current;
        return undefined;
      }
      if (attempt > 1 && this.#clock.elapsed() >= endsAt && !this.#holdsOn()) return result.reason;
      await sleep(this.#clock, RETRY_MS);
    }
    return 'the write was given up';
  }
}
