/** Follows the input of a result through a run: its deliveries, and the commit that has passed it. */
import { placeKey, type Commit, type SeenRequest } from '../../observing/index.ts';
import { stableName } from '../../test-kit/index.ts';
import { isBad, readRecords, type History, type Move, type StoredRecord, type Written } from '../history/history.ts';
import { Sources } from '../history/sources.ts';
import type { Baseline, Run } from '../results/run.ts';
import { groupFinder, inputsOf, type Group } from '../results/totals.ts';
import type { Life } from '../service/program.ts';

/** A broker can accept a connection this much after a process has opened it. */
const ACCEPT_MS = 50;

export interface Trace {
  readonly input: StoredRecord;
  readonly deliveries: readonly Move[];
  readonly commit: Commit | undefined;
  /** A consumer has begun behind it. */
  readonly jump: History['jumps'][number] | undefined;
  /** The first delivery after a restart, if it lies behind the input although that was not committed. */
  readonly resumption: Move | undefined;
}

/** The input records that a result can stem from. None for a record that the command writes. */
export function inputsBehind(result: Written, { history }: Run, { second: { application } }: Baseline): Group {
  const { reads, writes } = application;
  if (writes.size > 0 && !writes.has(result.topicName)) return { word: undefined, inputs: [] };
  const inputs =
    reads.size > 0
      ? inputsOf(history, application)
      : readRecords(history).filter((each) => each.topicName !== result.topicName && !isBad(each));
  const source = new Sources(inputs).of(result);
  if (source !== undefined) return { word: source.word, inputs: [source.input] };
  const group = groupFinder(inputs)(result);
  const byNumber = group.word === undefined ? new Sources(inputs, true).of(result) : undefined;
  // A small total can be in an input by chance, but then there are fewer results than inputs.
  const results = [...history.stored, ...history.lines].filter(({ topicName }) => topicName === result.topicName);
  return byNumber && results.length > 1 ? { word: byNumber.word, inputs: [byNumber.input] } : group;
}

export function tracesOf(inputs: readonly StoredRecord[], { history, instances }: Run, { second }: Baseline): Trace[] {
  // A test may read the same topic.
  const clientIds = new Set(second.application.callers.map(({ clientId }) => clientId));
  const known = new Set([...second.history.callers.values()].map(({ clientId }) => clientId));
  const isOwn = ({ request: { client } }: { request: SeenRequest }): boolean =>
    clientIds.size === 0 || clientIds.has(stableName(client.id)) || !known.has(stableName(client.id));
  const deliveries = Map.groupBy(history.deliveries.filter(isOwn), placeKey);
  const commits = Map.groupBy(history.commits.filter(isOwn), placeKey);
  return inputs.map((input) => {
    const key = placeKey(input);
    const covers = ({ from, to }: Move): boolean => from <= input.offset && input.offset < to;
    const all = deliveries.get(key) ?? [];
    const own = all.filter(covers);
    const commit = commits.get(key)?.find(({ offset }) => offset > input.offset);
    const restart = instances.slice(1).find(({ startMs }) => startMs > (own.at(-1)?.atMs ?? -Infinity));
    const next = restart && all.find(({ request }) => request.link.openedMs > restart.startMs);
    const isPassedOver =
      next !== undefined && next.from > input.offset && (commit?.request.arrivedMs ?? Infinity) > next.atMs;
    return {
      input,
      deliveries: own,
      commit,
      resumption: isPassedOver ? next : undefined,
      jump: history.jumps.find((each) => placeKey(each) === key && isOwn(each) && covers(each)),
    };
  });
}

/** From the first fault to the last thing that the faults have set off. */
export function disturbedSpan({ faultEvents, history, instances }: Run): readonly [fromMs: number, toMs: number] {
  const failures = faultEvents.filter(({ fault }) => !fault.isHarmless);
  const times = [...(failures.length > 0 ? failures : faultEvents), ...history.events].map(({ atMs }) => atMs);
  const all = [...times, ...instances.slice(1).map(({ startMs }) => startMs)].sort((one, other) => one - other);
  return [all[0] ?? -Infinity, all.at(-1) ?? Infinity];
}

/** The numbers of the instances that can have sent a request, from 1. A connection belongs to a process that ran all its time. */
export function instancesOf({ link }: SeenRequest, { instances, history }: Run): number[] {
  const lastMs = [...history.deliveries, ...history.commits]
    .filter(({ request }) => request.link === link)
    .reduce((latest, { request }) => Math.max(latest, request.arrivedMs), link.openedMs);
  const canOpen = ({ startMs, frozen }: Life): boolean =>
    startMs <= link.openedMs && !(frozen && frozen.fromMs + ACCEPT_MS < link.openedMs && link.openedMs < frozen.toMs);
  const having = (untilMs: number): number[] =>
    instances.flatMap((life, at) => (canOpen(life) && untilMs <= life.endMs ? at + 1 : []));
  // The last request of a process can arrive after its end.
  return having(lastMs).length > 0 ? having(lastMs) : having(link.openedMs);
}
