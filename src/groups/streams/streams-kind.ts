/** Streams groups (KIP-1071): the coordinator assigns the tasks of a Kafka Streams application. Loaded on first use. */
import { ErrorCode } from '../../wire/index.ts';
import type { ModernGroupKind } from '../group-kind.ts';
import { checkMemberCommit, checkMemberFetch } from '../modern/member-offsets.ts';
import { forgetGroup, startTimer } from '../modern/timers.ts';
import { storedGroup } from './find-member.ts';
import { memberTimedOut } from './removing-members.ts';
import { describeStreamsGroup } from './streams-describing.ts';
import { newStreamsGroup, replayStreamsRecord, stateOf, transitionOf, type StreamsGroup } from './streams-group.ts';
import { streamsGroupHeartbeat, updateRebalanceTimeout } from './streams-heartbeat.ts';
import { groupTombstones, streamsRecordFormat, type StreamsRecord } from './streams-records.ts';
import { initialDelayPassed } from './target-assignment.ts';
import { taskOf } from './tasks.ts';

export const streamsKind: ModernGroupKind<StreamsGroup, StreamsRecord> = {
  requests: {
    streamsGroupHeartbeat: { handle: streamsGroupHeartbeat, reads: 'members' },
    describeStreamsGroup: { handle: describeStreamsGroup, reads: 'nothing' },
  },

  find(step, groupId) {
    const group = storedGroup(step, groupId);
    if (group === undefined) return undefined;
    const { members, sources } = group;
    return {
      type: 'streams',
      protocolType: 'streams',
      state: () => stateOf(group),
      isEmpty: members.size === 0,
      checkCommit: (committer) =>
        checkMemberCommit(members, committer, ({ assigned, revoking }, { name }, partition) => {
          const subtopologyId = sources.get(name);
          if (subtopologyId === undefined) return undefined;
          const task = taskOf(subtopologyId, partition);
          return assigned.active.get(task) ?? revoking.active.get(task);
        }),
      checkFetch: (memberId, memberEpoch) => checkMemberFetch(members, memberId, memberEpoch),
      checkOffsetDelete: () => ErrorCode.NONE,
      isSubscribedTo: (topic) => members.size > 0 && sources.has(topic),
      retainedSinceMs: ({ commitTimestamp }) => commitTimestamp,
      expires: true,
      hasExternalState: false,
      remove() {
        step.records.push(...groupTombstones(groupId));
        forgetGroup(step, groupId);
      },
    };
  },

  load(step, groupId) {
    for (const member of storedGroup(step, groupId)?.members.values() ?? []) {
      const session = { type: 'streams', groupId, memberId: member.memberId, timer: 'session' } as const;
      startTimer(step, session, step.config.streams.sessionTimeoutMs(groupId));
      updateRebalanceTimeout(step, groupId, member);
    }
  },

  deadlineReached: (step, due) =>
    due.timer === 'group' ? initialDelayPassed(step, due.groupId) : memberTimedOut(step, due),
  create: newStreamsGroup,
  replay: replayStreamsRecord,
  ...streamsRecordFormat,
  transition: (_, __, before, records) => transitionOf(before ?? newStreamsGroup(), records),
};
