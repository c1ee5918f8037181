import type { Fault, TestBroker } from '../api/index.ts';

/** A request refers to an unknown id. */
export class UnknownIdError extends Error {
  override name = 'UnknownIdError';
}

let lastId = 0;

/** Objects to which requests refer by an id. */
export class Ids<T> extends Map<string, T> {
  readonly #kind: string;
  readonly #base: number;

  /** @param base is added to each id. A script can still assume that ids count from 1. */
  constructor(kind: string, base = 0) {
    super();
    this.#kind = kind;
    this.#base = base;
  }

  /** Returns the new id. */
  add(value: T): string {
    const id = String(this.#base + ++lastId);
    this.set(id, value);
    return id;
  }

  find(id: string): T {
    const found = this.get(this.#keyOf(id));
    if (found === undefined) throw new UnknownIdError(`there is no ${this.#kind} ${id}`);
    return found;
  }

  /** Does nothing for an unknown id. */
  remove(id: string): void {
    this.delete(this.#keyOf(id));
  }

  #keyOf(id: string): string {
    return Number(id) < this.#base ? String(this.#base + Number(id)) : id;
  }
}

/** What the control API controls. */
export type Subject = TestBroker;

/** The id of the broker that the command started. */
export const MAIN_BROKER = '0';

/** The broker that the command started, and its forks. */
export class Brokers extends Ids<Subject> {
  readonly #forking = new Set<Promise<unknown>>();

  constructor(main: Subject) {
    super('broker');
    this.set(MAIN_BROKER, main);
  }

  /** Resolves to the id. */
  addFork(starting: Promise<Subject>): Promise<string> {
    const adding = starting.then((fork) => this.add(fork)).finally(() => this.#forking.delete(adding));
    this.#forking.add(adding);
    return adding;
  }

  /** Also stops the forks that are still starting. Rejects with the first error, after all have stopped. */
  async stopAll(): Promise<void> {
    const results: PromiseSettledResult<unknown>[] = [];
    while (this.size + this.#forking.size > 0) {
      const stopping = [...this.values()].map((each) => each.stop());
      this.clear();
      results.push(...(await Promise.allSettled(stopping)));
      await Promise.allSettled(this.#forking);
    }
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }
}

/** The faults of all brokers. */
export class FaultIds extends Ids<Fault> {
  readonly #idsOf = new WeakMap<Subject, string[]>();

  constructor() {
    super('fault');
  }

  /** Returns the new id. */
  addOf(broker: Subject, fault: Fault): string {
    const id = this.add(fault);
    const ids = this.#idsOf.get(broker) ?? [];
    ids.push(id);
    this.#idsOf.set(broker, ids);
    return id;
  }

  /** Keeps only the counts of a stopped broker's faults, because a fault refers to all data of its broker. */
  detach(broker: Subject): void {
    for (const id of this.#idsOf.get(broker) ?? []) this.set(id, endedFault(this.find(id).count));
  }
}

const endedFault = (count: number): Fault => ({
  count,
  async wait(wanted = 1) {
    if (wanted > count) throw new Error('the broker of the fault is stopped');
  },
  remove() {},
});
