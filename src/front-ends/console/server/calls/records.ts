import {
  csvOf,
  findLast,
  jsonOf,
  parseColumns,
  type RecordSource,
} from '../../../../schemas/readable-records/index.ts';
import type { Handlers } from '../call.ts';
import type { Query } from '../inputs.ts';
import { findFirst } from '../first-records.ts';
import type { ViewedRecord } from '../internal-records.ts';
import { detailOf, rowOf } from '../record-views.ts';
import { Refusal } from '../refusal.ts';
import { scanOf, searchIn, stepThroughCommitted, stopOf } from '../scan.ts';
import type { Session } from '../session.ts';

const EXPORT_STEP_LENGTH = 2 * 1024 * 1024;

function stepOfSearch(session: Session, input: Query): Pick<RecordSource, 'stop' | 'window'> {
  const query = `${input.topic} ${searchIn(input)}`;
  if (session.search?.query !== query || input.rest === undefined) session.search = { query, offsets: undefined };
  // Only small rounds need a minimum of them.
  return { window: session.search, stop: stopOf(session.client, session.search.offsets === undefined ? undefined : 1) };
}

export const recordCalls: Handlers<'records' | 'record' | 'exportRecords'> = {
  async records(session, input) {
    const { order, limit } = input;
    const columns = parseColumns(input.columns ?? '');
    const scan = await scanOf(session, input);
    // Without a search, a page is always complete, so that its order across partitions is exact.
    const source =
      searchIn(input) === '' ? { ...scan, stop: { aborted: false } } : { ...scan, ...stepOfSearch(session, input) };
    const find = order === 'newest' ? findLast : findFirst;
    const found = await find(source, scan.ranges, limit, (record) =>
      rowOf(record, scan.stableEnd(record.partition), columns),
    );
    const places = 'newest' in found ? found.newest.toReversed() : found.oldest;
    const stableEnds = Object.fromEntries(scan.ranges.map(({ partition }) => [partition, scan.stableEnd(partition)]));
    const rows = places.map(({ kept }) => kept);
    return { ...scan.step(found.rest), rows, stableEnds, columns: columns.map(({ title }) => title) };
  },

  async record(session, { topic, partition, offset }) {
    const scan = await scanOf(session, { topic, partition, rest: [{ partition, offset, end: offset + 1 }] });
    if (scan.ranges.length === 0) throw new Refusal('gone', `partition ${partition} has no leader`);
    for await (const records of scan.read(scan.ranges))
      for (const record of await scan.select(records))
        return { ...detailOf(record, scan.stableEnd(partition)), notes: scan.step([]).notes };
    throw new Refusal('missing', `partition ${partition} has no record at offset ${offset}`);
  },

  async exportRecords(session, input) {
    const csv = input.format === 'csv' ? csvOf(parseColumns(input.columns ?? '')) : undefined;
    const lineOf = csv?.line ?? ((record: ViewedRecord): string => `${jsonOf(record.stored ?? record)}\n`);
    let text = input.rest ? '' : (csv?.head ?? '');
    let count = 0;
    const step = await stepThroughCommitted(await scanOf(session, input, session.actionClient), (records) => {
      text += records.map(lineOf).join('');
      count += records.length;
      return text.length < EXPORT_STEP_LENGTH;
    });
    return { ...step, text, count };
  },
};
