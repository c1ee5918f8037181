import { assert, never, type Work } from '../base/index.ts';
import type { Outcome, RequestId, SlicedMachine } from '../coordinator/index.ts';
import { joinDeadlineReached } from './classic/rebalancing.ts';
import { sessionExpired } from './classic/sessions.ts';
import { syncDeadlineReached } from './classic/syncing.ts';
import type { Deadline } from './deadlines.ts';
import { deleteGroup, offsetDelete, topicsDeleted } from './deleting.ts';
import type { GroupEvent } from './group-events.ts';
import type { RequestHandler, RequestHandlers } from './group-kind.ts';
import type { GroupRecord } from './group-records.ts';
import type { GroupApi, GroupReply, GroupRequest, GroupsConfig, GroupsEnvironment } from './group-requests.ts';
import type { Groups } from './group-state.ts';
import { handlerOf, kindOf, loadKindOfApi, modernKind } from './kinds.ts';
import { listGroups } from './listing.ts';
import { modernGroupEvents } from './modern-events.ts';
import { offsetCommit } from './offsets/offset-commit.ts';
import { expireOffsets } from './offsets/offset-expiry.ts';
import { offsetFetch } from './offsets/offset-fetch.ts';
import { endTransaction, txnOffsetCommit } from './offsets/pending-offsets.ts';
import { postponeTimeouts } from './postponing.ts';
import { groupReads } from './read-dependencies.ts';
import { replayGroupRecord } from './replaying.ts';
import { emptySoft, Step, type Due, type GroupsSoftState } from './step.ts';

/** The coordinator of all groups in one partition of `__consumer_offsets`. */
export type GroupsMachine = SlicedMachine<Groups, GroupsSoftState, GroupRequest, GroupReply, GroupRecord, GroupEvent>;

/**
 * Mirrors GroupMetadataManager and OffsetMetadataManager of Kafka 4.3. Records in the log
 * are hard state. Sessions and pending requests are soft state, which a new coordinator does not take over. A classic
 * group's rebalance in progress is soft state too: the new coordinator restores the last written generation, and members
 * whose JoinGroup was pending send it again. The other kinds are stored completely, so their members continue without a
 * rebalance.
 */
export function groupsMachine(config: GroupsConfig, environment: GroupsEnvironment): GroupsMachine {
  const outcome = (step: Step): Outcome<GroupReply, GroupRecord, never, GroupEvent> => {
    const events = step.soft.events.splice(0).concat(modernGroupEvents(step));
    for (const event of events) step.soft.commits.changed(event, step.elapsed);
    return { records: step.records, replies: step.replies, events, wakeAt: step.soft.deadlines.next() ?? Infinity };
  };
  return {
    hard: () => ({ groups: new Map(), transactions: new Map() }),

    soft(hard, moment) {
      const soft = emptySoft();
      const step = new Step({ config, environment, hard, soft, moment }, kindOf);
      for (const [groupId, { modern }] of hard.groups) kindOf(modern?.type ?? 'classic').load(step, groupId);
      soft.deadlines.set(soft.expiry, moment.elapsed + config.offsetsRetentionCheckIntervalMs);
      return soft;
    },

    *handling(hard, soft, input, moment) {
      const step = new Step({ config, environment, hard, soft, moment }, kindOf);
      const isAnyDue = (soft.deadlines.next() ?? Infinity) <= step.arrivedAt;
      const isExpiryDue = isAnyDue && (yield* handleDue(step, { isTick: input.kind === 'tick' }));
      // Offsets expire only in ticks: a request in the same step would still see the offsets that the step removes.
      if (input.kind === 'request') {
        if (isExpiryDue) soft.deadlines.set(soft.expiry, step.arrivedAt);
        const work = handleRequest(step, input.requestId, input.request);
        if (work !== undefined) yield* work;
      } else if (isExpiryDue) {
        yield* expireOffsets(step);
      }
      return outcome(step);
    },

    prepare: ({ api }) => loadKindOfApi(api),
    replay: replayGroupRecord,
    reads: groupReads,
  };
}

/**
 * Handles all deadlines that have passed except the expiry of offsets; returns whether that is due. Handling a deadline of a
 * modern group requires its stored state without unwritten records, so only ticks do it, for one deadline per group.
 */
function* handleDue(step: Step, { isTick }: { readonly isTick: boolean }): Work<boolean> {
  let isExpiryDue = false;
  const touched = new Set<string>();
  const postponed: Deadline<Due>[] = [];
  for (;;) {
    const taken = step.soft.deadlines.take(step.arrivedAt);
    if (taken === undefined) break;
    const due = taken.what;
    switch (due.kind) {
      case 'modern':
        if (isTick && !touched.has(due.groupId)) {
          touched.add(due.groupId);
          yield* modernKind(due.type).deadlineReached(step, due) ?? [];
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
  for (const each of postponed) step.soft.deadlines.set(each, step.arrivedAt);
  if (isExpiryDue && touched.size > 0) {
    step.soft.deadlines.set(step.soft.expiry, step.arrivedAt);
    return false;
  }
  return isExpiryDue;
}

/** The requests that apply to groups of all kinds. */
const SHARED_REQUESTS: RequestHandlers = {
  offsetCommit: { handle: offsetCommit },
  offsetFetch: { handle: offsetFetch },
  offsetDelete: { handle: offsetDelete },
  txnOffsetCommit: { handle: txnOffsetCommit },
  endTransaction: { handle: endTransaction },
  listGroups: { handle: listGroups },
  deleteGroup: { handle: deleteGroup },
  topicsDeleted: { handle: topicsDeleted },
  postponeTimeouts: { handle: postponeTimeouts },
};

function handleRequest<A extends GroupApi>(step: Step, requestId: RequestId, request: GroupRequest<A>): Work | void {
  const handler: RequestHandler<A> | undefined = SHARED_REQUESTS[request.api] ?? handlerOf(request.api);
  assert(handler !== undefined, 'a kind is loaded before its requests are handled');
  return handler.handle(step, requestId, request);
}
