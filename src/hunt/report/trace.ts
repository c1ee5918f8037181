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

/** Returns a function that finds the input records that a result in this topic can stem from. None for a record that the command writes. */
export function inputFinder(
  topicName: string,
  { history }: Run,
  { second: { application } }: Baseline,
): (result: Written) => Group {
  const { reads, writes } = application;
  if (writes.size > 0 && !writes.has(topicName)) return () => ({ word: undefined, inputs: [] });
  const inputs =
    reads.size > 0
      ? inputsOf(history, application)
      : readRecords(history).filter((each) => each.topicName !== topicName && !isBad(each));
  const byName = new Sources(inputs);
  const groupOf = groupFinder(inputs);
  // A small total can be in an input by chance, but then there are fewer results than inputs.
  const results = [...history.stored, ...history.lines].filter((each) => each.topicName === topicName);
  const byNumber = new Sources(results.length > 1 ? inputs : [], true);
  return (result) => {
    const group = groupOf(result);
    const source = byName.of(result) ?? (group.word === undefined ? byNumber.of(result) : undefined);
    return source === undefined ? group : { word: source.word, inputs: [source.input] };
  };
}

export const endMsOf = ({ startMs, durationMs }: Run): number => startMs + durationMs;

/** Returns a function that tells whether the application has sent a request before the hunt stopped it. A test may read the same topic. */
export function applicationFilter(run: Run, { second }: Baseline): (event: { request: SeenRequest }) => boolean {
  const clientIds = new Set(second.application.callers.map(({ clientId }) => clientId));
  const known = new Set([...second.history.callers.values()].map(({ clientId }) => clientId));
  return ({ request: { client, arrivedMs } }) =>
    arrivedMs <= endMsOf(run) &&
    (clientIds.size === 0 || clientIds.has(stableName(client.id)) || !known.has(stableName(client.id)));
}

/** What the consumers of the application have done. */
export function consumptionIn(run: Run, baseline: Baseline): Pick<History, 'deliveries' | 'commits' | 'jumps'> {
  const counts = applicationFilter(run, baseline);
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
