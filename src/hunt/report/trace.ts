/** Follows the input of a result through a run: its deliveries, and the first commit that includes it. */
import { placeKey, type Commit, type SeenRequest } from '../../observing/index.ts';
import { stableName } from '../../test-kit/index.ts';
import {
  isBad,
  readRecords,
  type History,
  type FetchedRange,
  type StoredRecord,
  type Written,
} from '../history/history.ts';
import { Sources } from '../history/sources.ts';
import type { Baseline, Run } from '../results/run.ts';
import { groupFinder, inputsOf, type Group } from '../results/totals.ts';
import type { Life } from '../service/program.ts';

/** A broker can accept a connection this much after a process has opened it. */
const ACCEPT_MS = 50;

export interface Trace {
  readonly input: StoredRecord;
  readonly deliveries: readonly FetchedRange[];
  readonly commit: Commit | undefined;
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

export const endMsOf = ({ startMs, durationMs }: Run): number => startMs + durationMs;

/** What the consumers of the application have done before the hunt stopped it. A test may read the same topic. */
export function consumptionIn(run: Run, { second }: Baseline): Pick<History, 'deliveries' | 'commits' | 'jumps'> {
  const clientIds = new Set(second.application.callers.map(({ clientId }) => clientId));
  const known = new Set([...second.history.callers.values()].map(({ clientId }) => clientId));
  const counts = ({ request: { client, arrivedMs } }: { request: SeenRequest }): boolean =>
    arrivedMs <= endMsOf(run) &&
    (clientIds.size === 0 || clientIds.has(stableName(client.id)) || !known.has(stableName(client.id)));
  const { deliveries, commits, jumps } = run.history;
  // The broker can answer the waiting Fetch of an instance that has just ended.
  const hasReader = ({ request, atMs }: FetchedRange): boolean => {
    const lives = instancesOf(request, run).map((number) => run.instances[number - 1]?.endMs ?? Infinity);
    return lives.length === 0 || lives.some((endMs) => atMs <= endMs);
  };
  return {
    deliveries: deliveries.filter(counts).filter(hasReader),
    commits: commits.filter(counts),
    jumps: jumps.filter(counts),
  };
}

export function tracesOf(inputs: readonly StoredRecord[], run: Run, baseline: Baseline): Trace[] {
  const consumption = consumptionIn(run, baseline);
  const deliveries = Map.groupBy(consumption.deliveries, placeKey);
  const commits = Map.groupBy(consumption.commits, placeKey);
  return inputs.map((input) => ({
    input,
    deliveries:
      deliveries.get(placeKey(input))?.filter(({ from, to }) => from <= input.offset && input.offset < to) ?? [],
    commit: commits.get(placeKey(input))?.find(({ offset }) => offset > input.offset),
  }));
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
