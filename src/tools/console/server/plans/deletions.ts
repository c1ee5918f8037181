/** The plans that delete records, topics, groups and subjects. */
import { counted, groupBy } from '../../../../base/index.ts';
import {
  allSucceeded,
  deleteGroups,
  deleteTopics,
  describeTopics,
  emptyTopic,
  partitionName,
  type Client,
} from '../../../../client/index.ts';
import type { DeletionPlan, Plan } from '../../api.ts';
import { pathOf } from '../calls/schemas.ts';
import { changed } from '../changed.ts';
import type { Fields } from '../fields.ts';
import { readGroup } from '../group-kinds.ts';
import { unprotected } from '../internal-topics.ts';
import { failureOf, Refusal } from '../refusal.ts';
import { measureTopics, type MeasuredTopic } from '../sample.ts';
import type { Session } from '../session.ts';
import { sumOf } from '../sums.ts';
import type { Planner } from './plan-store.ts';

/** Rejects if the topic is internal, or is no longer the one that the page has shown. */
async function measured(client: Client, input: Fields): Promise<MeasuredTopic & { readonly recordsText: string }> {
  const name = await unprotected(client, input.text('topic'), { deletes: true });
  const [topic] = (await measureTopics(client, allSucceeded(await describeTopics(client, [name])), undefined)) as [
    MeasuredTopic,
  ];
  if (topic.id !== (input.topicId() ?? topic.id))
    throw new Refusal('invalid', `${name} was deleted and created again: reload the page`);
  const records = sumOf(
    topic.partitions.map(({ start, end }) => (start === null || end === null ? null : end - start)),
  );
  const text = records === null ? 'an unknown number of records' : counted(records, 'record');
  return { ...topic, recordsText: `${text} in ${counted(topic.partitions.length, 'partition')}` };
}

export const emptyingPlanner =
  (session: Session, input: Fields): Planner<Plan> =>
  async () => {
    const client = session.actionClient;
    const { name, id, partitions, recordsText } = await measured(client, input);
    const silent = partitions.find(({ end }) => end === null);
    return {
      shown: {
        effects: [`This deletes ${recordsText}. Records that arrive after this preview stay.`],
        losesRecords: true,
        obstacle: silent && `${partitionName(silent)} ${silent.leader < 0 ? 'has no leader' : 'does not answer'}.`,
      },
      basis: id,
      async run() {
        const before = partitions.map(({ end }) => end ?? 0);
        const outcomes = await emptyTopic(client, name, { topicId: id, partitions: [...before.keys()], before });
        const errors = outcomes.flatMap(({ error }) => error ?? []);
        if (errors[0] === undefined || errors.length === outcomes.length) {
          changed(session, outcomes);
          return `Deleted ${recordsText} of ${name}.`;
        }
        session.sampler.outdate();
        const { kind, message } = failureOf(errors[0]);
        throw new Refusal(
          kind,
          `emptied ${outcomes.length - errors.length} of ${outcomes.length} partitions; ${message}`,
        );
      },
    };
  };

export const topicDeletionPlanner =
  (session: Session, input: Fields): Planner<DeletionPlan> =>
  async (earlier) => {
    const client = session.actionClient;
    const { name, id, partitions, recordsText } = await measured(client, input);
    const written = partitions.reduce((sum, { end }) => sum + (end ?? 0), 0);
    const hasGrown = earlier !== undefined && written > earlier.written;
    // A topic with a running producer has more records at each confirmation.
    const isWritten = earlier?.isWritten === true || hasGrown || (session.sampler.rateOf(name) ?? 0) > 0;
    const effects = [`This deletes ${recordsText}${isWritten ? ', and all that producers write until then' : ''}.`];
    return {
      shown: { effects, losesRecords: true, written, isWritten },
      basis: id,
      outdatesEarlier: hasGrown && !earlier.isWritten,
      async run() {
        changed(session, await deleteTopics(client, [name], [{ name, id }]));
        return `Deleted ${name}.`;
      },
    };
  };

export const groupDeletionPlanner =
  (session: Session, input: Fields): Planner<Plan> =>
  async () => {
    const { groupId, members, partitions } = await readGroup(session.actionClient, input.text('group'));
    const offsets = partitions.flatMap(({ committed }) => committed ?? []);
    const clientIds = [...new Set(members.map(({ clientId }) => clientId))].join(', ');
    return {
      shown: {
        effects: [...groupBy(offsets, ({ topic }) => topic)].map(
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
        changed(session, await deleteGroups(session.actionClient, [groupId]));
        return `Deleted ${groupId}.`;
      },
    };
  };

export const subjectDeletionPlanner =
  (session: Session, input: Fields): Planner<Plan> =>
  async () => {
    const [registry, subject] = [await session.registry(), input.text('subject')];
    const versions = await registry.request<number[]>('GET', `${pathOf(subject)}/versions`);
    const effects = [`This deletes ${counted(versions.length, 'version')}. Records with their ids stay readable.`];
    return {
      shown: { effects, losesRecords: true },
      basis: versions,
      run: () => registry.request('DELETE', pathOf(subject)).then(() => `Deleted ${subject}.`),
    };
  };
