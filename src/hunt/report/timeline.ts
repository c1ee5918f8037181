/** The events of a run, as lines of the report. Each says only what a broker, a relay or a process has shown. */
import { counted } from '../../base/index.ts';
import { placeName, type SeenRequest } from '../../observing/index.ts';
import { idOf, type Event, type Offer, type Written } from '../history/history.ts';
import { NO_ERROR } from '../history/responses.ts';
import type { Run } from '../results/run.ts';
import { progressMsOf } from '../results/standstill.ts';
import { QUIET } from '../service/pauses.ts';
import type { Life } from '../service/program.ts';
import { disturbedSpan, instancesOf, type Trace } from './trace.ts';

/** Of each sort of event. */
const SHOWN = 4;
const SHOWN_CHARACTERS = 200;
/** An error is printed a little after its cause. */
const PRINT_DELAY_MS = 500;
/** By SIGKILL and SIGTERM. A launcher such as npm can end like this although its service has not. */
const EXITS_BY_SIGNAL: readonly unknown[] = [137, 143];
/** A restart or a rebalance repeats a request once or twice. */
const MIN_REPEATS = 3;

/** The first and the last ones. */
const excerpt = <T>(all: readonly T[], count = SHOWN): readonly T[] =>
  all.length > count ? [...all.slice(0, count / 2), ...all.slice(-count / 2)] : all;

const secondsIn = ({ startMs }: Run, atMs: number): string => `${((atMs - startMs) / 1_000).toFixed(2)} s`;

function senderOf(request: SeenRequest, run: Run, isOfApplication: boolean): string {
  const numbers = isOfApplication ? instancesOf(request, run) : [];
  return numbers.length === 0 ? request.client.name : `instance ${numbers.join(' or ')}`;
}

export const attemptsOf = (record: Written, { history }: Run): readonly Offer[] =>
  history.offers.get(idOf(record))?.attempts ?? [];

function outcomeOf({ error, baseOffset, isAcknowledged, acks }: Offer): string {
  if (acks === 0) return 'with acks=0, it expects no response';
  if (error !== undefined) return `it gets ${error}`;
  if (isAcknowledged) return `acknowledged with the batch at offset ${baseOffset}`;
  return baseOffset === undefined ? 'it gets no response' : 'stored, but it gets no response';
}

export const attemptEvents = (attempts: readonly Offer[], what: string, run: Run, isOfApplication: boolean): Event[] =>
  excerpt(attempts).map((offer) => {
    const { request, producer } = offer;
    const number = attempts.length > 1 ? `, attempt ${attempts.indexOf(offer) + 1}` : '';
    const sequence = producer && ` (producer ${producer.id}, epoch ${producer.epoch}, sequence ${producer.sequence})`;
    const sends = `${senderOf(request, run, isOfApplication)} sends ${what} to ${placeName(offer)}${number}${sequence ?? ''}`;
    return { atMs: request.arrivedMs, untilMs: offer.endedMs, text: `${sends}: ${outcomeOf(offer)}` };
  });

export function traceEvents(traces: readonly Trace[], run: Run): Event[] {
  const events = new Map<object, Event>();
  const add = (event: { request: SeenRequest }, atMs: number, what: string): void =>
    void events.set(event, { atMs, text: `${senderOf(event.request, run, true)} ${what}` });
  for (const { deliveries, commit, jump, resumption } of traces) {
    for (const each of [...excerpt(deliveries), ...(resumption ? [resumption] : [])]) {
      const offsets = each.to - each.from > 1 ? `offsets ${each.from} to ${each.to - 1}` : `offset ${each.from}`;
      add(each, each.atMs, `gets ${offsets} of ${placeName(each)}`);
    }
    if (commit)
      add(
        commit,
        commit.request.arrivedMs,
        `commits ${placeName(commit)} up to and including offset ${commit.offset - 1}`,
      );
    if (jump === undefined) continue;
    const skips = `and skips ${counted(jump.to - jump.from, 'record')} from offset ${jump.from}`;
    const how = {
      offset: `${skips}; its group has committed offset ${jump.from}`,
      'no offset': `${skips}; its group has no offset`,
      'no group': `at offset ${jump.to}; it has no group`,
    }[jump.had];
    add(jump, jump.atMs, `begins at the end of ${placeName(jump)}, ${how}`);
  }
  return [...events.values()];
}

/** The requests that come again and again after the last progress: those that fail, or else the most frequent ones. */
export function repeatedRequests(run: Run): (Event & { readonly isRefused: boolean })[] {
  const sinceMs = progressMsOf(run.history);
  const endMs = run.startMs + run.durationMs;
  const all = [...run.history.responses.values()]
    .map(({ outcome, requests }) => ({
      outcome,
      requests: requests.filter(({ arrivedMs }) => sinceMs < arrivedMs && arrivedMs < endMs),
    }))
    .filter(({ requests }) => requests.length >= MIN_REPEATS)
    .sort((one, other) => other.requests.length - one.requests.length);
  const failing = all.filter(({ outcome }) => outcome !== NO_ERROR);
  return (failing.length > 0 ? failing : all).slice(0, SHOWN / 2).map(({ outcome, requests }) => {
    const [first, last] = [requests[0], requests.at(-1)] as [SeenRequest, SeenRequest];
    const sender =
      first.link === last.link
        ? senderOf(first, run, run.instances.length > 0 && run.input.length > 0)
        : first.client.name;
    return {
      atMs: first.arrivedMs,
      text: `${sender} sends ${first.api} ${requests.length} times until ${secondsIn(run, last.arrivedMs)}, and gets ${outcome}`,
      isRefused: outcome !== NO_ERROR && endMs - last.arrivedMs < QUIET.partial,
    };
  });
}

/** `order-1` is not in `order-10`. */
export const hasWord = (text: string, word: string): boolean =>
  text
    .split(word)
    .slice(1)
    .some((rest) => !/^\d/.test(rest));

/** The requests to dependencies that name the record, within a span of time. */
export function dependencyEvents(word: string, run: Run, [fromMs, toMs]: readonly [number, number]): Event[] {
  const quoted = JSON.stringify(word);
  return run.dependencies.flatMap(({ name, requests }) => {
    const events = requests
      .filter(({ atMs, text }) => fromMs <= atMs && atMs <= toMs && hasWord(text, word))
      .map(({ atMs, isAnswered }) => ({
        atMs,
        text: `a request to ${name} contains ${quoted}, and gets ${isAnswered ? 'a' : 'no'} response`,
      }));
    const leftOut = events.slice(SHOWN / 2, -SHOWN / 2);
    const text = `not shown: ${counted(leftOut.length, 'further request')} to ${name} with ${quoted}`;
    return excerpt(events).toSpliced(SHOWN / 2, 0, ...leftOut.slice(0, 1).map(({ atMs }) => ({ atMs, text })));
  });
}

/** The lines that name the record, or that the calm run has not printed, apart from their numbers. */
export function outputEvents(
  word: string | undefined,
  run: Run,
  calm: Run,
  [fromMs, toMs]: readonly [number, number],
): Event[] {
  const shapeOf = (text: string): string => text.replace(/[\da-f]*\d[\da-f]*/g, '0');
  const seen = new Set(calm.instances.flatMap(({ output }) => output.map(({ text }) => shapeOf(text))));
  const lines = run.instances
    // The last lines can arrive after the end of their process.
    .flatMap(({ output, endMs }, at) =>
      output.map(({ atMs, text }) => ({ atMs: Math.min(atMs, endMs), text, instance: at + 1 })),
    )
    .filter(({ atMs, text }) => fromMs <= atMs && atMs <= toMs + PRINT_DELAY_MS && /^\S/.test(text));
  const naming = lines.filter(({ text }) => word !== undefined && hasWord(text, word));
  const unusual = lines.filter(({ text }) => seen.size < seen.add(shapeOf(text)).size);
  return [...new Set([...excerpt(naming), ...excerpt(unusual)])].map(({ atMs, text, instance }) => ({
    atMs,
    text: `instance ${instance} prints: ${text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}...` : text}`,
  }));
}

/** Those that ended before the run did. */
export const endedIn = ({ instances, startMs, durationMs }: Run): Life[] =>
  instances.filter(({ endMs }) => endMs < startMs + durationMs);

function instanceEvents(run: Run): Event[] {
  const numberOf = (life: Life): number => run.instances.indexOf(life) + 1;
  return [
    ...excerpt(run.instances.slice(1), 2).map((life) => ({
      atMs: life.startMs,
      text: `instance ${numberOf(life)} starts`,
    })),
    ...excerpt(endedIn(run), 2).map((life) => ({
      atMs: life.endMs,
      text: `instance ${numberOf(life)} ${EXITS_BY_SIGNAL.includes(life.exitCode) ? 'ends' : `exits with ${life.exitCode}`}`,
    })),
  ];
}

/** The faults of the brokers that came last before the end of the events, the broken connections during them, and all others. */
function faultEvents({ faultEvents: all }: Run, firstMs: number, lastMs: number): Event[] {
  const breaks = all.filter(({ fault, atMs }) => fault.kind === 'broken connection' && atMs <= lastMs);
  const during = breaks.filter(({ atMs }) => atMs >= firstMs);
  const others = all.filter(({ fault }) => fault.kind !== 'request' && fault.kind !== 'broken connection');
  const ofBrokers = all.filter(({ fault, atMs }) => fault.kind === 'request' && atMs <= lastMs);
  const lasts = [...new Map(ofBrokers.map((event) => [event.fault, event])).values()];
  const failures = lasts.filter(({ fault }) => !fault.isHarmless);
  const shown = (lasts.length <= SHOWN || failures.length === 0 ? lasts : failures).slice(-SHOWN);
  return [...others, ...(during.length > 0 ? during : breaks.slice(-1)), ...shown].map(({ atMs, text }) => ({
    atMs,
    text: `FAULT: ${text}`,
  }));
}

/** The span of the faults and these events. */
export function spanOf(events: readonly Event[], run: Run): readonly [number, number] {
  const times = [...events.map(({ atMs }) => atMs), ...disturbedSpan(run)];
  return [Math.min(...times), Math.max(...times)];
}

/** Adds the faults and the lives of the instances to the events of a record. All times are from one clock, and give the order. */
export function timelineOf(events: readonly Event[], printed: readonly Event[], run: Run): string[] {
  const times = events.flatMap(({ atMs, untilMs = atMs }) => [atMs, untilMs]);
  const faults = faultEvents(run, Math.min(...times), events.length === 0 ? Infinity : Math.max(...times));
  return [...events, ...printed, ...faults, ...run.history.events, ...instanceEvents(run)]
    .sort((one, other) => one.atMs - other.atMs)
    .map(({ atMs, text }) => `${secondsIn(run, atMs).padStart(10)}  ${text}`);
}
