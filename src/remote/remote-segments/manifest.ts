/**
 * The object `.rsm-manifest`, version 1 of Aiven's plug-in. That format has no checksums, and the plug-in refuses unknown
 * fields, except in `remoteLogSegmentMetadata`, which it does not read. So the checksums are there.
 */
import { crc32c } from '../../wire/records/index.ts';
import {
  INDEX_KINDS,
  type IndexKind,
  type RemoteSegment,
  type SegmentData,
  type SegmentName,
} from './remote-segment.ts';

/** Each block of `.log` has a checksum. Part of the stored format. */
export const BLOCK_BYTES = 2 ** 20;

export interface Manifest {
  readonly segment: RemoteSegment;
  readonly indexes: Readonly<Record<IndexKind, { readonly position: number; readonly size: number }>>;
  /** CRC-32C. Undefined in what Aiven's plug-in wrote. */
  readonly checksums: { readonly blocks: readonly number[]; readonly indexes: readonly number[] } | undefined;
}

export function encodeManifest(
  segment: RemoteSegment,
  indexes: SegmentData['indexes'],
  blocks: readonly number[],
  chunkBytes: number,
): Buffer {
  let end = 0;
  const places = INDEX_KINDS.map((kind) => {
    const size = indexes[kind].length;
    end += size;
    return [kind, kind === 'transaction' && size === 0 ? null : { position: end - size, size }] as const;
  });
  const { topic, topicId, partition, id, sizeInBytes } = segment;
  const checksums = { blocks, indexes: INDEX_KINDS.map((kind) => checksumOf(indexes[kind])), manifest: 0 };
  const manifest = {
    version: '1',
    chunkIndex: {
      type: 'fixed',
      originalChunkSize: chunkBytes,
      originalFileSize: sizeInBytes,
      transformedChunkSize: chunkBytes,
      finalTransformedChunkSize: sizeInBytes % chunkBytes || Math.min(chunkBytes, sizeInBytes),
    },
    segmentIndexes: Object.fromEntries(places),
    compression: false,
    remoteLogSegmentMetadata: {
      remoteLogSegmentId: { topicIdPartition: { topicId, topicPartition: { topic, partition } }, id },
      startOffset: segment.startOffset,
      endOffset: segment.endOffset,
      maxTimestampMs: segment.maxTimestampMs,
      brokerId: segment.brokerId,
      eventTimestampMs: segment.eventTimestampMs,
      segmentLeaderEpochs: Object.fromEntries(segment.leaderEpochs.map((each) => [each.epoch, each.startOffset])),
      crc32c: checksums,
    },
  };
  // The checksum of the manifest covers its JSON with 0 in this place.
  checksums.manifest = checksumOf(Buffer.from(JSON.stringify(manifest)));
  return Buffer.from(JSON.stringify(manifest));
}

export const checksumOf = (bytes: Uint8Array): number => crc32c(bytes);

/** With a `key.prefix` that ends without a slash, the rest of a longer prefix looks like the start of a topic's name. */
export const OF_NEIGHBOUR = 'belongs to another prefix';

class Unusable extends Error {
  override name = 'Unusable';
}

type Fields = Record<string, unknown>;

function fields(value: unknown, name: string): Fields {
  if (typeof value !== 'object' || value === null) throw new Unusable(`is damaged: it has no ${name}`);
  return value as Fields;
}

function integer(value: unknown, name: string, min = 0, max = Infinity): number {
  if (typeof value !== 'number' || !Number.isInteger(value) || value < min || value > max)
    throw new Unusable(`is damaged: it has no valid ${name}`);
  return value;
}

/** Release 0.1.0 stored the file time, with its fraction, for a segment without timestamps. */
const whole = (value: unknown): unknown => (typeof value === 'number' ? Math.floor(value) : value);

const MAX_INT32 = 2 ** 31 - 1;

/** Returns the manifest, or the end of a sentence about the object that says why it cannot be used. */
export function decodeManifest(bytes: Buffer, name: SegmentName): Manifest | string {
  try {
    return manifestOf(fields(JSON.parse(bytes.toString()), 'fields'), name);
  } catch (error) {
    if (error instanceof Unusable) return error.message;
    return 'is damaged: it is not JSON';
  }
}

/** Tells the damage among the reasons of `decodeManifest` from a format that Ottla does not read. */
export const isDamage = (reason: string): boolean => reason.startsWith('is damaged');

function manifestOf(json: Fields, name: SegmentName): Manifest {
  const metadata = fields(json['remoteLogSegmentMetadata'], 'remoteLogSegmentMetadata');
  const checksums = checksumsOf(json, metadata);
  const { id, topicIdPartition } = fields(metadata['remoteLogSegmentId'], 'remoteLogSegmentId');
  const topic = (topicIdPartition as { topicPartition?: Fields } | undefined)?.topicPartition?.['topic'];
  if (typeof topic === 'string' && topic !== name.topic) throw new Unusable(OF_NEIGHBOUR);
  if (json['version'] !== '1') throw new Unusable('has another version than 1');
  for (const option of ['compression', 'encryption'])
    if ((json[option] ?? false) !== false)
      throw new Unusable(`was written with rsm.config.${option}.enabled=true, which Ottla does not support`);
  if (id !== name.id || metadata['startOffset'] !== name.startOffset)
    throw new Unusable('is damaged: it describes another segment');

  const places = fields(json['segmentIndexes'], 'segmentIndexes');
  const placeOf = (kind: IndexKind): Manifest['indexes'][IndexKind] => {
    if (kind === 'transaction' && places[kind] === null) return { position: 0, size: 0 };
    const { position, size } = fields(places[kind], `${kind} index`);
    return { position: integer(position, 'position', 0, MAX_INT32), size: integer(size, 'size', 0, MAX_INT32) };
  };
  const indexes = Object.fromEntries(INDEX_KINDS.map((kind) => [kind, placeOf(kind)])) as Manifest['indexes'];
  const epochs = Object.entries(fields(metadata['segmentLeaderEpochs'], 'segmentLeaderEpochs'));
  const segment: RemoteSegment = {
    topic: name.topic,
    topicId: name.topicId,
    partition: name.partition,
    id: name.id,
    startOffset: name.startOffset,
    endOffset: integer(metadata['endOffset'], 'endOffset', name.startOffset),
    maxTimestampMs: integer(whole(metadata['maxTimestampMs']), 'maxTimestampMs', -Infinity),
    brokerId: integer(metadata['brokerId'], 'brokerId', -1, MAX_INT32),
    eventTimestampMs: integer(metadata['eventTimestampMs'], 'eventTimestampMs', -1),
    leaderEpochs: epochs
      .map(([epoch, offset]) => ({
        epoch: integer(Number(epoch), 'leader epoch', -1, MAX_INT32),
        startOffset: integer(offset, 'offset of a leader epoch'),
      }))
      .sort((a, b) => a.epoch - b.epoch),
    sizeInBytes: integer(fields(json['chunkIndex'], 'chunkIndex')['originalFileSize'], 'size', 0, MAX_INT32),
    isTransactionIndexEmpty: indexes.transaction.size === 0,
  };
  return { segment, indexes, checksums };
}

function checksumsOf(json: Fields, metadata: Fields): Manifest['checksums'] {
  if (metadata['crc32c'] === undefined) return undefined;
  const checksums = fields(metadata['crc32c'], 'checksums');
  const { blocks, indexes, manifest } = checksums;
  checksums['manifest'] = 0;
  if (manifest !== checksumOf(Buffer.from(JSON.stringify(json))) || !Array.isArray(blocks) || !Array.isArray(indexes))
    throw new Unusable('is damaged: its checksum is wrong');
  return { blocks: blocks as number[], indexes: indexes as number[] };
}

/** Whether an index has the checksum that its manifest gives. Aiven's plug-in writes no checksums. */
export function isIntactIndex({ checksums }: Manifest, kind: IndexKind, bytes: Buffer): boolean {
  if (checksums === undefined || bytes.length === 0) return true;
  return checksums.indexes[INDEX_KINDS.indexOf(kind)] === checksumOf(bytes);
}
