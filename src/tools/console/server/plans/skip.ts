/** Moves a group past the record that it fails on. Brokers know only the committed offset, so the plan offers a record only if one is certain. */
import { counted, messageOf } from '../../../../base/index.ts';
import {
  beginnings,
  partitionName,
  planOffsetReset,
  resetOffsets,
  type Client,
  type GroupLag,
  type TopicPartition,
} from '../../../../client/index.ts';
import type { RecordRow, SkipPlan } from '../../api.ts';
import { recordCalls } from '../calls/records.ts';
import { changed } from '../changed.ts';
import { Fields, INT32_MAX } from '../fields.ts';
import { readGroup } from '../group-kinds.ts';
import { Refusal } from '../refusal.ts';
import type { Session } from '../session.ts';
import type { Change, Planner } from './plan-store.ts';
import { offsetObstacle } from './reset.ts';
import { planCopy } from './skipped-records.ts';

/** The default of `max.poll.records`. */
const POLL_RECORDS = 500;

type Known = Pick<SkipPlan, 'waiting'> & Partial<Pick<SkipPlan, 'place' | 'first' | 'needsFirst' | 'rows'>>;

const blocked = (known: Known, obstacle: string): Change<SkipPlan> => ({
  shown: { rows: [], needsFirst: false, ...known, effects: [], losesRecords: true, obstacle },
  basis: undefined,
  run: () => Promise.reject(new Refusal('invalid', obstacle)),
});

/** Where the member of a group without a commit has begun; undefined unless the leader knows it. */
async function beginningOf(
  client: Client,
  { partitions }: GroupLag,
  place: TopicPartition,
): Promise<number | undefined> {
  const { member } = partitions.find((each) => partitionName(each) === partitionName(place)) ?? {};
  const { offset, highest } = (await beginnings(client, [place], {}))(place, member);
  return offset === highest ? offset : undefined;
}

const rowsFrom = async (
  session: Session,
  place: TopicPartition,
  offset: number,
  limit: number,
): Promise<readonly RecordRow[]> =>
  (await recordCalls.records(session, new Fields({ ...place, offset, order: 'oldest', limit }))).rows;

export const skipPlanner =
  (session: Session, input: Fields): Planner<SkipPlan> =>
  async () => {
    const client = session.actionClient;
    const group = await readGroup(client, input.text('group'));
    const waiting = group.partitions
      .map(({ topic, partition, lag, uncommitted }) => ({ topic, partition, records: lag ?? uncommitted }))
      .filter(({ records }) => records > 0);
    const named = input.has('topic') && input.has('partition');
    const chosen = named
      ? { topic: input.text('topic'), partition: input.whole('partition', 0, INT32_MAX) }
      : waiting.length === 1 && !input.has('topic')
        ? waiting[0]
        : undefined;
    if (chosen === undefined)
      return blocked(
        { waiting },
        "Enter the topic and the partition of the record that fails. The consumer's log names them.",
      );
    const place = { topic: chosen.topic, partition: chosen.partition };
    const [now] = await planOffsetReset(client, group, { to: 'current' }, [place]);
    const { current, start = 0, topicId } = now ?? {};
    const needsFirst = current === undefined;
    const begun = current ?? input.optionalWhole('first') ?? (await beginningOf(client, group, place));
    if (begun === undefined)
      return blocked(
        { waiting, place, needsFirst },
        `The group has no commit in ${partitionName(place)}, so it is unknown where it began. Enter that offset; the earliest one is ${start}.`,
      );
    const first = Math.max(begun, start);
    const rows = await rowsFrom(session, place, first, POLL_RECORDS);
    const known = { waiting, place, first, needsFirst, rows };
    const offset = input.optionalWhole('offset') ?? rows.find(({ state }) => state !== 'aborted')?.offset;
    const [record] = offset === undefined || offset < first ? [] : await rowsFrom(session, place, offset, 1);
    if (record === undefined || record.offset !== offset)
      return blocked(
        known,
        `The group has no uncommitted record ${offset === undefined ? `in ${partitionName(place)}` : `at offset ${offset}`}.`,
      );
    const range = { ...place, offset: first, end: offset + 1 };
    const copy = input.has('copyTo')
      ? await planCopy(session, group.groupId, range, input.text('copyTo') || `${place.topic}.DLT`)
      : undefined;
    const before = offset > (rows.find(({ state }) => state !== 'aborted')?.offset ?? offset);
    const continues = `The group continues at offset ${range.end} of ${partitionName(place)}.`;
    const effects = [
      before
        ? `This also skips ${counted(offset - first, 'offset')} before it, which the consumer may not have processed. To keep them, first run it with max.poll.records=1 until it fails again.`
        : [],
      record.state === 'aborted' ? 'The record is aborted, so only a consumer with read_uncommitted gets it.' : [],
      copy?.effect ?? 'No copy is made.',
      continues,
    ].flat();
    const obstacle = (await offsetObstacle(client, group, [place])) ?? copy?.obstacle;
    return {
      shown: { ...known, offset, effects, losesRecords: true, obstacle },
      basis: [topicId, current, range, record.timestampMs, effects],
      /** Copies first, so that a failure between the two steps loses no record. */
      async run() {
        const copied = await copy?.run();
        try {
          const again = await readGroup(client, group.groupId);
          const [latest] = await planOffsetReset(client, again, { to: 'current' }, [place]);
          if (latest?.current !== current) throw new Refusal('invalid', 'the group has committed meanwhile');
          changed(session, await resetOffsets(client, again, [{ ...place, topicId, offset: range.end }]));
        } catch (error) {
          if (copied === undefined) throw error;
          throw new Refusal('failed', `${copied} The skip then failed: ${messageOf(error)}`);
        }
        return `${copied === undefined ? '' : `${copied} `}${continues} Start its consumers.`;
      },
    };
  };
