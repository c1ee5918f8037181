import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import type { Failure, Range, RecordQuery, RecordRow, RecordStep } from '../../api.ts';
import { call, failureOf, LIVE_MS, type Output } from '../calls.ts';
import { LaterPasses } from './later-passes.ts';
import { PendingOffsets } from './pending-offsets.ts';

const PAGE = 50;
const MAX_NOTES = 6;
const TAIL_MS = 500;
/** Limits of the live tail: the most records that the server returns, and those in the list. */
const TAIL_PAGE = 500;
const MAX_TAIL_ROWS = 2_000;

const sleep = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));

export const placeOf = ({ partition, offset }: RecordRow): string => `${partition}-${offset}`;

export type Order = 'newest' | 'oldest';

export const offsetsIn = (ranges: readonly Range[]): number =>
  ranges.reduce((sum, { offset, end }) => sum + end - offset, 0);

const updated = (ranges: readonly Range[], newer: readonly Range[]): Range[] => [
  ...new Map([...ranges, ...newer].map((each) => [each.partition, each])).values(),
];

/** The records that one query has found so far. */
export class RecordList {
  rows: readonly RecordRow[] = [];
  /** What remains to be searched; undefined before the first answer. */
  rest: readonly Range[] | undefined;
  total = 0;
  notes: readonly string[] = [];
  /** Whether a step has left out records that it could not read. */
  isIncomplete = false;
  /** The titles of the fields of the rows. */
  columns: readonly string[] = [];
  failure: Failure | undefined;
  /** Whether the live tail has left out records, so that the list cannot be continued. */
  hasGaps = false;
  readonly #query: RecordQuery;
  readonly #order: Order;
  readonly #changed: () => void;
  #loading: AbortController | undefined;
  /** The ranges whose ends the live tail has reached. */
  #seen: readonly Range[] | undefined;
  #pending = new PendingOffsets();
  #incarnation: string | undefined;
  #later = new LaterPasses();
  #tail: AbortSignal | undefined;

  constructor(query: RecordQuery, order: Order, changed: () => void) {
    this.#query = query;
    this.#order = order;
    this.#changed = changed;
  }

  get isLoading(): boolean {
    return this.#loading !== undefined;
  }

  /** The ranges that the list covers, if its live tail was switched off. */
  get pausedAt(): readonly Range[] | undefined {
    return this.#tail?.aborted === true ? this.#seen : undefined;
  }

  readonly cancel = (): void => {
    this.#loading?.abort();
    this.#loading = undefined;
    this.#changed();
  };

  /** Searches until it has another page of records. */
  async more(): Promise<void> {
    const { signal } = (this.#loading = new AbortController());
    this.failure = undefined;
    this.#changed();
    try {
      for (let limit = PAGE; limit > 0 && this.rest?.length !== 0;) {
        const step = await this.#nextStep(limit, signal);
        if (this.#forgetsOtherTopic(step)) {
          limit = PAGE;
          continue;
        }
        if (this.#seen === undefined) {
          [this.#seen, this.total, this.#pending] = [step.ranges, offsetsIn(step.ranges), new PendingOffsets()];
          this.#pending.note(step);
        }
        [this.rest, this.columns, this.failure] = [step.rest, step.columns, undefined];
        this.#note(step);
        this.#later.note(step);
        if (step.rest.length === 0) this.#searchLater(this.#seen);
        this.rows = this.#inOrder([
          ...new Map([...this.rows, ...step.rows].map((row) => [placeOf(row), row])).values(),
        ]);
        limit -= step.rows.length;
        this.#changed();
      }
    } catch (error) {
      if (signal.aborted) return;
      this.failure = failureOf(error);
    }
    this.cancel();
  }

  #searchLater(seen: readonly Range[]): void {
    // The live tail gets the later records anyway.
    if (!this.#query.search || this.#tail?.aborted === false) return;
    const { ranges, gaps } = this.#later.next(seen);
    [this.rest, this.#seen] = [ranges, updated(seen, ranges)];
    this.total += offsetsIn(ranges);
    this.#note({ notes: gaps, gaps });
  }

  /** Tries again while no broker answers. */
  async #nextStep(limit: number, signal: AbortSignal): Promise<Output<'records'>> {
    for (; ; await sleep(LIVE_MS)) {
      try {
        return await call('records', { ...this.#query, order: this.#order, limit, rest: this.rest }, signal);
      } catch (error) {
        if (signal.aborted || failureOf(error).kind !== 'gone') throw error;
        this.failure = failureOf(error);
        this.#changed();
      }
    }
  }

  /** Adds new records at the top until the signal aborts. */
  async follow(signal: AbortSignal): Promise<void> {
    this.#tail = signal;
    while (!signal.aborted) {
      try {
        if (this.#seen !== undefined) await this.#addNew(this.#seen, signal);
        else if (this.failure !== undefined && !this.isLoading) await this.more();
      } catch (error) {
        if (!signal.aborted) this.failure = failureOf(error);
      }
      this.#changed();
      await sleep(TAIL_MS);
    }
    if (this.#seen === undefined || this.rest?.length !== 0) return;
    this.#searchLater(this.#seen);
    this.#changed();
  }

  async #addNew(seen: readonly Range[], signal: AbortSignal): Promise<void> {
    const after = /is:\W?aborted/i.test(this.#query.search ?? '') ? this.#pending.rewound(seen) : seen;
    const query = { ...this.#query, order: 'newest', limit: TAIL_PAGE } as const;
    const first = await call('records', { ...query, after }, signal);
    if (this.#forgetsOtherTopic(first)) {
      this.cancel();
      return this.more();
    }
    const added = [...first.rows];
    let { rest } = first;
    while (rest.length > 0 && added.length < MAX_TAIL_ROWS) {
      const step = await call('records', { ...query, rest }, signal);
      if (step.incarnation !== first.incarnation) return;
      this.#note(step);
      added.push(...step.rows);
      rest = step.rest;
    }
    // A partition without a leader is missing for a while, and keeps its place.
    this.#seen = updated(seen, first.ranges);
    this.#pending.note(first, after);
    this.#forgetFrom(first.ranges, seen);
    this.total += offsetsIn(first.ranges);
    this.hasGaps ||= rest.length > 0 || added.length + this.rows.length > MAX_TAIL_ROWS;
    if (added.length > 0) this.rows = [...this.#inOrder(added), ...this.rows].slice(0, MAX_TAIL_ROWS);
    this.failure = undefined;
    this.#note(first);
    await this.#settle(first.stableEnds, signal);
  }

  /** Removes the list's records from the start of each range on, because those offsets were read again or truncated. */
  #forgetFrom(ranges: readonly Range[], seen: readonly Range[]): void {
    const starts = new Map(ranges.map(({ partition, offset }) => [partition, offset]));
    for (const { partition, end } of seen) this.total -= Math.max(0, end - (starts.get(partition) ?? end));
    const kept = this.rows.filter(({ partition, offset }) => offset < (starts.get(partition) ?? Infinity));
    if (kept.length < this.rows.length) this.rows = kept;
  }

  /** The notes of earlier steps stay, because their records do. */
  #note({ notes, gaps }: Pick<RecordStep, 'notes' | 'gaps'>): void {
    this.notes = [...new Set([...this.notes, ...notes])].slice(0, MAX_NOTES);
    this.isIncomplete ||= gaps.length > 0;
  }

  /** Reads the pending records again whose transactions have ended. */
  async #settle(stableEnds: Output<'records'>['stableEnds'], signal: AbortSignal): Promise<void> {
    const ranges = new Map<number, Range>();
    for (const { partition, offset, state } of this.rows) {
      if (state !== 'pending' || offset >= (stableEnds[partition] ?? 0)) continue;
      const known = ranges.get(partition) ?? { offset, end: 0 };
      ranges.set(partition, {
        partition,
        offset: Math.min(known.offset, offset),
        end: Math.max(known.end, offset + 1),
      });
    }
    if (ranges.size === 0) return;
    const rest = [...ranges.values()];
    const { rows } = await call('records', { ...this.#query, order: 'newest', limit: TAIL_PAGE, rest }, signal);
    const settled = new Map(rows.map((row) => [placeOf(row), row]));
    this.rows = this.rows.map((row) => settled.get(placeOf(row)) ?? row);
  }

  /** Empties the list if its topic was replaced by one of the same name, or was reset. */
  #forgetsOtherTopic({ incarnation }: RecordStep): boolean {
    const isOther = incarnation !== (this.#incarnation ?? incarnation);
    this.#incarnation = incarnation;
    if (isOther) [this.rows, this.rest, this.#seen, this.hasGaps] = [[], undefined, undefined, false];
    if (isOther) [this.notes, this.isIncomplete, this.#later] = [[], false, new LaterPasses()];
    return isOther;
  }

  /** The steps of a search advance at different speeds in different partitions. */
  #inOrder(rows: RecordRow[]): RecordRow[] {
    const sign = this.#order === 'newest' ? -1 : 1;
    return this.#query.search ? rows.sort((one, other) => sign * (one.timestampMs - other.timestampMs)) : rows;
  }
}

/** @param version a change of it starts the list again */
export function useRecordList(query: RecordQuery, order: Order, isLive: boolean, version: number): RecordList {
  const [, setChanges] = useState(0);
  const list = useMemo(
    () => new RecordList(query, order, () => setChanges((changes) => changes + 1)),
    [JSON.stringify(query), order, version],
  );
  useLayoutEffect(() => {
    void list.more();
    return list.cancel;
  }, [list]);
  useLayoutEffect(() => {
    const following = new AbortController();
    if (isLive) void list.follow(following.signal);
    return () => following.abort();
  }, [list, isLive]);
  return list;
}
