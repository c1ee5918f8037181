/** The events of a run, as lines of the report. Each says only what a broker, a relay or a process has shown. */
import { counted } from '../../base/index.ts';
import { placeName, type SeenRequest } from '../../observing/index.ts';
import { idOf, type Event, type Offer, type Written } from '../history/history.ts';
import type { Run } from '../results/run.ts';
import type { Life } from '../service/program.ts';
import { disturbedSpan, instancesOf, type Trace } from './trace.ts';

/** Of each sort of event. */
const SHOWN = 4;
const SHOWN_CHARACTERS = 200;
/** An error is printed a little after its cause. */
const PRINT_DELAY_MS = 500;
const EXIT_BY_SIGKILL = 137;

/** The first and the last ones. */
const excerpt = <T>(all: readonly T[], count = SHOWN): readonly T[] =>
  all.length > count ? [...all.slice(0, count / 2), ...all.slice(-count / 2)] : all;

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
    return { atMs: offer.endedMs ?? request.arrivedMs, text: `${sends}: ${outcomeOf(offer)}` };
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

/** `order-1` is not in `order-10`. */
const hasWord = (text: string, word: string): boolean =>
  text
    .split(word)
    .slice(1)
    .some((rest) => !/^\d/.test(rest));

/** The requests to dependencies that name the record, within a span of time. */
export function dependencyEvents(word: string, run: Run, [fromMs, toMs]: readonly [number, number]): Event[] {
  const events = run.dependencies.flatMap(({ name, requests }) =>
    requests
      .filter(({ atMs, text }) => fromMs <= atMs && atMs <= toMs && hasWord(text, word))
      .map(({ atMs, isAnswered }) => ({
        atMs,
        text: `a request to ${name} contains ${JSON.stringify(word)}, and gets ${isAnswered ? 'a' : 'no'} response`,
      })),
  );
  return [...excerpt(events)];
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
    .flatMap(({ output }, at) => output.map((line) => ({ ...line, instance: at + 1 })))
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
  const ended = endedIn(run).filter(({ exitCode }) => exitCode !== EXIT_BY_SIGKILL);
  const numberOf = (life: Life): number => run.instances.indexOf(life) + 1;
  return [
    ...excerpt(run.instances.slice(1), 2).map((life) => ({
      atMs: life.startMs,
      text: `instance ${numberOf(life)} starts`,
    })),
    ...excerpt(ended, 2).map((life) => ({
      atMs: life.endMs,
      text: `instance ${numberOf(life)} exits with ${life.exitCode}`,
    })),
  ];
}

/** All faults of the hunt's own, and those of the brokers that came last before the end of the events. */
function faultEvents({ faultEvents: all }: Run, lastMs: number): Event[] {
  const ofBrokers = all.filter(({ fault, atMs }) => fault.kind === 'request' && atMs <= lastMs);
  const lasts = [...new Map(ofBrokers.map((event) => [event.fault, event])).values()];
  const failures = lasts.filter(({ fault }) => !fault.isHarmless);
  const shown = (lasts.length <= SHOWN || failures.length === 0 ? lasts : failures).slice(-SHOWN);
  return [...all.filter(({ fault }) => fault.kind !== 'request'), ...shown].map(({ atMs, text }) => ({
    atMs,
    text: `FAULT: ${text}`,
  }));
}

/** The span of the faults and these events. */
export function spanOf(events: readonly Event[], run: Run): readonly [number, number] {
  const times = [...events.map(({ atMs }) => atMs), ...disturbedSpan(run)];
  return [Math.min(...times), Math.max(...times)];
}

/** Adds the faults and the lives of the instances to the events of a record. */
export function timelineOf(events: readonly Event[], run: Run): string[] {
  const lastMs = events.length === 0 ? Infinity : Math.max(...events.map(({ atMs }) => atMs));
  return [...events, ...faultEvents(run, lastMs), ...run.history.events, ...instanceEvents(run)]
    .sort((one, other) => one.atMs - other.atMs)
    .map(({ atMs, text }) => `${((atMs - run.startMs) / 1_000).toFixed(2).padStart(8)} s  ${text}`);
}
