/** The plans that delete records, topics and groups. */
import { counted } from '../../base/index.ts';
import {
  allSucceeded,
  configValue,
  deleteGroups,
  deleteTopics,
  describeCluster,
  describeTopics,
  KafkaError,
  partitionName,
  type Client,
  type TopicDescription,
  type WithTopicId,
} from '../../client/index.ts';
import { emptyTopic } from './emptying.ts';
import { groupLags, type GroupLag } from '../lag/lag.ts';
import { storedRecords, storedText, storedTotal, type StoredRecords } from '../counting/stored-records.ts';
import { invalid, type Change, type Preview } from './change.ts';

interface SeenTopic extends WithTopicId {
  readonly topic: string;
}

/** Rejects if the topic is no longer the one that the user has seen. */
async function measured(
  client: Client,
  { topic, topicId }: SeenTopic,
): Promise<{ readonly id: string; readonly parts: readonly StoredRecords[]; readonly text: string }> {
  const [{ id, partitions }] = allSucceeded(await describeTopics(client, [topic])) as [TopicDescription];
  if (id !== (topicId ?? id)) throw invalid(`${topic} was deleted and created again: reload the page`);
  const parts = await storedRecords(client, partitions);
  return { id, parts, text: `${storedText(storedTotal(parts))} in ${counted(parts.length, 'partition')}` };
}

/** Whether brokers refuse to delete records of the topic. False if its configs cannot be read. */
export async function isOnlyCompacted(client: Client, name: string): Promise<boolean> {
  return (await configValue(client, { type: 'topic', name }, 'cleanup.policy'))?.trim() === 'compact';
}

export async function planEmptying(client: Client, seen: SeenTopic): Promise<Change> {
  const { id, parts, text } = await measured(client, seen);
  const silent = parts.find(({ error }) => error !== undefined);
  const obstacle = (await isOnlyCompacted(client, seen.topic))
    ? 'Records can be deleted only if cleanup.policy of the topic includes delete.'
    : silent && `${partitionName(silent)} ${client.knownLeader(silent) < 0 ? 'has no leader' : 'does not answer'}.`;
  return {
    shown: {
      effects: [`This deletes ${text}. Records that arrive after this preview stay.`],
      losesRecords: true,
      obstacle,
    },
    basis: id,
    async run() {
      const before = parts.map(({ end }) => end);
      const outcomes = await emptyTopic(client, seen.topic, { topicId: id, partitions: [...before.keys()], before });
      const errors = outcomes.flatMap(({ error }) => error ?? []);
      if (errors[0] === undefined) return `Deleted ${text} of ${seen.topic}.`;
      if (errors.length === outcomes.length) throw errors[0];
      const done = `emptied ${outcomes.length - errors.length} of ${outcomes.length} partitions`;
      throw Object.assign(new KafkaError(errors[0].code), { message: `${done}; ${errors[0].message}` });
    },
  };
}

export interface DeletionPreview extends Preview {
  /** The sum of the end offsets. */
  readonly written: number;
  /** Whether the plan includes the records that arrive until the deletion. */
  readonly isWritten: boolean;
}

/** @param request.hasProducers whether the caller has seen the topic grow */
export async function planTopicDeletion(
  client: Client,
  { hasProducers, ...seen }: SeenTopic & { readonly hasProducers: boolean },
  earlier?: DeletionPreview,
): Promise<Change<DeletionPreview>> {
  const { id, parts, text } = await measured(client, seen);
  const written = parts.reduce((sum, { end }) => sum + end, 0);
  const hasGrown = earlier !== undefined && written > earlier.written;
  // A topic with a running producer has more records at each confirmation.
  const isWritten = earlier?.isWritten === true || hasGrown || hasProducers;
  const effects = [`This deletes ${text}${isWritten ? ', and all that producers write until then' : ''}.`];
  const broker = { type: 'broker', name: String((await describeCluster(client)).brokers[0]?.nodeId) } as const;
  const creates = await configValue(client, broker, 'auto.create.topics.enable');
  if (creates !== 'false')
    effects.push(
      `${creates === undefined ? 'If the brokers create missing topics, a' : 'A'} client that still runs can create ${seen.topic} again, with the default partitions and configs. Stop its clients first.`,
    );
  return {
    shown: { effects, losesRecords: true, written, isWritten },
    basis: id,
    outdatesEarlier: hasGrown && !earlier.isWritten,
    async run() {
      allSucceeded(await deleteTopics(client, [seen.topic], [{ name: seen.topic, id }]));
      return `Deleted ${seen.topic}.`;
    },
  };
}

export async function planGroupDeletion(client: Client, groupId: string): Promise<Change> {
  const [{ members, partitions }] = allSucceeded(await groupLags(client, [groupId])) as [GroupLag];
  const offsets = partitions.flatMap(({ committed }) => committed ?? []);
  const clientIds = [...new Set(members.map(({ clientId }) => clientId))].join(', ');
  return {
    shown: {
      effects: [...Map.groupBy(offsets, ({ topic }) => topic)].map(
        ([topic, { length }]) => `This deletes ${counted(length, 'offset')} in ${topic}.`,
      ),
      losesRecords: true,
      obstacle:
        members.length === 0
          ? undefined
          : `It has ${counted(members.length, 'member')}: ${clientIds}. Stop them first.`,
    },
    basis: offsets,
    async run() {
      allSucceeded(await deleteGroups(client, [groupId]));
      return `Deleted ${groupId}.`;
    },
  };
}
