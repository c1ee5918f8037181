import {
  allSucceeded,
  byPartition,
  committedOffsets,
  describeGroups,
  describeStreamsGroup,
  listOffsets,
  type Client,
  type GroupDescription,
  type StreamsGroupDetails,
} from '../../../client/index.ts';
import { groupsOfType, type GroupType } from '../groups/one-type.ts';
import { inPartitionOrder } from '../java/order.ts';
import { table } from '../java/table.ts';
import type { Session } from '../session.ts';
import type { StreamsOptions } from './flags.ts';
import { topologyLines } from './topology-text.ts';

export const STREAMS: GroupType = {
  name: 'streams',
  states: ['Stable', 'Dead', 'Empty', 'Assigning', 'Reconciling', 'NotReady'],
  ifMissing: (id) => `java.lang.IllegalArgumentException: Group '${id}' does not exist or is not a streams group.`,
};

const NAME = { atLeast: 15 };
/** A value of `topologyDescriptionStatus`. */
const FETCH_FAILED = 2;

/** `kafka-streams-groups --describe` */
export async function describe(client: Client, options: StreamsOptions, session: Session): Promise<void> {
  const isVerbose = options.has('verbose');
  for (const groupId of await groupsOfType(STREAMS, client, options, session)) {
    const [group] = allSucceeded(await describeGroups(client, [groupId], 'streams')) as [GroupDescription];
    if (options.has('topology'))
      printTopology(await describeStreamsGroup(client, groupId, { withTopology: true }), session);
    else if (options.has('state')) {
      if (group.state === 'Empty') session.print(`\nError: Streams group '${groupId}' has no active members.`);
      session.printAll(stateLines(group, isVerbose));
    } else if (group.members.length === 0) session.warn(`Streams group '${groupId}' has no active members.`);
    else if (options.has('members'))
      session.printAll(memberLines(await describeStreamsGroup(client, groupId), isVerbose));
    else session.printAll(await offsetLines(client, group, isVerbose));
  }
}

function printTopology(group: StreamsGroupDetails, session: Session): void {
  const { groupId, topologyDescription, topologyDescriptionStatus } = group;
  if (topologyDescription !== null) return session.printAll(topologyLines(topologyDescription));
  session.print(
    topologyDescriptionStatus === FETCH_FAILED
      ? `\nError: The broker failed to fetch the topology description for streams group '${groupId}'. See the broker logs for details.`
      : `\nError: No topology description is stored for streams group '${groupId}'.`,
  );
  session.terminal.exitCode = 1;
}

const stateLines = (group: GroupDescription, isVerbose: boolean): string[] =>
  table(
    [group],
    [
      ['GROUP', NAME, ({ groupId }) => groupId],
      ['COORDINATOR (ID)', { atLeast: 25 }, ({ coordinator: at }) => at && `${at.host}:${at.port} (${at.nodeId})`],
      ['ASSIGNOR', NAME, ({ assignor }) => assignor],
      ['STATE', 25, ({ state }) => state],
      isVerbose && ['GROUP-EPOCH', 15, ({ epoch }) => epoch],
      isVerbose && ['TARGET-ASSIGNMENT-EPOCH', 25, ({ assignmentEpoch }) => assignmentEpoch],
      ['#MEMBERS', 0, ({ members }) => members.length],
    ],
  );

type Assignment = StreamsGroupDetails['members'][number]['assignment'];

function tasksText({ activeTasks, standbyTasks, warmupTasks }: Assignment, prefix = ''): string {
  return Object.entries({ ACTIVE: activeTasks, STANDBY: standbyTasks, WARMUP: warmupTasks })
    .filter(([, tasks]) => tasks.length > 0)
    .flatMap(([role, tasks]) => [
      `${prefix}${role}: `,
      ...tasks.map(({ subtopologyId, partitions }) => `${subtopologyId}:[${partitions.join()}]; `),
    ])
    .join('');
}

function memberLines(group: StreamsGroupDetails, isVerbose: boolean): string[] {
  const left = table(group.members, [
    ['GROUP', NAME, () => group.groupId],
    isVerbose && ['TARGET-ASSIGNMENT-EPOCH', 25, () => group.assignmentEpoch],
    isVerbose && ['TOPOLOGY-EPOCH', 15, () => group.topology?.epoch],
  ]);
  const right = table(group.members, [
    ['MEMBER', NAME, ({ memberId }) => memberId],
    isVerbose && ['MEMBER-PROTOCOL', 15, ({ isClassic }) => (isClassic ? 'classic' : 'streams')],
    isVerbose && ['MEMBER-EPOCH', 15, ({ memberEpoch }) => memberEpoch],
    ['PROCESS', NAME, ({ processId }) => processId],
    ['CLIENT-ID', NAME, ({ clientId }) => clientId],
    [
      'ASSIGNMENTS',
      0,
      (each) => tasksText(each.assignment) + (isVerbose ? tasksText(each.targetAssignment, 'TARGET-') : ''),
    ],
  ]);
  // The original has no gap after TOPOLOGY-EPOCH.
  return left.map((start, line) => `${start}${isVerbose ? '' : ' '}${right[line]}`);
}

/** Unlike the lag of the client, it counts from the start for a partition without a committed offset. */
async function offsetLines(
  client: Client,
  { groupId, members }: GroupDescription,
  isVerbose: boolean,
): Promise<string[]> {
  const partitions = inPartitionOrder(members.flatMap(({ assignment }) => assignment));
  const startOf = byPartition(allSucceeded(await listOffsets(client, partitions, 'earliest')));
  const ends = allSucceeded(await listOffsets(client, partitions, 'latest'));
  const committedOf = byPartition(
    allSucceeded(await committedOffsets(client, [groupId])).flatMap(({ offsets }) => offsets),
  );
  const rows = ends.map((end) => ({ ...end, committed: committedOf(end), start: startOf(end)?.offset ?? 0 }));
  return table(rows, [
    ['GROUP', NAME, () => groupId],
    ['TOPIC', NAME, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
    isVerbose && ['CURRENT-OFFSET', 15, ({ committed }) => committed?.offset],
    isVerbose && [
      'LEADER-EPOCH',
      15,
      ({ committed }) => (committed?.leaderEpoch === -1 ? undefined : committed?.leaderEpoch),
    ],
    isVerbose && ['LOG-END-OFFSET', 15, ({ offset }) => offset],
    ['OFFSET-LAG', isVerbose ? 15 : 0, ({ offset, committed, start }) => offset - (committed?.offset ?? start)],
  ]);
}
