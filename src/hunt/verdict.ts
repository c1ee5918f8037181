/** Decides what a run has shown. */
import { counted } from '../base/index.ts';
import type { Finding } from '../testing/index.ts';
import { amountOf, comparesResults } from './calm.ts';
import { differences, reorderings, type Difference, type Reordering } from './comparing.ts';
import { idOf, RESULTS, type Books, type Written } from './ledger.ts';
import type { HuntFlags } from './options.ts';
import { endsApplication, type HuntRule } from './rules.ts';
import type { Calm, Run } from './run.ts';

export type Problem = { readonly headline: string } & (
  | { readonly kind: 'lost'; readonly record: Written; readonly isExact: boolean }
  | { readonly kind: 'duplicated'; readonly record: Written | undefined }
  | ({ readonly kind: 'reordered' } & Reordering)
  | { readonly kind: 'finding'; readonly finding: Finding }
  | { readonly kind: 'failure' }
);

export interface Verdict {
  readonly run: Run;
  readonly problem?: Problem | undefined;
  readonly duplicates: number;
  /** Why the records say nothing. */
  readonly uncompared?: string | undefined;
}

export function judge(run: Run, calm: Calm, flags: HuntFlags): Verdict {
  const { ending, exitCode, ledger } = run;
  if (ending === 'late') return { run, duplicates: 0, uncompared: 'the time is over' };
  if (ending === 'unreadable') return { run, duplicates: 0, uncompared: 'a partition could not be read' };
  if (ending === 'deaf') return { run, duplicates: 0, uncompared: 'the application did not begin to fetch' };
  if (run.resultsFailure !== undefined) return { run, duplicates: 0, uncompared: run.resultsFailure };
  const all = differences(calm.expected, ledger);
  const duplicates = all.reduce((sum, { duplicated }) => sum + duplicated, 0);
  const problem =
    lossIn(all, run, calm) ??
    findingIn(run, calm) ??
    (flags.allowReordering ? undefined : reorderingIn(ledger)) ??
    (flags.failOnDuplicates ? duplicateIn(all) : undefined);
  const lacking = all.find(({ lost }) => lost > 0);
  // An application that seemed stuck may have kept its last results until it was stopped.
  const isComplete = ending === 'ended' || (lacking === undefined && comparesResults(calm));
  if (problem !== undefined || (isComplete && exitCode === 0)) return { run, problem, duplicates };
  const failure = failureOf(run) + (lacking ? `, with ${lacking.lost} of ${amountOf(lacking.topic)} missing` : '');
  // A command may give up in an outage or after a kill, if it says so. It must not hang, nor fail where the cluster is healthy.
  // If the results of the application are outside Kafka, a failure is the only sign of a loss, unless the command could not write its input.
  const showsLoss = comparesResults(calm);
  const mayGiveUp = showsLoss || flags.app === undefined || lacking !== undefined;
  const excuses = (rule: HuntRule): boolean =>
    (rule.outage !== undefined && mayGiveUp) || (endsApplication(rule) && showsLoss);
  const mayFail = ending === 'ended' && run.rules.some(excuses);
  return mayFail
    ? { run, duplicates, uncompared: failure }
    : { run, duplicates, problem: { kind: 'failure', headline: failure } };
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
  const lacking = all.filter(({ lost }) => lost > 0);
  const hasAllInput = () =>
    reads.size > 0 &&
    [...reads].every((name) => writes.has(name) || all.some(({ topic, lost }) => topic.name === name && lost === 0));
  const provable =
    run.exitCode === 0 ? lacking : lacking.filter(({ topic }) => writes.has(topic.name) && hasAllInput());
  // A record that is missing in the input of the application is the cause of missing results.
  const difference = provable.find(({ topic }) => !writes.has(topic.name)) ?? provable[0];
  const [first] = difference?.missing ?? [];
  if (difference === undefined || first === undefined || run.ending === 'stuck') return undefined;
  const { topic, lost } = difference;
  const headline = `${lost} of ${amountOf(topic)} ${lost === 1 ? 'is' : 'are'} lost`;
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
