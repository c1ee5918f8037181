/** A binary heap that breaks ties as Java's PriorityQueue does, so that both brokers compute the same assignment. */
export class LeastLoaded<T> {
  readonly #heap: T[] = [];
  readonly #loadOf: (item: T) => number;

  /** An item's load must not change while it is in the heap. */
  constructor(items: Iterable<T>, loadOf: (item: T) => number) {
    this.#loadOf = loadOf;
    for (const item of items) this.add(item);
  }

  add(item: T): void {
    const heap = this.#heap;
    let at = heap.length;
    for (; at > 0 && this.#loadOf(item) < this.#loadAt((at - 1) >> 1); at = (at - 1) >> 1)
      heap[at] = heap[(at - 1) >> 1] as T;
    heap[at] = item;
  }

  take(): T | undefined {
    const heap = this.#heap;
    const [least] = heap;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return last;
    let at = 0;
    for (;;) {
      const left = 2 * at + 1;
      const child = this.#loadAt(left + 1) < this.#loadAt(left) ? left + 1 : left;
      if (this.#loadOf(last) <= this.#loadAt(child)) break;
      heap[at] = heap[child] as T;
      at = child;
    }
    heap[at] = last;
    return least;
  }

  #loadAt(index: number): number {
    const item = this.#heap[index];
    return item === undefined ? Infinity : this.#loadOf(item);
  }
}
