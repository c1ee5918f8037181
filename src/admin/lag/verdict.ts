/** The one rule that judges a group. Sentences, colours, orders and estimates follow from its result. */
import { counted } from '../../base/index.ts';
import { partitionName } from '../../client/index.ts';
import type { GroupLag } from './lag.ts';
import {
  durationText,
  isBehind,
  isPastUncommitted,
  isRecent,
  stuckMsOf,
  type ExaminedPartition,
  type LagCause,
} from './lag-causes.ts';
import type { LagWatch, Pace } from './lag-watch.ts';

/** The severity of each verdict, the worst first. */
const VERDICTS = {
  stuck: 'trouble',
  'no commit': 'trouble',
  blocked: 'trouble',
  rebalancing: 'trouble',
  'no members': 'trouble',
  unassigned: 'trouble',
  'beyond the end': 'trouble',
  'falling behind': 'trouble',
  unknown: 'doubt',
  uncommitted: 'doubt',
  steady: 'doubt',
  behind: 'doubt',
  'catching up': 'fine',
  'keeping up': 'fine',
  'caught up': 'fine',
  'no partitions': 'fine',
} as const;
type Name = keyof typeof VERDICTS;

export interface Verdict {
  readonly verdict: Name;
  readonly severity: (typeof VERDICTS)[Name];
  /** 0 is the worst. */
  readonly rank: number;
  /** Only while it is catching up. */
  readonly doneInMs: number | null;
  readonly summary: string;
}

const NAMES = Object.keys(VERDICTS);
/** Rates that differ by less than this share count as equal. */
const STEADY_SHARE = 0.1;

const judged = (verdict: Name, summary: string, doneInMs: number | null = null): Verdict => ({
  verdict,
  severity: VERDICTS[verdict],
  rank: NAMES.indexOf(verdict),
  doneInMs,
  summary,
});

export function verdictOf(
  group: GroupLag,
  partitions: readonly ExaminedPartition[],
  causes: readonly LagCause[],
  watch: LagWatch,
  hidesTopics: boolean,
): Verdict {
  const has = (kind: LagCause['kind']): boolean => causes.some((cause) => cause.kind === kind);
  const behind = partitions.filter(isBehind);
  const standing = behind.filter((each) => watch.standsForMs(each) >= stuckMsOf(group));
  if (group.error !== undefined) return judged('unknown', 'The lag is unknown.');
  if (has('stuck')) return judged('stuck', 'The group is stuck, so no end is in sight.');
  if (has('no commit')) return judged('no commit', 'The group may be stuck before its first commit.');
  if (has('no members')) return judged('no members', 'Nothing reads for the group.');
  if (standing.some(({ transaction, holder }) => (transaction ?? holder) !== undefined))
    return judged('blocked', 'The group waits for an open transaction.');
  const course = behind.length === 0 ? stateAtEnd(partitions, has('deleted records')) : courseOf(group, behind, watch);
  // The rebalances of a restart stay in the watch after the group has recovered.
  if (has('rebalance loop') && (course.verdict === 'behind' || course.verdict === 'no partitions'))
    return judged('rebalancing', 'Rebalances keep the group from reading.');
  if (has('unassigned')) return judged('unassigned', 'No member reads some of the records.');
  if (has('beyond the end')) return judged('beyond the end', 'The group can skip new records.');
  // Members show all topics that they read. Without them only the offsets do, and brokers omit those of hidden topics.
  if (hidesTopics && group.members.length === 0 && course.severity === 'fine')
    return judged('unknown', 'The group has no members. It can lag in topics that no ACL lets you describe.');
  return group.total.error === undefined ? course : judged('unknown', 'The lag is unknown.');
}

/** What was seen of a partition that has no estimate. From outside, a slow consumer and a hung one look the same. */
function doubtOf(each: ExaminedPartition, watch: LagWatch): string {
  const name = partitionName(each);
  const standsMs = watch.standsForMs(each);
  const { records: waiting, isExact } = each.unread;
  const records = `${isExact ? '' : 'at most '}${waiting.toLocaleString('en')} ${waiting === 1 ? 'record waits' : 'records wait'}`;
  const text =
    standsMs < 1_000
      ? `No steady commits have been seen in ${name} yet, so there is no estimate.`
      : `There has been no commit in ${name} for at least ${durationText(standsMs)}, while ${records}.`;
  if (each.mayBeIdle) return `${text} With auto.offset.reset=latest, its member may only wait for new records.`;
  return watch.unoccupiedForMs(each) < standsMs ? `${text} Its member has committed in another partition.` : text;
}

/** A member that fetches at the end may have begun there, or may have read all records without a commit and then reconnected. */
function stateAtEnd(partitions: readonly ExaminedPartition[], hasMissedRecords: boolean): Verdict {
  if (partitions.length === 0) return judged('no partitions', 'The group has no offsets and no assignment.');
  const unproven = partitions.find((each) => isPastUncommitted(each) && (each.start ?? 0) < (each.end ?? 0));
  if (unproven === undefined)
    return judged('caught up', hasMissedRecords ? 'No records wait for the group.' : 'The group has read all records.');
  return judged(
    'uncommitted',
    `The group has no commit in ${partitionName(unproven)}, and fetches at its end. It is unknown whether it has processed the earlier records.`,
  );
}

/** Judges by the pace of each partition, because a sum hides one that does not advance. */
function courseOf(group: GroupLag, behind: readonly ExaminedPartition[], watch: LagWatch): Verdict {
  const commitMs = stuckMsOf(group);
  const late: (Pace & { readonly name: string; readonly lag: number })[] = [];
  for (const each of behind) {
    if (watch.lagsForMs(each) < commitMs) continue;
    const name = partitionName(each);
    const lag = each.lag ?? 0;
    const pace = watch.paceOf(each);
    // A short watch has seen no commits, so the age of the record tells whether one is due.
    if (pace === undefined && each.lag !== undefined && isRecent(group, each) && watch.standsForMs(each) < commitMs)
      continue;
    if (pace === undefined || watch.standsForMs(each) > Math.max(commitMs, watch.rhythm.longestMs))
      return judged('behind', doubtOf(each, watch));
    // Between two commits, every group has a lag.
    if (lag > (pace.consumed * commitMs) / 1000) late.push({ ...pace, name, lag });
  }
  if (late.length === 0) return judged('keeping up', 'The group is keeping up.');
  const total = (rate: keyof Pace): number => {
    const sum = group.partitions.reduce((all, each) => all + (watch.paceOf(each)?.[rate] ?? 0), 0);
    return Number(sum.toPrecision(sum < 1 ? 1 : 3));
  };
  const figures = `it commits ${counted(total('consumed'), 'record')} per second, and ${total('produced')} arrive`;
  const growing = late.find(({ consumed, produced }) => consumed < (1 - STEADY_SHARE) * produced);
  if (growing !== undefined)
    return judged('falling behind', `The group is falling behind in ${growing.name}. In all, ${figures}.`);
  const steady = late.find(({ consumed, produced }) => consumed <= (1 + STEADY_SHARE) * produced);
  if (steady !== undefined)
    return judged('steady', `The lag of ${steady.name} stays about the same. In all, ${figures}.`);
  const seconds = late.reduce((most, { lag, consumed, produced }) => Math.max(most, lag / (consumed - produced)), 0);
  const doneInMs = Math.round(seconds * 1000);
  const summary = `The group is catching up, and will be done in about ${durationText(doneInMs)}: ${figures}.`;
  return judged('catching up', summary, doneInMs);
}
