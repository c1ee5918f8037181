/** The part of one response that its remote reads may reserve. Their sizes are unknown until they end. */
export class RemoteRoom {
  readonly #half: number;
  #free: number;

  /** @param localBytes what the local partitions have to return; they keep up to half of the response */
  constructor(maxBytes: number, localBytes: number) {
    this.#half = Math.ceil(maxBytes / 2);
    this.#free = Math.max(maxBytes - localBytes, this.#half);
  }

  /** Returns the limit of a read; 0 if it has to wait, because a small rest is not worth a download. */
  take(wanted: number): number {
    const bytes = Math.min(wanted, this.#free);
    if (bytes < Math.min(wanted, this.#half)) return 0;
    this.#free -= bytes;
    return bytes;
  }
}
