import type { FetchTarget } from './fetch-session.ts';

/** A read loses its room after this many responses, so that a stalled segment does not stop the other partitions. */
const MAX_MISSES = 20;

/**
 * By connection, the remote reads that returned nothing in its last response. They keep their room in the next one. Otherwise a client
 * that shuffles its partitions would start new downloads with each request, and collect few of them.
 */
const lateReads = new WeakMap<object, ReadonlyMap<string, { readonly bytes: number; readonly misses: number }>>();
const keyOf = ({ topicId, topic, partition, fetchOffset }: FetchTarget): string =>
  `${topicId} ${topic} ${partition} ${fetchOffset}`;

/** @param limits of the remote reads that returned neither records nor an error */
export function keepRoom(connection: object, limits: readonly [FetchTarget, number][] | undefined): void {
  if (limits === undefined) return void lateReads.delete(connection);
  const earlier = lateReads.get(connection);
  const reads = limits.map(([target, bytes]) => {
    const key = keyOf(target);
    return [key, { bytes, misses: (earlier?.get(key)?.misses ?? 0) + 1 }] as const;
  });
  lateReads.set(connection, new Map(reads.filter(([, { misses }]) => misses < MAX_MISSES)));
}

/** The part of one response that its remote reads may reserve. Their sizes are unknown until they end. */
export class RemoteRoom {
  readonly #half: number;
  readonly #kept = new Map<FetchTarget, number>();
  #free: number;

  /** @param localBytes what the local partitions have to return; they keep up to half of the response */
  constructor(connection: object, targets: readonly FetchTarget[], maxBytes: number, localBytes: number) {
    this.#half = Math.ceil(maxBytes / 2);
    this.#free = Math.max(maxBytes - localBytes, this.#half);
    const late = lateReads.get(connection);
    if (late === undefined) return;
    for (const target of targets) {
      const bytes = Math.min(late.get(keyOf(target))?.bytes ?? 0, this.#free);
      if (bytes > 0) this.#kept.set(target, bytes);
      this.#free -= bytes;
    }
  }

  /** Returns the limit of a read; 0 if it has to wait, because a small rest is not worth a download. */
  take(target: FetchTarget, wanted: number): number {
    this.#free += this.#kept.get(target) ?? 0;
    const bytes = Math.min(wanted, this.#free);
    if (bytes < Math.min(wanted, this.#half)) return 0;
    this.#free -= bytes;
    return bytes;
  }
}
