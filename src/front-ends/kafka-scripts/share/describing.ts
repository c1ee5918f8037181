import {
  allSucceeded,
  compareNames,
  describeGroups,
  sharePartitions,
  type Client,
  type GroupDescription,
} from '../../../client/index.ts';
import { assignmentText } from '../groups/describing.ts';
import type { GroupOptions } from '../groups/flags.ts';
import { groupsOfType, type GroupType } from '../groups/one-type.ts';
import { table } from '../java/table.ts';
import type { Session } from '../session.ts';

export const SHARE: GroupType = {
  name: 'share',
  states: ['Stable', 'Dead', 'Empty'],
  ifMissing: (id) => `org.apache.kafka.common.errors.GroupIdNotFoundException: Group '${id}' is not a share group.`,
};

const NAME = { atLeast: 15 };

/** `kafka-share-groups --describe` */
export async function describe(client: Client, options: GroupOptions, session: Session): Promise<void> {
  const ids = (await groupsOfType(SHARE, client, options, session)).sort();
  const isVerbose = options.has('verbose');
  for (const group of allSucceeded(await describeGroups(client, ids, 'share'))) {
    if (options.has('members', 'state') && group.state === 'Empty')
      session.warn(`\nShare group '${group.groupId}' has no active members.`);
    const lines = options.has('members', 'state')
      ? (options.has('members') ? memberLines : stateLines)(group, isVerbose)
      : await offsetLines(client, group, isVerbose, session);
    if (lines.length > 0) session.printAll(['', ...lines]);
  }
}

const ifKnown = (value: number): number | undefined => (value < 0 ? undefined : value);

async function offsetLines(
  client: Client,
  { groupId }: GroupDescription,
  isVerbose: boolean,
  session: Session,
): Promise<string[]> {
  const all = await sharePartitions(client, groupId);
  for (const { error } of all) if (error !== undefined) session.warn(`WARN: ${error.message}`);
  const partitions = all.filter(({ error }) => error === undefined);
  if (partitions.length === 0) return [`Share group '${groupId}' has no offset information.`];
  return table(partitions, [
    ['GROUP', NAME, () => groupId],
    ['TOPIC', NAME, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
    isVerbose && ['LEADER-EPOCH', 13, ({ offset, leaderEpoch }) => (offset < 0 ? undefined : ifKnown(leaderEpoch))],
    ['START-OFFSET', 13, ({ offset }) => ifKnown(offset)],
    ['LAG', 0, ({ offset, lag }) => (offset < 0 ? undefined : lag)],
  ]);
}

function memberLines({ groupId, members }: GroupDescription, isVerbose: boolean): string[] {
  if (members.length === 0) return [];
  return table(
    members.toSorted((one, other) => compareNames(one.memberId, other.memberId)),
    [
      ['GROUP', NAME, () => groupId],
      ['CONSUMER-ID', NAME, ({ memberId }) => memberId],
      ['HOST', NAME, ({ clientHost }) => clientHost],
      ['CLIENT-ID', NAME, ({ clientId }) => clientId],
      ['#PARTITIONS', 12, ({ assignment }) => assignment.length],
      isVerbose && ['MEMBER-EPOCH', 13, ({ epoch }) => epoch],
      ['ASSIGNMENT', 0, ({ assignment }) => assignmentText(assignment) ?? ''],
    ],
  );
}

const stateLines = (group: GroupDescription, isVerbose: boolean): string[] =>
  table(
    [group],
    [
      ['GROUP', NAME, ({ groupId }) => groupId],
      ['COORDINATOR (ID)', { atLeast: 25 }, ({ coordinator: at }) => at && `${at.host}:${at.port}  (${at.nodeId})`],
      ['STATE', 15, ({ state }) => state],
      isVerbose && ['GROUP-EPOCH', 12, ({ epoch }) => epoch],
      isVerbose && ['ASSIGNMENT-EPOCH', 17, ({ assignmentEpoch }) => assignmentEpoch],
      ['#MEMBERS', 0, ({ members }) => members.length],
    ],
  );
