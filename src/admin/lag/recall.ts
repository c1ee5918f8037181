/**
 * Gives a watch the history from before its start, so that a command reaches the same verdict as a console that has been open for long. The
 * coordinator knows when the group has committed, and the timestamps of the records show which records were waiting then.
 */
import {
  asValue,
  byPartition,
  commitHistory,
  isKafkaError,
  listOffsets,
  partitionName,
  type Client,
  type ListedOffset,
  type TopicPartition,
} from '../../client/index.ts';
import { isBehind, isRecent, stuckMsOf, type ExaminedPartition } from './lag-causes.ts';
import { MIN_WATCH_MS, type LagWatch } from './lag-watch.ts';
import { firstUnreadOffset, type GroupLag } from './lag.ts';

const LIST_MS = 3_000;

/** A partition at a time in the past. */
type Moment = TopicPartition & { readonly agoMs: number };

export async function recall(
  client: Client,
  group: GroupLag,
  partitions: readonly ExaminedPartition[],
  watch: LagWatch,
): Promise<void> {
  const waiting = partitions.filter((each) => each.member !== undefined && isBehind(each));
  if (waiting.every((each) => each.ageMs === undefined || isRecent(group, each) || watch.hasRecalled(each))) return;
  const history = await commitHistory(client, group.groupId).catch(asValue);
  if (isKafkaError(history)) return;
  const nowMs = client.clock.now();
  const commitsOf = Map.groupBy(history.commits, partitionName);
  const standing = waiting
    .map((each) => ({ ...each, agoMs: commitsOf.get(partitionName(each))?.at(-1)?.agoMs ?? history.activeMs }))
    .filter((each) => each.agoMs >= stuckMsOf(group) && !watch.hasRecalled(each));
  if (standing.length === 0) return;

  const partitionOf = byPartition(partitions);
  const errors: unknown[] = [];
  /** The end of each partition at its moment, and how long ago the next record came. */
  const endsAt = async (moments: readonly Moment[]) => {
    const listed = new Map<Moment, ListedOffset | undefined>();
    const options = { timeoutMs: LIST_MS, withFirstFetches: true } as const;
    await Promise.all(
      [...Map.groupBy(moments, (each) => each.agoMs)].map(async ([agoMs, some]) => {
        const results = await listOffsets(client, some, Math.max(0, nowMs - agoMs), options);
        errors.push(...results.flatMap(({ error }) => error ?? []));
        for (const [at, moment] of some.entries()) listed.set(moment, results[at]);
      }),
    );
    return moments.map((moment) => {
      const { offset = -1, timestamp = -1, quietMs = 0 } = listed.get(moment) ?? {};
      const end = offset < 0 ? (partitionOf(moment)?.end ?? 0) : offset;
      return { end, nextAgoMs: offset < 0 ? undefined : nowMs - timestamp, quietMs };
    });
  };

  const atCommits = await endsAt(history.commits);
  const pauses = history.commits.flatMap((commit, at) => {
    const earlier = history.commits.slice(0, at).findLastIndex((each) => partitionName(each) === partitionName(commit));
    const before = history.commits[earlier];
    const atBefore = atCommits[earlier];
    if (before === undefined || atBefore === undefined || commit.offset < before.offset) return [];
    const waitedAgoMs = atBefore.end > before.offset ? before.agoMs : (atBefore.nextAgoMs ?? before.agoMs);
    const left = Math.max(0, (atCommits[at]?.end ?? 0) - commit.offset);
    const memberId = partitionOf(commit)?.member?.memberId;
    return {
      ms: Math.max(0, waitedAgoMs - commit.agoMs),
      records: commit.offset - before.offset,
      left,
      memberId,
      agoMs: commit.agoMs,
    };
  });

  const sinceCommit = await endsAt(standing);
  // Timestamps tell when records came only if the last one is about as old as the last write.
  const atLastWrite = await endsAt(
    standing.map((each, at) => ({ ...each, agoMs: (sinceCommit[at]?.quietMs ?? 0) + MIN_WATCH_MS })),
  );
  const stands = standing.map((each, at) => {
    const { end = 0, nextAgoMs, quietMs = 0 } = sinceCommit[at] ?? {};
    const cameAgoMs = end > firstUnreadOffset(each) ? each.agoMs : (nextAgoMs ?? 0);
    const ageMs = each.ageMs === undefined ? 0 : each.ageMs + nowMs - group.atMs;
    const isTimely = atLastWrite[at]?.nextAgoMs !== undefined;
    return { ...each, agoMs: Math.min(each.agoMs, isTimely ? Math.min(cameAgoMs, ageMs) : quietMs) };
  });
  // A poll can begin one interval of automatic commits after the last commit.
  const polled = await endsAt(stands.map((each) => ({ ...each, agoMs: each.agoMs - MIN_WATCH_MS / 2 })));
  if (errors.length > 0) return;
  const works = stands.map((each, at) => ({
    ...each,
    work: Math.max(1, (polled[at]?.end ?? 0) - firstUnreadOffset(each)),
  }));
  watch.recall(
    works,
    pauses.sort((one, other) => other.agoMs - one.agoMs),
  );
}
