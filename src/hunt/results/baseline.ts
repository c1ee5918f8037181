/** What the runs without faults have shown. */
import { counted } from '../../base/index.ts';
import { placeName } from '../../observing/index.ts';
import { expectedOf, type ExpectedTopic } from './comparing.ts';
import { RESULTS } from '../history/history.ts';
import type { Relayed } from '../service/relay.ts';
import type { HuntOptions } from './options.ts';
import type { Baseline, Run } from './run.ts';
import { amountsIn, standstillIn } from './standstill.ts';
import { hasSeveralPartitions, standsForAllInput } from './totals.ts';
import { named } from './wording.ts';

export function baselineOf(
  first: Run,
  second: Run,
  startWaitMs: number,
  { later = [], mayHaveSerials = true }: Partial<Baseline> = {},
): Baseline {
  const delays = [first, second].flatMap(({ history, commandStartMs, startMs, durationMs }) => {
    const atMs =
      history.commits.find(({ request }) => request.arrivedMs > commandStartMs)?.request.arrivedMs ?? Infinity;
    // A commit after SIGTERM says nothing about the timer.
    return atMs > startMs + durationMs ? [] : atMs - commandStartMs;
  });
  return {
    expected: expectedOf([second, first, ...later], mayHaveSerials),
    mayHaveSerials,
    first,
    second,
    later,
    commitMs: delays.at(-1),
    hasCommitted: first.application.hasCommitted || second.application.hasCommitted,
    pauseMs: Math.max(...[first, second].map(({ history, commandEndMs }) => history.workMs - commandEndMs)),
    startWaitMs,
  };
}

/** Whether `--app` has results that are compared. */
export const comparesResults = ({ expected, second: run }: Baseline): boolean =>
  expected.topics.some(({ name }) => run.application.writes.has(name));

export const ADDRESS_ADVICE =
  'The address of the cluster is in KAFKA_BOOTSTRAP_SERVERS and KAFKA_BROKERS. If a program has a fixed one, such as localhost:9092, add --port 9092.';

export const RESULTS_ADVICE =
  'If the results are outside Kafka, name a command that prints them and one that empties them: --results \'psql -Atc "select id from orders"\' --reset \'psql -c "truncate orders"\'';

export const OWN_BROKERS = 'the command starts brokers of its own';

export const OWN_BROKERS_ADVICE =
  'The hunt cannot disturb brokers that a test starts itself, as with startBroker or Testcontainers. Let the test use ' +
  'the address in KAFKA_BOOTSTRAP_SERVERS if that is set, or hunt the service without the test: ottla hunt --app COMMAND --input TOPIC=FILE';

/** Whether the relay has had no request since the application got the second half of its input. */
function fallsSilent({ requests }: Relayed, { history: { deliveries } }: Run): boolean {
  const halfMs = deliveries[deliveries.length >> 1]?.atMs ?? -Infinity;
  return requests.every(({ atMs }) => atMs < halfMs);
}

/** Why a calm run is unusable, and what the user can do. */
export function calmFailureOf(
  run: Run,
  { app, results, words }: HuntOptions,
  hasOwnBrokers: boolean,
): readonly string[] | undefined {
  const { ending, exitCode, history, resultsFailure } = run;
  const ofAddress = run.hasClient ? [] : [ADDRESS_ADVICE];
  const unreachable = run.dependencies.find(({ failure }) => failure !== undefined);
  if (unreachable !== undefined) return [`the relay of ${unreachable.name} has no server: ${unreachable.failure}`];
  if (ending === 'crashed') return ['the application failed on a calm cluster', ...ofAddress];
  if (ending === 'never fetched' && run.application.hasExited)
    return [
      'the application exited with 0 before its first fetch',
      '--app must keep running, and wait for records.',
      ...ofAddress,
    ];
  if (ending === 'never fetched' && run.plan.first !== undefined)
    return ['the application has fetched in the first calm run, but not in the second'];
  if (ending === 'never fetched') {
    const topics = run.input.map(([topic]) => topic).join(', ');
    const advice = run.hasClient
      ? `It has connected. Check that it reads a topic of --input: ${topics}.`
      : ADDRESS_ADVICE;
    return ['the application has not fetched from the cluster', advice];
  }
  if (ending === 'out of time')
    return ['a calm run did not end within --time. A service that never ends belongs in --app', ...ofAddress];
  if (ending === 'unreadable') return ['a partition could not be read'];
  if (exitCode !== 0) return [`the command exited with ${exitCode} on a calm cluster`, ...ofAddress];
  if (hasOwnBrokers && history.stored.length === 0) return [OWN_BROKERS, OWN_BROKERS_ADVICE];
  const advice = words.length > 0 ? [ADDRESS_ADVICE, OWN_BROKERS_ADVICE] : [];
  if (history.callers.size === 0)
    return ['no client has read or written a record in the cluster of the hunt', ...advice];
  if (history.stored.length === 0) return ['no record was written to the cluster of the hunt', ...advice];
  const read = new Set(history.deliveries.map(({ topic }) => topic.name));
  if (run.input.length > 0 && !run.input.some(([topic]) => read.has(topic))) {
    const reads = [...run.application.reads].join(', ') || 'no topic that exists';
    return [`the application has got no record of --input. It reads ${reads}`];
  }
  if (resultsFailure !== undefined) return [resultsFailure];
  // The connections of an application that has exited no longer show how far it has fetched.
  const reader = { ...run.application, hasFetched: run.application.hasFetched || run.application.hasExited };
  const [stop, ...behind] = (run.plan.first === undefined && standstillIn(history, reader)) || [];
  if (stop !== undefined)
    return [
      'the application does not reach the end of its input, even without faults',
      `It stands still at offset ${stop.offset} of ${placeName(stop)}, which has ${named(stop)}. That partition has ${counted(behind.length, 'record')} behind it.`,
      'If the application cannot process that record or another one of its batch, correct or remove the record. If it waits for a full batch, send whole batches.',
      'If it skips some records without a commit, end the input with a record that it processes.',
    ];
  if (
    app !== undefined &&
    results === undefined &&
    words.length === 0 &&
    amountsIn(history, run.application).results === 0
  )
    return [
      'the application has written no record to Kafka',
      `If it has failed, its output below may say why. ${RESULTS_ADVICE}`,
    ];
  if (results !== undefined && history.lines.length === 0)
    return [
      '--results printed nothing after a calm run',
      ...(run.plan.first === undefined
        ? ['Check that it asks the database that the service uses, and that the service accepts the records.']
        : ['It did print results after the first calm run.']),
      'Each run sends the same records. If the service stores which ones it has processed, --reset must delete that too.',
    ];
  const unused = run.dependencies.find(({ requests }) => requests.length === 0);
  const bypassed = run.dependencies.find((each) => each.namesItself && fallsSilent(each, run));
  if (unused === undefined && bypassed !== undefined)
    return [
      `the application may go round the relay of --dependency ${bypassed.name}`,
      `The server has named its own port in a response, and no request has passed the relay in the second half of the work.`,
      'Make the client keep the address that it is given. For a replica set of MongoDB, add directConnection=true to the URL.',
    ];
  if (unused === undefined) return undefined;
  const where = /^\d/.test(unused.name)
    ? `localhost:${unused.name} as the address`
    : 'the address that it gets in its variables';
  return [
    `no request has passed the relay of --dependency ${unused.name} during the work`,
    `The application must use ${where}.`,
  ];
}

/** Such as `20 records of orders`. */
export const amountOf = ({ name, records }: ExpectedTopic): string =>
  `${counted(records.length, name === RESULTS ? 'line' : 'record')} of ${name}`;

/** The results that are compared. The records of `--input` are left out, because no fault affects them. */
export function comparedOf({ expected, second: run }: Baseline): string[] {
  const isInput = (name: string): boolean =>
    run.input.some(([topic]) => topic === name) && !run.application.writes.has(name);
  return expected.topics.flatMap((topic) => {
    const { name, sameness, hasUpdates } = topic;
    if (isInput(name)) return [];
    const amount = `${amountOf(topic)}${hasUpdates ? ', the last one of each key' : ''}`;
    if (sameness === 'records') return amount;
    if (sameness === 'words') return `${amount}, without the words that vary`;
    if (name !== RESULTS)
      return sameness === 'keys'
        ? `${amount}, by their numbers for each key, because the values vary`
        : `${amount}, by their number, because the keys vary`;
    return sameness === 'keys'
      ? `${amount}, by their numbers for each input record, because they vary`
      : `${amount}, by their number, because they vary. A duplicate can then hide a loss, so print only columns that stay the same`;
  });
}

/** What the hunt cannot see. */
export function limitsOf({ expected, commitMs, second: run }: Baseline): string[] {
  const { reads, writes } = run.application;
  const countOf = (names: ReadonlySet<string>): number =>
    expected.topics.reduce((sum, { name, records }) => sum + (names.has(name) ? records.length : 0), 0);
  const lines = expected.varying.map(
    (name) => `${name} is not compared, because the calm runs wrote different numbers of records to it.`,
  );
  const inputs = countOf(reads);
  const results = countOf(writes);
  const hasTotals =
    expected.topics.some(({ hasUpdates }) => hasUpdates) || standsForAllInput(run.history, run.application);
  if (results > 0 && results < inputs && !hasTotals)
    lines.push(
      `Even without faults, ${inputs} records gave only ${counted(results, 'result')}. The hunt takes that for intended; check that it is.`,
    );
  if (inputs > 0 && !hasSeveralPartitions(run.history, run.application))
    lines.push('Each topic has its input in one partition, so a mistake that needs several partitions cannot show.');
  if (run.input.length > 0 && run.history.hasMembers && commitMs === undefined)
    lines.push(
      'The application committed no offset in a calm run. If it commits less often than the hunt has waited, raise --wait.',
    );
  for (const { name, requests } of run.dependencies.filter((each) => fallsSilent(each, run)))
    lines.push(
      `The relay of ${name} has had ${counted(requests.length, 'request')}, and none in the second half of the work. If its client goes on without the relay, no fault has reached it there.`,
    );
  return lines;
}
