/** A map that refuses new keys when it is full. */
export class BoundedMap<Key, Value> extends Map<Key, Value> {
  readonly #limit: number;
  readonly #onRefused: (limit: number) => void;

  constructor(limit: number, onRefused: (limit: number) => void) {
    super();
    this.#limit = limit;
    this.#onRefused = onRefused;
  }

  override set(key: Key, value: Value): this {
    if (this.size < this.#limit || this.has(key)) return super.set(key, value);
    this.#onRefused(this.#limit);
    return this;
  }

  /** The value of the key, or a new one. A full map does not keep the new one. */
  ensure(key: Key, create: () => Value): Value {
    let value = this.get(key);
    if (value === undefined) this.set(key, (value = create()));
    return value;
  }
}
