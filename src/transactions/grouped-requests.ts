import type { NodeClient, Peers } from '../adapters/network/index.ts';

export interface GroupedRequestsOptions<Item, Answer> {
  /** The clients of other brokers, for these requests only. */
  readonly peers: Pick<Peers, 'to'>;
  /** Items with the same key are sent in different requests, because a response has one answer for each key. */
  readonly keyOf: (item: Item) => string | number;
  /** Sends one request. Resolves to the answers in the order of the items. */
  readonly send: (client: NodeClient, items: readonly Item[]) => Promise<readonly Answer[]>;
}

interface Waiting<Item, Answer> {
  readonly item: Item;
  readonly isNeeded: () => boolean;
  readonly answered: (answer: Answer | undefined) => void;
  readonly failed: (error: unknown) => void;
}

/**
 * Groups items into requests to other brokers. Each broker gets one request at a time; the next one has all items that arrive
 * meanwhile.
 */
export class GroupedRequests<Item, Answer> {
  readonly #options: GroupedRequestsOptions<Item, Answer>;
  /** Unsent items by broker. A broker without an entry has no request in progress. */
  readonly #waiting = new Map<number, Waiting<Item, Answer>[]>();

  constructor(options: GroupedRequestsOptions<Item, Answer>) {
    this.#options = options;
  }

  /**
   * Resolves to undefined if the metadata have no address of the broker, or if `isNeeded` returns false when the next request is
   * sent. Rejects as the `send` option does.
   */
  send(brokerId: number, item: Item, isNeeded = (): boolean => true): Promise<Answer | undefined> {
    return new Promise((answered, failed) => {
      const entry = { item, isNeeded, answered, failed };
      const waiting = this.#waiting.get(brokerId);
      if (waiting !== undefined) {
        waiting.push(entry);
        return;
      }
      this.#waiting.set(brokerId, [entry]);
      void this.#send(brokerId);
    });
  }

  async #send(brokerId: number): Promise<void> {
    for (let group = this.#nextGroup(brokerId); group.length > 0; group = this.#nextGroup(brokerId)) {
      const client = this.#options.peers.to(brokerId);
      const items = group.map(({ item }) => item);
      try {
        const answers = client === undefined ? [] : await this.#options.send(client, items);
        for (const [i, { answered }] of group.entries()) answered(answers[i]);
      } catch (error) {
        for (const { failed } of group) failed(error);
      }
    }
  }

  /** Removes the items of the next request from the waiting ones. */
  #nextGroup(brokerId: number): Waiting<Item, Answer>[] {
    const keys = new Set<string | number>();
    const group: Waiting<Item, Answer>[] = [];
    const later: Waiting<Item, Answer>[] = [];
    for (const entry of this.#waiting.get(brokerId) ?? []) {
      if (!entry.isNeeded()) {
        entry.answered(undefined);
        continue;
      }
      const key = this.#options.keyOf(entry.item);
      (keys.has(key) ? later : group).push(entry);
      keys.add(key);
    }
    if (group.length === 0) this.#waiting.delete(brokerId);
    else this.#waiting.set(brokerId, later);
    return group;
  }
}
