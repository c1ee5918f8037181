/** Results of runs of `ottla hunt`, for the tests of its pure functions. */
import { calmOf } from '../../src/hunt/results/baseline.ts';
import { Ledger, RESULTS, type Books, type StoredRecord } from '../../src/hunt/history/history.ts';
import type { Calm, Run } from '../../src/hunt/results/run.ts';

/** @param texts each is `value` or `key=value` */
export const recordsOf = (topicName: string, texts: readonly string[]): StoredRecord[] =>
  texts.map((text, offset) => {
    const [, key = null, value = ''] = /^(?:(\w+)=)?(.*)$/s.exec(text) ?? [];
    const topic = { name: topicName, id: topicName };
    return { topicName, topic, partition: 0, offset, content: text, key, value: Buffer.from(value) };
  });

export const ORDERS = ['order-1', 'order-2', 'order-3'];

/** The ledger of a service that has read `ORDERS`, and has written records to `bills` or lines to its database. */
export const booksOf = (bills: readonly string[], lines: readonly string[] = []): Books => ({
  ...new Ledger(),
  stored: [...recordsOf('orders', ORDERS), ...recordsOf('bills', bills)],
  lines: recordsOf(RESULTS, lines),
  workMs: 0,
  progressMs: 0,
});

export const runOf = (ledger: Books, changes: Partial<Run> = {}): Run => ({
  plan: { name: 'a run', rules: [] },
  ending: 'ended',
  ledger,
  events: [],
  rules: [],
  exitCode: 0,
  commandLines: [],
  appLines: [],
  findings: [],
  hasClient: true,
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
  missed: undefined,
  hasWithheld: false,
  startMs: -6_000,
  commandStartMs: -5_500,
  commandEndMs: 0,
  durationMs: 7_000,
  ...changes,
});

export const calmWith = (first: Books, second = first): Calm => calmOf(runOf(first), runOf(second), 0);
