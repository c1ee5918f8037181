import { mapInSlices, Slots, type Clock, type Timer } from '../../../base/index.ts';
import { byPartition, type Client, type Lane } from '../../../client/index.ts';
import {
  examineHealth,
  isReset,
  judgeGroups,
  LagWatch,
  QUICK_COUNT,
  RecordCounter,
  type GroupLag,
  type Health,
  type TotalLag,
  type Verdict,
} from '../../../admin/index.ts';
import type { GroupRow, History } from '../api.ts';
import { groupRows } from './group-kinds.ts';
import { isInternal } from './internal-topics.ts';
import { FIGURE_MS, groupsIn, takeSample, type Sample } from './sample.ts';
import type { Visibility } from './visibility.ts';
import { sumOf } from './sums.ts';

/** A sample serves all calls within this time, ms. */
const FRESH_MS = 1_500;
/** Between calls, samples are taken at this interval and for this long, ms, so that plots have no gaps. */
const INTERVAL_MS = 5_000;
const AFTER_USE_MS = 15 * 60_000;
/** On a large cluster, the pause after a sample is this multiple of its duration. */
const PAUSE_FACTOR = 8;
const MANY_PARTITIONS = 2_000;
/** Offsets advance in bursts, so a rate over a shorter time would be a spike, ms. */
const MIN_RATE_MS = 1_000;
const HISTORY_MS = 15 * 60_000;
/** Limit of the values of single topics and groups in the history. */
const MAX_VALUES = 200_000;

/** Rates are records per second since the sample before. `rates` has no zeros; null is unknown. */
interface Point {
  readonly atMs: number;
  readonly produced: number | null;
  readonly consumed: number | null;
  readonly lag: number | null;
  readonly lagAtMost: number | null;
  readonly rates: ReadonlyMap<string, number | null> | undefined;
  /** Lacks the groups that did not exist, or whose coordinator did not answer. */
  readonly lags: ReadonlyMap<string, TotalLag>;
}

/** Takes samples of a cluster while a user looks at it, and keeps their history. */
export class Sampler {
  /** For the views of the session too. */
  readonly counter: RecordCounter;
  readonly #client: Client;
  readonly #controllerLane: Lane;
  readonly #visibility: Visibility;
  readonly #resets: () => number;
  readonly #additions = new Slots(1);
  readonly #watches = new Map<string, LagWatch>();
  readonly #verdicts = new WeakMap<Sample, Promise<ReadonlyMap<string, Verdict>>>();
  /** The sample of the last point. */
  #plotted: { readonly sample: Sample; readonly resets: number } | undefined;
  #examining: Promise<Health> | undefined;
  #examined: { readonly health: Health; readonly sample: Sample | undefined } | undefined;
  #points: Point[] = [];
  #last: Sample | undefined;
  #taking: Promise<Sample> | undefined;
  #freshUntilMs = 0;
  #usedMs = 0;
  #changes = 0;
  #timer: Timer | undefined;

  /** @param resets the number of resets of a test broker */
  constructor(client: Client, visibility: Visibility, resets: () => number) {
    this.#visibility = visibility;
    this.#resets = resets;
    this.#client = client;
    this.counter = new RecordCounter(client, QUICK_COUNT);
    this.#controllerLane = client.lane();
  }

  /** Not a part of the samples, because a controller that does not answer would delay them. */
  health(): Promise<Health> {
    const partitions = this.#last?.topics.reduce((sum, topic) => sum + topic.partitions.length, 0) ?? 0;
    const examined = this.#examined;
    const sample = this.#last;
    // A large cluster is examined once for each sample. With 9,000 partitions, that halves the CPU time of the overview.
    if (
      partitions > MANY_PARTITIONS &&
      examined?.sample === sample &&
      this.#client.clock.elapsed() < this.#freshUntilMs &&
      examined
    )
      return Promise.resolve(examined.health);
    return (this.#examining ??= examineHealth(this.#client, this.#controllerLane)
      .then((health) => (this.#examined = { health, sample: this.#last }).health)
      .finally(() => {
        this.#examining = undefined;
      }));
  }

  current(): Promise<Sample> {
    this.#usedMs = this.#client.clock.elapsed();
    return this.#last !== undefined && this.#usedMs < this.#freshUntilMs ? Promise.resolve(this.#last) : this.#take();
  }

  /** The user has changed the cluster, and expects to see it. */
  outdate(): void {
    this.#changes++;
    this.counter.outdate();
    this.#freshUntilMs = 0;
    this.#taking = undefined;
  }

  history(valueOf: (point: Point) => number | null, count = Infinity): History {
    const points = this.#points.slice(-count);
    return { times: points.map(({ atMs }) => atMs), values: points.map(valueOf) };
  }

  rateOf(topic: string, point = this.#points.at(-1)): number | null {
    return point?.rates?.has(topic) === false ? 0 : (point?.rates?.get(topic) ?? null);
  }

  lagHistory(group: string, count?: number): History {
    return this.history(({ lags }) => lags.get(group)?.lag ?? null, count);
  }

  /** Has values only where partitions without a committed offset leave the lag unknown. */
  atMostHistory(group: string): History {
    return this.history(({ lags }) => boundOf(lags.get(group)));
  }

  /** The groups of a sample with their verdicts, the worst first. @param topic limits the lag and the topics to this one */
  async groupRows(sample: Sample, topic?: string): Promise<GroupRow[]> {
    const groups = groupsIn(sample);
    const hidesTopics = groups.length > 0 && (await this.#visibility.hidesTopics());
    const judging =
      this.#verdicts.get(sample) ??
      judgeGroups(
        this.#client,
        groups,
        (group) => this.#watches.get(group.groupId) ?? this.watch(group, sample.beganMs),
        { hidesTopics, timeoutMs: FIGURE_MS },
      );
    this.#verdicts.set(sample, judging);
    return groupRows(this.#client, groups, await judging, topic);
  }

  /** Adds a newer state of a group to what the samples have shown. @param atMs `Clock.elapsed` before it was read */
  watch(group: GroupLag, atMs: number): LagWatch {
    const watch = this.#watches.get(group.groupId) ?? new LagWatch();
    this.#watches.set(group.groupId, watch);
    watch.add(group, atMs);
    return watch;
  }

  stop(): void {
    this.#usedMs = -Infinity;
    this.#timer?.cancel();
  }

  #take(): Promise<Sample> {
    const { clock } = this.#client;
    const beganMs = clock.elapsed();
    const changes = this.#changes;
    return (this.#taking ??= takeSample(this.#client, this.counter)
      .then(async (sample) => {
        if (changes !== this.#changes) return sample;
        await this.#additions.run(() => this.#add(sample));
        if (changes !== this.#changes) return sample;
        this.#freshUntilMs =
          clock.elapsed() + Math.max(FRESH_MS, Math.min(PAUSE_FACTOR * (clock.elapsed() - beganMs), INTERVAL_MS));
        return sample;
      })
      .finally(() => {
        if (changes === this.#changes) this.#taking = undefined;
        this.#timer?.cancel();
        const pauseMs = Math.max(INTERVAL_MS, PAUSE_FACTOR * (clock.elapsed() - beganMs));
        // The next call reports the error if it lasts.
        if (clock.elapsed() < this.#usedMs + AFTER_USE_MS)
          this.#timer = clock.after(pauseMs, () => void this.#take().catch(() => undefined));
      }));
  }

  async #add(sample: Sample): Promise<void> {
    const { clock } = this.#client;
    this.#last = sample;
    const existing = new Set(groupsIn(sample).map(({ groupId }) => groupId));
    for (const groupId of this.#watches.keys()) if (!existing.has(groupId)) this.#watches.delete(groupId);
    const resets = this.#resets();
    await mapInSlices(clock, groupsIn(sample), (group) => this.watch(group, sample.beganMs));
    const before =
      this.#plotted?.resets === resets && sample.atMs >= this.#plotted.sample.atMs ? this.#plotted.sample : undefined;
    if (before !== undefined && sample.atMs - before.atMs < MIN_RATE_MS) return;
    this.#plotted = { sample, resets };
    const listed = Error.isError(sample.groups) ? undefined : sample.groups;
    const hasAllGroups = listed !== undefined && listed.error === undefined;
    const lags = new Map(groupsIn(sample).map(({ groupId, total }) => [groupId, total]));
    const summed = [...lags.values()].filter((total) => !isUntraced(total));
    const hasSum = hasAllGroups && (summed.length > 0 || lags.size === 0);
    const atMost = hasSum ? sumOf(summed.map((total) => total.atMost ?? null)) : null;
    const isExact = [...lags.values()].every((total) => boundOf(total) === null);
    const rates = before && producedBetween(before, sample);
    const internal = new Set(sample.topics.filter(isInternal).map(({ name }) => name));
    const consumed = before && hasAllGroups ? await consumedBetween(before, sample, clock) : null;
    this.#points.push({
      atMs: sample.atMs,
      produced: rates ? sumOf([...rates].map(([name, rate]) => (internal.has(name) ? 0 : rate))) : null,
      consumed,
      lag: isExact ? atMost : null,
      lagAtMost: isExact ? null : atMost,
      rates,
      lags,
    });
    let values = 0;
    const outdated = this.#points.findLastIndex(
      ({ atMs, rates, lags }) =>
        atMs < sample.atMs - HISTORY_MS || (values += (rates?.size ?? 0) + lags.size) > MAX_VALUES,
    );
    this.#points = this.#points.slice(Math.min(outdated + 1, this.#points.length - 1));
  }
}

/** A group without members and offsets has no partitions to measure. The overview counts such groups beside the sum. */
export const isUntraced = ({ atMost, error }: TotalLag): boolean => atMost === undefined && error === undefined;

const boundOf = ({ lag, atMost = 0 }: Partial<TotalLag> = {}): number | null =>
  lag === undefined && atMost > 0 ? atMost : null;

const withoutZeros = <V>(entries: readonly (readonly [string, V])[]): Map<string, V> =>
  new Map(entries.filter(([, value]) => value !== 0));

/** Offsets go back after a reset, which is no traffic. Null stands for an unknown offset, undefined for a new one. */
const gain = (before: number | null | undefined, now: number | null): number | null =>
  now === null || before === null ? null : Math.max(0, now - (before ?? now));

const perSecond = (records: number | null, before: Sample, now: Sample): number | null =>
  records === null ? null : (records * 1000) / (now.atMs - before.atMs);

function producedBetween(before: Sample, now: Sample): Map<string, number | null> {
  const earlier = new Map(before.topics.map(({ id, name, partitions }) => [`${id} ${name}`, partitions]));
  return withoutZeros(
    now.topics.map(({ id, name, partitions }) => {
      const gains = partitions.map(({ partition, end }) => gain(earlier.get(`${id} ${name}`)?.[partition]?.end, end));
      return [name, perSecond(sumOf(gains), before, now)];
    }),
  );
}

async function consumedBetween(before: Sample, now: Sample, clock: Clock): Promise<number | null> {
  const earlier = new Map(groupsIn(before).map((group) => [group.groupId, group]));
  const gains = await mapInSlices(clock, groupsIn(now), ({ groupId, members, partitions, error }) => {
    const old = earlier.get(groupId);
    if ((error ?? old?.error) !== undefined) return null;
    const hasMembers = members.length > 0 && (old?.members.length ?? 0) > 0;
    const oldOf = byPartition(old?.partitions ?? []);
    return sumOf(
      partitions.map((each) =>
        each.committed === undefined || isReset(hasMembers, each.committed.leaderEpoch)
          ? 0
          : gain(oldOf(each)?.committed?.offset, each.committed.offset),
      ),
    );
  });
  return perSecond(sumOf(gains), before, now);
}
