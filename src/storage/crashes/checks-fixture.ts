import assert from 'node:assert/strict';
import { recordLines } from '../compaction/cleaner-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';
import {
  newestOf,
  producersOf,
  sentRecords,
  type History,
  type SentBatch,
  type SentRecord,
} from './history-fixture.ts';

/** Compares a log with the batches that were sent up to its end. */
export async function checkLog(log: PartitionLog, { sent, maxStart, compactedEnd }: History): Promise<void> {
  const records = sentRecords(sent).filter(({ offset }) => offset >= log.logStartOffset);
  const found = foundAmong(log, records);
  checkCompleteness(
    records.filter(({ offset }) => offset >= log.localStartOffset),
    found,
    compactedEnd,
  );
  checkTransactions(log, found);
  checkProducers(log, sent);
  // An interrupted deletion may have removed the first epochs.
  checkEpochs(
    log,
    (log.config.tiering === undefined ? found : records).filter(
      ({ offset }) => offset >= maxStart || log.epochOf(offset) !== -1,
    ),
  );
  await checkTimes(log, found, compactedEnd > 0);
}

/** The records that the log has; it must have no others. */
export function foundAmong(log: PartitionLog, records: readonly SentRecord[]): SentRecord[] {
  const byLine = new Map(records.map((record) => [`${record.offset} ${record.text}`, record]));
  const found: SentRecord[] = [];
  for (const batch of log.batches(log.localStartOffset)) {
    assert.ok(batch.isValid(), `the batch at ${batch.baseOffset} is invalid`);
    for (const line of batch.isControl ? [] : recordLines([batch])) {
      const offset = parseInt(line);
      assert.ok(offset > (found.at(-1)?.offset ?? -1), `the record at ${offset} is out of order`);
      if (offset >= log.logStartOffset)
        found.push(byLine.get(line) ?? assert.fail(`the record at ${offset} was not sent`));
    }
  }
  return found;
}

function checkCompleteness(records: readonly SentRecord[], found: readonly SentRecord[], compactedEnd: number): void {
  for (const record of records)
    if (record.offset >= compactedEnd || record.result === 'open')
      assert.ok(found.includes(record), `the record at ${record.offset} is gone`);
  const newest = newestOf(found);
  for (const [key, record] of newestOf(records)) {
    if (newest.get(key) === record) continue;
    assert.ok(record.text === key, `the last value of ${key} at ${record.offset} is gone`);
    assert.ok((newest.get(key)?.text ?? key) === key, `${key} is back after its tombstone at ${record.offset}`);
  }
}

/** Like a consumer, relies on the list of aborted transactions and on the markers. */
function checkTransactions(log: PartitionLog, found: readonly SentRecord[]): void {
  const { localStartOffset: start, logEndOffset: end } = log;
  const markers = new Set(recordLines(log.batches(start)));
  const all = log.abortedTransactions(start, end);
  for (const { lastOffset } of all)
    assert.ok(markers.has(`${lastOffset} ABORT`), `the listed marker at ${lastOffset} is gone`);
  for (const { offset, batch, result } of found)
    for (const aborted of [all, log.abortedTransactions(offset, offset + 1)]) {
      const isHidden = aborted.some(
        (each) => each.producerId === batch.producerId && each.firstOffset <= offset && offset < each.lastOffset,
      );
      assert.ok(
        isHidden === (result === 'ABORT'),
        `the record at ${offset} (${result}) is ${isHidden ? 'hidden' : 'visible'}`,
      );
    }
}

function checkProducers(log: PartitionLog, sent: readonly SentBatch[]): void {
  const expected = producersOf(sent);
  const visible = (offset: number): number => (offset < 0 ? offset : Math.max(offset, log.logStartOffset));
  for (const { producerId } of log.producers)
    assert.ok(expected.has(producerId), `producer ${producerId} has sent nothing`);
  for (const [id, { openFrom }] of expected) {
    const actual = log.producerChecks.entry(id)?.currentTransactionFirstOffset ?? -1;
    assert.ok(
      visible(actual) === visible(openFrom),
      `the transaction of ${id} is open from ${actual}, not ${openFrom}`,
    );
  }
  for (const [id, { epoch, nextSequence }] of expected) {
    const entry = log.producerChecks.entry(id) ?? assert.fail(`producer ${id} is forgotten`);
    const next = (entry.batches.at(-1)?.lastSequence ?? -1) + 1;
    assert.ok(entry.producerEpoch === epoch, `producer ${id} has epoch ${entry.producerEpoch}, not ${epoch}`);
    assert.ok(next === nextSequence, `producer ${id} continues at sequence ${next}, not ${nextSequence}`);
  }
}

/** Nothing would end a transaction whose marker lies before the end of the log. */
export function checkEndedTransactions(log: PartitionLog, sent: readonly SentBatch[]): void {
  for (const [id, { openFrom }] of producersOf(sent)) {
    const actual = log.producerChecks.entry(id)?.currentTransactionFirstOffset ?? -1;
    assert.ok(openFrom >= 0 || actual < 0, `the ended transaction of ${id} is open from ${actual}`);
  }
}

function checkEpochs(log: PartitionLog, found: readonly SentRecord[]): void {
  for (const { offset, batch } of found) {
    const { leaderEpoch } = batch;
    assert.ok(
      log.epochOf(offset) === leaderEpoch,
      `offset ${offset} has leader epoch ${log.epochOf(offset)}, not ${leaderEpoch}`,
    );
    assert.ok(log.endOffsetForEpoch(leaderEpoch).endOffset > offset, `epoch ${leaderEpoch} ends before ${offset}`);
  }
}

async function checkTimes(log: PartitionLog, found: readonly SentRecord[], isCompacted: boolean): Promise<void> {
  for (const { offset, batch } of found.filter((_, i) => i % 7 === found.length % 7)) {
    const first = await log.offsetForTimestamp(batch.timestampMs);
    const wanted = found.find((each) => each.batch.timestampMs >= batch.timestampMs)?.offset ?? offset;
    assert.ok(
      first !== undefined && first.offset <= wanted && first.timestampMs >= batch.timestampMs,
      `a search by time misses ${wanted}`,
    );
  }
  const newest = await log.maxTimestampOffset();
  // The maximum may be that of a batch which compaction has emptied.
  if (newest === undefined && isCompacted) return;
  assert.ok(
    (newest?.timestampMs ?? 0) >= Math.max(...found.map(({ batch }) => batch.timestampMs)),
    'the maximum timestamp is too low',
  );
}
