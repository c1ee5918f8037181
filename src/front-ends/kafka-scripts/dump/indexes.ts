/** Prints indexes as they are stored, also damaged ones that `storage` would refuse. */
import { decodeProducerSnapshot, OffsetIndex, SegmentScan, TimeIndex } from '../../../storage/index.ts';
import { readInt64 } from '../../../wire/index.ts';
import { fail } from '../failures.ts';
import type { Session } from '../session.ts';
import type { DumpOptions } from './flags.ts';
import { baseOffsetOf, fieldsText, optionalLong } from './segments.ts';

const ENTRY_BYTES = { offset: 8, time: 12, transaction: 34 };

/** Stops at the zeros that Apache Kafka reserves in the indexes of an active segment. */
function entriesOf<T extends { readonly offset: number }>(
  bytes: Buffer,
  size: number,
  baseOffset: number,
  read: (at: number) => T,
): T[] {
  const entries: T[] = [];
  for (let at = 0; at + size <= bytes.length; at += size) {
    const entry = read(at);
    if (at > 0 && entry.offset === baseOffset) break;
    entries.push(entry);
  }
  return entries;
}

/** The position and the largest timestamp of the batches that end at these offsets, in the segment of an index. */
function batchesAt(path: string, entries: readonly { readonly offset: number }[], { fs }: Session) {
  const wanted = new Set(entries.map(({ offset }) => offset));
  const found = new Map<number, { position: number; timestamp: number }>();
  const file = fs.open(path.replace(/\w+$/, 'log'), { isReadOnly: true });
  try {
    const scan = new SegmentScan(file, 0, file.size());
    for (let batch = scan.next(); batch !== undefined; batch = scan.next())
      if (wanted.has(batch.lastOffset))
        found.set(batch.lastOffset, { position: scan.position, timestamp: batch.maxTimestamp });
  } finally {
    file.close();
  }
  return found;
}

function checkSanity(path: string, isSane: boolean, session: Session): void {
  if (!isSane)
    fail(`${path} has a wrong size or order`, 'org.apache.kafka.storage.internals.log.CorruptIndexException');
  session.print(`${path} passed sanity check.`);
}

export function dumpOffsetIndex(path: string, session: Session, options: DumpOptions): void {
  const base = baseOffsetOf(path);
  const bytes = session.fs.readFile(path);
  const entries = entriesOf(bytes, ENTRY_BYTES.offset, base, (at) => ({
    offset: base + bytes.readInt32BE(at),
    position: bytes.readInt32BE(at + 4),
  }));
  if (entries.length === 0) return session.print(`${path} is empty.`);
  if (options.has('index-sanity-check'))
    return checkSanity(
      path,
      bytes.length % ENTRY_BYTES.offset === 0 && OffsetIndex.from(base, bytes, Infinity) !== undefined,
      session,
    );
  const batches = batchesAt(path, entries, session);
  if (!options.has('verify-index-only')) session.printAll(entries.map(fieldsText));
  const wrong = entries.filter(({ offset, position }) => position !== 0 && batches.get(offset)?.position !== position);
  if (wrong.length > 0) session.warn(`Mismatches in :${path}`);
  for (const { offset, position } of wrong)
    session.warn(`  Index offset: ${offset}, but the batch at position ${position} does not end there`);
}

export function dumpTimeIndex(path: string, session: Session, options: DumpOptions): void {
  const base = baseOffsetOf(path);
  const bytes = session.fs.readFile(path);
  if (options.has('index-sanity-check'))
    return checkSanity(
      path,
      bytes.length % ENTRY_BYTES.time === 0 && TimeIndex.from(base, bytes) !== undefined,
      session,
    );
  const entries = entriesOf(bytes, ENTRY_BYTES.time, base, (at) => ({
    timestamp: readInt64(bytes, at),
    offset: base + bytes.readInt32BE(at + 8),
  }));
  const batches = batchesAt(path, entries, session);
  if (!options.has('verify-index-only')) session.printAll(entries.map(fieldsText));
  const wrong = entries.filter(
    ({ offset, timestamp }) => timestamp !== 0 && batches.get(offset)?.timestamp !== timestamp,
  );
  if (wrong.length > 0) session.warn(`Found timestamp mismatch in :${path}`);
  for (const { offset, timestamp } of wrong)
    session.warn(
      `  Index timestamp: ${timestamp}, log timestamp: ${batches.get(offset)?.timestamp ?? `none at offset ${offset}`}`,
    );
}

export function dumpTransactionIndex(path: string, session: Session): void {
  const bytes = session.fs.readFile(path);
  for (let at = 0; at + ENTRY_BYTES.transaction <= bytes.length; at += ENTRY_BYTES.transaction)
    session.print(
      fieldsText({
        version: bytes.readInt16BE(at),
        producerId: readInt64(bytes, at + 2),
        firstOffset: readInt64(bytes, at + 10),
        lastOffset: readInt64(bytes, at + 18),
        lastStableOffset: readInt64(bytes, at + 26),
      }),
    );
}

export function dumpProducers(path: string, session: Session): void {
  const producers = decodeProducerSnapshot(session.fs.readFile(path));
  if (typeof producers === 'string') return session.warn(`${path}: ${producers}`);
  for (const { producerId, producerEpoch, coordinatorEpoch, batches, ...producer } of producers) {
    const batch = batches.at(-1);
    session.print(
      fieldsText({
        producerId,
        producerEpoch,
        coordinatorEpoch,
        currentTxnFirstOffset: optionalLong(producer.currentTransactionFirstOffset),
        lastTimestamp: producer.lastTimestampMs,
        ...(batch && {
          firstSequence: (batch.lastSequence - batch.offsetDelta + 2 ** 31) % 2 ** 31,
          lastSequence: batch.lastSequence,
          lastOffset: batch.lastOffset,
          offsetDelta: batch.offsetDelta,
          timestamp: batch.timestampMs,
        }),
      }),
    );
  }
}
