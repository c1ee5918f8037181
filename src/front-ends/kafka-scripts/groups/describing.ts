import {
  allSucceeded,
  byTopic,
  describeGroups,
  type Client,
  type GroupDescription,
  type TopicPartition,
} from '../../../client/index.ts';
import { groupLags, type GroupLag } from '../../../admin/index.ts';
import { fail } from '../failures.ts';
import { table } from '../java/table.ts';
import type { Session } from '../session.ts';
import type { GroupOptions } from './flags.ts';
import { asConsumerGroup, isConsumerGroup, selectedGroups } from './listing.ts';

const NAME = { atLeast: 15 };

/** `kafka-consumer-groups --describe` */
export async function describe(client: Client, options: GroupOptions, session: Session): Promise<void> {
  const ids = (await selectedGroups(client, options, session)).sort();
  const print = <G extends GroupDescription>(
    groups: G[],
    linesOf: (group: G, isVerbose: boolean) => string[],
  ): void => {
    for (const group of allSucceeded(groups.map(asConsumerGroup))) {
      const { groupId, state, protocolType } = group;
      if (!isConsumerGroup(group))
        fail(`GroupId ${groupId} is not a consumer group (${protocolType}).`, 'java.lang.IllegalArgumentException');
      if (state === 'Empty') session.warn(`\nConsumer group '${groupId}' has no active members.`);
      else if (state !== 'Stable') session.warn(`\nWarning: Consumer group '${groupId}' is rebalancing.`);
      const lines = linesOf(group, options.has('verbose'));
      if (lines.length > 0) session.printAll(['', ...lines]);
    }
  };
  if (options.has('members', 'state'))
    print(await describeGroups(client, ids), options.has('members') ? memberLines : stateLines);
  else print(await groupLags(client, ids), offsetLines);
}

/** The members with the most partitions come first, unassigned partitions last. */
function offsetLines({ groupId, members, ...group }: GroupLag, isVerbose: boolean): string[] {
  // Kafka leaves out the partitions that have neither a commit nor a member.
  const partitions = group.partitions.filter(({ committed, member }) => (committed ?? member) !== undefined);
  if (partitions.length === 0) return [];
  const byMember = Map.groupBy(partitions, ({ member }) => member?.memberId);
  const ordered = members.toSorted((one, other) => other.assignment.length - one.assignment.length);
  const rows = [...ordered, undefined].flatMap((member) => byMember.get(member?.memberId) ?? []);
  return table(rows, [
    ['GROUP', NAME, () => groupId],
    ['TOPIC', NAME, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
    isVerbose && [
      'LEADER-EPOCH',
      15,
      ({ committed }) => (committed?.leaderEpoch === -1 ? undefined : committed?.leaderEpoch),
    ],
    ['CURRENT-OFFSET', 15, ({ committed }) => committed?.offset],
    ['LOG-END-OFFSET', 15, ({ end }) => end],
    // Negative for an offset beyond the end, unlike the lag of the client.
    ['LAG', 15, ({ committed, end }) => (end === undefined ? undefined : committed && end - committed.offset)],
    ['CONSUMER-ID', NAME, ({ member }) => member?.memberId],
    ['HOST', NAME, ({ member }) => member?.clientHost],
    ['CLIENT-ID', 0, ({ member }) => member?.clientId],
  ]);
}

function memberLines({ groupId, members, assignmentEpoch }: GroupDescription, isVerbose: boolean): string[] {
  const isMigrating = [true, false].every((kind) => members.some(({ isUpgraded }) => isUpgraded === kind));
  return table(members, [
    ['GROUP', NAME, () => groupId],
    ['CONSUMER-ID', NAME, ({ memberId }) => memberId],
    members.some(({ instanceId }) => instanceId) && [
      'GROUP-INSTANCE-ID',
      { atLeast: 17 },
      ({ instanceId }) => instanceId ?? '',
    ],
    ['HOST', NAME, ({ clientHost }) => clientHost],
    ['CLIENT-ID', NAME, ({ clientId }) => clientId],
    ['#PARTITIONS', isVerbose ? 15 : 16, ({ assignment }) => assignment.length],
    isVerbose && ['CURRENT-EPOCH', 15, ({ epoch }) => epoch],
    isVerbose && ['CURRENT-ASSIGNMENT', { atLeast: 20 }, ({ assignment }) => assignmentText(assignment)],
    isVerbose && ['TARGET-EPOCH', 15, () => assignmentEpoch],
    isVerbose && [
      'TARGET-ASSIGNMENT',
      { atLeast: 20 },
      ({ targetAssignment = [] }) => assignmentText(targetAssignment),
    ],
    isVerbose && isMigrating && ['UPGRADED', 0, ({ isUpgraded }) => isUpgraded?.toString()],
  ]);
}

export const assignmentText = (assignment: readonly TopicPartition[]): string | undefined =>
  byTopic(assignment, ({ partition }) => partition)
    .map(({ name, partitions }) => `${name}:${partitions.join()}`)
    .sort()
    .join(';') || undefined;

const stateLines = (group: GroupDescription, isVerbose: boolean): string[] =>
  table(
    [group],
    [
      ['GROUP', NAME, ({ groupId }) => groupId],
      ['COORDINATOR (ID)', { atLeast: 25 }, ({ coordinator: at }) => at && `${at.host}:${at.port}  (${at.nodeId})`],
      ['ASSIGNMENT-STRATEGY', 20, ({ assignor }) => assignor || undefined],
      ['STATE', 20, ({ state }) => state],
      isVerbose && ['GROUP-EPOCH', 15, ({ epoch }) => epoch],
      isVerbose && ['TARGET-ASSIGNMENT-EPOCH', 25, ({ assignmentEpoch }) => assignmentEpoch],
      ['#MEMBERS', 0, ({ members }) => members.length],
    ],
  );
