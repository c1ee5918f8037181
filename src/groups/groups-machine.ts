import { never } from '../base/index.ts';
import type { Machine, Outcome, RequestId } from '../coordinator/index.ts';
import { describeConsumerGroup } from './consumer/consumer-describing.ts';
import { consumerGroupEvents } from './consumer/consumer-group-events.ts';
import { consumerGroupHeartbeat } from './consumer/consumer-heartbeat.ts';
import { MemberState } from './consumer/consumer-member.ts';
import { resolveRegexes } from './consumer/consumer-regexes.ts';
import { restartMemberSession, startRebalanceTimeout } from './consumer/consumer-timeouts.ts';
import { deleteOffsetsOfTopics, deleteGroup, offsetDelete } from './deleting.ts';
import { describeGroup, listGroups } from './describing.ts';
import { memberTimedOut } from './consumer/removing-members.ts';
import type { GroupEvent } from './group-events.ts';
import type { GroupRecord } from './group-records.ts';
import type { GroupReply, GroupRequest, GroupsConfig, GroupsEnvironment } from './group-requests.ts';
import { replayGroupRecord, type Groups } from './group-state.ts';
import { joinGroup } from './classic/joining.ts';
import { leaveGroup } from './classic/leaving.ts';
import { restartSession } from './classic/members.ts';
import { postponeTimeouts } from './postponing.ts';
import { groupReads } from './read-dependencies.ts';
import { offsetCommit } from './offsets/offset-commit.ts';
import { expireOffsets } from './offsets/offset-expiry.ts';
import { offsetFetch } from './offsets/offset-fetch.ts';
import { endTransaction, txnOffsetCommit } from './offsets/pending-offsets.ts';
import { joinDeadlineReached, prepareRebalance } from './classic/rebalancing.ts';
import { heartbeat, sessionExpired } from './classic/sessions.ts';
import type { Group } from './consumer/consumer-group.ts';
import type { Deadline } from './deadlines.ts';
import type { ConsumerGroupDue } from './consumer/consumer-deadlines.ts';
import { emptySoft, Step, type Due, type GroupsSoftState } from './step.ts';
import { syncDeadlineReached, syncGroup } from './classic/syncing.ts';

/** The coordinator of all groups in one partition of `__consumer_offsets`. */
export type GroupsMachine = Machine<Groups, GroupsSoftState, GroupRequest, GroupReply, GroupRecord, GroupEvent>;

/**
 * Mirrors GroupMetadataManager (classic and consumer groups) and OffsetMetadataManager of Kafka 4.3. Records in the log
 * are hard state. Sessions and pending requests are soft state, which a new coordinator does not take over. A classic
 * group's rebalance in progress is soft state too: the new coordinator restores the last written generation, and members
 * whose JoinGroup was pending send it again. A consumer group is stored completely, so its members continue without a
 * rebalance.
 */
export function groupsMachine(config: GroupsConfig, environment: GroupsEnvironment): GroupsMachine {
  const outcome = (step: Step): Outcome<GroupReply, GroupRecord, never, GroupEvent> => ({
    records: step.records,
    replies: step.replies,
    events: [...step.soft.events.splice(0), ...consumerGroupEvents(step)],
    wakeAt: step.soft.deadlines.next() ?? Infinity,
  });
  return {
    hard: () => ({ groups: new Map(), transactions: new Map() }),

    soft(hard, moment) {
      const soft = emptySoft();
      const step = new Step({ config, environment, hard, soft, moment });
      for (const [groupId, { metadata, consumer }] of hard.groups) {
        if (consumer !== undefined) loadConsumerGroup(step, groupId, consumer);
        else if (metadata !== undefined && metadata.members.length > 0) load(step, groupId);
      }
      soft.deadlines.set(soft.expiry, moment.elapsed + config.offsetsRetentionCheckIntervalMs);
      return soft;
    },

    handle(hard, soft, input, moment) {
      const step = new Step({ config, environment, hard, soft, moment });
      const isExpiryDue = handleDue(step, { isTick: input.kind === 'tick' });
      // Offsets expire only in ticks: a request in the same step would still see the offsets that the step removes.
      if (input.kind === 'request') {
        if (isExpiryDue) soft.deadlines.set(soft.expiry, moment.elapsed);
        handleRequest(step, input.requestId, input.request);
      } else if (isExpiryDue) {
        expireOffsets(step);
      }
      return outcome(step);
    },

    replay: replayGroupRecord,
    reads: groupReads,
  };
}

/** Restores a classic group with members from the log and starts their sessions. */
function load(step: Step, groupId: string): void {
  const group = step.group(groupId);
  if (group === undefined) return;
  step.keepInMemory(group);
  for (const member of group.members.values()) restartSession(step, member);
  // `group.max.size` was reduced: a rebalance removes the excess members, after they had a chance to commit offsets.
  if (group.members.size > step.config.maxSize) prepareRebalance(step, group, { kind: 'groupTooLarge' });
}

/** Starts the sessions of a stored consumer group's members. */
function loadConsumerGroup(step: Step, groupId: string, group: Group): void {
  for (const member of group.members.values()) {
    restartMemberSession(step, groupId, member.memberId);
    if (member.state === MemberState.unrevokedPartitions) startRebalanceTimeout(step, groupId, member);
  }
}

/**
 * Handles all deadlines that have passed except the expiry of offsets; returns whether that is due. Handling a deadline of a
 * consumer group requires its stored state without unwritten records, so only ticks do it, for one deadline per group.
 */
function handleDue(step: Step, { isTick }: { readonly isTick: boolean }): boolean {
  let isExpiryDue = false;
  const touched = new Set<string>();
  const postponed: Deadline<Due>[] = [];
  for (;;) {
    const taken = step.soft.deadlines.take(step.elapsed);
    if (taken === undefined) break;
    const due = taken.what;
    switch (due.kind) {
      case 'consumerMember':
      case 'consumerRebalance':
      case 'consumerRegexes':
        if (isTick && !touched.has(due.groupId)) {
          touched.add(due.groupId);
          consumerGroupDue(step, due);
        } else postponed.push(taken);
        break;
      case 'session':
        sessionExpired(step, due.group, due.memberId);
        break;
      case 'join':
        joinDeadlineReached(step, due.group);
        break;
      case 'sync':
        syncDeadlineReached(step, due.group);
        break;
      case 'expiry':
        isExpiryDue = true;
        break;
      default:
        never(due);
    }
  }
  for (const each of postponed) step.soft.deadlines.set(each, step.elapsed);
  if (isExpiryDue && touched.size > 0) {
    step.soft.deadlines.set(step.soft.expiry, step.elapsed);
    return false;
  }
  return isExpiryDue;
}

function consumerGroupDue(step: Step, due: ConsumerGroupDue): void {
  if (due.kind === 'consumerRegexes') resolveRegexes(step, due.groupId);
  else memberTimedOut(step, due);
}

function handleRequest(step: Step, requestId: RequestId, request: GroupRequest): void {
  switch (request.api) {
    case 'joinGroup':
      return joinGroup(step, requestId, request);
    case 'syncGroup':
      return syncGroup(step, requestId, request);
    case 'heartbeat':
      return heartbeat(step, requestId, request);
    case 'leaveGroup':
      return leaveGroup(step, requestId, request);
    case 'offsetCommit':
      return offsetCommit(step, requestId, request);
    case 'offsetFetch':
      return offsetFetch(step, requestId, request);
    case 'listGroups':
      return listGroups(step, requestId, request);
    case 'describeGroup':
      return describeGroup(step, requestId, request);
    case 'deleteGroup':
      return deleteGroup(step, requestId, request);
    case 'offsetDelete':
      return offsetDelete(step, requestId, request);
    case 'consumerGroupHeartbeat':
      return consumerGroupHeartbeat(step, requestId, request);
    case 'describeConsumerGroup':
      return describeConsumerGroup(step, requestId, request);
    case 'deleteOffsetsOfTopics':
      return deleteOffsetsOfTopics(step, requestId, request);
    case 'postponeTimeouts':
      return postponeTimeouts(step, requestId, request);
    case 'txnOffsetCommit':
      return txnOffsetCommit(step, requestId, request);
    case 'endTransaction':
      return endTransaction(step, requestId, request);
    default:
      never(request);
  }
}
