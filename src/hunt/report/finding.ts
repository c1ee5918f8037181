/** Reports a problem: what was expected, what is there, and the timeline. The hunt does not see the code of a service, so it names no cause. */
import { andMore, counted } from '../../base/index.ts';
import { placeKey, placeName, type Place } from '../../observing/index.ts';
import { haveSameItems } from '../history/columns.ts';
import { idOf, isBad, RESULTS, type StoredRecord, type Written } from '../history/history.ts';
import type { Change } from '../results/changes.ts';
import { lastOfKeys } from '../results/comparing.ts';
import type { Baseline, Run } from '../results/run.ts';
import { amountsOf } from '../results/totals.ts';
import { differencesIn, isLacking, type Problem } from '../results/verdict.ts';
import { commandOutputOf, named } from '../results/wording.ts';
import { attemptsOf, timelineOf, type Subject } from './timeline.ts';
import { inputFinder, tracesOf, type Trace } from './trace.ts';

const VALUE_CHARACTERS = 400;
const SHOWN_INPUTS = 10;
const SHOWN_COPIES = 3;
const MANUAL =
  'The usual mistakes behind such a timeline, and their fixes: docs/testing/hunt.md#from-the-timeline-to-the-fix';

interface Description extends Subject {
  /** The lines above the input, and those below the timeline. */
  readonly opening: readonly string[];
  readonly closing: readonly string[];
}

export function describeProblem(problem: Problem, run: Run, baseline: Baseline): string[] {
  const description = descriptionOf(problem, run, baseline);
  return [
    ...description.opening,
    ...inputLines(description, run, baseline),
    ...timelineOf(description, run, baseline),
    ...deliverySummary(description, baseline),
    ...description.closing,
    ...partitionOfLosses(run, baseline),
    MANUAL,
  ];
}

/** Says if all missing results have their input in one partition, or were sent to one, although its topic has records in others. */
function partitionOfLosses(run: Run, baseline: Baseline): string[] {
  const { topic, missing = [] } = differencesIn(run, baseline).find(isLacking) ?? {};
  if (topic === undefined || missing.length < 2) return [];
  const groupOf = inputFinder(topic.name, run, baseline);
  const inputs = missing.map((result) => groupOf(result).inputs);
  const hasInput = inputs.some(({ length }) => length > 0);
  const places: (readonly Place[])[] = hasInput ? inputs : missing.map((result) => attemptsOf(result, run));
  const [place] = places[0] ?? [];
  if (place === undefined) return [];
  const isThere = (other: Place): boolean => placeKey(other) === placeKey(place);
  const hasOthers = run.history.stored.some((each) => each.topic.name === place.topic.name && !isThere(each));
  if (!hasOthers || !places.every((each) => each.length > 0 && each.every(isThere))) return [];
  const relation = hasInput ? 'have their input in' : 'were sent to';
  return [`All ${missing.length} of these results ${relation} one partition, ${placeName(place)}.`];
}

function descriptionOf(problem: Problem, run: Run, baseline: Baseline): Description {
  const empty = { opening: [], closing: [], traces: [], sent: {} };
  switch (problem.kind) {
    case 'lost':
      return lossOf(problem, run, baseline);
    case 'changed':
      return changeOf(problem.actual, problem.change, run, baseline);
    case 'duplicated':
      return problem.record
        ? duplicateOf(problem.record, run, baseline)
        : { ...empty, opening: ['Actual:   more results than in a calm run, and no two of them are equal'] };
    case 'reordered': {
      const { late, newer } = problem;
      const opening = [
        `Expected: first ${named(late)}, and then ${named(newer)}`,
        `Actual:   the first record is at ${positionOf(late)}, after the second`,
      ];
      return { ...empty, opening, sent: { 'the first record': late, 'the second record': newer } };
    }
    case 'finding':
      return { ...empty, opening: [`Actual:   ${problem.finding.message}`] };
    case 'stopped':
    case 'failure': {
      const { change, missing } = problem;
      const ofResult = change
        ? changeOf(change.actual, change, run, baseline)
        : missing && lossOf({ record: missing, isExact: false }, run, baseline);
      const description = (run.ending !== 'ended' && ofResult) || empty;
      // Without --app, the timeline has the output of the command.
      return {
        ...description,
        closing: [...description.closing, ...(run.instances.length > 0 ? commandOutputOf(run) : [])],
      };
    }
  }
}

const positionOf = (record: StoredRecord): string => `offset ${record.offset} of ${placeName(record)}`;
const timesOf = (count: number): string => ['never', 'once', 'twice'][count] ?? `${count} times`;
const recordsIn = ({ traces, word }: Pick<Subject, 'traces' | 'word'>): string =>
  `${counted(traces.length, 'record')}${word === undefined ? '' : ` with ${JSON.stringify(word)}`}`;

function inputOf(result: Written, run: Run, baseline: Baseline): Pick<Subject, 'traces' | 'word'> {
  const { word, inputs } = inputFinder(result.topicName, run, baseline)(result);
  return { word, traces: tracesOf(inputs, run, baseline) };
}

function deliveriesAndCommitOf({ deliveries, commit }: Trace, { hasCommitted }: Baseline): string {
  const delivered = deliveries.length === 0 ? 'was never delivered' : `was delivered ${timesOf(deliveries.length)}`;
  if (commit === undefined) return hasCommitted ? `${delivered}, and not committed` : delivered;
  if (deliveries.length === 0) return `${delivered}, but committed`;
  const before = deliveries.filter(({ atMs }) => atMs <= commit.request.arrivedMs).length;
  return `${delivered}, and committed${deliveries.length > 1 && before > 0 ? ` after delivery ${before}` : ''}`;
}

/** The other records of its first delivery, the bad ones first. */
function batchOf({ input, deliveries: [first] }: Trace, { history }: Run): string[] {
  const isInBatch = (each: StoredRecord): boolean =>
    first !== undefined &&
    each !== input &&
    placeKey(each) === placeKey(input) &&
    first.from <= each.offset &&
    each.offset < first.to;
  const others = history.stored.filter(isInBatch).sort((one, other) => Number(isBad(other)) - Number(isBad(one)));
  const more = others.length > 1 ? `, and ${counted(others.length - 1, 'further record')}` : '';
  return others
    .slice(0, 1)
    .map((each) => `Batch:    it came with offset ${each.offset}, which has ${named(each)}${more}`);
}

function inputLines(subject: Subject, run: Run, baseline: Baseline): string[] {
  const { traces } = subject;
  const nameOf = ({ input }: Trace): string => `${positionOf(input)}, which has ${named(input)}`;
  if (traces.length <= 1) return traces.flatMap((only) => [`Input:    ${nameOf(only)}`, ...batchOf(only, run)]);
  const isUsual = ({ deliveries }: Trace): number => Number(deliveries.length === 1);
  const shown = new Set(traces.toSorted((one, other) => isUsual(one) - isUsual(other)).slice(0, SHOWN_INPUTS));
  const list = [
    ...traces
      .filter((each) => shown.has(each))
      .map((each) => `${nameOf(each)}. It ${deliveriesAndCommitOf(each, baseline)}`),
    ...(traces.length > shown.size ? [andMore(traces.length - shown.size)] : []),
  ];
  return [`Input:    ${recordsIn(subject)}`, ...list.map((line) => `            ${line}`)];
}

function deliverySummary(subject: Subject, baseline: Baseline): string[] {
  const { traces } = subject;
  if (traces.length <= 1) return traces.map((only) => `The input ${deliveriesAndCommitOf(only, baseline)}.`);
  const repeated = traces.filter(({ deliveries }) => deliveries.length > 1).length;
  const undelivered = traces.filter(({ deliveries }) => deliveries.length === 0).length;
  const never = undelivered > 0 ? `, and ${undelivered} never` : '';
  return [
    `Of the ${recordsIn(subject)}, ${repeated || 'none'} ${repeated > 1 ? 'were' : 'was'} delivered more than once${never}.`,
  ];
}

/** If the calm runs agree in each record, the hunt cannot know that a topic has updates, of which only the last one counts. */
function hintOfUpdates({ topicName }: Written, run: Run, { second }: Baseline): string[] {
  const [expected = [], actual = []] = [second, run].map(({ history }) =>
    lastOfKeys(history.stored.filter((each) => each.topicName === topicName && each.key !== null)).map(
      ({ content }) => content,
    ),
  );
  return expected.length > 0 && second.application.writes.has(topicName) && haveSameItems([expected, actual])
    ? [
        `The last value of each key is right. If only that counts, give ${topicName} cleanup.policy=compact with --contents.`,
      ]
    : [];
}

function earlierOutputOf(expected: Written, { history, faults }: Run): string[] {
  const moment = faults.some(({ kind }) => kind === 'freeze') ? 'the frozen instance woke up' : 'the restart';
  return history.linesBeforeRestart?.some(({ content }) => content === expected.content)
    ? [`--results printed the expected line before ${moment}.`]
    : [];
}

function whereaboutsOf(record: Written, isExact: boolean, run: Run): string {
  if (record.topicName === RESULTS) return '--results does not print the expected line at the end.';
  if (!isExact) return 'No partition has the result.';
  const aborted = run.history.aborted.find((each) => idOf(each) === idOf(record));
  if (aborted !== undefined) return `The result is at ${positionOf(aborted)}, in a transaction that was not committed.`;
  const { length } = attemptsOf(record, run);
  return length === 0
    ? 'No client sent the result.'
    : `The result was sent ${timesOf(length)}, and no partition has it.`;
}

function lossOf(
  { record, isExact, stray }: { record: Written; isExact: boolean; stray?: Written | undefined },
  run: Run,
  baseline: Baseline,
): Description {
  return {
    ...inputOf(record, run, baseline),
    sent: isExact ? { 'the result': record } : {},
    opening: [
      `Expected: ${named(record, VALUE_CHARACTERS)}${isExact ? '' : ', as in a calm run'}`,
      `Actual:   nothing${stray ? ` like it, but ${named(stray, VALUE_CHARACTERS)}, which no calm run has` : ''}`,
    ],
    closing: [
      ...earlierOutputOf(record, run),
      whereaboutsOf(record, isExact, run),
      ...hintOfUpdates(record, run, baseline),
    ],
  };
}

/** For each wrong number whose right value is the count or a sum of its input. */
function totalsOf({ numbers }: Change, input: Pick<Subject, 'traces' | 'word'>): string[] {
  const records = input.traces.map((each) => each.input);
  return numbers.flatMap(({ right, wrong, start }) => {
    if (start !== 0 || records.length < 2 || amountsOf(right, records) === undefined) return [];
    // Sums of decimal fractions have rounding errors.
    const difference = `${Number(Math.abs(wrong - right).toFixed(6))} ${wrong > right ? 'higher' : 'lower'}`;
    const total = right === records.length ? 'count' : 'sum';
    return `The expected ${right} is the ${total} of all ${recordsIn(input)}. The actual ${wrong} is ${difference}.`;
  });
}

function changeOf(actual: StoredRecord, change: Change | undefined, run: Run, baseline: Baseline): Description {
  const input = inputOf(change?.expected ?? actual, run, baseline);
  return {
    ...input,
    sent: { 'the wrong result': actual },
    opening: [
      `Expected: ${change ? named(change.expected, VALUE_CHARACTERS) : 'no such result'}`,
      `Actual:   ${named(actual, VALUE_CHARACTERS)}`,
    ],
    closing: [
      ...(change ? [...totalsOf(change, input), ...earlierOutputOf(change.expected, run)] : []),
      ...hintOfUpdates(actual, run, baseline),
    ],
  };
}

function duplicateOf(record: Written, run: Run, baseline: Baseline): Description {
  const copies = run.history.stored.filter((each) => idOf(each) === idOf(record));
  const places = copies.slice(0, SHOWN_COPIES).map(positionOf).join(', and at ');
  return {
    ...inputOf(record, run, baseline),
    sent: { 'the result': record },
    opening: [
      `Expected: ${named(record, VALUE_CHARACTERS)}`,
      `Actual:   the same, more often than in a calm run${places && `: at ${places}`}`,
    ],
    closing: [],
  };
}
