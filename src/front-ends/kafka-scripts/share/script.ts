/** kafka-share-groups (Kafka's ShareGroupCommand). */
import {
  allSucceeded,
  asValue,
  deleteShareOffsets,
  describeGroups,
  isKafkaError,
  type Client,
  type GroupDescription,
} from '../../../client/index.ts';
import { planOffsetReset, resetObstacle, resetOffsets } from '../../../admin/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { BROKER_FLAGS } from '../connecting.ts';
import { misuse } from '../failures.ts';
import { checkSelection, flags as consumerFlags, pickFlags, type GroupOptions } from '../groups/flags.ts';
import { checkDeletions, deleteChecked, groupsOfType, listType, printDeletions } from '../groups/one-type.ts';
import { namedPartitions, printPlan, reportFallbacks, strategiesIn, warnOfHiddenOffsets } from '../groups/resetting.ts';
import { runAction } from '../groups/running.ts';
import { messageOf } from '../java/exceptions.ts';
import { inPartitionOrder } from '../java/order.ts';
import { table } from '../java/table.ts';
import { scriptWithFlags } from '../script.ts';
import type { Session } from '../session.ts';
import { describe, SHARE } from './describing.ts';

const flags = {
  ...BROKER_FLAGS,
  list: 'prints the ids of the share groups',
  describe: 'prints start offsets and lag, members or state',
  delete: consumerFlags.delete,
  'reset-offsets': 'computes new start offsets for a group without members; needs --dry-run or --execute',
  'delete-offsets': 'deletes the state of a group for whole topics',
  'all-groups': 'every share group',
  'all-topics': 'every partition with a start offset',
  'dry-run': 'only prints the new offsets',
  ...pickFlags('group', 'topic', 'offsets', 'members', 'state', 'verbose', 'timeout', 'execute', 'export'),
  ...pickFlags('to-earliest', 'to-latest', 'to-current', 'to-offset', 'to-datetime', 'from-file'),
};

async function reset(client: Client, options: GroupOptions, session: Session): Promise<void> {
  const groupId = options.required('group');
  const strategy = (await strategiesIn(options, session))(groupId);
  const [found] = (await describeGroups(client, [groupId], 'share')) as [GroupDescription];
  if (found.error !== undefined && found.error.code !== ErrorCode.GROUP_ID_NOT_FOUND) misuse(messageOf(found.error));
  // The request creates a missing group.
  const group = { ...found, type: 'share' };
  if (resetObstacle(group) !== undefined) misuse(`Share group '${groupId}' is not empty.`);
  if (strategy === undefined) return session.printAll([`\nError: No reset plan for group ${groupId} found.`, '']);
  const scope =
    options.has('topic') && !options.has('from-file')
      ? await namedPartitions(client, options.values('topic'))
      : undefined;
  if (options.has('all-topics')) await warnOfHiddenOffsets(client, session);
  const plan = inPartitionOrder(await planOffsetReset(client, group, strategy, scope));
  reportFallbacks(plan, strategy, session);
  if (options.has('execute')) allSucceeded(await resetOffsets(client, group, plan));
  const rows = plan.map((each) => ({ ...each, groupId }));
  printPlan(rows.length === 0 ? [] : [groupId], rows, options, session);
}

async function deleteOffsets(client: Client, options: GroupOptions, session: Session): Promise<void> {
  const topics = [...new Set(options.values('topic'))].sort();
  const answer = await deleteShareOffsets(client, options.required('group'), topics).catch(asValue);
  if (isKafkaError(answer)) session.print(`\nError: ${messageOf(answer)}`);
  const lines = table(isKafkaError(answer) ? topics.map((topic) => ({ topic, error: answer })) : answer, [
    ['TOPIC', { atLeast: 15 }, ({ topic }) => topic],
    ['STATUS', 0, ({ error }) => (error ? `Error: ${messageOf(error)}` : 'Successful')],
  ]);
  session.printAll(['', ...lines]);
}

async function remove(client: Client, options: GroupOptions, session: Session): Promise<void> {
  const checked = await checkDeletions(SHARE, client, await groupsOfType(SHARE, client, options, session), session);
  printDeletions('share', await deleteChecked(client, checked), session);
}

const actions = {
  list: (client: Client, options: GroupOptions, session: Session) => listType(SHARE, client, options, session),
  describe,
  delete: remove,
  'reset-offsets': reset,
  'delete-offsets': deleteOffsets,
};

export const kafkaShareGroups = scriptWithFlags({
  purpose: 'Lists, describes and deletes share groups, and changes their start offsets.',
  flags,
  async run(options: GroupOptions, session) {
    const action = options.exactlyOne(...(Object.keys(actions) as (keyof typeof actions)[]));
    checkSelection(options);
    options.needs('reset-offsets', 'group');
    options.needs('reset-offsets', 'dry-run', 'execute');
    options.needs('reset-offsets', 'topic', 'all-topics', 'from-file');
    options.needs('delete-offsets', 'topic');
    options.excludes('topic', 'list', 'describe', 'delete');
    options.excludes('all-topics', 'delete');
    return runAction('share', actions[action], options, session);
  },
});
