import { counted } from '../../../../base/index.ts';
import {
  byPartition,
  groupToReset,
  offsetsInTransactions,
  partitionName,
  partitionsOf,
  planOffsetReset,
  resetObstacle,
  resetOffsets,
  type Client,
  type GroupDescription,
  type ResetStrategy,
  type TopicPartition,
} from '../../../../client/index.ts';
import type { ResetPlan } from '../../api.ts';
import { changed } from '../changed.ts';
import type { Fields } from '../fields.ts';
import { Refusal } from '../refusal.ts';
import type { Session } from '../session.ts';
import type { Planner } from './plan-store.ts';

function strategyIn(input: Fields): ResetStrategy {
  const to = input.oneOf('to', ['earliest', 'latest', 'offset', 'time', 'shift']);
  if (to === 'offset') return { to, offset: input.whole('value') };
  if (to === 'time') return { to, timestampMs: input.whole('value') };
  return to === 'shift' ? { to, by: input.whole('value', -Number.MAX_SAFE_INTEGER) } : { to };
}

async function partitionsIn(client: Client, input: Fields): Promise<TopicPartition[] | undefined> {
  if (input.has('partitions') && !input.has('topic')) throw new Refusal('invalid', 'single partitions need a topic');
  if (!input.has('topic')) return undefined;
  const topic = input.text('topic');
  return input.has('partitions')
    ? input.ids('partitions').map((partition) => ({ topic, partition }))
    : partitionsOf(client, [topic]);
}

/** Why a new offset for the group would be refused, or overwritten. */
export async function offsetObstacle(
  client: Client,
  group: GroupDescription,
  partitions: readonly TopicPartition[],
): Promise<string | undefined> {
  if (resetObstacle(group) !== undefined)
    return `The group has ${counted(group.members.length, 'member')}. Stop its consumers first. One that was killed stays a member until its session ends.`;
  const [held] = await offsetsInTransactions(client, group, partitions);
  return held && `An open transaction holds an offset of the group for ${partitionName(held)}. End it first.`;
}

export const resetPlanner =
  (session: Session, input: Fields): Planner<ResetPlan> =>
  async (earlier) => {
    const client = session.actionClient;
    const group = await groupToReset(client, input.text('group'));
    const planned = await planOffsetReset(client, group, strategyIn(input), await partitionsIn(client, input));
    if (planned.length === 0) throw new Refusal('invalid', 'the group has no offsets: choose a topic');
    const offsets = planned.map(({ topic, partition, offset, current = null, end }) => ({
      topic,
      partition,
      offset,
      current,
      end,
    }));
    const limited = planned.filter(({ requested, offset }) => requested !== undefined && requested !== offset);
    const effects = limited
      .slice(0, 1)
      .map(
        (each) =>
          `${partitionName(each)} has the offsets ${each.start} to ${each.end}, so it gets ${each.offset} instead of ${each.requested}.` +
          (limited.length > 1 ? ` The same holds for ${counted(limited.length - 1, 'other partition')}.` : ''),
      );
    // New records do not change a confirmed offset, but that offset must still be in the log.
    const earlierOf = byPartition(earlier?.offsets ?? []);
    const outdatesEarlier = planned.some(({ start, end, ...each }) => {
      const { offset = start } = earlierOf(each) ?? {};
      return offset < start || offset > end;
    });
    return {
      shown: { offsets, effects, losesRecords: true, obstacle: await offsetObstacle(client, group, planned) },
      basis: planned.map(({ topic, partition, topicId, current }) => [topic, partition, topicId, current]),
      outdatesEarlier,
      async run() {
        changed(session, await resetOffsets(client, group, planned));
        return `Reset ${counted(planned.length, 'offset')}.`;
      },
    };
  };
