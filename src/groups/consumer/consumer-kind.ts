/** Consumer groups (KIP-848). */
import { ErrorCode } from '../../wire/index.ts';
import type { ModernGroupKind } from '../group-kind.ts';
import { checkMemberCommit, checkMemberFetch } from '../modern/member-offsets.ts';
import { describeConsumerGroup } from './consumer-describing.ts';
import { consumerTransition } from './consumer-group-events.ts';
import { readConsumerGroupRecord, writeConsumerGroupRecord } from './consumer-group-record-serializer.ts';
import type { ConsumerGroupRecord } from './consumer-group-records.ts';
import { newConsumerGroup, replayConsumerGroupRecord, stateOf, type ConsumerGroup } from './consumer-group.ts';
import { consumerGroupHeartbeat } from './consumer-heartbeat.ts';
import { MemberState } from './consumer-member.ts';
import { resolveRegexes } from './consumer-regexes.ts';
import { dropConsumerGroup, restartMemberSession, startRebalanceTimeout } from './consumer-timeouts.ts';
import { memberTimedOut } from './removing-members.ts';
import { CONSUMER_PROTOCOL_TYPE } from './subscription.ts';

export const consumerKind: ModernGroupKind<ConsumerGroup, ConsumerGroupRecord> = {
  requests: {
    consumerGroupHeartbeat: { handle: consumerGroupHeartbeat, reads: 'members' },
    describeConsumerGroup: { handle: describeConsumerGroup, reads: 'nothing' },
  },

  find(step, groupId) {
    const group = step.consumerGroup(groupId);
    if (group === undefined) return undefined;
    return {
      type: 'consumer',
      protocolType: CONSUMER_PROTOCOL_TYPE,
      state: () => stateOf(group),
      isEmpty: group.members.size === 0,
      checkCommit: (committer) =>
        checkMemberCommit(
          group.members,
          committer,
          ({ assigned, pendingRevocation }, { topicId }, partition) =>
            assigned.get(topicId)?.get(partition) ?? pendingRevocation.get(topicId)?.get(partition),
        ),
      checkFetch: (memberId, memberEpoch) => checkMemberFetch(group.members, memberId, memberEpoch),
      checkOffsetDelete: () => ErrorCode.NONE,
      isSubscribedTo: (topic) => group.subscriptions.has(topic),
      retainedSinceMs: ({ commitTimestamp }) => commitTimestamp,
      expires: true,
      hasExternalState: false,
      remove: () => dropConsumerGroup(step, groupId, group),
    };
  },

  load(step, groupId) {
    for (const member of step.consumerGroup(groupId)?.members.values() ?? []) {
      restartMemberSession(step, groupId, member.memberId);
      if (member.state === MemberState.unrevokedPartitions) startRebalanceTimeout(step, groupId, member);
    }
  },

  deadlineReached: (step, due) =>
    due.timer === 'group' ? resolveRegexes(step, due.groupId) : memberTimedOut(step, due),
  create: newConsumerGroup,
  replay: replayConsumerGroupRecord,
  write: writeConsumerGroupRecord,
  read: readConsumerGroupRecord,
  transition: consumerTransition,
};
