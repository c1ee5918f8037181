/** The controls: runs in which consumers miss one record, or get it with another value. What goes unnoticed there would in any run. */
import { systemClock } from '../../base/index.ts';
import type { Tampered } from '../faults/tampering.ts';
import { textOf } from '../history/columns.ts';
import { KEPT_BYTES, readRecords, type StoredRecord } from '../history/history.ts';
import { Sources } from '../history/sources.ts';
import { inconclusive, type Result } from '../report/result.ts';
import { amountOf, baselineOf, comparedOf, comparesResults, limitsOf, RESULTS_ADVICE } from '../results/baseline.ts';
import { differences, isRight, type Difference, type ExpectedTopic } from '../results/comparing.ts';
import type { Session } from '../results/options.ts';
import type { Baseline, Run } from '../results/run.ts';
import { evidenceOf, named } from '../results/wording.ts';
import { runTrial } from './trial.ts';

const MARGIN_MS = 30_000;
const TOO_LATE = inconclusive('The time was too short for the control; raise --time.');
/** A string of JSON, or a number that is no part of a word. */
const TOKENS = /"(?:[^"\\]|\\.)*"|(?<![\w.:-])-?\d+(?:\.\d+)?(?![\w.:-])|(?<=":)-?\d+(?:\.\d+)?(?![\w.])/g;

export interface Control {
  /** For the report. */
  readonly lines: readonly string[];
  /** Whether the command looks at results, which may then be outside Kafka. */
  readonly isCommandChecking?: boolean;
}

/** A slow last run of the search must not cost the whole result. */
function runWith(tampered: Tampered, { options, endMs }: Session, baseline: Baseline): Promise<Run> {
  const untilMs = Math.max(endMs, systemClock.elapsed() + 3 * baseline.second.durationMs + MARGIN_MS);
  return runTrial(options, { name: 'control', faults: [], tampered }, baseline, () => untilMs);
}

/** How the run has shown that something is wrong; undefined if it has not. */
function signIn({ exitCode }: Run, difference: Difference | undefined): string | undefined {
  if (exitCode !== 0) return exitCode === undefined ? 'the command did not end' : 'the command failed';
  if (difference === undefined) return undefined;
  const { missing, unexpected, topic } = difference;
  return `${missing.length || unexpected.length} of ${amountOf(topic)} ${unexpected.length > 0 ? 'changed' : 'went missing'}`;
}

const titleOf = ({ record }: Tampered): string => `the record of ${record.topicName} with ${named(record)}`;

/** Resolves to the result of the hunt if the loss of a record goes unnoticed. */
export async function controlLoss(session: Session, baseline: Baseline): Promise<Control | Result> {
  const { app, results, words } = session.options;
  const candidates = words.length > 0 || comparesResults(baseline) ? recordsToTamperWith(baseline) : [];
  // Without a consumer, no record can be hidden, and the hunt sees all that the producers write.
  if (candidates.length === 0 && (app === undefined || comparesResults(baseline))) return { lines: [] };
  let reason = 'no results of the application are compared';
  for (const hidden of candidates) {
    const run = await runWith(hidden, session, baseline);
    const record = titleOf(hidden);
    if (run.ending === 'out of time') return TOO_LATE;
    const sign = signIn(
      run,
      differences(baseline.expected, run.history).find(({ missing }) => missing.length > 0),
    );
    const isValid = run.hasTampered && run.resultsFailure === undefined;
    session.say(`control, without ${record}: ${isValid ? (sign ?? 'nothing noticed it') : 'not compared'}`);
    if (isValid && sign !== undefined)
      return { lines: [`Control: when no consumer got ${record}, ${sign}.`], isCommandChecking: run.exitCode !== 0 };
    reason = isValid
      ? `nothing noticed that no consumer got ${record}`
      : (run.resultsFailure ?? `no consumer asked for ${record} in the control`);
  }
  return inconclusive(
    `The hunt cannot judge, because ${reason}.`,
    results === undefined
      ? RESULTS_ADVICE
      : '--results must print something that each record changes, and --reset must remove it.',
    ...(words.length > 0 ? ['Or let the command check each result, and fail if one is missing.'] : []),
    ...limitsOf(baseline),
    ...evidenceOf(baseline.second),
  );
}

/** Resolves to the result of the hunt if a wrong value can hide in the parts of the results that are not compared. */
export async function controlValue(session: Session, baseline: Baseline): Promise<Control | Result> {
  const { expected, second } = baseline;
  const [target] = recordsToTamperWith(baseline);
  if (target === undefined) return { lines: [] };
  const { writes } = second.application;
  const isResult = ({ name }: ExpectedTopic): boolean =>
    writes.size > 0 ? writes.has(name) : name !== target.record.topicName;
  const results = expected.topics.filter(isResult);
  const hasValues = ({ sameness }: ExpectedTopic): boolean => sameness === 'records' || sameness === 'words';
  const isAllCompared = results.every(({ sameness }) => sameness === 'records');
  const lines: string[] = [];
  let reason = results.some(hasValues) ? undefined : 'no value of the results is the same in all calm runs';
  for (const { what, value } of changedValues(target.record, readRecords(second.history))) {
    const run = await runWith({ ...target, value }, session, baseline);
    if (run.ending === 'out of time') return TOO_LATE;
    const change = `${what} in ${titleOf(target)}`;
    if (!run.hasTampered || run.resultsFailure !== undefined) {
      lines.push(`Not compared: the control with ${change}: ${run.resultsFailure ?? 'no consumer asked for it'}.`);
      continue;
    }
    const all = differences(expected, run.history);
    const sign = signIn(
      run,
      all.find((each) => hasValues(each.topic) && !isRight(each)),
    );
    session.say(`control, with ${change}: ${sign ?? 'nothing noticed it'}`);
    if (sign !== undefined) return { lines: [...lines, `Control: with ${change}, ${sign}.`] };
    lines.push(`Control: with ${change}, nothing that is compared changed. The hunt would not see such a wrong value.`);
    reason = `nothing noticed ${change}`;
  }
  // Then the results do not depend on the value, as a count does not.
  if (isAllCompared || reason === undefined)
    return {
      lines:
        lines.length > 0
          ? lines
          : ['Control: no value was changed, because the input has no text or schema that allows it.'],
    };
  return inconclusive(
    `The hunt cannot judge, because ${reason}.`,
    `It compares ${comparedOf(baseline).join('; ')}.`,
    'The results need a value that follows from the input: as text, as JSON, or with a schema in the registry of the hunt. Or let --results print such values, or a command check them.',
  );
}

/** Ids and amounts from 1 on look like serial numbers, which are left out. They are none if they change with the numbers of the input. */
export async function withoutFalseSerials(session: Session, baseline: Baseline): Promise<Baseline> {
  const { first, second, startWaitMs } = baseline;
  const strict = baselineOf(first, second, startWaitMs, { ...baseline, mayHaveSerials: false });
  const columnsIn = ({ expected }: Baseline): string => JSON.stringify(expected.topics.map(({ columns }) => columns));
  const [target] = columnsIn(strict) === columnsIn(baseline) ? [] : recordsToTamperWith(baseline);
  const change = target && changedValues(target.record, []).at(0);
  if (target === undefined || change === undefined) return baseline;
  const { history } = await runWith({ ...target, value: change.value }, session, baseline);
  const differs = ({ expected }: Baseline): boolean => !differences(expected, history).every(isRight);
  if (differs(baseline) || !differs(strict)) return baseline;
  session.say(
    `control, with ${change.what}: the numbers from 1 on in the results follow the input, so they are compared`,
  );
  return strict;
}

/** The value with its numbers raised by one, and with another name in it. Only those that fit its schema. */
export function changedValues(
  record: StoredRecord,
  inputs: readonly StoredRecord[],
): { what: string; value: Buffer }[] {
  const text = textOf(record);
  if (!text || record.value?.length === KEPT_BYTES) return [];
  // A decimal number is a string in JSON.
  const raised = text.replace(TOKENS, (token) =>
    token.replace(
      /^("?-?)(\d{1,15})(?=(\.\d+)?"?$)/,
      (_, sign: string, digits: string) => `${sign}${Number(digits) + 1}`,
    ),
  );
  const word = new Sources(inputs).of({ ...record, key: null })?.word;
  const renamed =
    word === undefined ? text : text.replaceAll(word, `${word.slice(0, -1)}${word.endsWith('a') ? 'b' : 'a'}`);
  return [
    { what: 'higher numbers', changed: raised },
    { what: 'another name', changed: renamed },
  ].flatMap(({ what, changed }) => {
    try {
      return changed === text ? [] : { what, value: record.encode?.(changed) ?? Buffer.from(changed) };
    } catch {
      return [];
    }
  });
}

/**
 * The records to hide, one in each run. A service may drop a record on purpose, so the first is one whose result the calm run
 * shows. A later result can replace an earlier one, so the second is the last record.
 */
function recordsToTamperWith({ expected, second: run }: Baseline): Tampered[] {
  const { reads, writes, callers } = run.application;
  if (callers.length > 0 && !callers.some(({ api }) => api === 'Fetch' || api === 'ShareFetch')) return [];
  const read = readRecords(run.history).filter(({ topicName }) => reads.size === 0 || reads.has(topicName));
  const outer = read.filter(({ topicName }) => !writes.has(topicName));
  const inputs = outer.length > 0 ? outer : read;
  const topicNames = new Set(inputs.map(({ topicName }) => topicName));
  const results = expected.topics.flatMap(({ name, records }) => (topicNames.has(name) ? [] : records));
  const withResult = [false, true].map((trustsNumbers) => {
    const sources = new Sources(inputs, trustsNumbers);
    return results.flatMap((result) => sources.of(result)?.input ?? []);
  });
  const likely = withResult.find(({ length }) => length > 0) ?? inputs;
  return [...new Set([likely[(likely.length - 1) >> 1], inputs.at(-1)])].flatMap((record) => {
    if (record === undefined) return [];
    const isSame = expected.topics.some(({ name, sameness }) => name === record.topicName && sameness === 'records');
    const ofTopic = inputs.filter(({ topicName }) => topicName === record.topicName);
    return { record, rank: isSame ? undefined : ofTopic.indexOf(record) };
  });
}
