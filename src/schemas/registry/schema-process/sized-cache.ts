import { createHash } from 'node:crypto';

/** Keeps the most recently used values, up to a total size. */
export class SizedCache<T> {
  readonly #maxSize: number;
  /** The most recently used last. */
  readonly #entries = new Map<string, { readonly value: T; readonly size: number }>();
  #size = 0;

  constructor(maxSize: number) {
    this.#maxSize = maxSize;
  }

  get(key: string): T | undefined {
    const entry = this.#entries.get(key);
    if (entry !== undefined) this.set(key, entry.value, entry.size);
    return entry?.value;
  }

  set(key: string, value: T, size: number): void {
    this.#delete(key);
    if (size > this.#maxSize) return;
    this.#entries.set(key, { value, size });
    this.#size += size;
    while (this.#size > this.#maxSize) this.#delete(this.#entries.keys().next().value as string);
  }

  #delete(key: string): void {
    this.#size -= this.#entries.get(key)?.size ?? 0;
    this.#entries.delete(key);
  }
}

/** A short key for a JSON value. */
export const keyOf = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('base64');
