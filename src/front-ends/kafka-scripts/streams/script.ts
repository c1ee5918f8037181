/** kafka-streams-groups (Kafka's StreamsGroupCommand). */
import {
  allSucceeded,
  byPartition,
  committedOffsets,
  deleteTopics,
  describeGroups,
  type Client,
  type TopicPartition,
} from '../../../client/index.ts';
import { resetOffsets } from '../../../admin/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { deleteOffsetsOf } from '../groups/deleting.ts';
import { topicsIn } from '../groups/flags.ts';
import type { GroupOffset } from '../groups/offsets-csv.ts';
import {
  checkDeletions,
  deleteChecked,
  groupsOfType,
  listType,
  printDeletions,
  withoutFailure,
} from '../groups/one-type.ts';
import {
  namedPartitions,
  planFor,
  printPlan,
  refusesActive,
  reportFallbacks,
  strategiesIn,
} from '../groups/resetting.ts';
import { runAction } from '../groups/running.ts';
import { exceptionText } from '../java/exceptions.ts';
import { inNameOrder } from '../java/order.ts';
import { table } from '../java/table.ts';
import { scriptWithFlags } from '../script.ts';
import type { Session } from '../session.ts';
import { describe, STREAMS } from './describing.ts';
import { checkedAction, flags, type StreamsOptions } from './flags.ts';
import { deletableTopics, topicsOfTopology } from './internal-topics.ts';

const committedBy = async (client: Client, groupId: string): Promise<TopicPartition[]> =>
  allSucceeded(await committedOffsets(client, [groupId])).flatMap(({ offsets }) => offsets);

async function committedInputs(client: Client, groupId: string): Promise<TopicPartition[]> {
  const { inputs } = await topicsOfTopology(client, groupId);
  return (await committedBy(client, groupId)).filter(({ topic }) => inputs.includes(topic));
}

/** Undefined for the partitions of `--from-file`. */
async function partitionsToReset(
  client: Client,
  groupId: string,
  options: StreamsOptions,
  session: Session,
): Promise<TopicPartition[] | undefined> {
  if (options.has('from-file')) return undefined;
  if (options.has('all-input-topics')) return committedInputs(client, groupId);
  const named = await namedPartitions(client, options.values('input-topic'));
  if (named.every(byPartition(await committedBy(client, groupId)))) return named;
  session.print(`\nError: One or more topics are not part of the group '${groupId}'.`);
  return [];
}

async function reset(client: Client, options: StreamsOptions, session: Session): Promise<void> {
  const strategyOf = await strategiesIn(options, session);
  const ids = inNameOrder(await groupsOfType(STREAMS, client, options, session), String);
  const plans: GroupOffset[][] = [];
  for (const group of await describeGroups(client, ids, 'streams')) {
    const { groupId } = group;
    const strategy = strategyOf(groupId);
    if (refusesActive(group, session)) continue;
    if (strategy === undefined) {
      session.print(`\nError: No reset plan for group ${groupId} found.`);
      continue;
    }
    const plan = await planFor(client, group, strategy, await partitionsToReset(client, groupId, options, session));
    reportFallbacks(plan, strategy, session);
    plans.push(plan.map((each) => ({ ...each, groupId })));
    if (!options.has('execute')) continue;
    allSucceeded(await resetOffsets(client, group, plan));
    // After a reset of nothing, the application would continue from its old offsets without its state.
    if (plan.length > 0 && group.error === undefined) await deleteAfterReset(client, groupId, options, session);
  }
  if (options.has('export') || ids.length === 0) return printPlan(ids, plans.flat(), options, session);
  const lines = table(plans.flat(), [
    ['GROUP', 30, ({ groupId }) => groupId],
    ['TOPIC', 30, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
    ['NEW-OFFSET', 15, ({ offset }) => offset],
  ]);
  session.printAll(['', ...lines]);
}

async function deleteAfterReset(
  client: Client,
  groupId: string,
  options: StreamsOptions,
  session: Session,
): Promise<void> {
  const topics = options.has('delete-all-internal-topics')
    ? await deletableTopics(client, groupId, session)
    : options.values('delete-internal-topic');
  const error = (await deleteTopics(client, topics)).find((each) => each.error)?.error;
  if (error === undefined) return;
  const reason =
    error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
      ? 'because the topics do not exist.'
      : `due to ${exceptionText(error)}`;
  session.print(`\nError: Deleting internal topics for group '${groupId}' failed ${reason}`);
}

async function deleteOffsets(client: Client, options: StreamsOptions, session: Session): Promise<void> {
  const groupId = options.required('group');
  const named = options.has('all-input-topics')
    ? { topics: [], partitions: await committedInputs(client, groupId) }
    : topicsIn(options.values('input-topic'));
  await deleteOffsetsOf(client, groupId, named, session);
}

async function remove(client: Client, options: StreamsOptions, session: Session): Promise<void> {
  const checked = await checkDeletions(STREAMS, client, await groupsOfType(STREAMS, client, options, session), session);
  // The topology goes with its group.
  const topicsOf = new Map<string, string[]>();
  for (const groupId of options.has('delete-all-internal-topics') ? withoutFailure(checked) : [])
    topicsOf.set(groupId, await deletableTopics(client, groupId, session));
  const deletions = await deleteChecked(client, checked);
  const owners = withoutFailure(deletions).filter((groupId) => topicsOf.get(groupId)?.length);
  const failures: string[] = [];
  for (const groupId of owners) {
    const failed = (await deleteTopics(client, topicsOf.get(groupId) ?? [])).filter(({ error }) => error);
    session.printAll(failed.map(({ name }) => `Failed to delete internal topic: ${name}`));
    const error = failed[0]?.error;
    if (error !== undefined)
      failures.push(
        `* Internal topics of the streams group '${groupId}' could not be deleted due to: ${exceptionText(error)}`,
      );
  }
  printDeletions('streams', deletions, session);
  if (failures.length > 0) session.printAll(['Deletion of some associated internal topics failed:', ...failures]);
  else if (owners.length > 0)
    session.print(
      `Deletion of associated internal topics of the streams groups ('${owners.join("', '")}') was successful.`,
    );
}

const actions = {
  list: (client: Client, options: StreamsOptions, session: Session) => listType(STREAMS, client, options, session),
  describe,
  delete: remove,
  'reset-offsets': reset,
  'delete-offsets': deleteOffsets,
};

export const kafkaStreamsGroups = scriptWithFlags({
  purpose: 'Lists, describes and deletes streams groups, and changes their offsets.',
  flags,
  async run(options: StreamsOptions, session) {
    const action = checkedAction(options);
    return runAction('streams', actions[action], options, session);
  },
});
