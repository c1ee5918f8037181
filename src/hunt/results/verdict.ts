/** Decides what a run has shown. */
import { counted } from '../../base/index.ts';
import type { Finding } from '../../testing/index.ts';
import { amountOf, comparesResults } from './baseline.ts';
import { changesOf, type Change } from './changes.ts';
import { differences, isRight, OF_STREAMS, reorderings, type Difference, type Reordering } from './comparing.ts';
import { BAD_VALUE } from '../service/input.ts';
import { idOf, RESULTS, type Books, type StoredRecord, type Written } from '../history/history.ts';
import type { HuntFlags } from './options.ts';
import { endsApplication, isBadRecord, type HuntRule } from '../faults/rules.ts';
import type { Calm, Run } from './run.ts';
import { Sources } from '../history/sources.ts';

export type Problem = { readonly headline: string } & (
  | { readonly kind: 'lost'; readonly record: Written; readonly isExact: boolean }
  | { readonly kind: 'changed'; readonly actual: StoredRecord; readonly change: Change | undefined }
  | { readonly kind: 'stopped' }
  | { readonly kind: 'duplicated'; readonly record: Written | undefined }
  | ({ readonly kind: 'reordered' } & Reordering)
  | { readonly kind: 'finding'; readonly finding: Finding }
  | { readonly kind: 'failure' }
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
  /** Why the records say nothing. */
  readonly uncompared?: string | undefined;
}

export function judge(run: Run, calm: Calm, flags: HuntFlags): Verdict {
  const { ending, exitCode, ledger } = run;
  if (ending === 'late') return { run, duplicates: 0, uncompared: 'the time is over' };
  if (ending === 'unreadable') return { run, duplicates: 0, uncompared: 'a partition could not be read' };
  if (ending === 'survived') return { run, duplicates: 0, uncompared: 'the service has outlived its process' };
  if (ending === 'deaf') return { run, duplicates: 0, uncompared: 'the application did not begin to fetch' };
  if (run.resultsFailure !== undefined) return { run, duplicates: 0, uncompared: run.resultsFailure };
  const badRecords = run.rules.filter(isBadRecord).length;
  const plain = differences(calm.expected, ledger);
  const all = plain.map((each) => (badRecords > 0 ? withoutBadRecords(each, ledger, badRecords) : each));
  const lacking = all.find(({ missing }) => missing.length > 0);
  if (badRecords > 0 && ending === 'stuck' && plain.some(({ missing }) => missing.length > 0)) {
    // Totals grow too high if the application repeats the records before the bad one.
    const isAbsent = lacking !== undefined && changesOf(lacking, ledger).length === 0;
    const headline = `the application stops at the bad record, with ${isAbsent ? missingOf(lacking) : 'wrong results'}`;
    return flags.failOnStop
      ? { run, duplicates: 0, problem: { kind: 'stopped', headline } }
      : { run, duplicates: 0, note: `${headline}. That can be intended; --fail-on-stop makes it a failure` };
  }
  const parked = ending === 'ended' ? parkedIn(all, run, calm) : undefined;
  if (parked !== undefined) return { run, duplicates: 0, note: parked };
  const duplicates = all.reduce((sum, { duplicated }) => sum + duplicated, 0);
  const problem =
    lossIn(all, run, calm) ??
    findingIn(run, calm) ??
    (flags.allowReordering ? undefined : reorderingIn(ledger)) ??
    (flags.failOnDuplicates ? duplicateIn(all) : undefined);
  // An application that seemed stuck may have kept its last results until it was stopped.
  const isComplete = ending === 'ended' || (all.every(isRight) && comparesResults(calm));
  if (problem === undefined && isComplete && run.missed !== undefined)
    return { run, duplicates, uncompared: run.missed };
  if (problem !== undefined || (isComplete && exitCode === 0)) return { run, problem, duplicates };
  const failure = failureOf(run) + (lacking ? `, with ${missingOf(lacking)}` : '');
  // A command may give up in an outage or after a kill, if it says so. It must not hang, nor fail where the cluster is healthy.
  // If the results of the application are outside Kafka, a failure is the only sign of a loss, unless the command could not write its input.
  const showsLoss = comparesResults(calm);
  const mayGiveUp = showsLoss || flags.app === undefined || lacking !== undefined;
  const excuses = (rule: HuntRule): boolean =>
    ((rule.outage ?? rule.dependency) !== undefined && mayGiveUp) || (endsApplication(rule) && showsLoss);
  const mayFail = ending === 'ended' && run.rules.some(excuses);
  return mayFail
    ? { run, duplicates, uncompared: failure }
    : { run, duplicates, problem: { kind: 'failure', headline: failure } };
}

const missingOf = ({ missing, topic }: Difference): string => `${missing.length} of ${amountOf(topic)} missing`;

/** An application may store, report, count or measure a bad record, and the offsets behind it are higher by one. */
function withoutBadRecords(difference: Difference, ledger: Books, count: number): Difference {
  const distances = Array.from({ length: count }, (_, i) => [i + 1, (i + 1) * BAD_VALUE.length]).flat();
  const harmless = changesOf(difference, ledger).filter(
    ({ isBeyond, distance, actual }) => (isBeyond && distances.includes(distance)) || actual.value?.includes(BAD_VALUE),
  );
  const replaced = new Set(harmless.map(({ expected }) => expected));
  const missing = difference.missing.filter((record) => !replaced.has(record));
  return { ...difference, missing, unexpected: missing.length > 0 ? difference.unexpected : [], duplicated: 0 };
}

/** An input that the application has copied to a topic for dead letters is not lost. */
function parkedIn(all: readonly Difference[], { ledger }: Run, { expected, second }: Calm): string | undefined {
  const most = Math.max(0, ...all.map(({ missing }) => missing.length));
  const known = new Set([...expected.topics.map(({ name }) => name), ...expected.varying]);
  const fetched = new Set(ledger.deliveries.map(({ topic }) => topic.name));
  const others = ledger.stored.filter(
    ({ topicName, topic }) => !known.has(topicName) && !fetched.has(topic.name) && !OF_STREAMS.test(topicName),
  );
  if (most === 0 || others.length === 0) return undefined;
  const inputs = ledger.stored.filter(
    ({ topicName, value }) => second.application.reads.has(topicName) && value?.includes(BAD_VALUE) !== true,
  );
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

function failureOf({ ending, exitCode }: Run): string {
  if (ending === 'ended') return `the command exited with ${exitCode}`;
  return exitCode === undefined ? 'the command did not end' : 'the application did not finish its input';
}

/**
 * A command that has failed may have stopped before it wrote a record, and so may an application that is stuck. Then only the results of
 * an application that has finished all its input count.
 */
function lossIn(all: readonly Difference[], run: Run, calm: Calm): Problem | undefined {
  const { reads, writes } = calm.second.application;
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
  const [change] = changesOf(difference, run.ledger);
  const subject = `${missing.length} of ${amountOf(topic)} ${missing.length === 1 ? 'is' : 'are'}`;
  if (change !== undefined) return { kind: 'changed', headline: `${subject} wrong`, actual: change.actual, change };
  if (first === undefined) {
    const headline = `${amountOf({ ...topic, records: unexpected })} ${unexpected.length === 1 ? 'has' : 'have'} a value that no calm run has`;
    return { kind: 'changed', headline, actual: unexpected[0] as StoredRecord, change };
  }
  const headline = `${subject} lost`;
  const offered = topic.sameness === 'records' ? first : unstoredOffer(run.ledger, difference);
  return { kind: 'lost', headline, record: offered ?? first, isExact: offered !== undefined };
}

function unstoredOffer({ offers, stored }: Books, { topic, missing }: Difference): Written | undefined {
  const ids = new Set(stored.map(idOf));
  const keys = new Set(missing.map(({ key }) => key));
  return [...offers.values()].find(
    ({ record }) =>
      record.topicName === topic.name &&
      !ids.has(idOf(record)) &&
      (topic.sameness === 'number' || keys.has(record.key)),
  )?.record;
}

/** A finding that proves a loss, also in a topic that cannot be compared. An application may skip input on purpose, as in its calm runs. */
export function findingIn({ findings }: Run, calm: Calm | undefined): Problem | undefined {
  const isSkip = ({ kind, severity }: Finding): boolean => kind === 'skipped-records' && severity === 'error';
  const skipsCount = calm?.second.findings.some(isSkip) === false;
  const finding = findings.find(
    (each) => (each.kind === 'lost-write' && each.severity === 'error') || (skipsCount && isSkip(each)),
  );
  return finding && { kind: 'finding', headline: `records of ${finding.evidence.topic} are lost`, finding };
}

function reorderingIn(ledger: Books): Problem | undefined {
  const [first] = reorderings(ledger);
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
