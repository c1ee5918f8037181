/**
 * The times at which groups with members have changed their offsets. Kafka's APIs show only the current offsets, which cannot distinguish a
 * pause from a hang.
 */
import type { GroupEvent } from '../group-events.ts';

/** Enough commits for a client to estimate the commit interval of a group. */
const KEPT_COMMITS = 32;

interface Commit {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly atMs: number;
}

interface History {
  readonly sinceMs: number;
  /** By topic and partition. */
  readonly last: Map<string, Map<number, Commit>>;
  /** The latest commits that a later commit has replaced. */
  readonly earlier: Commit[];
}

export class CommitHistory {
  readonly #byGroup = new Map<string, History>();

  changed({ groupId, to }: GroupEvent, nowMs: number): void {
    if (to === 'Empty' || to === 'Dead') this.#byGroup.delete(groupId);
    else this.#historyOf(groupId, nowMs);
  }

  /** For the commit of a member. */
  add(groupId: string, commit: Commit): void {
    const { last, earlier } = this.#historyOf(groupId, commit.atMs);
    const ofTopic = last.getOrInsertComputed(commit.topic, () => new Map());
    const before = ofTopic.get(commit.partition);
    if (before?.offset === commit.offset) return;
    ofTopic.set(commit.partition, commit);
    if (before !== undefined && earlier.push(before) > KEPT_COMMITS) earlier.shift();
  }

  forgetTopic(groupId: string, topic: string): void {
    this.#byGroup.get(groupId)?.last.delete(topic);
  }

  /** The commits of each partition are in their order. */
  of(groupId: string, nowMs: number): { activeMs: number; commits: (Omit<Commit, 'atMs'> & { agoMs: number })[] } {
    const { sinceMs = nowMs, earlier = [], last } = this.#byGroup.get(groupId) ?? {};
    const all = [...earlier, ...(last?.values().flatMap((ofTopic) => ofTopic.values()) ?? [])];
    const commits = all.map(({ atMs, ...commit }) => ({ ...commit, agoMs: Math.round(nowMs - atMs) }));
    return { activeMs: Math.round(nowMs - sinceMs), commits };
  }

  #historyOf(groupId: string, sinceMs: number): History {
    return this.#byGroup.getOrInsertComputed(groupId, () => ({ sinceMs, last: new Map(), earlier: [] }));
  }
}
