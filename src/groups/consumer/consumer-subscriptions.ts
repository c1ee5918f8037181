/** The combined subscriptions of a consumer group. A change of them increases the group epoch. */
import { count, countTopics, type Group, type SubscriptionCount } from './consumer-group.ts';
import { groupRecord } from './consumer-group-records.ts';
import { regexOf, type Member } from './consumer-member.ts';
import { softStateOf } from '../modern/timers.ts';
import type { GroupChange } from '../group-change.ts';
import type { GroupChangeReason } from '../group-events.ts';
import { metadataHash } from '../modern/metadata-hash.ts';
import type { Step } from '../step.ts';

/** The group epoch after a step, and whether all members then subscribe to the same topics. */
export interface Subscriptions {
  readonly groupEpoch: number;
  readonly isHomogeneous: boolean;
}

/** A member before and after a request. */
export interface MemberUpdate {
  readonly before: Member;
  readonly after: Member;
  /** The client's reason for joining (KIP-800); only the classic protocol has this field. */
  readonly clientReason?: string | null;
}

export function currentSubscriptions(group: Group): Subscriptions {
  const { groupEpoch, regexSubscribers, subscriptions, members } = group;
  return {
    groupEpoch,
    // Computed on demand: only a delayed assignment needs it when the subscriptions are unchanged.
    get isHomogeneous() {
      return isHomogeneous(regexSubscribers, subscriptions, members.size);
    },
  };
}

/**
 * Increases the group epoch if the member's subscription or the metadata of the subscribed topics changed
 * (GroupMetadataManager.updateSubscriptionMetadata).
 */
export function updateSubscriptions(
  step: Step,
  change: GroupChange,
  { groupId, group, update, hasChanged }: { groupId: string; group: Group; update: MemberUpdate; hasChanged: boolean },
): Subscriptions {
  const { before, after } = update;
  const image = step.environment.image();
  const subscriptions = subscriptionsWith(group, update);
  const hash = metadataHash(subscriptions.keys(), image);
  const isNew = !group.members.has(after.memberId) && !group.staticMembers.has(after.instanceId ?? '');
  let { groupEpoch } = group;
  if (hasChanged || hash !== group.metadataHash) change.write(groupRecord(groupId, ++groupEpoch, hash));
  const reason = reasonOf(update, { isNew, hasChanged });
  change.onApply(() => {
    softStateOf(step, groupId).topics = image.topics;
    if (groupEpoch > group.groupEpoch) step.reasons.set(groupId, reason);
  });
  if (group.hasPartitionMetadata) change.write({ type: 'consumerGroupPartitionMetadata', groupId, value: null });
  return {
    groupEpoch,
    isHomogeneous: isHomogeneous(
      regexesWith(group, before, after),
      subscriptions,
      group.members.size + (isNew ? 1 : 0),
    ),
  };
}

function reasonOf(
  { after: { memberId }, clientReason = null }: MemberUpdate,
  { isNew, hasChanged }: { readonly isNew: boolean; readonly hasChanged: boolean },
): GroupChangeReason {
  if (isNew) return { kind: 'memberJoined', memberId, clientReason };
  return hasChanged ? { kind: 'subscriptionChanged', memberId, clientReason } : { kind: 'topicsChanged' };
}

function subscriptionsWith(group: Group, { before, after }: MemberUpdate): Map<string, SubscriptionCount> {
  const counts = new Map(group.subscriptions);
  countTopics(counts, before.subscribedTopicNames, { byName: -1, byRegex: 0 });
  countTopics(counts, after.subscribedTopicNames, { byName: 1, byRegex: 0 });
  const regex = regexOf(before);
  if (regex !== undefined && regex !== regexOf(after) && group.regexSubscribers.get(regex) === 1)
    countTopics(counts, group.regexes.get(regex)?.topics ?? [], { byName: 0, byRegex: -1 });
  return counts;
}

export function regexesWith(group: Group, before: Member, after: Member): Map<string, number> {
  const counts = new Map(group.regexSubscribers);
  for (const [member, change] of [[before, -1] as const, [after, 1] as const]) {
    const regex = regexOf(member);
    if (regex !== undefined && regexOf(before) !== regexOf(after)) count(counts, regex, change);
  }
  return counts;
}

/** True if all members subscribe to the same names without a regular expression, or all to the same expression only. */
function isHomogeneous(
  regexes: ReadonlyMap<string, number>,
  subscriptions: ReadonlyMap<string, SubscriptionCount>,
  memberCount: number,
): boolean {
  const [subscribers] = regexes.values();
  const counts = [...subscriptions.values()];
  if (subscribers === undefined) return counts.every(({ byName }) => byName === memberCount);
  return subscribers === memberCount && counts.every(({ byName, byRegex }) => byRegex === 1 && byName <= 0);
}
