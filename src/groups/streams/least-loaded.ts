/** A binary heap that breaks ties as Java's PriorityQueue does, so that both brokers compute the same assignment. */
export class LeastLoaded<T> {
  readonly #heap: T[] = [];
  /** The load of each item of the heap. */
  readonly #loads: number[] = [];
  readonly #loadOf: (item: T) => number;

  /** An item's load must not change while it is in the heap. */
  constructor(items: Iterable<T>, loadOf: (item: T) => number) {
    this.#loadOf = loadOf;
    for (const item of items) this.add(item);
  }

  add(item: T): void {
    const load = this.#loadOf(item);
    let at = this.#heap.length;
    for (; at > 0 && load < this.#loadAt((at - 1) >> 1); at = (at - 1) >> 1) this.#move((at - 1) >> 1, at);
    this.#heap[at] = item;
    this.#loads[at] = load;
  }

  take(): T | undefined {
    const heap = this.#heap;
    const least = heap[0];
    const last = heap.pop();
    const load = this.#loads.pop();
    if (last === undefined || load === undefined || heap.length === 0) return last;
    let at = 0;
    for (;;) {
      const left = 2 * at + 1;
      const child = this.#loadAt(left + 1) < this.#loadAt(left) ? left + 1 : left;
      if (load <= this.#loadAt(child)) break;
      this.#move(child, at);
      at = child;
    }
    heap[at] = last;
    this.#loads[at] = load;
    return least;
  }

  #move(from: number, to: number): void {
    this.#heap[to] = this.#heap[from] as T;
    this.#loads[to] = this.#loads[from] as number;
  }

  #loadAt(index: number): number {
    return index < this.#loads.length ? (this.#loads[index] as number) : Infinity;
  }
}
