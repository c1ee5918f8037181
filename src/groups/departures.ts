/** The last members that each group has lost. Kafka's APIs show only the current members, which cannot distinguish a crash loop from a stop. */
const MAX_GROUPS = 1_000;
const MAX_PER_GROUP = 4;
const MAX_TOPICS = 20;

interface Member {
  readonly memberId: string;
  readonly clientId: string;
  readonly clientHost: string;
}

interface Departure extends Member {
  /** False if it has left by itself. */
  readonly hasTimedOut: boolean;
  readonly atMs: number;
  /** Its subscription, or the first topics of it. */
  readonly topics: readonly string[];
}

export class Departures {
  /** In the order of their last change. */
  readonly #byGroup = new Map<string, readonly Departure[]>();

  add(
    groupId: string,
    { memberId, clientId, clientHost }: Member,
    subscribed: Iterable<string>,
    hasTimedOut: boolean,
    atMs: number,
  ): void {
    const topics = Iterator.from(subscribed).take(MAX_TOPICS).toArray();
    const all = [{ memberId, clientId, clientHost, hasTimedOut, atMs, topics }, ...(this.#byGroup.get(groupId) ?? [])];
    this.forget(groupId);
    this.#byGroup.set(groupId, all.slice(0, MAX_PER_GROUP));
    if (this.#byGroup.size > MAX_GROUPS) this.forget(this.#byGroup.keys().next().value ?? '');
  }

  /** The latest first. */
  of(groupId: string, nowMs: number): (Omit<Departure, 'atMs'> & { readonly agoMs: number })[] {
    return (this.#byGroup.get(groupId) ?? []).map(({ atMs, ...each }) => ({
      ...each,
      agoMs: Math.round(nowMs - atMs),
    }));
  }

  forget(groupId: string): void {
    this.#byGroup.delete(groupId);
  }
}
