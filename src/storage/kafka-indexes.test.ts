import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { RecordingLogger } from '../base/index.ts';
import { writeInt64 } from '../wire/index.ts';
import { scanBatches } from '../wire/records/index.ts';
import { append, LogFixture, read, values } from './log-fixture.ts';

const CONFIG = { segmentBytes: 2500 };
const NAMES = { log: /\.log$/, offsets: '.index', times: '.timeindex' };

/** A log of two segments, whose batches have three records each with the same timestamp. */
function written() {
  const kit = new LogFixture();
  const log = kit.open(CONFIG);
  for (let i = 0; i < 40; i++) {
    kit.clock.advance(10);
    append(log, kit.batch([`${i}a`, `${i}b`, `${i}c`]));
  }
  log.writeQueued();
  const all = values(read(log));
  log.close();
  return { kit, all };
}

/**
 * Replaces the indexes by those of a follower with Apache Kafka 3: an entry stands for the batches of one fetch response, here
 * four, with the last offset of the last one and the position of the first one (changed by KAFKA-806). An entry of the time index
 * has the offset of the first record with the timestamp, not the last one of its batch.
 */
function indexAsKafka3(kit: LogFixture): void {
  const logs = kit.fs.list(kit.directory).filter((name) => NAMES.log.test(name));
  expect(logs.length).toBeGreaterThan(1);
  for (const name of logs) {
    const { batches } = scanBatches(kit.fs.readFile(join(kit.directory, name)));
    const baseOffset = Number(name.slice(0, 20));
    const offsets: Buffer[] = [];
    const times: Buffer[] = [];
    for (let first = 4; first < batches.length; first += 4) {
      const last = batches[Math.min(first + 3, batches.length - 1)]!;
      const entry = Buffer.alloc(8);
      entry.writeInt32BE(last.lastOffset - baseOffset);
      entry.writeInt32BE(batches[first]!.at, 4);
      offsets.push(entry);
      const time = Buffer.alloc(12);
      writeInt64(time, last.maxTimestamp, 0);
      time.writeInt32BE(last.baseOffset - baseOffset, 8);
      times.push(time);
    }
    const base = join(kit.directory, name.slice(0, 20));
    kit.fs.replaceFile(base + NAMES.offsets, Buffer.concat(offsets));
    kit.fs.replaceFile(base + NAMES.times, Buffer.concat(times));
  }
}

describe('the indexes that a follower with Apache Kafka 3 wrote', () => {
  test('are used, and not rebuilt from the whole log', async () => {
    const { kit, all } = written();
    indexAsKafka3(kit);
    const logger = new RecordingLogger();
    const log = kit.open(CONFIG, { logger });
    expect(log.logEndOffset).toBe(all.length);
    for (let from = 0; from < all.length; from++) {
      const firstOfBatch = from - (from % 3);
      expect(values(read(log, { from, maxBytes: 1 }))).toEqual(all.slice(firstOfBatch, firstOfBatch + 3));
      expect(values(read(log, { from, upTo: from + 5 }))).toEqual(all.slice(firstOfBatch, from + 5 - ((from + 5) % 3)));
      expect(read(log, { from, maxBytes: 700 }).length).toBeGreaterThan(0);
      const timestampMs = kit.clock.now() - 390 + (firstOfBatch / 3) * 10;
      const found = await kit.settled(log.offsetForTimestamp(timestampMs));
      expect(found).toMatchObject({ offset: firstOfBatch, timestampMs });
    }
    expect(await kit.settled(log.maxTimestampOffset())).toMatchObject({ offset: all.length - 3 });
    log.truncateTo(all.length - 7);
    expect(await kit.settled(log.maxTimestampOffset())).toMatchObject({ offset: all.length - 12 });
    expect(append(log, kit.batch(['next'])).baseOffset).toBe(all.length - 7);
    expect(logger.lines.filter(({ message }) => /index/.test(message))).toEqual([]);
  });
});

test('an index of aborted transactions is valid after Apache Kafka has added entries', () => {
  const kit = new LogFixture();
  const checksum = join(kit.directory, '00000000000000000000.txnindex.crc');
  /** Appends an aborted transaction of one record. */
  const abort = (producerEpoch: number): void => {
    const log = kit.open();
    append(log, kit.batch(['a'], { producerId: 7, producerEpoch, baseSequence: 0, isTransactional: true }));
    append(log, kit.marker(7, producerEpoch, 'ABORT'), 0, 'coordinator');
    log.setHighWatermark(log.logEndOffset);
    log.close();
  };
  abort(0);
  abort(1);
  const { modifiedMs } = kit.fs.info(checksum)!;
  const ofFirst = kit.fs.readFile(checksum);
  kit.clock.advance(60_000);
  abort(2);
  // Apache Kafka does not update the file with the checksum.
  kit.fs.replaceFile(checksum, ofFirst);
  kit.fs.setModified(checksum, modifiedMs);
  const logger = new RecordingLogger();
  const log = kit.open({}, { logger });
  expect(log.abortedTransactions(0, log.logEndOffset)).toMatchObject([
    { firstOffset: 0 },
    { firstOffset: 2 },
    { firstOffset: 4 },
  ]);
  // A rebuild would rely on producer snapshots, and Apache Kafka replaces deleted ones by empty ones.
  expect(kit.fs.readFile(checksum)).toEqual(ofFirst);
  expect(logger.lines.filter(({ level }) => level !== 'debug')).toEqual([]);
});
