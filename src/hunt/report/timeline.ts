/** The events of a run, as lines of the report. They are chosen by their time, and say only what a broker, a relay or a process has shown. */
import { counted } from '../../base/index.ts';
import { placeName, type SeenRequest } from '../../observing/index.ts';
import type { FaultEvent } from '../faults/active-faults.ts';
import { idOf, type Event, type ProduceAttempt, type Written } from '../history/history.ts';
import { NO_ERROR } from '../history/responses.ts';
import type { Baseline, Run } from '../results/run.ts';
import { progressMsOf } from '../results/standstill.ts';
import type { Life } from '../service/program.ts';
import type { RelayedRequest } from '../service/relay.ts';
import { requestDescriber } from './request-text.ts';
import { applicationFilter, consumptionIn, endMsOf, instancesOf, type Trace } from './trace.ts';

/** A client in a loop can send thousands. Faults and lines of the log have no limit. */
const MAX_REQUESTS = 100;
const SLOW_RESPONSE_MS = 1_000;
/** The exit codes for SIGKILL and SIGTERM. A launcher such as npm can end with one of them although its service still runs. */
const EXITS_BY_SIGNAL: readonly unknown[] = [137, 143];
/** A restart or a rebalance repeats a request once or twice. */
const MIN_REPEATS = 3;
const SHOWN_REPEATS = 2;
/** Longer than the time between two heartbeats, or between two fetches of an idle consumer. */
const SILENCE_MS = 10_000;

/** What a timeline is about. */
export interface Subject {
  readonly traces: readonly Trace[];
  /** The word by which a request to a dependency can name the input. */
  readonly word?: string | undefined;
  /** The records whose Produce requests are shown, by what the timeline calls them. */
  readonly sent: Readonly<Record<string, Written>>;
}

const secondsIn = ({ startMs }: Run, atMs: number): string => `${((atMs - startMs) / 1_000).toFixed(2)} s`;
const byTime = (one: Event, other: Event): number => one.atMs - other.atMs;

function senderOf(request: SeenRequest, run: Run, isOfApplication = true): string {
  const numbers = isOfApplication ? instancesOf(request, run) : [];
  return numbers.length === 0 ? request.client.name : `instance ${numbers.join(' or ')}`;
}

export const attemptsOf = (record: Written, { history }: Run): readonly ProduceAttempt[] =>
  history.sends.get(idOf(record))?.attempts ?? [];

function outcomeOf({ error, baseOffset, isAcknowledged, acks }: ProduceAttempt): string {
  if (acks === 0) return 'with acks=0, it expects no response';
  if (error !== undefined) return `it gets ${error}`;
  if (isAcknowledged) return `acknowledged${acks === 1 ? ' with acks=1' : ''}, in the batch at offset ${baseOffset}`;
  return baseOffset === undefined ? 'it gets no response' : 'stored, but it gets no response';
}

/** Each Produce request with a record of the subject, and the others that were not acknowledged. */
function sendEvents({ sent }: Subject, run: Run, { second }: Baseline): Event[] {
  const events = new Map<ProduceAttempt, Event>();
  const add = (attempt: ProduceAttempt, { topicName }: Written, what: string): void => {
    const { request, producer } = attempt;
    const sender = senderOf(request, run, second.application.writes.has(topicName));
    const sequence = producer
      ? ` (producer ${producer.id}, epoch ${producer.epoch}, sequence ${producer.sequence})`
      : '';
    const text = `${sender} sends ${what} to ${placeName(attempt)}${sequence}: ${outcomeOf(attempt)}`;
    events.set(attempt, { atMs: request.arrivedMs, text });
  };
  // A result that differs from run to run is not known, and can be among them.
  const others = Object.keys(sent).length === 0 ? 'records' : 'other records';
  for (const { record, attempts } of run.history.sends.values())
    for (const attempt of attempts) if (!attempt.isAcknowledged && attempt.acks !== 0) add(attempt, record, others);
  for (const [name, record] of Object.entries(sent).toReversed())
    for (const attempt of attemptsOf(record, run)) add(attempt, record, name);
  return [...events.values()];
}

function consumerEvents(run: Run, baseline: Baseline): Event[] {
  const { deliveries, commits, jumps } = consumptionIn(run, baseline);
  const eventOf = (request: SeenRequest, atMs: number, what: string): Event => ({
    atMs,
    text: `${senderOf(request, run)} ${what}`,
  });
  return [
    ...deliveries.map((each) => {
      const offsets = each.to - each.from > 1 ? `offsets ${each.from} to ${each.to - 1}` : `offset ${each.from}`;
      return eventOf(each.request, each.atMs, `gets ${offsets} of ${placeName(each)}`);
    }),
    ...commits.map((each) => {
      const what = each.offset > 0 ? `up to and including offset ${each.offset - 1}` : 'at its start';
      return eventOf(each.request, each.request.arrivedMs, `commits ${placeName(each)} ${what}`);
    }),
    ...jumps.map((each) => {
      const group = {
        offset: `its group has committed offset ${each.from}`,
        'no offset': 'its group has no offset',
        'no group': 'it has no group',
      }[each.had];
      return eventOf(
        each.request,
        each.atMs,
        `begins at the end of ${placeName(each)}, at offset ${each.to}; ${group}`,
      );
    }),
  ];
}

function responseOf({ isAnswered, tookMs = 0 }: RelayedRequest): string {
  if (!isAnswered) return 'no response';
  return tookMs < SLOW_RESPONSE_MS ? 'a response' : `a response after ${(tookMs / 1_000).toFixed(1)} s`;
}

/** For a standstill: the requests that repeat after the last progress. Prefers failing requests, and otherwise takes the most frequent ones. */
function repeatedRequests(run: Run): Event[] {
  const sinceMs = progressMsOf(run.history);
  const all = [...run.history.responses.values()]
    .map(({ outcome, requests }) => ({
      outcome,
      requests: requests.filter(({ arrivedMs }) => sinceMs < arrivedMs && arrivedMs < endMsOf(run)),
    }))
    .filter(({ requests }) => requests.length >= MIN_REPEATS)
    .sort((one, other) => other.requests.length - one.requests.length);
  const failing = all.filter(({ outcome }) => outcome !== NO_ERROR);
  return (failing.length > 0 ? failing : all).slice(0, SHOWN_REPEATS).map(({ outcome, requests }) => {
    const [first, last] = [requests[0], requests.at(-1)] as [SeenRequest, SeenRequest];
    const sender = senderOf(first, run, first.link === last.link && run.input.length > 0);
    return {
      atMs: first.arrivedMs,
      text: `${sender} sends ${first.api} ${requests.length} times until ${secondsIn(run, last.arrivedMs)}, and gets ${outcome}`,
    };
  });
}

/** For a standstill: the last request of each instance that runs but is silent. If it only fetches no more, its last Fetch. */
function lastRequests(run: Run, baseline: Baseline): Event[] {
  const all = [...run.history.responses.values()]
    .flatMap(({ outcome, requests }) => requests.map((request) => ({ outcome, request })))
    .filter(applicationFilter(run, baseline))
    .sort((one, other) => one.request.order - other.request.order);
  const senders = new Map(
    [...Map.groupBy(all, ({ request }) => request.link)].map(([link, [first]]) => [
      link,
      first && instancesOf(first.request, run),
    ]),
  );
  return run.instances.flatMap(({ endMs }, index) => {
    const own = all.filter(({ request }) => senders.get(request.link)?.includes(index + 1));
    const last = [own.at(-1), own.findLast(({ request }) => request.api === 'Fetch')].find(
      (each) => each !== undefined && each.request.arrivedMs < endMsOf(run) - SILENCE_MS,
    );
    if (last === undefined || endMs < endMsOf(run)) return [];
    const what = last === own.at(-1) ? `request to the brokers, ${last.request.api},` : 'Fetch request,';
    const text = `instance ${index + 1} sends its last ${what} and gets ${last.outcome}. It still runs at ${secondsIn(run, endMsOf(run))}`;
    return { atMs: last.request.arrivedMs, text };
  });
}

function logEvents(who: string, { output, endMs, discardedMs }: Life): Event[] {
  return [
    ...(discardedMs ? [{ atMs: discardedMs, text: `not shown: the log of ${who} until now, which is too long` }] : []),
    // The last lines can arrive after the end of their process.
    ...output.map(({ atMs, text }) => ({ atMs: Math.min(atMs, endMs), text: `${who} prints: ${text}` })),
  ];
}

/** Without `--app`, the command is the program under test. */
function processEvents({ instances, command }: Run): Event[] {
  if (instances.length === 0) return command === undefined ? [] : logEvents('the command', command);
  return instances.flatMap((life, index) => {
    const who = `instance ${index + 1}`;
    const ends = EXITS_BY_SIGNAL.includes(life.exitCode) ? 'ends' : `exits with ${life.exitCode}`;
    return [
      ...(index > 0 ? [{ atMs: life.startMs, text: `${who} starts` }] : []),
      ...logEvents(who, life),
      { atMs: life.endMs, text: `${who} ${ends}` },
    ];
  });
}

/** `order-1` is not in `order-10`. */
const hasWord = (text: string, word: string): boolean =>
  text
    .split(word)
    .slice(1)
    .some((rest) => !/^\d/.test(rest));

/** These faults have lasting effects: a bad record stays in its partition, and the memory of a killed instance stays lost. */
const lastsUntilMs = ({ atMs, fault }: FaultEvent): number =>
  fault.isBadInput || fault.endsApplication ? Infinity : atMs + (fault.durationMs ?? 0);

/**
 * The timeline begins when the subject is first delivered or sent, or with a fault that still lasts then. If no fault lasts or
 * follows, it begins with the last one before.
 * @returns that time, and the end of the requests: the next delivery after the last request of the subject, and after a fault
 */
function spanOf(
  { traces, word, sent }: Subject,
  run: Run,
  baseline: Baseline,
): { fromMs: number; requestsToMs: number } {
  const times = [
    ...traces.flatMap(({ deliveries }) => deliveries.map(({ atMs }) => atMs)),
    ...Object.values(sent).flatMap((record) => attemptsOf(record, run).map(({ request }) => request.arrivedMs)),
  ].sort((one, other) => one - other);
  const [firstMs = -Infinity] = times;
  const failures = run.faultEvents.filter(({ fault }) => !fault.isHarmless).sort(byTime);
  const fault = failures.find((each) => lastsUntilMs(each) >= firstMs) ?? failures.at(-1);
  const faultMs = (fault?.request ?? fault)?.atMs;
  const naming = run.dependencies.flatMap(({ requests }) => requests.filter(({ text }) => word && hasWord(text, word)));
  const lastMs = [
    ...times,
    ...naming.map(({ atMs }) => atMs),
    ...traces.map(({ commit }) => commit?.request.arrivedMs ?? (baseline.hasCommitted ? Infinity : -Infinity)),
  ].reduce((latest, atMs) => Math.max(latest, atMs), faultMs ?? -Infinity);
  const next = traces.length > 0 ? run.history.deliveries.find(({ atMs }) => atMs > lastMs) : undefined;
  return {
    fromMs: times.length === 0 ? (faultMs ?? -Infinity) : Math.min(firstMs, faultMs ?? Infinity),
    requestsToMs: next?.atMs ?? Infinity,
  };
}

function withinLimit(requests: Event[]): Event[] {
  const leftOut = requests.slice(MAX_REQUESTS / 2, -MAX_REQUESTS / 2);
  const note = leftOut
    .slice(0, 1)
    .map(({ atMs }) => ({ atMs, text: `not shown: the next ${counted(leftOut.length, 'request')}` }));
  return requests.toSpliced(MAX_REQUESTS / 2, leftOut.length, ...note);
}

/** A service can hold a record long after its commit, so the faults and the log go on to the end of the run. All times are from one clock. */
export function timelineOf(subject: Subject, run: Run, baseline: Baseline): string[] {
  const { fromMs, requestsToMs } = spanOf(subject, run, baseline);
  const isShown = ({ atMs }: Event): boolean => fromMs <= atMs && atMs < endMsOf(run);
  const describe = requestDescriber(
    [run, baseline.second].flatMap(({ dependencies }) => dependencies.flatMap(({ requests }) => requests)),
  );
  const dependencyEvents = run.dependencies.flatMap(({ name, requests }) =>
    requests.map((request) => ({
      atMs: request.atMs,
      text: `the application sends ${describe(request)} to ${name}, and gets ${responseOf(request)}`,
    })),
  );
  const requests = [...consumerEvents(run, baseline), ...sendEvents(subject, run, baseline), ...dependencyEvents]
    .filter((event) => isShown(event) && event.atMs <= requestsToMs)
    .sort(byTime);
  const faults = run.faultEvents
    .filter(({ atMs }) => atMs >= fromMs)
    .map(({ atMs, text, request }) => ({ atMs, text: `FAULT: ${request ? `at ${describe(request)}, ` : ''}${text}` }));
  const earlier = run.faultEvents.length - faults.length;
  const events = [
    ...withinLimit(requests),
    ...faults,
    ...processEvents(run).filter(isShown),
    ...run.history.events.filter(({ atMs }) => atMs < endMsOf(run)),
    ...(run.ending === 'stuck' ? [...repeatedRequests(run), ...lastRequests(run, baseline)] : []),
    ...[{ atMs: requestsToMs, text: 'not shown: later deliveries, commits and requests' }].filter(isShown),
  ];
  return [
    `Timeline${earlier > 0 ? `, without ${counted(earlier, 'earlier fault')}` : ''}:`,
    ...events.sort(byTime).map(({ atMs, text }) => `${secondsIn(run, atMs).padStart(10)}  ${text}`),
  ];
}
