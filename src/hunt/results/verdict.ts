/** Decides what a run has shown. */
import { counted } from '../../base/index.ts';
import type { Finding } from '../../test-kit/index.ts';
import { amountOf, comparesResults } from './baseline.ts';
import { changesOf, type Change } from './changes.ts';
import { differences, isRight, OF_STREAMS, reorderings, type Difference, type Reordering } from './comparing.ts';
import { BAD_VALUE, idOf, isBad, RESULTS, type History, type StoredRecord, type Written } from '../history/history.ts';
import { hasBadInput } from './ending.ts';
import type { HuntFlags } from './options.ts';
import type { Fault } from '../faults/kinds.ts';
import type { Baseline, Run } from './run.ts';
import { Sources } from '../history/sources.ts';
import { hasGotAllInput } from './totals.ts';
import { named } from './wording.ts';

export type Problem = { readonly headline: string } & (
  | { readonly kind: 'lost'; readonly record: Written; readonly isExact: boolean; readonly stray: Written | undefined }
  | { readonly kind: 'changed'; readonly actual: StoredRecord; readonly change: Change | undefined }
  | { readonly kind: 'duplicated'; readonly record: Written | undefined }
  | ({ readonly kind: 'reordered' } & Reordering)
  | { readonly kind: 'finding'; readonly finding: Finding }
  | {
      readonly kind: 'stopped' | 'failure';
      readonly missing?: Written | undefined;
      readonly change?: Change | undefined;
    }
);

/** One fault can show as a missing row in one run, and as a wrong one in the next. */
export const isOfValues = (problem: Problem | undefined): boolean =>
  problem?.kind === 'changed' || problem?.kind === 'lost';

export interface Verdict {
  readonly run: Run;
  readonly problem?: Problem | undefined;
  readonly duplicates: number;
  /** What the application has done that is no failure, but may not be intended. */
  readonly note?: string;
  /** Why the results were not compared. */
  readonly uncompared?: string | undefined;
}

/** A run that shows what happened to a record is preferred to one in which the command merely fails. */
export const isOnlyCommandFailure = ({ problem, run }: Verdict): boolean =>
  problem?.kind === 'failure' && run.exitCode !== 0;

/** How a run differs from the calm runs, without what its bad records may cause. */
export function differencesIn({ history, faults }: Pick<Run, 'history' | 'faults'>, baseline: Baseline): Difference[] {
  const badRecords = faults.filter(({ isBadInput }) => isBadInput).length;
  const all = differences(baseline.expected, history).map((each) => inOrderOfInput(each, history));
  return all.map((each) => (badRecords > 0 ? withoutBadRecords(each, history, badRecords) : each));
}

export const isLacking = ({ missing }: Difference): boolean => missing.length > 0;

/** Names a result that a run lacks or has wrong. */
export function shortfallIn(run: Pick<Run, 'history' | 'faults'>, baseline: Baseline): string | undefined {
  const lacking = differencesIn(run, baseline).find(isLacking);
  if (lacking === undefined) return undefined;
  const [change] = changesOf(lacking, run.history);
  const wrong = change ? `${named(change.actual)} in place of ` : '';
  return `${missingOf(lacking)}, such as ${wrong}${named(change?.expected ?? (lacking.missing[0] as Written))}`;
}

/** A run has failed if its verdict has a problem. The same rule holds in the search and in its replays. */
export function judge(run: Run, baseline: Baseline, flags: HuntFlags): Verdict {
  const { ending, exitCode, history } = run;
  if (ending === 'out of time') return { run, duplicates: 0, uncompared: 'the time is over' };
  if (ending === 'unreadable') return { run, duplicates: 0, uncompared: 'a partition could not be read' };
  if (ending === 'survived')
    return { run, duplicates: 0, uncompared: 'the service kept running after its launcher had ended' };
  if (ending === 'never fetched') return { run, duplicates: 0, uncompared: 'the application did not begin to fetch' };
  if (run.resultsFailure !== undefined) return { run, duplicates: 0, uncompared: run.resultsFailure };
  if (run.missed !== undefined && run.faults.length === 0) return { run, duplicates: 0, uncompared: run.missed };
  const all = differencesIn(run, baseline);
  const lacking = all.find(isLacking);
  const example = { missing: lacking?.missing[0], change: lacking && changesOf(lacking, history)[0] };
  if (ending === 'stuck' && hasBadInput(run) && differences(baseline.expected, history).some(isLacking)) {
    // Totals grow too high if the application repeats the records before the bad one.
    const isAbsent = lacking !== undefined && example.change === undefined;
    const record = run.faults.some(({ rule }) => 'tombstone' in rule) ? 'the tombstone' : 'the bad record';
    const headline = `the application stops at ${record}, with ${isAbsent ? missingOf(lacking) : 'wrong results'}`;
    return flags.failOnStop
      ? { run, duplicates: 0, problem: { kind: 'stopped', headline, ...example } }
      : { run, duplicates: 0, note: `${headline}. That can be intended; --fail-on-stop makes it a failure` };
  }
  const deadLetters = ending === 'ended' ? deadLettersIn(all, run, baseline) : undefined;
  if (deadLetters !== undefined) return { run, duplicates: 0, note: deadLetters };
  const duplicates = all.reduce((sum, { duplicated }) => sum + duplicated, 0);
  const problem =
    lossIn(all, run, baseline) ??
    findingIn(run, baseline) ??
    (flags.allowReordering ? undefined : reorderingIn(history)) ??
    (flags.failOnDuplicates ? duplicateIn(all) : undefined);
  // An application that seemed stuck may have kept its last results until it was stopped.
  const isComplete = ending === 'ended' || (all.every(isRight) && comparesResults(baseline));
  if (problem === undefined && isComplete && run.missed !== undefined)
    return { run, duplicates, uncompared: run.missed };
  if (problem !== undefined || (isComplete && exitCode === 0)) return { run, problem, duplicates };
  const failure = failureOf(run, baseline) + (lacking ? `, with ${missingOf(lacking)}` : '');
  // A command may give up in an outage or after a kill, if it says so. It must not hang, nor fail where the cluster is healthy.
  // If the results of the application are outside Kafka, a failure is the only sign of a loss, unless the command could not write its input.
  const showsLoss = comparesResults(baseline);
  const mayGiveUp = showsLoss || flags.app === undefined || lacking !== undefined;
  const excuses = ({ kind, server, endsApplication }: Fault): boolean =>
    ((kind === 'outage' || server !== undefined) && mayGiveUp) || (endsApplication === true && showsLoss);
  const mayFail = ending === 'ended' && run.faults.some(excuses);
  return mayFail
    ? { run, duplicates, uncompared: failure }
    : { run, duplicates, problem: { kind: 'failure', headline: failure, ...example } };
}

/** The report follows the first missing result, and `--results` prints its lines in any order. */
function inOrderOfInput(difference: Difference, { stored }: History): Difference {
  if (difference.topic.name !== RESULTS || difference.missing.length < 2) return difference;
  const sources = new Sources(stored);
  const offsets = new Map(difference.missing.map((line) => [line, sources.of(line)?.input.offset ?? 0]));
  const missing = difference.missing.toSorted((one, other) => Number(offsets.get(one)) - Number(offsets.get(other)));
  return { ...difference, missing };
}

const missingOf = ({ missing, unexpected, topic }: Difference): string =>
  `${missing.length} of ${amountOf(topic)} ${unexpected.length > 0 ? 'wrong or missing' : 'missing'}`;

/** An application may store, report, count or measure a bad record, and the offsets behind it are higher by one. */
function withoutBadRecords(difference: Difference, history: History, count: number): Difference {
  const distances = Array.from({ length: count }, (_, i) => [i + 1, (i + 1) * BAD_VALUE.length]).flat();
  const isCounted = ({ right, wrong, start }: Change['numbers'][number]): boolean =>
    distances.includes(Math.abs(wrong - start) - Math.abs(right - start));
  const harmless = changesOf(difference, history).filter(
    ({ numbers, actual }) => (numbers.length > 0 && numbers.every(isCounted)) || actual.value?.includes(BAD_VALUE),
  );
  const replaced = new Set(harmless.map(({ expected }) => expected));
  const missing = difference.missing.filter((record) => !replaced.has(record));
  return { ...difference, missing, unexpected: missing.length > 0 ? difference.unexpected : [], duplicated: 0 };
}

/** An input that the application has copied to a topic for dead letters is not lost. */
function deadLettersIn(
  all: readonly Difference[],
  { history }: Run,
  { expected, second }: Baseline,
): string | undefined {
  const most = Math.max(0, ...all.map(({ missing }) => missing.length));
  const known = new Set([...expected.topics.map(({ name }) => name), ...expected.varying]);
  const fetched = new Set(history.deliveries.map(({ topic }) => topic.name));
  const others = history.stored.filter(
    ({ topicName, topic }) => !known.has(topicName) && !fetched.has(topic.name) && !OF_STREAMS.test(topicName),
  );
  if (most === 0 || others.length === 0) return undefined;
  const inputs = history.stored.filter((record) => second.application.reads.has(record.topicName) && !isBad(record));
  const byValue = new Map(inputs.map((input) => [input.value?.toString('latin1'), input]));
  const sources = new Sources(inputs);
  const sourceOf = (copy: StoredRecord): StoredRecord | undefined =>
    byValue.get(copy.value?.toString('latin1')) ?? sources.of({ ...copy, key: null })?.input;
  const copies = others.filter(sourceOf);
  const { size } = new Set(copies.map(sourceOf));
  const names = [...new Set(copies.map(({ topic }) => topic.name))].join(', ');
  return size < most
    ? undefined
    : `the application has moved ${counted(size, 'good record')} to ${names}, and has no results for them`;
}

function failureOf({ ending, exitCode, history }: Run, { second }: Baseline): string {
  if (ending === 'ended') return `the command exited with ${exitCode}`;
  if (exitCode === undefined) return 'the command did not end';
  return hasGotAllInput(history, second.application)
    ? 'the application fetched all its input, and then made no progress'
    : 'the application did not finish its input';
}

/**
 * A command that has failed may have stopped before it wrote a record, and so may an application that is stuck. Then only the results of
 * an application that has finished all its input count.
 */
function lossIn(all: readonly Difference[], run: Run, baseline: Baseline): Problem | undefined {
  const { reads, writes } = baseline.second.application;
  const lacking = all.filter((each) => !isRight(each));
  const hasAllInput = () =>
    reads.size > 0 &&
    [...reads].every(
      (name) => writes.has(name) || all.some(({ topic, missing }) => topic.name === name && missing.length === 0),
    );
  const provable =
    run.exitCode === 0 ? lacking : lacking.filter(({ topic }) => writes.has(topic.name) && hasAllInput());
  // A record that is missing in the input of the application is the cause of missing results.
  const difference = provable.find(({ topic }) => !writes.has(topic.name)) ?? provable[0];
  if (difference === undefined || run.ending === 'stuck') return undefined;
  const { topic, missing, unexpected } = difference;
  const [first] = missing;
  const changes = changesOf(difference, run.history);
  const [change] = changes;
  const subject = `${missing.length} of ${amountOf(topic)} ${missing.length === 1 ? 'is' : 'are'}`;
  const fate = changes.length < missing.length ? 'wrong or missing' : 'wrong';
  if (change !== undefined) return { kind: 'changed', headline: `${subject} ${fate}`, actual: change.actual, change };
  if (first === undefined) {
    const headline = `${amountOf({ ...topic, records: unexpected })} ${unexpected.length === 1 ? 'has' : 'have'} a value that no calm run has`;
    return { kind: 'changed', headline, actual: unexpected[0] as StoredRecord, change };
  }
  const [stray] = unexpected;
  const headline = `${subject} ${stray === undefined ? 'lost' : 'wrong or missing'}`;
  const sent = topic.sameness === 'records' ? first : unstoredRecord(run.history, difference);
  return { kind: 'lost', headline, record: sent ?? first, isExact: sent !== undefined, stray };
}

function unstoredRecord({ sends, stored }: History, { topic, missing }: Difference): Written | undefined {
  const ids = new Set(stored.map(idOf));
  const keys = new Set(missing.map(({ key }) => key));
  return [...sends.values()].find(
    ({ record }) =>
      record.topicName === topic.name &&
      !ids.has(idOf(record)) &&
      (topic.sameness === 'number' || keys.has(record.key)),
  )?.record;
}

/** A finding that proves a loss, also in a topic that cannot be compared. An application may skip input on purpose, as in its calm runs. */
export function findingIn({ findings }: Run, baseline: Baseline | undefined): Problem | undefined {
  const isSkip = ({ kind, severity }: Finding): boolean => kind === 'skipped-records' && severity === 'error';
  const skipsCount = baseline?.second.findings.some(isSkip) === false;
  const finding = findings.find(
    (each) => (each.kind === 'lost-write' && each.severity === 'error') || (skipsCount && isSkip(each)),
  );
  return finding && { kind: 'finding', headline: `records of ${finding.evidence.topic} are lost`, finding };
}

function reorderingIn(history: History): Problem | undefined {
  const [first] = reorderings(history);
  return first && { kind: 'reordered', headline: `records of ${first.late.topicName} are out of order`, ...first };
}

function duplicateIn(all: readonly Difference[]): Problem | undefined {
  const difference = all.find(({ duplicated }) => duplicated > 0);
  if (difference === undefined) return undefined;
  const { topic, duplicated, repeated } = difference;
  return {
    kind: 'duplicated',
    headline: `${topic.name} ${topic.name === RESULTS ? 'have' : 'has'} ${counted(duplicated, 'duplicate')}`,
    record: repeated[0],
  };
}
