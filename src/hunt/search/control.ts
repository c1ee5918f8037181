/** The control: a run in which no consumer gets one record. If nothing notices that, no other loss would be noticed either. */
import { systemClock } from '../../base/index.ts';
import { amountOf, comparesResults, limitsOf, RESULTS_ADVICE } from '../results/baseline.ts';
import { differences } from '../results/comparing.ts';
import { readRecords } from '../history/history.ts';
import type { Session } from '../results/options.ts';
import { inconclusive, type Result } from '../report/result.ts';
import { Sources } from '../history/sources.ts';
import type { Calm } from '../results/run.ts';
import { runTrial } from './trial.ts';
import type { Withheld } from '../faults/withholding.ts';
import { evidenceOf, named } from '../results/wording.ts';

const MARGIN_MS = 30_000;

/** Resolves to a line for the report, or to the result of the hunt if the loss of a record goes unnoticed. */
export async function control({ options, endMs, say }: Session, calm: Calm): Promise<readonly string[] | Result> {
  const { app, results, words } = options;
  const candidates = words.length > 0 || comparesResults(calm) ? recordsToWithhold(calm) : [];
  // Without a consumer, no record can be withheld, and the hunt sees all that the producers write.
  if (candidates.length === 0 && (app === undefined || comparesResults(calm))) return [];
  let reason = 'no results of the application are compared';
  for (const withheld of candidates) {
    // A slow last run of the search must not cost the whole result.
    const untilMs = Math.max(endMs, systemClock.elapsed() + 3 * calm.second.durationMs + MARGIN_MS);
    const run = await runTrial(options, { name: 'control', rules: [], withheld }, calm, untilMs);
    const record = `the record of ${withheld.record.topicName} with ${named(withheld.record)}`;
    if (run.ending === 'late') return inconclusive('The time was too short for the control; raise --time.');
    const lacking = differences(calm.expected, run.ledger).find(({ missing }) => missing.length > 0);
    const failure = run.exitCode === undefined ? 'the command did not end' : 'the command failed';
    const sign =
      run.exitCode !== 0
        ? failure
        : lacking &&
          `${lacking.missing.length} of ${amountOf(lacking.topic)} ${lacking.unexpected.length > 0 ? 'changed' : 'went missing'}`;
    const isValid = run.hasWithheld && run.resultsFailure === undefined;
    say(`control, without ${record}: ${isValid ? (sign ?? 'nothing noticed it') : 'not compared'}`);
    if (isValid && sign !== undefined) return [`Control: when no consumer got ${record}, ${sign}.`];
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
    ...limitsOf(calm),
    ...evidenceOf(calm.second),
  );
}

/**
 * The records to withhold, one in each run. A service may drop a record on purpose, so the first is one whose result the calm run
 * shows. A later result can replace an earlier one, so the second is the last record.
 */
function recordsToWithhold({ expected, second: run }: Calm): Withheld[] {
  const { reads, writes, callers } = run.application;
  if (callers.length > 0 && !callers.some(({ api }) => api === 'Fetch' || api === 'ShareFetch')) return [];
  const read = readRecords(run.ledger).filter(({ topicName }) => reads.size === 0 || reads.has(topicName));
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
