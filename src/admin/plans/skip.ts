/** Moves a group past the record that it fails on. Brokers know only the committed offset, so the plan offers a record only if one is certain. */
import { messageOf } from '../../base/index.ts';
import {
  allSucceeded,
  byPartition,
  offsetsAt,
  partitionName,
  readRanges,
  type Client,
  type ConsumedRecord,
  type OffsetRange,
  type TopicPartition,
} from '../../client/index.ts';
import { beginnings } from '../lag/beginnings.ts';
import { groupLags, type GroupLag } from '../lag/lag.ts';
import { groupToReset, planOffsetReset, resetOffsets } from './offset-reset.ts';
import { QUICK_COUNT, RecordCounter, recordsText, sumOfCounts } from '../counting/record-counter.ts';
import { invalid, type Change, type Preview } from './change.ts';
import { offsetObstacle } from './reset.ts';
import { planCopy } from './skipped-records.ts';

/** The plan fills in what is missing, as far as that is certain. */
interface SkipRequest {
  readonly group: string;
  readonly topic?: string | undefined;
  readonly partition?: number | undefined;
  /** Where a group without a commit has begun. */
  readonly first?: number | undefined;
  /** That of the record that fails. */
  readonly offset?: number | undefined;
  /** The topic that first gets a copy of each skipped record; empty for `TOPIC.DLT`. */
  readonly copyTo?: string | undefined;
}

export interface SkipPreview extends Preview {
  /** The partitions with unread records. */
  readonly waiting: readonly (TopicPartition & { readonly records: string })[];
  readonly place?: TopicPartition;
  /** Whether the group has no commit in that partition. */
  readonly needsFirst: boolean;
  /** The first and the last offset that are skipped. */
  readonly first?: number;
  readonly offset?: number;
}

/** `record` is the one that fails. */
type Skipping = Change<SkipPreview> & { readonly record?: ConsumedRecord };

const blocked = (known: Pick<SkipPreview, 'waiting'> & Partial<SkipPreview>, obstacle: string): Skipping => ({
  shown: { needsFirst: false, ...known, effects: [], losesRecords: true, obstacle },
  basis: undefined,
  run: () => Promise.reject(invalid(obstacle)),
});

/** Where the member of a group without a commit has begun; undefined unless the leader knows it. */
async function beginningOf(
  client: Client,
  { partitions }: GroupLag,
  place: TopicPartition,
): Promise<number | undefined> {
  const { member } = byPartition(partitions)(place) ?? {};
  const { offset, highest } = (await beginnings(client, [place], {}, true))(place, member);
  return offset === highest ? offset : undefined;
}

/** Brokers name the aborted transactions only to read_committed consumers, which see nothing after the last stable offset. */
async function firstRecord(
  client: Client,
  range: OffsetRange,
  keepsAborted: boolean,
): Promise<ConsumedRecord | undefined> {
  const [stableEnd = 0] = await offsetsAt(client, [range], 'latest', 'read_committed');
  const stable = { ...range, end: Math.min(range.end, stableEnd) };
  for await (const [record] of readRanges(client, [stable], { isolation: 'read_committed', keepsAborted }))
    return record;
  for await (const [record] of readRanges(client, [{ ...range, offset: Math.max(range.offset, stableEnd) }]))
    return record;
  return undefined;
}

export async function planSkip(client: Client, request: SkipRequest): Promise<Skipping> {
  const counter = new RecordCounter(client, QUICK_COUNT);
  const [group] = allSucceeded(await groupLags(client, [request.group], { counter })) as [GroupLag];
  if (group.type === 'share')
    throw invalid('a share group gives up a record after share.delivery.count.limit attempts');
  const waiting = group.partitions
    .filter(({ unread }) => unread.records + unread.aborted > 0)
    .map(({ topic, partition, unread }) => ({ topic, partition, records: recordsText(unread) }));
  const { topic, partition } = request;
  const matching =
    topic !== undefined && partition !== undefined
      ? [{ topic, partition }]
      : waiting.filter(
          (each) => each.topic === (topic ?? each.topic) && each.partition === (partition ?? each.partition),
        );
  const [chosen, other] = matching;
  if (chosen === undefined || other !== undefined)
    return blocked(
      { waiting },
      waiting.length === 0
        ? 'The group has no uncommitted record.'
        : "Enter the topic and the partition of the record that fails. The consumer's log names them.",
    );
  const place = { topic: chosen.topic, partition: chosen.partition };
  const [now] = await planOffsetReset(client, group, { to: 'current' }, [place]);
  const { current, start = 0, end = 0, topicId } = now ?? {};
  const needsFirst = current === undefined;
  const begun = current ?? request.first ?? (await beginningOf(client, group, place));
  if (begun === undefined)
    return blocked(
      { waiting, place, needsFirst },
      `The group has no commit in ${partitionName(place)}, so it is unknown where it began. Enter that offset; the earliest one is ${start}.`,
    );
  const first = Math.max(begun, start);
  const known = { waiting, place, first, needsFirst };
  const record =
    request.offset === undefined
      ? await firstRecord(client, { ...place, offset: first, end }, false)
      : await firstRecord(
          client,
          { ...place, offset: Math.max(first, request.offset), end: Math.min(end, request.offset + 1) },
          true,
        );
  if (record === undefined)
    return blocked(
      known,
      request.offset === undefined
        ? `The group has no uncommitted record in ${partitionName(place)}.`
        : `The group has no uncommitted record at offset ${request.offset} of ${partitionName(place)}. It is at offset ${first}, and the partition ends at ${end}.`,
    );
  const { offset } = record;
  const range = { ...place, offset: first, end: offset + 1 };
  const { copyTo } = request;
  const copy =
    copyTo === undefined ? undefined : await planCopy(client, group.groupId, range, copyTo || `${place.topic}.DLT`);
  const before = { ...sumOfCounts(await new RecordCounter(client).count([{ ...range, end: offset }])), aborted: 0 };
  const continues = `The group continues at offset ${range.end} of ${partitionName(place)}.`;
  const effects = [
    before.records > 0
      ? `This also skips ${recordsText(before)} before it, which the consumer may not have processed. To keep them, first run it with max.poll.records=1 until it fails again.`
      : [],
    record.isAborted ? 'The record is aborted, so only a consumer with read_uncommitted gets it.' : [],
    copy?.effect ?? 'No copy is made.',
    continues,
  ].flat();
  const obstacle = (await offsetObstacle(client, group, [place])) ?? copy?.obstacle;
  return {
    shown: { ...known, offset, effects, losesRecords: true, obstacle },
    record,
    basis: [topicId, current, range, record.timestampMs, copy?.effect],
    /** Copies first, so that a failure between the two steps loses no record. */
    async run() {
      const copied = await copy?.run();
      try {
        const again = await groupToReset(client, group.groupId);
        const [latest] = await planOffsetReset(client, again, { to: 'current' }, [place]);
        if (latest?.current !== current) throw invalid('the group has committed meanwhile');
        allSucceeded(await resetOffsets(client, again, [{ ...place, topicId, offset: range.end }]));
      } catch (cause) {
        if (copied === undefined) throw cause;
        throw new Error(`${copied} The skip then failed: ${messageOf(cause)}`, { cause });
      }
      const also = before.records > 0 && `Also skipped ${recordsText(before)} before offset ${offset}.`;
      return [also, copied, continues, 'Start its consumers.'].filter(Boolean).join(' ');
    },
  };
}
