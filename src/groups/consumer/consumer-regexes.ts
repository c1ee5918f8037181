/** Subscriptions by regular expression (KIP-848): resolved separately from heartbeats, and stored in the log. */
import { ErrorCode } from '../../wire/index.ts';
import { countTopics, type Group } from './consumer-group.ts';
import { groupRecord, regexTombstone, type ConsumerGroupRecord } from './consumer-group-records.ts';
import { regexOf } from './consumer-member.ts';
import { regexesWith, type MemberUpdate } from './consumer-subscriptions.ts';
import { softStateOf, startTimer } from '../modern/timers.ts';
import { GroupChange } from '../group-change.ts';
import type { RequestContext } from '../group-requests.ts';
import { metadataHash } from '../modern/metadata-hash.ts';
import { Refusal } from '../refusal.ts';
import type { Step } from '../step.ts';
import { syntaxErrorOf, matching } from './topic-regex.ts';

/** A pending resolution: the in-memory state that only consumer groups have. */
interface Resolution {
  readonly regexes: readonly string[];
  /** Whether the client that requested the resolution may describe a topic; undefined if it may describe all. */
  readonly mayDescribe: RequestContext['mayDescribe'];
}

/** `resolved`: the member's regular expression has changed, and the matching topics are known already. */
export type RegexUpdate = 'unchanged' | 'updated' | 'resolved';

/**
 * Requests a resolution of the group's regular expressions if needed
 * (GroupMetadataManager.maybeUpdateRegularExpressions).
 */
export function updateRegexes(
  step: Step,
  change: GroupChange,
  {
    groupId,
    group,
    update,
    context,
  }: { groupId: string; group: Group; update: MemberUpdate; context: Pick<RequestContext, 'mayDescribe'> },
): RegexUpdate | Refusal {
  const before = regexOf(update.before);
  const after = regexOf(update.after);
  let outcome: RegexUpdate = 'unchanged';
  let isNew = false;
  if ((update.before.subscribedTopicRegex ?? '') !== (update.after.subscribedTopicRegex ?? '')) {
    outcome = 'updated';
    if (before !== undefined && group.regexSubscribers.get(before) === 1) change.write(regexTombstone(groupId, before));
    if (after === undefined) outcome = 'resolved';
    else if (!group.regexSubscribers.has(after)) {
      const flaw = syntaxErrorOf(after);
      if (flaw !== undefined) return invalid(after, flaw);
      isNew = true;
    } else if (group.regexes.has(after)) outcome = 'resolved';
  }
  if (!isNew && group.regexSubscribers.size === 0) return outcome;

  const [last] = group.regexes.values();
  const lastMs = last?.timestamp ?? -Infinity;
  const isResolving = step.soft.modern.get(groupId)?.own !== undefined;
  if (isResolving || step.now <= lastMs + step.config.consumer.minRegexIntervalMs) return outcome;
  const subscribed = [...regexesWith(group, update.before, update.after).keys()];
  const isDue =
    isNew ||
    subscribed.length !== group.regexes.size ||
    (last?.version ?? 0) < step.environment.newestTopicAt() ||
    step.now > lastMs + step.config.consumer.regexRefreshIntervalMs;
  if (isDue && subscribed.length > 0) {
    change.onApply(() => {
      softStateOf(step, groupId).own = { regexes: subscribed, mayDescribe: context.mayDescribe } satisfies Resolution;
      startTimer(step, { type: 'consumer', groupId, timer: 'group' }, 0);
    });
  }
  return outcome;
}

function invalid(regex: string, flaw: string): Refusal {
  return new Refusal(
    ErrorCode.INVALID_REGULAR_EXPRESSION,
    `SubscribedTopicRegex \`${regex}\` is not a valid regular expression: ${flaw}.`,
  );
}

/**
 * Matches the regular expressions against the current topics that the client may describe (TopicRegexResolver).
 * Increases the group epoch if the matches have changed.
 */
export function resolveRegexes(step: Step, groupId: string): void {
  const soft = softStateOf(step, groupId);
  const { regexes: requested, mayDescribe = () => true } = soft.own as Resolution;
  soft.own = undefined;
  const group = step.consumerGroup(groupId);
  if (group === undefined) return;
  const image = step.environment.image();
  const regexes = requested.filter((regex) => group.regexSubscribers.has(regex));
  const subscriptions = new Map(group.subscriptions);
  const change = new GroupChange();
  let hasChanged = false;
  const names = Array.from(image.topics, ({ name }) => name);
  for (const [regex, matches] of matching(regexes, names)) {
    const topics = matches.filter(mayDescribe);
    const before = group.regexes.get(regex)?.topics ?? [];
    if (!isSameSet(before, topics)) {
      hasChanged = true;
      countTopics(subscriptions, before, { byName: 0, byRegex: -1 });
      countTopics(subscriptions, topics, { byName: 0, byRegex: 1 });
    }
    const value = { topics, version: image.position.offset, timestamp: step.now };
    const record: ConsumerGroupRecord = { type: 'consumerGroupRegex', groupId, regex, value };
    change.write(record);
  }
  const hash = metadataHash(subscriptions.keys(), image);
  if (hasChanged || hash !== group.metadataHash) {
    change.write(groupRecord(groupId, group.groupEpoch + 1, hash));
    soft.topics = image.topics;
    step.reasons.set(groupId, { kind: 'topicsChanged' });
  }
  change.apply(step);
}

function isSameSet(a: readonly string[], b: readonly string[]): boolean {
  const there = new Set(a);
  return there.size === new Set(b).size && b.every((each) => there.has(each));
}
