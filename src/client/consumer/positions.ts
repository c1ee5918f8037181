import { listOffsets, type Isolation } from '../admin/log-offsets.ts';
import type { Client } from '../client.ts';
import { allSucceeded } from '../kafka-error.ts';
import { byPartition, type PartitionOffset, type TopicPartition } from '../partitions.ts';

/** A place in each partition. With `offsets`, it is the start of the partitions that are not listed. */
export type Position =
  | 'earliest'
  | 'latest'
  | { readonly offset: number }
  | { readonly timestampMs: number }
  | { readonly agoMs: number }
  | { readonly offsets: readonly PartitionOffset[] };

/** The offset of a position in each partition. A time after the last record is the end. */
export async function offsetsAt(
  client: Client,
  partitions: readonly TopicPartition[],
  position: Position,
  isolation: Isolation | undefined,
): Promise<number[]> {
  const list = async (at: 'earliest' | 'latest' | number): Promise<number[]> =>
    allSucceeded(await listOffsets(client, partitions, at, { isolation })).map(({ offset }) => offset);
  if (typeof position === 'string') return list(position);
  if ('offset' in position) return partitions.map(() => position.offset);
  if ('offsets' in position) {
    const givenOf = byPartition(position.offsets);
    return partitions.map((each) => givenOf(each)?.offset ?? 0);
  }
  // The ends are read first, so that no record is skipped that arrives between the two requests.
  const ends = await list('latest');
  const timestampMs = 'agoMs' in position ? client.clock.now() - position.agoMs : position.timestampMs;
  return (await list(Math.max(0, Math.round(timestampMs)))).map((offset, at) =>
    offset < 0 ? (ends[at] ?? 0) : offset,
  );
}

/** Like `offsetsAt`, but finds a time behind an open transaction too. A read from that transaction would return earlier records. */
export const startOffsetsAt: typeof offsetsAt = (client, partitions, position, isolation) =>
  offsetsAt(
    client,
    partitions,
    position,
    typeof position === 'object' && 'timestampMs' in position ? 'read_uncommitted' : isolation,
  );
