/** The keys that uncommitted records have changed. */
export class UncommittedKeys {
  /** The offset of each key's last record, in ascending order. */
  readonly #offsets = new Map<string, number>();

  add(key: string, offset: number): void {
    this.#offsets.delete(key);
    this.#offsets.set(key, offset);
  }

  commit(committedOffset: number): void {
    for (const [key, offset] of this.#offsets) {
      if (offset >= committedOffset) return;
      this.#offsets.delete(key);
    }
  }

  hasAny(keys: readonly string[]): boolean {
    return keys.some((key) => this.#offsets.has(key));
  }
}
