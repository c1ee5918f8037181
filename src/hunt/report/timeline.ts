/** Tells what has happened to one record. */
import { counted } from '../../base/index.ts';
import { describeFinding, placeKey, placeName, type Client, type Place } from '../../observing/index.ts';
import { CAUSES, either, explain, IDEMPOTENCE_ALONE, STOPPING_BUGS, type Cause } from './causes.ts';
import { haveSameItems } from '../history/columns.ts';
import type { Change } from '../results/changes.ts';
import { lastOfKeys } from '../results/comparing.ts';
import {
  idOf,
  KEPT_BYTES,
  RESULTS,
  type Move,
  type Offer,
  type StoredRecord,
  type Written,
} from '../history/history.ts';
import { endsApplication, isBadRecord, isFailure, isOwnRule } from '../faults/rules.ts';
import { Sources } from '../history/sources.ts';
import type { Calm, Event, Run } from '../results/run.ts';
import type { Problem } from '../results/verdict.ts';
import { named, outputOf } from '../results/wording.ts';

const SHOWN_FAULTS = 4;
const SHOWN_ATTEMPTS = 4;
const SEQUENCE_GAP = 'OUT_OF_ORDER_SEQUENCE_NUMBER';

interface Story {
  readonly opening: readonly string[];
  readonly events: readonly Event[];
  readonly closing?: readonly string[];
  readonly cause?: Cause | 'unsure';
  /** The first one chooses the words of the fix. */
  readonly clients?: readonly (Client | undefined)[];
}

export function tell(problem: Problem, run: Run, calm: Calm): string[] {
  const { opening, events, closing = [], cause, clients = [] } = storyOf(problem, run, calm);
  const lastMs = events.length === 0 ? Infinity : Math.max(...events.map(({ atMs }) => atMs));
  const before = run.events.filter(({ atMs }) => atMs <= lastMs);
  const ownAndRestarts = run.events.filter(({ rule }) => rule === undefined || isOwnRule(rule));
  // A service that fails at each start has many events, which must not hide the end of an outage.
  const ofOutage = ownAndRestarts.filter(
    (event, at) => at <= SHOWN_FAULTS || event.isOfRelay === true || event.rule !== undefined,
  );
  const lastOfRules = new Map(before.map((event) => [event.rule, event]));
  const others = [...lastOfRules.values()].filter(({ rule }) => rule !== undefined && !isOwnRule(rule));
  const failures = others.filter(({ rule = {} }) => isFailure(rule));
  const faults = (others.length <= SHOWN_FAULTS || failures.length === 0 ? others : failures).slice(-SHOWN_FAULTS);
  const timeline = [...events, ...ofOutage, ...faults]
    .sort((one, other) => one.atMs - other.atMs)
    .map(
      ({ atMs, text, rule }) =>
        `${((atMs - run.startMs) / 1_000).toFixed(2).padStart(8)} s  ${rule ? 'FAULT: ' : ''}${text}`,
    );
  const known = clients.filter((client) => client !== undefined);
  return [...opening, ...timeline, ...closing, ...(cause === undefined ? [] : explain(cause, known))];
}

function storyOf(problem: Problem, run: Run, calm: Calm): Story {
  switch (problem.kind) {
    case 'lost':
      return withHintOfUpdates(lossOf(problem.record, problem.isExact, run, calm), problem.record, run, calm);
    case 'changed':
      return withHintOfUpdates(changeOf(problem.actual, problem.change, run, calm), problem.actual, run, calm);
    case 'stopped':
      return {
        opening: [],
        events: [],
        closing: outputOf('The application', run.appLines),
        cause: CAUSES.stoppedAtBadRecord,
      };
    case 'duplicated':
      return duplicateOf(problem.record, run);
    case 'reordered':
      return reorderingOf(problem.late, problem.overtaker, run);
    case 'finding':
      return { opening: [], events: [], closing: describeFinding(problem.finding).split('\n') };
    case 'failure':
      return failureOf(run);
  }
}

const positionOf = (record: StoredRecord): string => `offset ${record.offset} of ${placeName(record)}`;
const attemptsOf = (record: Written, { ledger }: Run): readonly Offer[] =>
  ledger.offers.get(idOf(record))?.attempts ?? [];

function outcomeOf({ error, baseOffset, isAcknowledged, acks }: Offer): string {
  if (acks === 0) return 'with acks=0, it expects no response';
  if (error !== undefined) return `it gets ${error}`;
  if (isAcknowledged) return `acknowledged with the batch at offset ${baseOffset}`;
  return baseOffset === undefined ? 'it gets no response' : 'stored, but it gets no response';
}

function attemptEvents(attempts: readonly Offer[], what = 'it'): Event[] {
  const shown = attempts.length > SHOWN_ATTEMPTS ? [...attempts.slice(0, 2), ...attempts.slice(-2)] : attempts;
  return shown.map((offer) => {
    const { request, producer } = offer;
    const number = attempts.length > 1 ? `, attempt ${attempts.indexOf(offer) + 1}` : '';
    const sequence = producer && ` (producer ${producer.id}, epoch ${producer.epoch}, sequence ${producer.sequence})`;
    const sends = `${request.client.name} sends ${what} to ${placeName(offer)}${number}${sequence ?? ''}`;
    return { atMs: offer.endedMs ?? request.arrivedMs, text: `${sends}: ${outcomeOf(offer)}` };
  });
}

/** Nothing tells a topic of updates from one of events if the calm runs agree in each record. */
function withHintOfUpdates(story: Story, { topicName }: Written, run: Run, { second }: Calm): Story {
  const [expected = [], actual = []] = [second, run].map(({ ledger }) =>
    lastOfKeys(ledger.stored.filter((each) => each.topicName === topicName && each.key !== null)).map(idOf),
  );
  if (expected.length === 0 || !second.application.writes.has(topicName) || !haveSameItems([expected, actual]))
    return story;
  const hint = `The last value of each key is right. If only that counts, give ${topicName} cleanup.policy=compact with --contents.`;
  return { ...story, closing: [...(story.closing ?? []), hint] };
}

/** The first delivery that repeats records, after the one that it repeats. */
function redeliveryIn({ ledger }: Run): Move[] {
  const furthest = new Map<string, Move>();
  for (const delivery of ledger.deliveries) {
    const before = furthest.get(placeKey(delivery));
    if (before !== undefined && delivery.from < before.to) return [before, delivery];
    furthest.set(placeKey(delivery), delivery);
  }
  return [];
}

function changeOf(actual: StoredRecord, change: Change | undefined, run: Run, calm: Calm): Story {
  const { rules, ledger } = run;
  const values = [
    `Expected: ${change ? named(change.expected, KEPT_BYTES) : 'nothing'}`,
    `Actual:   ${named(actual, KEPT_BYTES)}`,
  ];
  const redelivery = redeliveryIn(run);
  const hasDependency = rules.some(({ fail }) => fail !== undefined);
  const hasBadRecord = rules.some(isBadRecord);
  // These retries happen inside the application, so no fetch shows them.
  const ofRetry = hasDependency ? CAUSES.retriedWrite : hasBadRecord ? CAUSES.retriedBatch : undefined;
  const mayRepeat = redelivery.length > 0 || ofRetry !== undefined;
  const ofRepetition = ofRetry ?? CAUSES.appliedTwice;
  // Several inputs make up one value, so none of them stands for the lost one.
  const input = inputOf(actual, run, calm, false);
  const ofLoss = causeOfOwnFault(run, input.cause) ?? input.cause;
  const isSigned = change?.isSigned === true && !change.isOlder;
  const isMore = isSigned ? ofLoss === undefined : change === undefined || (change.isBeyond && !change.isOlder);
  const wakeMs = rules.some(({ freeze }) => freeze)
    ? run.events.findLast(({ rule }) => rule === undefined)?.atMs
    : undefined;
  const isStale =
    wakeMs !== undefined &&
    (actual.topicName === RESULTS
      ? !ledger.linesBeforeRestart.some(({ content }) => content === actual.content)
      : attemptsOf(actual, run).some(({ request }) => request.arrivedMs > wakeMs));
  if (isStale) {
    const effect = isMore ? 'A record was applied twice.' : 'An older value has replaced a newer one.';
    return { opening: [...values, ...(isSigned ? [] : [effect])], events: [], cause: CAUSES.staleWrite };
  }
  if (isSigned && mayRepeat && ofLoss !== undefined)
    return {
      opening: values,
      events: input.events,
      closing: [
        'The input has positive and negative numbers, so this value does not show whether a record was lost or applied twice.',
        'To find out, compare a count of the records too, or send only positive numbers.',
      ],
      cause: either(ofLoss, ofRepetition),
      clients: [input.client],
    };
  if (isMore && mayRepeat) {
    const events = redelivery.map(({ atMs, request, from, to, ...place }, at) => ({
      atMs,
      text: `${request.client.name} fetches offsets ${from} to ${to - 1} of ${placeName(place)}${at > 0 ? ', with records that were fetched before' : ''}`,
    }));
    return change === undefined && actual.key === null
      ? { opening: values, events, cause: 'unsure' }
      : {
          opening: [...values, 'A record was applied twice.'],
          events,
          cause: ofRepetition,
          clients: [redelivery[0]?.request.client],
        };
  }
  if (change === undefined) return { opening: values, events: [], cause: 'unsure' };
  const isOfRestart = ofLoss === CAUSES.earlyCommit || ofLoss === CAUSES.committedAtStop;
  const mayBeForgotten = isOfRestart && change.isNumber && !change.isOlder;
  return {
    opening: [...values, ...(ofLoss ? ['A record was lost.'] : [])],
    events: input.events,
    cause: mayBeForgotten ? either(ofLoss, CAUSES.forgottenState) : (ofLoss ?? 'unsure'),
    clients: [input.client],
  };
}

/**
 * The cause of a loss after the failure of a dependency, or after a bad record.
 * @param ofInput what the fetches and commits show
 */
function causeOfOwnFault({ rules, ledger }: Run, ofInput: Cause | undefined): Cause | undefined {
  const failures = rules.filter(isFailure);
  if (ofInput === CAUSES.noOffset || ofInput === CAUSES.noGroup || failures[0] === undefined) return undefined;
  if (failures.some(({ fail, badRecord }) => (fail ?? badRecord) === undefined)) return undefined;
  if (failures.some(({ restart }) => restart !== undefined)) return CAUSES.queuedInOutage;
  if (failures[0].badRecord !== undefined) return CAUSES.droppedWithBadRecord;
  const hasExited = ledger.interruptions.some(({ how }) => how === 'exit');
  return hasExited && ofInput === CAUSES.earlyCommit ? CAUSES.committedAtExit : CAUSES.wentOn;
}

function lossOf(record: Written, isExact: boolean, run: Run, calm: Calm): Story {
  const attempts = isExact ? attemptsOf(record, run) : [];
  const last = attempts.at(-1);
  const opening = [isExact ? `One of them has ${named(record)}.` : `In a calm run, one of them had ${named(record)}.`];
  const input = inputOf(record, run, calm);
  const events = attemptEvents(attempts, input.events.length > 0 ? 'the record' : 'it');
  const writer = (last ?? attemptsOf(record, calm.second)[0])?.request.client;
  const ofProducer = (cause: Cause | 'unsure', closing: string, more: readonly Event[] = []): Story => ({
    opening,
    events: [...events, ...more],
    closing: [closing],
    cause,
    clients: [writer],
  });
  const ending = last === undefined ? 'No client sends the record.' : 'No client sends the record again.';
  const ofConsumer = (cause: Cause | 'unsure'): Story => ({
    ...ofProducer(
      cause,
      record.topicName === RESULTS ? '--results does not print it at the end.' : ending,
      input.events,
    ),
    clients: [input.client],
  });
  const { lines, linesBeforeRestart, interruptions } = run.ledger;
  const ofOwnFault = last === undefined ? causeOfOwnFault(run, input.cause) : undefined;
  if (ofOwnFault !== undefined) return ofConsumer(ofOwnFault);
  if (record.topicName === RESULTS) {
    const isSame = ({ content, key }: Written): boolean =>
      content === record.content || (key !== null && key === record.key);
    const isRemoved = linesBeforeRestart.some(isSame) && !lines.some(isSame) && input.cause === CAUSES.earlyCommit;
    return ofConsumer(isRemoved ? CAUSES.removedAtStart : (input.cause ?? 'unsure'));
  }
  if (last?.isAcknowledged === true || last?.acks === 0) {
    const aborted = run.ledger.aborted.find((each) => idOf(each) === idOf(record));
    const closing = aborted && `It is at ${positionOf(aborted)}, in a transaction that was not committed.`;
    if (closing !== undefined) return ofProducer(input.cause ?? CAUSES.aborted, closing, input.events);
    const ofAll = last.producer === undefined ? 'unsure' : CAUSES.mistaken;
    return ofProducer(last.acks === -1 ? ofAll : CAUSES.unsafeAcks, 'No partition has the record.');
  }
  if (input.cause !== undefined) return ofConsumer(input.cause);
  const { reads, writes } = calm.second.application;
  // After a refusal, the producer may have given up long before its process ended.
  const mayHaveDied = writes.has(record.topicName) && interruptions.length > 0;
  const hasOtherFaults = run.rules.some((rule) => isFailure(rule) && !endsApplication(rule));
  const hasExited = interruptions.some(({ how }) => how === 'exit');
  if (mayHaveDied && reads.size === 0 && (!hasOtherFaults || hasExited))
    return ofProducer(CAUSES.diedWithRecord, ending);
  if (mayHaveDied || !hasOtherFaults) return ofConsumer('unsure');
  const gap = [...run.ledger.offers.values()]
    .flatMap((each) => each.attempts)
    .findLast(({ error, request }) => error === SEQUENCE_GAP && request.client.id === writer?.id);
  if (last?.error === SEQUENCE_GAP) return ofProducer(CAUSES.sequenceGap, ending);
  if (last === undefined && gap !== undefined)
    return ofProducer(CAUSES.sequenceGap, ending, attemptEvents([gap], 'another record'));
  const neverSent =
    attemptsOf(record, calm.second)[0]?.producer === undefined ? CAUSES.neverSent : CAUSES.droppedInSequence;
  const hasFailedWrites = run.rules.some((rule) => isFailure(rule) && (rule.api === 'Produce' || isOwnRule(rule)));
  if (last === undefined) return ofProducer(hasFailedWrites ? neverSent : 'unsure', ending, input.events);
  const isLeftOut = writer?.library === 'kafkajs' && last.error === 'NOT_LEADER_OR_FOLLOWER' && hasSibling(last, run);
  return ofProducer(isLeftOut ? CAUSES.leftOut : CAUSES.gaveUp, ending, input.events);
}

/** Whether the leader has really moved, and a request next to this one went to another partition. */
function hasSibling(offer: Offer, { ledger, rules }: Run): boolean {
  const isSibling = (other: Offer): boolean =>
    other.request.client === offer.request.client && other.isAcknowledged && placeKey(other) !== placeKey(offer);
  const hasMoved = rules.some(({ event }) => event === 'leaderMoves');
  return hasMoved && [...ledger.offers.values()].some(({ attempts }) => attempts.some(isSibling));
}

/** The input that a result stems from: the only one with its value, its key or one of its words, or else the one with its rank in the calm run. */
function sourceOf(result: Written, { ledger }: Run, calm: Calm): StoredRecord | undefined {
  const { reads, writes } = calm.second.application;
  const fetched = new Set(ledger.deliveries.map(placeKey));
  const isInput = (each: StoredRecord): boolean =>
    each.topicName !== result.topicName && (reads.size > 0 ? reads.has(each.topicName) : fetched.has(placeKey(each)));
  if (writes.size > 0 && !writes.has(result.topicName)) return undefined;
  const inputs = ledger.stored.filter(isInput);
  const onlyOf = (fits: (each: StoredRecord) => boolean): StoredRecord | undefined => {
    const [first, second] = inputs.filter(fits);
    return second === undefined ? first : undefined;
  };
  const results = calm.second.ledger.stored.filter(({ topicName }) => topicName === result.topicName);
  const isOneToOne = results.length === inputs.length && new Set([...inputs, ...results].map(placeKey)).size === 2;
  return (
    onlyOf(({ value }) => value !== null && result.value?.equals(value) === true) ??
    onlyOf(({ key }) => key !== null && key === result.key) ??
    new Sources(inputs).of(result)?.input ??
    new Sources(inputs, true).of(result)?.input ??
    (isOneToOne ? inputs[results.findIndex(({ content }) => content === result.content)] : undefined)
  );
}

/**
 * What the consumer did with the input of a result, and the cause if that explains the loss. Without a known input, the last commit
 * before a restart stands for it.
 */
function inputOf(
  result: Written,
  run: Run,
  calm: Calm,
  hasOneSource = true,
): { events: Event[]; cause?: Cause; client?: Client } {
  const { deliveries, commits, jumps, interruptions } = run.ledger;
  const { writes } = calm.second.application;
  if (writes.size > 0 && !writes.has(result.topicName)) return { events: [] };
  const source = hasOneSource ? sourceOf(result, run, calm) : undefined;
  const covers = (each: Place & { from: number; to: number }): boolean =>
    source !== undefined &&
    placeKey(each) === placeKey(source) &&
    each.from <= source.offset &&
    source.offset < each.to;
  const fetches = deliveries.filter(covers);
  const events: Event[] = fetches.slice(-2).map(({ atMs, request }) => ({
    atMs,
    text: `${request.client.name} fetches its input, ${positionOf(source as StoredRecord)}`,
  }));
  const jump = source === undefined ? jumps.at(-1) : jumps.find(covers);
  if (jump !== undefined) {
    const { request, atMs, from, to, had } = jump;
    const skips = `and skips ${counted(to - from, 'record')} from offset ${from}`;
    const [what, cause] = (
      {
        offset: [`${skips}; its group has committed offset ${from}`, CAUSES.ignoredOffset],
        'no offset': [`${skips}; its group has no offset`, CAUSES.noOffset],
        'no group': [`at offset ${to}; it has no group`, CAUSES.noGroup],
      } as const
    )[had];
    const text = `${request.client.name} begins at the end of ${placeName(jump)}, ${what}`;
    return { events: [...events, { atMs, text }], cause, client: request.client };
  }
  // After these events, a consumer goes on from the committed offsets.
  const handovers = run.events.filter(
    ({ rule, isOfRelay }) => (rule === undefined && !isOfRelay) || rule?.event === 'memberExpires',
  );
  const handoverMs = handovers.at(-1)?.atMs ?? -Infinity;
  const commit =
    source === undefined
      ? commits.findLast(({ request }) => request.arrivedMs < handoverMs)
      : commits.find((each) => placeKey(each) === placeKey(source) && each.offset > source.offset);
  if (commit === undefined) return { events };
  const { request, groupId, offset } = commit;
  const text = `the group ${JSON.stringify(groupId)} commits offset ${offset} of ${placeName(commit)}`;
  events.push({ atMs: request.arrivedMs, text });
  // An input that is committed only after the last handover has been processed without a result, for a reason that no broker sees.
  if (request.arrivedMs > handoverMs) return { events };
  const isAtStop = interruptions.some(({ how, atMs }) => how === 'deployment' && atMs < request.arrivedMs);
  return { events, cause: isAtStop ? CAUSES.committedAtStop : CAUSES.earlyCommit, client: request.client };
}

const withoutIdempotence = (cause: Cause, offer: Offer | undefined): Cause =>
  offer?.acks === -1 ? { ...cause, fix: IDEMPOTENCE_ALONE } : cause;

function duplicateOf(record: Written | undefined, run: Run): Story {
  const hasTransactions = [...run.ledger.callers.values()].some(({ api }) => api === 'TxnOffsetCommit');
  const repeatedWork = hasTransactions ? 'unsure' : CAUSES.repeatedWork;
  if (record === undefined) return { opening: ['The copies differ in their bytes.'], events: [], cause: repeatedWork };
  if (record.topicName === RESULTS)
    return { opening: [`One has ${named(record)}.`], events: [], cause: CAUSES.storedTwice };
  const attempts = attemptsOf(record, run);
  const [first, last] = [attempts[0], attempts.at(-1)];
  const copies = run.ledger.stored.filter((each) => idOf(each) === idOf(record));
  const isRestarted = run.ledger.interruptions.length > 0;
  const isSameSession = first?.producer?.id === last?.producer?.id && first?.producer?.epoch === last?.producer?.epoch;
  const isRetry = !isRestarted && attempts.slice(0, -1).every(({ isAcknowledged }) => !isAcknowledged);
  return {
    opening: [`One record has ${named(record)}.`],
    events: attemptEvents(attempts),
    closing: [`It is at ${copies.slice(0, SHOWN_ATTEMPTS).map(positionOf).join(', and at ')}.`],
    cause: !isRetry
      ? repeatedWork
      : first?.producer === undefined
        ? withoutIdempotence(CAUSES.retried, first)
        : isSameSession
          ? CAUSES.newSequence
          : CAUSES.newEpoch,
    clients: [last?.request.client],
  };
}

function reorderingOf(late: StoredRecord, overtaker: StoredRecord, run: Run): Story {
  const attempts = attemptsOf(late, run);
  return {
    opening: [`One record has ${named(late)}.`],
    events: [...attemptEvents(attempts), ...attemptEvents(attemptsOf(overtaker, run).slice(-1), 'a later record')],
    closing: [`It is at ${positionOf(late)}, behind the later one with ${named(overtaker)}.`],
    cause: attempts[0]?.producer === undefined ? withoutIdempotence(CAUSES.overtaken, attempts[0]) : CAUSES.resentLate,
    clients: [attempts[0]?.request.client],
  };
}

function failureOf(run: Run): Story {
  const { rules, ledger, commandLines, appLines, ending } = run;
  const attempts = [...ledger.offers.values()].flatMap((each) => each.attempts);
  const last = attempts.reduce<Offer | undefined>(
    (a, b) => (a && a.request.order > b.request.order ? a : b),
    undefined,
  );
  const closing = [...outputOf('The command', commandLines), ...outputOf('The application', appLines)];
  if (last?.error === SEQUENCE_GAP)
    return {
      opening: [],
      events: attemptEvents([last], 'a record'),
      closing,
      cause: CAUSES.sequenceGap,
      clients: [last.request.client],
    };
  if (ending === 'stuck' && rules.every(({ fail }) => fail !== undefined))
    return { opening: [], events: [], closing, cause: CAUSES.notRecovered };
  if (ending === 'ended' && rules.some(endsApplication))
    return { opening: [], events: [], closing, cause: CAUSES.failureAfterKill };
  const closes = (api: string): boolean =>
    rules.some((rule) => rule.close !== undefined && (rule.api === api || isOwnRule(rule)));
  const bugs = [
    ...(rules.some(({ event }) => event === 'coordinatorMoves') ? [STOPPING_BUGS.coordinatorMoves] : []),
    ...(ending === 'stuck' && closes('Fetch') ? [STOPPING_BUGS.closedFetch] : []),
    ...(closes('Produce') && ledger.aborted.length > 0 ? [STOPPING_BUGS.closedTransaction] : []),
  ];
  const cause = ending === 'stuck' && run.exitCode === 0 ? CAUSES.standstill : CAUSES.failure;
  const clients = [...ledger.callers.values()].map(({ link }) => link.client);
  return { opening: [], events: [], closing, cause: { ...cause, bugs }, clients };
}
