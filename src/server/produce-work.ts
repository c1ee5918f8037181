/** Estimates the work of a Produce request before its batches are validated. */
import type { Replicas } from '../replication/index.ts';
import type { ProduceRequest } from '../wire/messages/index.ts';
import { estimatedBytes, frameAt, MAX_SYNC_BYTES, RecordBatch, type CompressionType } from '../wire/records/index.ts';
import { topicOf, type TopicData } from './produce-preparation.ts';

const PARTITIONS_AT_ONCE = 256;

/** Whether the batches together may be too much for one turn. The preparation of its log handles a single large one. */
export function needsSlices(replicas: Replicas, { topicData }: ProduceRequest, version: number): boolean {
  let count = 0;
  for (const { partitionData } of topicData) count += partitionData.length;
  if (count === 1) return false;
  if (count > PARTITIONS_AT_ONCE) return true;
  let bytes = 0;
  for (const data of topicData) {
    if (compresses(replicas, data, version)) return true;
    for (const { records } of data.partitionData) bytes += records === null ? 0 : decompressedBytes(records);
  }
  return bytes > MAX_SYNC_BYTES;
}

/** Whether the topic has a codec of its own. At level 19, zstd takes 1.5 s for 1 MB. */
function compresses(replicas: Replicas, data: TopicData, version: number): boolean {
  const topic = topicOf(replicas, data, version) ?? '';
  for (const { index } of data.partitionData) {
    const leader = replicas.leader(topic, index);
    if (typeof leader === 'number') continue;
    const { compressionType } = leader.log.config;
    return compressionType !== 'producer' && compressionType !== 'uncompressed';
  }
  return false;
}

function decompressedBytes(records: Buffer): number {
  const type = compressionOf(records) ?? 'none';
  return type === 'none' ? records.length : estimatedBytes(type, new RecordBatch(records).recordBytes);
}

/** The compression type of the first batch; undefined for an unknown id. */
export function compressionOf(records: Buffer): CompressionType | undefined {
  const frame = frameAt(records, 0);
  const hasHeader = frame.kind === 'batch' && frame.magic === 2 && frame.sizeInBytes >= RecordBatch.HEADER_BYTES;
  return hasHeader ? new RecordBatch(records).knownCompressionType : 'none';
}
