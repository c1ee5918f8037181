import { partitionName, type TopicPartition } from '../../client/index.ts';
import type { GroupLag, PartitionLag } from './lag.ts';
import { CommitRhythm, type Pause } from './commit-rhythm.ts';
import type { NextRecord } from './next-records.ts';
import { isRebalancing, RebalanceHistory } from './rebalance-history.ts';

/** Two intervals of `auto.commit.interval.ms`. An offset that is unchanged for a shorter time is no sign of a problem. */
export const MIN_WATCH_MS = 10_000;
/** Rates and rebalances are those of this last time, ms. */
const WINDOW_MS = 120_000;

/** Of the commits of a partition, the last one and one in each such time are kept, ms. */
const COMMIT_STEP_MS = 20_000;

/** The state of a partition when a commit was seen. */
interface Commit {
  readonly atMs: number;
  readonly offset: number;
  readonly end: number;
}

/** What a read at the committed offset has found; `next` is undefined if it was refused. */
interface Reading {
  readonly end: number | undefined;
  readonly next: NextRecord | undefined;
}

interface PartitionState {
  readonly offset: number | undefined;
  readonly end: number | undefined;
  readonly memberId: string | undefined;
  /** Since then the partition has had members, lag and this offset. */
  standsSinceMs: number | undefined;
  /** Whether the watch has seen the moment at which that began. */
  readonly isSinceSeen: boolean;
  /** The records that its member can be working on: those of all its partitions, without later arrivals. */
  work: number;
  /** When it last had no lag. */
  readonly clearMs: number;
  readonly commits: readonly Commit[];
  readonly produced: number;
  reading: Reading | undefined;
  /** When it was last seen to wait for an open transaction. */
  blockedMs: number | undefined;
  hasRecalled: boolean;
}

/** Records per second. */
export interface Pace {
  readonly produced: number;
  readonly consumed: number;
}

/** Remembers how a group has changed, because Kafka's APIs return only its current state. */
export class LagWatch {
  rhythm = new CommitRhythm();
  /** By member id: when it last committed a large amount of work in any partition. */
  #busyAt = new Map<string, number>();
  #firstMs: number | undefined;
  #nowMs = -Infinity;
  readonly #rebalances = new RebalanceHistory();
  #outsideCommitMs = -Infinity;
  #partitions = new Map<string, PartitionState>();
  #hadMembers = false;
  #rebalancesSinceMs: number | undefined;

  /** @param atMs `Clock.elapsed` before the group was read */
  add(group: GroupLag, atMs: number): void {
    if (atMs < this.#nowMs) return;
    // A longer gap, as while no page of the console is open, hides when a commit came.
    const lastMs = this.#nowMs;
    const isContinuous = atMs - lastMs <= MIN_WATCH_MS;
    this.#busyAt = new Map(group.members.map(({ memberId }) => [memberId, this.#busyAt.get(memberId) ?? -Infinity]));
    this.#nowMs = atMs;
    this.#firstMs ??= atMs;
    const hasMembers = group.members.length > 0;
    const hadMembers = this.#hadMembers;
    this.#hadMembers = hasMembers;
    if (hasMembers) this.#outsideCommitMs = -Infinity;
    const states = new Map<string, PartitionState>();
    const backlogs = backlogsOf(group);
    for (const each of group.partitions) {
      const old = this.#partitions.get(partitionName(each));
      const { end, committed: { offset, leaderEpoch = -1 } = {} } = each;
      const added = difference(old?.end, end);
      const advance = difference(old?.offset, offset);
      const wasReset = advance < 0 || (advance > 0 && isReset(hadMembers && hasMembers, leaderEpoch));
      if (advance > 0 && !wasReset && !hadMembers && !hasMembers) this.#outsideCommitMs = atMs;
      // After a reset or a restart, earlier commits say nothing about the pace.
      const isNew = wasReset || added < 0 || hadMembers !== hasMembers || end === undefined;
      const commits = isNew ? [] : (old?.commits ?? []).filter((commit) => commit.atMs >= atMs - WINDOW_MS);
      if (!isNew && advance > 0 && offset !== undefined) {
        if (atMs - (commits.at(-2)?.atMs ?? -Infinity) < COMMIT_STEP_MS) commits.pop();
        commits.push({ atMs, offset, end });
      }
      const isTimed = isContinuous && !isNew && old !== undefined;
      // How many records a first commit has passed is unknown.
      const passed = old?.offset === undefined && offset !== undefined ? 1 : advance;
      if (isTimed && passed > 0) {
        const pauseMs = atMs - (old.standsSinceMs ?? lastMs);
        const pause = { ms: pauseMs, records: old.isSinceSeen ? passed : undefined, left: each.lag ?? 0 };
        this.#addPause(pause, passed, each.member?.memberId, atMs);
      }
      const same = old?.offset === offset ? old : undefined;
      // A lag that consists only of transaction markers and aborted records counts as zero, until the partition grows.
      const hadOnlyMarkers = same?.reading?.next === null;
      const reading = hadOnlyMarkers && same.reading?.end !== end ? undefined : same?.reading;
      const waiting = hadOnlyMarkers || each.unread.records === 0 ? 0 : (each.lag ?? each.uncommitted);
      const backlog = backlogs.get(each.member?.memberId) ?? 0;
      // A poll can begin one interval of automatic commits after the last commit.
      const isPolled = same?.standsSinceMs !== undefined && lastMs - same.standsSinceMs >= MIN_WATCH_MS / 2;
      const work = isPolled && same.memberId === each.member?.memberId ? Math.min(same.work, backlog) : backlog;
      states.set(partitionName(each), {
        offset,
        end,
        commits,
        reading,
        blockedMs: same?.blockedMs,
        memberId: each.member?.memberId,
        work,
        hasRecalled: same?.hasRecalled === true && same.standsSinceMs !== undefined,
        standsSinceMs: waiting > 0 && hasMembers ? (same?.standsSinceMs ?? atMs) : undefined,
        isSinceSeen: same?.standsSinceMs === undefined ? isTimed : same.isSinceSeen,
        clearMs: waiting === 0 && end !== undefined ? atMs : isNew ? -Infinity : (old?.clearMs ?? -Infinity),
        produced: (old?.produced ?? 0) + Math.max(0, added),
      });
    }
    this.#partitions = states;
    this.#rebalances.add(group, atMs);
    this.#rebalancesSinceMs = isRebalancing(group.state) ? (this.#rebalancesSinceMs ?? atMs) : undefined;
  }

  hasRecalled(partition: PartitionLag): boolean {
    return this.#stateAt(partition)?.hasRecalled === true;
  }

  /**
   * Takes over the history that the brokers have. Their pauses replace the observed ones, so that all watches agree.
   * @param standing the partitions without progress, with the time since their last commit and the records that had arrived by their last poll
   */
  recall(
    standing: readonly (PartitionLag & { readonly agoMs: number; readonly work: number })[],
    pauses: readonly (Pause & { readonly memberId: string | undefined; readonly agoMs: number })[],
  ): void {
    if (pauses.length > 0) this.rhythm = new CommitRhythm();
    for (const each of pauses) this.#addPause(each, each.records ?? 1, each.memberId, this.#nowMs - each.agoMs);
    for (const ofMember of Map.groupBy(standing, ({ member }) => member?.memberId).values()) {
      const work = ofMember.reduce((sum, each) => sum + each.work, 0);
      for (const each of ofMember) {
        const state = this.#stateAt(each);
        if (state?.standsSinceMs === undefined) continue;
        state.standsSinceMs = Math.min(state.standsSinceMs, this.#nowMs - each.agoMs);
        state.work = Math.min(state.work, work);
        state.hasRecalled = true;
      }
    }
  }

  #addPause(pause: Pause, passed: number, memberId: string | undefined, atMs: number): void {
    this.rhythm.add(pause);
    if (memberId !== undefined && (pause.ms >= MIN_WATCH_MS || pause.left >= passed)) this.#busyAt.set(memberId, atMs);
  }

  get watchedMs(): number {
    return Math.min(WINDOW_MS, this.#nowMs - (this.#firstMs ?? 0));
  }

  /** The number of rebalances in `watchedMs` that have repeated themselves. */
  get rebalances(): number {
    return this.#rebalances.repeatsSince(this.#nowMs - WINDOW_MS);
  }

  /** Whether the group gets commits from consumers that assign partitions themselves, and so are not members. */
  get hasOutsideCommits(): boolean {
    return this.#nowMs - this.#outsideCommitMs < WINDOW_MS;
  }

  get rebalancingMs(): number {
    return this.#nowMs - (this.#rebalancesSinceMs ?? this.#nowMs);
  }

  /** Offsets advance in bursts, so the rates are those between two commits. Undefined until two were seen. */
  paceOf(partition: TopicPartition): Pace | undefined {
    const commits = this.#partitions.get(partitionName(partition))?.commits ?? [];
    const first = commits[0];
    const last = commits.at(-1);
    if (first === undefined || last === undefined || last.atMs - first.atMs < MIN_WATCH_MS / 3) return undefined;
    const seconds = (last.atMs - first.atMs) / 1000;
    return { produced: (last.end - first.end) / seconds, consumed: (last.offset - first.offset) / seconds };
  }

  /** The time since the partition was seen without lag; Infinity if it never was. */
  lagsForMs(partition: TopicPartition): number {
    return this.#nowMs - (this.#partitions.get(partitionName(partition))?.clearMs ?? -Infinity);
  }

  /** The result of an earlier read at the committed offset, while it is valid. */
  readingOf(partition: PartitionLag): Reading | undefined {
    const reading = this.#stateAt(partition)?.reading;
    const canChange = reading?.next === null || reading?.next?.isPending === true;
    return canChange && reading.end !== partition.end ? undefined : reading;
  }

  noteReading(partition: PartitionLag, next: NextRecord | undefined): void {
    const state = this.#stateAt(partition);
    if (state !== undefined) state.reading = { end: partition.end, next };
  }

  noteBlocked(partition: PartitionLag): void {
    const state = this.#stateAt(partition);
    if (state !== undefined) state.blockedMs = this.#nowMs;
  }

  /** The time since the partition waited for an open transaction at its offset; Infinity if it never did. */
  freeForMs(partition: PartitionLag): number {
    return this.#nowMs - (this.#stateAt(partition)?.blockedMs ?? -Infinity);
  }

  /** For how long the partition has had members and lag, but no commit. */
  standsForMs(partition: TopicPartition): number {
    return this.#nowMs - (this.#partitions.get(partitionName(partition))?.standsSinceMs ?? this.#nowMs);
  }

  /** The time since the member of the partition last processed a backlog. Most clients take one partition after the other. */
  unoccupiedForMs({ member }: PartitionLag): number {
    return this.#nowMs - (this.#busyAt.get(member?.memberId ?? '') ?? -Infinity);
  }

  /** The number of records that the member of the partition can be working on. */
  workOf(partition: TopicPartition): number {
    return this.#partitions.get(partitionName(partition))?.work ?? 0;
  }

  /** The offsets that the partition has gained while it was watched. */
  producedTo(partition: TopicPartition): number {
    return this.#partitions.get(partitionName(partition))?.produced ?? 0;
  }

  #stateAt(partition: PartitionLag): PartitionState | undefined {
    const state = this.#partitions.get(partitionName(partition));
    return state?.offset === partition.committed?.offset ? state : undefined;
  }
}

/** The waiting records by member id. */
function backlogsOf({ partitions }: GroupLag): Map<string | undefined, number> {
  const backlogs = new Map<string | undefined, number>();
  for (const { member, lag, uncommitted } of partitions)
    backlogs.set(member?.memberId, (backlogs.get(member?.memberId) ?? 0) + (lag ?? uncommitted));
  return backlogs;
}

const difference = (before: number | undefined, now: number | undefined): number =>
  before === undefined || now === undefined ? 0 : now - before;

/**
 * Whether an offset that has advanced was probably set by a tool. A reset needs a group without members. Consumers that assign
 * partitions themselves are no members either, but most of them commit the leader epoch of their last record.
 */
export const isReset = (hasMembers: boolean, leaderEpoch: number): boolean => !hasMembers && leaderEpoch < 0;
