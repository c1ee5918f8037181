/** Tells what has happened to one record: its values, its timeline, a sentence that sums that up, and what follows for the cause. */
import { counted } from '../../base/index.ts';
import { describeFinding, placeKey, placeName, type Client } from '../../observing/index.ts';
import { haveSameItems } from '../history/columns.ts';
import { idOf, isBad, RESULTS, type Event, type StoredRecord, type Written } from '../history/history.ts';
import type { Change } from '../results/changes.ts';
import { lastOfKeys } from '../results/comparing.ts';
import type { Baseline, Run } from '../results/run.ts';
import { hasGoneOn } from '../results/standstill.ts';
import type { Group } from '../results/totals.ts';
import type { Problem } from '../results/verdict.ts';
import { named, outputOf } from '../results/wording.ts';
import { lastLinesOf } from '../service/program.ts';
import { accountFor, directionOf, totalOf, type Total } from './amounts.ts';
import { explain, explanationOf, type Facts } from './causes.ts';
import { allAttempts, factsOfInput, factsOfRun, retryOf, sendOf, SEQUENCE_GAP, wasStored } from './facts.ts';
import { resumedRequests } from './resumption.ts';
import {
  attemptEvents,
  attemptsOf,
  dependencyEvents,
  outputEvents,
  repeatedRequests,
  spanOf,
  timelineOf,
  traceEvents,
} from './timeline.ts';
import { disturbedSpan, inputsBehind, tracesOf, type Trace } from './trace.ts';

const VALUE_CHARACTERS = 400;
const SHOWN_INPUTS = 3;

interface Account {
  readonly opening: readonly string[];
  readonly events: readonly Event[];
  readonly closing: readonly string[];
  readonly facts: Omit<Facts, 'faults' | 'instances'>;
  /** The word by which the output of the application can name the record. */
  readonly word?: string | undefined;
  /** The one whose library may matter. */
  readonly client: Client | undefined;
}

export function describeProblem(problem: Problem, run: Run, baseline: Baseline): string[] {
  if (problem.kind === 'finding') return [...timelineOf([], [], run), ...describeFinding(problem.finding).split('\n')];
  const { opening, events, closing, facts, word, client } = accountOf(problem, run, baseline);
  const printed = outputEvents(word, run, baseline.second, spanOf(events, run));
  const explanation = explanationOf({ ...factsOfRun(run), ...facts });
  return [...opening, ...timelineOf(events, printed, run), ...closing, ...explain(explanation, client)];
}

function accountOf(problem: Exclude<Problem, { kind: 'finding' }>, run: Run, baseline: Baseline): Account {
  switch (problem.kind) {
    case 'lost':
      return lossOf(problem, run, baseline);
    case 'changed':
      return changeOf(problem.actual, problem.change, run, baseline);
    case 'duplicated':
      return duplicateOf(problem.record, run, baseline);
    case 'reordered':
      return reorderingOf(problem.late, problem.overtaker, run, baseline);
    case 'stopped':
    case 'failure':
      return failureOf(problem.missing, run, baseline);
  }
}

const positionOf = (record: StoredRecord): string => `offset ${record.offset} of ${placeName(record)}`;
const timesOf = (count: number): string => ['never', 'once', 'twice'][count] ?? `${count} times`;
const isWrittenBy = ({ second }: Baseline, { topicName }: Written): boolean => second.application.writes.has(topicName);

/** What the deliveries and commits of one input prove. */
function fateOf({ deliveries, commit, resumption }: Trace, { hasCommitted }: Baseline): string {
  const delivered = deliveries.length === 0 ? 'was never delivered' : `was delivered ${timesOf(deliveries.length)}`;
  if (commit === undefined) return hasCommitted ? `${delivered}, and not committed` : delivered;
  if (resumption !== undefined) return `${delivered}, and a new instance began behind it before it was committed`;
  const before = deliveries.filter(({ atMs }) => atMs <= commit.request.arrivedMs).length;
  const when =
    before === deliveries.length ? (before === 2 ? 'the second delivery' : 'the last delivery') : `delivery ${before}`;
  return `${delivered}, and committed${deliveries.length > 1 && before > 0 ? ` after ${when}` : ''}`;
}

/** The other records of its first delivery, the bad ones first. */
function batchOf({ input, deliveries: [first] }: Trace, { history }: Run): string[] {
  const isBeside = (each: StoredRecord): boolean =>
    first !== undefined &&
    each !== input &&
    placeKey(each) === placeKey(input) &&
    first.from <= each.offset &&
    each.offset < first.to;
  const others = history.stored.filter(isBeside).sort((one, other) => Number(isBad(other)) - Number(isBad(one)));
  const more = others.length > 1 ? `, and ${counted(others.length - 1, 'further record')}` : '';
  return others
    .slice(0, 1)
    .map((each) => `Batch:    it came with offset ${each.offset}, which has ${named(each)}${more}`);
}

/** Of several inputs, those that can account for the difference, or else those that were under way during the faults. */
function suspectsAmong(traces: readonly Trace[], total: Total | undefined, run: Run): readonly Trace[] {
  const [fromMs, toMs] = disturbedSpan(run);
  const badRecords = run.history.stored.filter(isBad);
  const scoreOf = ({ deliveries, commit, jump }: Trace): number => {
    const isUnderWay = (deliveries[0]?.atMs ?? -Infinity) <= toMs && (commit?.request.arrivedMs ?? Infinity) >= fromMs;
    const isBesideBad = deliveries.some(({ from, to }) =>
      badRecords.some(({ offset }) => from <= offset && offset < to),
    );
    return Number(isUnderWay || isBesideBad) + Number(deliveries.length > 1 || jump !== undefined);
  };
  const [best = [], ...others] = [2, 1, 0]
    .map((score) => traces.filter((each) => scoreOf(each) === score))
    .filter(({ length }) => length > 0);
  const sorted = [...best, ...others.flat()];
  const accounting = total && (accountFor(total, sorted, 'left out') ?? accountFor(total, sorted, 'several times'));
  // Any record can account for a count.
  const suspects = accounting && (!total.isCount || accounting.length > best.length) ? accounting : best;
  return suspects.slice(0, SHOWN_INPUTS);
}

/** The part of an account that is about the input. `ending` completes the sentence that sums it up. */
function inputAccountOf(
  { word, inputs }: Group,
  total: Total | undefined,
  ending: string,
  run: Run,
  baseline: Baseline,
): Omit<Account, 'facts'> & { facts: Partial<Facts> } {
  const traces = tracesOf(inputs, run, baseline);
  const suspects = suspectsAmong(traces, total, run);
  const events = traceEvents(suspects, run);
  const [only] = traces.length === 1 ? traces : [];
  const span = only ? ([-Infinity, Infinity] as const) : spanOf(events, run);
  const group = `${counted(inputs.length, 'record')}${word === undefined ? '' : ` with ${JSON.stringify(word)}`}`;
  const repeated = traces.filter(({ deliveries }) => deliveries.length > 1).length;
  const undelivered = traces.filter(({ deliveries }) => deliveries.length === 0).length;
  const counts = [
    `${repeated || 'none'} ${repeated > 1 ? 'were' : 'was'} delivered more than once`,
    ...(undelivered > 0 ? [`${undelivered} never`] : []),
  ];
  const opening = only
    ? [`Input:    ${positionOf(only.input)}, which has ${named(only.input)}`, ...batchOf(only, run)]
    : [
        `Input:    ${group}${suspects.length > 0 ? '. The timeline follows:' : ''}`,
        ...suspects.map(
          (each) =>
            `            ${positionOf(each.input)}, which has ${named(each.input)}. It ${fateOf(each, baseline)}`,
        ),
      ];
  const summary = only ? `The input ${fateOf(only, baseline)}` : `Of the ${group}, ${counts.join(' and ')}`;
  const resumed = word === undefined ? [] : resumedRequests(word, traces, run, baseline.second);
  const { skippedWith, ...facts } = { ...factsOfInput(traces, total, run), hasResumed: resumed.length > 0 };
  return {
    opening: inputs.length === 0 ? [] : opening,
    events: [
      ...events,
      ...(word === undefined ? [] : dependencyEvents(word, run, span)),
      ...resumed.filter(({ atMs }) => span[0] <= atMs && atMs <= span[1]),
    ],
    closing: [
      inputs.length === 0 ? `${ending.replace(/^./, (letter) => letter.toUpperCase())}.` : `${summary}; ${ending}.`,
    ],
    // One of several inputs proves no cause.
    facts: only || suspects.every(({ jump }) => jump) ? { ...facts, skippedWith } : facts,
    word,
    client: (suspects[0]?.jump ?? suspects[0]?.resumption ?? suspects[0]?.deliveries.at(-1))?.request.client,
  };
}

/** Nothing tells a topic of updates from one of events if the calm runs agree in each record. */
function hintOfUpdates(record: Written, run: Run, baseline: Baseline): string[] {
  const { topicName } = record;
  const [expected = [], actual = []] = [baseline.second, run].map(({ history }) =>
    lastOfKeys(history.stored.filter((each) => each.topicName === topicName && each.key !== null)).map(
      ({ content }) => content,
    ),
  );
  return expected.length > 0 && isWrittenBy(baseline, record) && haveSameItems([expected, actual])
    ? [
        `The last value of each key is right. If only that counts, give ${topicName} cleanup.policy=compact with --contents.`,
      ]
    : [];
}

function endingOfLoss(record: Written, isExact: boolean, run: Run): string {
  if (record.topicName === RESULTS)
    return wasStored(record, run)
      ? '--results printed the result before the restart, and does not print it at the end'
      : '--results does not print the result';
  if (!isExact) return 'no partition has the result';
  const aborted = run.history.aborted.find((each) => idOf(each) === idOf(record));
  if (aborted !== undefined) return `the result is at ${positionOf(aborted)}, in a transaction that was not committed`;
  const { length } = attemptsOf(record, run);
  return length === 0 ? 'no client sent the result' : `the result was sent ${timesOf(length)}, and no partition has it`;
}

function lossOf(
  { record, isExact, stray }: { record: Written; isExact: boolean; stray?: Written | undefined },
  run: Run,
  baseline: Baseline,
): Account {
  const group = inputsBehind(record, run, baseline);
  const input = inputAccountOf(group, undefined, endingOfLoss(record, isExact, run), run, baseline);
  const attempts = isExact ? attemptsOf(record, run) : [];
  const send = sendOf(record, run);
  const gaps =
    send === 'sequence gap' && attempts.length === 0
      ? allAttempts(run).filter(({ error }) => error === SEQUENCE_GAP)
      : [];
  const isOwn = isWrittenBy(baseline, record);
  const writer = (attempts.at(-1) ?? attemptsOf(record, baseline.second)[0])?.request.client;
  const isOfConsumer =
    input.facts.skippedWith !== undefined || input.facts.isPassedOver || input.facts.commit === 'before an end';
  return {
    ...input,
    opening: [
      `Expected: ${named(record, VALUE_CHARACTERS)}${isExact ? '' : ', as in a calm run'}`,
      `Actual:   nothing${stray ? ` like it, but ${named(stray, VALUE_CHARACTERS)}, which no calm run has` : ''}`,
      ...input.opening,
    ],
    events: [
      ...input.events,
      ...attemptEvents(attempts, 'the result', run, isOwn),
      ...attemptEvents(gaps.slice(-1), 'another record', run, isOwn),
    ],
    closing: [...input.closing, ...hintOfUpdates(record, run, baseline)],
    facts: {
      ...input.facts,
      outcome: 'missing',
      send,
      wasStored:
        group.inputs.length === 1 && stray === undefined ? wasStored(record, run) : wasStored(record, run) || undefined,
      hasNoInput: isOwn && baseline.second.application.reads.size === 0,
    },
    client: isOfConsumer ? input.client : (writer ?? input.client),
  };
}

function changeOf(actual: StoredRecord, change: Change | undefined, run: Run, baseline: Baseline): Account {
  const group = inputsBehind(change?.expected ?? actual, run, baseline);
  const total = change && totalOf(change, group.inputs);
  const what = total?.isCount ? 'number' : 'sum';
  const ending = total
    ? `their ${what} is ${total.right}, and the result is ${Math.abs(total.excess)} ${total.excess > 0 ? 'higher' : 'lower'}`
    : 'the result has a value that no calm run has';
  const input = inputAccountOf(group, total, ending, run, baseline);
  const before = run.history.linesBeforeRestart;
  const wasRight = change !== undefined && before?.some(({ content }) => content === change.expected.content) === true;
  const moment = run.faults.some(({ kind }) => kind === 'freeze') ? 'the frozen instance woke up' : 'the restart';
  return {
    ...input,
    opening: [
      `Expected: ${change ? named(change.expected, VALUE_CHARACTERS) : 'no such result'}`,
      `Actual:   ${named(actual, VALUE_CHARACTERS)}`,
      ...input.opening,
    ],
    events: [
      ...input.events,
      ...attemptEvents(attemptsOf(actual, run), 'the wrong result', run, isWrittenBy(baseline, actual)),
    ],
    closing: [
      ...input.closing,
      ...(wasRight ? [`--results printed the expected line before ${moment}.`] : []),
      ...hintOfUpdates(actual, run, baseline),
    ],
    facts: {
      ...input.facts,
      ...(change && total === undefined && directionOf(change, group.inputs)),
      wasStored: wasRight || undefined,
      outcome: 'wrong',
    },
  };
}

function duplicateOf(record: Written | undefined, run: Run, baseline: Baseline): Account {
  const facts = { outcome: 'duplicated' } as const;
  if (record === undefined)
    return { opening: ['The copies differ in their bytes.'], events: [], closing: [], facts, client: undefined };
  const attempts = attemptsOf(record, run);
  const copies = run.history.stored.filter((each) => idOf(each) === idOf(record));
  const places = copies.slice(0, SHOWN_INPUTS).map(positionOf).join(', and at ');
  const ending =
    record.topicName === RESULTS
      ? '--results prints the result more often than in a calm run'
      : `the result is at ${places}`;
  const input = inputAccountOf(inputsBehind(record, run, baseline), undefined, ending, run, baseline);
  return {
    ...input,
    opening: [`Repeated: ${named(record, VALUE_CHARACTERS)}`, ...input.opening],
    events: [...input.events, ...attemptEvents(attempts, 'the result', run, isWrittenBy(baseline, record))],
    facts: { ...input.facts, ...facts, retry: retryOf(attempts, run) },
    client: attempts.at(-1)?.request.client,
  };
}

function reorderingOf(late: StoredRecord, overtaker: StoredRecord, run: Run, baseline: Baseline): Account {
  const attempts = attemptsOf(late, run);
  const isOwn = isWrittenBy(baseline, late);
  return {
    opening: [`One record has ${named(late)}.`],
    events: [
      ...attemptEvents(attempts, 'it', run, isOwn),
      ...attemptEvents(attemptsOf(overtaker, run).slice(-1), 'a later record', run, isOwn),
    ],
    closing: [`It is at ${positionOf(late)}, behind the later one with ${named(overtaker)}.`],
    facts: { outcome: 'reordered', retry: attempts[0]?.producer === undefined ? 'plain' : 'same session' },
    client: attempts[0]?.request.client,
  };
}

function failureOf(missing: Written | undefined, run: Run, baseline: Baseline): Account {
  const outcome = run.ending === 'ended' ? 'failure' : 'standstill';
  const loss =
    missing && outcome === 'standstill' ? lossOf({ record: missing, isExact: false }, run, baseline) : undefined;
  const last = allAttempts(run)
    .sort((one, other) => one.request.order - other.request.order)
    .at(-1);
  const gap = last?.error === SEQUENCE_GAP ? last : undefined;
  const hasSkipped = hasGoneOn(run.history, disturbedSpan(run)[1]) && !run.faults.some(({ isBadInput }) => isBadInput);
  const repeats = outcome === 'standstill' && !hasSkipped ? repeatedRequests(run) : [];
  return {
    word: loss?.word,
    opening: loss?.opening ?? [],
    events: [...(loss?.events ?? attemptEvents(gap ? [gap] : [], 'a record', run, false)), ...repeats],
    closing: [
      ...(loss?.closing ?? []),
      ...outputOf('The command', run.commandLines),
      ...outputOf('The application', lastLinesOf(run.instances)),
    ],
    facts: {
      outcome,
      send: gap && 'sequence gap',
      mayLack: loss !== undefined && hasSkipped,
      isAlive: hasSkipped || repeats.some(({ isRefused }) => isRefused),
    },
    client: gap?.request.client,
  };
}
