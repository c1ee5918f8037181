type Kind = 'initialize' | 'alter' | 'delete';

interface Operation {
  readonly kind: Kind;
  readonly done: Promise<unknown>;
}

/** Orders the changes of each group's stored state. A change has many requests to share coordinators, which another could overtake. */
export class GroupOperations {
  readonly #pending = new Map<string, Set<Operation>>();

  /** Waits for the earlier operations, except for an initialization: the group coordinator has begun that for idle partitions. */
  async run<T>(groupId: string, kind: Kind, change: () => Promise<T>): Promise<T> {
    const pending = this.#pending.get(groupId) ?? new Set();
    const earlier = kind === 'initialize' ? [] : [...pending].map(({ done }) => done);
    const operation = { kind, done: Promise.allSettled(earlier).then(change) };
    this.#pending.set(groupId, pending.add(operation));
    try {
      return await operation.done;
    } finally {
      pending.delete(operation);
      if (pending.size === 0) this.#pending.delete(groupId);
    }
  }

  isAltering(groupId: string): boolean {
    return [...(this.#pending.get(groupId) ?? [])].some(({ kind }) => kind === 'alter');
  }
}
