import {
  csvOf,
  findLast,
  jsonOf,
  parseColumns,
  type Column,
  type RecordSource,
} from '../../../readable-records/index.ts';
import type { Handlers } from '../call.ts';
import { Fields } from '../fields.ts';
import { findFirst } from '../first-records.ts';
import type { ViewedRecord } from '../internal-records.ts';
import { detailOf, rowOf } from '../record-views.ts';
import { Refusal } from '../refusal.ts';
import { scanOf, searchIn, stepThroughCommitted, stopOf } from '../scan.ts';
import type { Session } from '../session.ts';

const MAX_LIMIT = 500;
const EXPORT_STEP_LENGTH = 2 * 1024 * 1024;

const columnsIn = (input: Fields): Column[] => parseColumns(input.has('columns') ? input.text('columns') : '');

function stepOfSearch(session: Session, input: Fields): Pick<RecordSource, 'stop' | 'window'> {
  const query = `${input.text('topic')} ${searchIn(input)}`;
  if (session.search?.query !== query || !input.has('rest')) session.search = { query, offsets: undefined };
  // Only small rounds need a minimum of them.
  return { window: session.search, stop: stopOf(session.client, session.search.offsets === undefined ? undefined : 1) };
}

export const recordCalls: Handlers<'records' | 'record' | 'exportRecords'> = {
  async records(session, input) {
    const [order, limit] = [input.oneOf('order', ['newest', 'oldest']), input.whole('limit', 1, MAX_LIMIT)];
    const columns = columnsIn(input);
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

  async record(session, input) {
    const [topic, partition, offset] = [input.text('topic'), input.whole('partition'), input.whole('offset')];
    const scan = await scanOf(
      session,
      new Fields({ topic, partition, rest: [{ partition, offset, end: offset + 1 }] }),
    );
    if (scan.ranges.length === 0) throw new Refusal('gone', `partition ${partition} has no leader`);
    for await (const records of scan.read(scan.ranges))
      for (const record of await scan.select(records))
        return { ...detailOf(record, scan.stableEnd(partition)), notes: scan.step([]).notes };
    throw new Refusal('missing', `partition ${partition} has no record at offset ${offset}`);
  },

  async exportRecords(session, input) {
    const isCsv = input.has('format') && input.oneOf('format', ['json', 'csv']) === 'csv';
    const csv = isCsv ? csvOf(columnsIn(input)) : undefined;
    const lineOf = csv?.line ?? ((record: ViewedRecord): string => `${jsonOf(record.stored ?? record)}\n`);
    let text = input.has('rest') ? '' : (csv?.head ?? '');
    let count = 0;
    const step = await stepThroughCommitted(await scanOf(session, input, session.actionClient), (records) => {
      text += records.map(lineOf).join('');
      count += records.length;
      return text.length < EXPORT_STEP_LENGTH;
    });
    return { ...step, text, count };
  },
};
