import { isUtf8 } from 'node:buffer';
import { basename } from 'node:path';
import type { FileSystem } from '../../base/index.ts';
import { MAX_DECOMPRESSED_BYTES, recordsOf, scanBatches, type RecordBatch } from '../../wire/records/index.ts';
import { fileName, offsetOfFileName, offsetOfFormerName, SUFFIX } from '../segments/file-names.ts';
import { OffsetIndex } from '../segments/offset-index.ts';
import { decodeProducerSnapshot } from '../producers/producer-snapshot.ts';
import { TimeIndex } from '../segments/time-index.ts';
import { TransactionIndex } from '../segments/transaction-index.ts';
import { survivingBatches } from '../segments/surviving-batches.ts';

/** One element of a file: its kind and its fields. */
export interface Item {
  readonly kind: string;
  readonly [field: string]: unknown;
}

export interface DumpOptions {
  readonly fs: FileSystem;
  /** Whether to include the records of each batch. */
  readonly withRecords: boolean;
  /** Decodes records of internal topics and of the metadata log. If undefined, key and value are returned unchanged. */
  readonly decode: ((key: Buffer | null, value: Buffer | null, isControl: boolean) => unknown) | undefined;
}

/**
 * Lists the content of a file in a partition's folder: a segment, an index, a producer snapshot, a metadata snapshot or a text
 * file. Reports damage as an item instead of throwing.
 * @throws FileError
 */
export function* dumpFile(path: string, options: DumpOptions): Generator<Item, void, undefined> {
  const { fs } = options;
  const name = basename(path);
  const formerOffset = offsetOfFormerName(name);
  const offset = formerOffset ?? offsetOfFileName(name.slice(0, 20), '') ?? 0;
  if (formerOffset !== undefined || name === fileName(offset, SUFFIX.log)) yield* dumpSegment(path, offset, options);
  else if (name.endsWith('.checkpoint')) yield* dumpSnapshot(fs.readFile(path), options);
  else if (name.endsWith(SUFFIX.timeIndex)) yield* dumpIndex(TimeIndex.from(offset, fs.readFile(path)), timeAt);
  else if (name.endsWith(SUFFIX.transactionIndex))
    yield* dumpIndex(TransactionIndex.from(fs.readFile(path), offset), abortedAt);
  else if (name.endsWith(SUFFIX.transactionChecksum)) yield { kind: 'line', text: fs.readFile(path).toString('hex') };
  else if (name.endsWith(SUFFIX.offsetIndex))
    yield* dumpIndex(OffsetIndex.from(offset, fs.readFile(path), Infinity), offsetAt);
  else if (name.endsWith(SUFFIX.snapshot)) yield* dumpProducers(fs.readFile(path));
  else for (const text of fs.readFile(path).toString('utf8').split('\n')) if (text !== '') yield { kind: 'line', text };
}

const UNREADABLE: Item = { kind: 'damage', problem: 'the index entries are invalid' };

function* dumpSegment(path: string, baseOffset: number, options: DumpOptions): Generator<Item, void, undefined> {
  const file = options.fs.open(path);
  try {
    for (const stretch of survivingBatches(file, baseOffset)) {
      if (stretch.kind === 'batch') yield* dumpBatch(stretch.batch, stretch.position, options);
      else yield stretch;
    }
  } finally {
    file.close();
  }
}

function* dumpSnapshot(content: Buffer, options: DumpOptions): Generator<Item, void, undefined> {
  const { batches, problem } = scanBatches(content);
  let position = 0;
  for (const batch of batches) {
    yield* dumpBatch(batch, position, options);
    position += batch.sizeInBytes;
  }
  if (problem !== null) yield { kind: 'damage', position: problem.at, problem: problem.message };
}

function* dumpBatch(
  batch: RecordBatch,
  position: number,
  { withRecords, decode }: DumpOptions,
): Generator<Item, void, undefined> {
  yield {
    kind: 'batch',
    position,
    bytes: batch.sizeInBytes,
    ...(batch.magic < 2 && { magic: batch.magic }),
    ...extentOf(batch),
    leaderEpoch: batch.partitionLeaderEpoch,
    timestampType: batch.timestampType,
    maxTimestamp: batch.maxTimestamp,
    compression: batch.compressionType,
    ...(batch.producerId >= 0 && {
      producerId: batch.producerId,
      producerEpoch: batch.producerEpoch,
      baseSequence: batch.baseSequence,
    }),
    ...(batch.isTransactional && { isTransactional: true }),
    ...(batch.isControl && { isControl: true }),
    ...(batch.deleteHorizonMs !== null && { deleteHorizonMs: batch.deleteHorizonMs }),
    ...(!batch.isValid() && { problem: 'the crc does not match' }),
  };
  if (!withRecords) return;
  try {
    for (const { offset, timestampMs, key, value, headers } of recordsOf(batch, { maxBytes: MAX_DECOMPRESSED_BYTES })) {
      const content =
        decode === undefined
          ? { ...fieldOf('key', key), ...fieldOf('value', value) }
          : { content: decode(key, value, batch.isControl) };
      yield {
        kind: 'record',
        offset,
        timestampMs,
        ...content,
        ...(headers.length > 0 && {
          headers: headers.map((each) => ({ key: each.key, ...fieldOf('value', each.value) })),
        }),
        ...(batch.isControl && { isControl: true }),
      };
    }
  } catch (error) {
    yield { kind: 'damage', position, problem: (error as Error).message };
  }
}

/** Binary content also gets the field of `ottla produce --json`, because it could not be told from text otherwise. */
const fieldOf = (name: 'key' | 'value', bytes: Buffer | null): Record<string, unknown> =>
  bytes === null || isUtf8(bytes) ? { [name]: bytes } : { [name]: bytes, [`${name}Base64`]: bytes.toString('base64') };

/** Batches before magic 2 have no first offset and record count in their header, so they are taken from the records. */
function extentOf(batch: RecordBatch): { baseOffset: number; lastOffset: number; records: number | undefined } {
  const { baseOffset, lastOffset, recordCount } = batch;
  if (batch.magic === 2) return { baseOffset, lastOffset, records: recordCount };
  try {
    const records = recordsOf(batch, { maxBytes: MAX_DECOMPRESSED_BYTES });
    return { baseOffset: records[0]?.offset ?? baseOffset, lastOffset, records: records.length };
  } catch {
    return { baseOffset, lastOffset, records: undefined };
  }
}

function* dumpIndex<Index extends { readonly count: number }>(
  index: Index | undefined,
  itemAt: (index: Index, entry: number) => Item,
): Generator<Item, void, undefined> {
  if (index === undefined) return yield UNREADABLE;
  for (let entry = 0; entry < index.count; entry++) yield itemAt(index, entry);
}

const offsetAt = (index: OffsetIndex, entry: number): Item => ({
  kind: 'entry',
  offset: index.offsetAt(entry),
  position: index.positionAt(entry),
});
const timeAt = (index: TimeIndex, entry: number): Item => ({
  kind: 'entry',
  timestampMs: index.timestampAt(entry),
  offset: index.offsetAt(entry),
});
const abortedAt = (index: TransactionIndex, entry: number): Item => ({ kind: 'aborted', ...index.at(entry) });

function dumpProducers(content: Buffer): Item[] {
  const entries = decodeProducerSnapshot(content);
  if (typeof entries === 'string') return [{ kind: 'damage', problem: entries }];
  return entries.map(({ batches, ...entry }) => ({ kind: 'producer', ...entry, ...batches.at(-1) }));
}
