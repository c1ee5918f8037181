/** Results of runs of `ottla hunt`, for the tests of its pure functions. */
import { faultOf, type Fault } from '../../src/hunt/faults/kinds.ts';
import { baselineOf } from '../../src/hunt/results/baseline.ts';
import { OpenHistory, RESULTS, type History, type StoredRecord } from '../../src/hunt/history/history.ts';
import type { Baseline, Run } from '../../src/hunt/results/run.ts';
import type { RelayedRequest } from '../../src/hunt/service/relay.ts';

/** @param texts each is `value` or `key=value` */
export const recordsOf = (topicName: string, texts: readonly string[]): StoredRecord[] =>
  texts.map((text, offset) => {
    const [, key = null, value = ''] = /^(?:(\w+)=)?(.*)$/s.exec(text) ?? [];
    const topic = { name: topicName, id: topicName };
    return { topicName, topic, partition: 0, offset, content: text, bytesHash: text, key, value: Buffer.from(value) };
  });

export const faultsOf = (...rules: object[]): Fault[] => rules.map(faultOf);

/** A request to a dependency, long after the sign-in of its connection. */
export const requestOf = (text: string, changes: Partial<RelayedRequest> = {}): RelayedRequest => ({
  atMs: -1,
  text,
  numberInConnection: 100,
  isAnswered: true,
  ...changes,
});

export const ORDERS = ['order-1', 'order-2', 'order-3'];

/** The history of a service that has read `ORDERS`, and has written records to `bills` or lines to its database. */
export const historyOf = (bills: readonly string[], lines: readonly string[] = []): History => ({
  ...new OpenHistory(),
  stored: [...recordsOf('orders', ORDERS), ...recordsOf('bills', bills)],
  lines: recordsOf(RESULTS, lines),
  workMs: 0,
  progressMs: 0,
});

export const runOf = (history: History, changes: Partial<Run> = {}): Run => ({
  plan: { name: 'a run', faults: [] },
  ending: 'ended',
  history,
  faults: [],
  faultEvents: [],
  exitCode: 0,
  command: undefined,
  instances: [],
  findings: [],
  hasClient: true,
  skipsPartition: false,
  resultsFailure: undefined,
  application: {
    reads: new Set(['orders']),
    writes: new Set(['bills', RESULTS]),
    callers: [],
    hasFetched: true,
    hasCommitted: true,
    readyMs: 500,
    printedMs: 0,
    hasExited: false,
  },
  input: [],
  compacted: new Set(),
  dependencies: [],
  registry: undefined,
  missed: undefined,
  hasTampered: false,
  startMs: -6_000,
  commandStartMs: -5_500,
  commandEndMs: 0,
  durationMs: 7_000,
  ...changes,
});

export const baselineWith = (first: History, second = first): Baseline => baselineOf(runOf(first), runOf(second), 0);
