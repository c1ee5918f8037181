import { offsetRecords, type NewTopic } from '../new-cluster/index.ts';
import { SCHEMAS_TOPIC } from '../../schemas/registry/index.ts';
import { encodeEvent, eventsOfCopy, metadataPartitionOf } from '../tiered/index.ts';
import type { RecordInput } from '../../wire/records/index.ts';
import type { RestorePlan } from './plan.ts';
import { GROUPS_TOPIC } from './topic-names.ts';

type Placed = readonly [partition: number, record: RecordInput];

/** The records of `__remote_log_metadata`, `__consumer_offsets` or `_schemas`, for each partition. */
export function internalRecords(plan: RestorePlan, { name, partitions }: NewTopic, now: number): RecordInput[][] {
  const recordsOf = name === SCHEMAS_TOPIC ? schemas : name === GROUPS_TOPIC ? offsets : segments;
  const byPartition = partitions.map((): RecordInput[] => []);
  for (const [partition, record] of recordsOf(plan, partitions.length, now)) byPartition[partition]?.push(record);
  return byPartition;
}

function schemas({ snapshot }: RestorePlan): Placed[] {
  const bytes = (text: string | null): Buffer | null => (text === null ? null : Buffer.from(text, 'base64'));
  return (snapshot?.schemas ?? []).map(({ timestampMs, key, value }) => [
    0,
    { timestampMs, key: bytes(key), value: bytes(value) },
  ]);
}

const offsets = ({ groups, topics }: RestorePlan, partitions: number, now: number): Generator<Placed> =>
  offsetRecords(groups, { partitions, topics, now });

function* segments({ topics }: RestorePlan, count: number, now: number): Generator<Placed> {
  const all = topics.flatMap(({ partitions }) => partitions).flatMap(({ stored }) => stored?.segments ?? []);
  // In the order of the old cluster, which decides between two segments with the same offsets.
  for (const segment of all.sort((one, other) => one.eventTimestampMs - other.eventTimestampMs))
    for (const event of eventsOfCopy(segment))
      yield [metadataPartitionOf(segment, count), { timestampMs: now, key: null, value: encodeEvent(event) }];
}
