import { byPartition, comparePartitions, partitionName, type CommittedOffset } from '../../client/index.ts';
import { GROUPS_TOPIC, SHARE_STATE_TOPIC } from '../../server/index.ts';
import type { CloneFolder } from './folder/clone-folder.ts';
import { offsetRecordsIn, shareStatesIn } from './folder/served-writes.ts';
import { INTERNAL_REPLICAS } from './new-metadata.ts';
import type { ClonePlan } from './plan.ts';
import type { Group } from './source/groups.ts';

type Offset = Omit<CommittedOffset, 'leaderEpoch'>;

const lineOf = (id: string, isShare: boolean, { offset, metadata, ...partition }: Offset): string =>
  `offset ${offset} of ${isShare ? 'share ' : ''}group ${id} in ${partitionName(partition)}${metadata === '' ? '' : ` with the metadata ${metadata}`}`;

/** Returns a line for each difference. Reads one batch at a time, because a cluster can have millions of offsets. */
export function compareGroups(plan: ClonePlan, folder: CloneFolder, isIgnored: (topic: string) => boolean): string[] {
  const differences = new Set<string>();
  const expired = new Set<string>();
  const partitionOf = byPartition(plan.topics.flatMap(({ partitions }) => partitions));
  // `copies` counts the replicas that have each offset.
  const groups = new Map(
    plan.groups.map((group) => [group.id, { group, copies: new Uint8Array(group.offsets.length) }]),
  );
  for (const [id, isShare, own] of storedOffsets(folder)) {
    if (isIgnored(own.topic)) continue;
    const found = groups.get(id);
    const at = found?.group.isShare === isShare ? indexOf(found.group, own) : -1;
    const other = found?.group.offsets[at];
    // Retention moves the start offset of a share group, and the start of a sample.
    const floor = isShare || plan.selection.records.kind !== 'all' ? (partitionOf(own)?.start ?? 0) : 0;
    if (found === undefined || other === undefined) expired.add(id);
    else if (isSame(own, other, floor)) found.copies[at] = (found.copies[at] ?? 0) + 1;
    else differences.add(`only the folder has the ${lineOf(id, isShare, own)}`);
  }
  for (const id of expired) plan.omissions.ignore('offsets that the source no longer has, of the groups', id);
  const replicas = Math.min(INTERNAL_REPLICAS, folder.nodes.brokers.length);
  const lacking = [...groups.values()].flatMap(({ group: { id, isShare, offsets }, copies }) =>
    offsets.flatMap((each, at) =>
      (copies[at] ?? 0) >= replicas || isIgnored(each.topic)
        ? []
        : `${copies[at] === 0 ? 'only the source has' : 'a replica lacks'} the ${lineOf(id, isShare, each)}`,
    ),
  );
  return [...lacking, ...differences];
}

const isSame = (one: Offset, other: Offset, floor: number): boolean =>
  one.metadata === other.metadata &&
  (one.offset === other.offset || [one, other].every(({ offset }) => offset >= 0 && offset <= floor));

/** A binary search; -1 if the group has no offset in the partition. */
function indexOf({ offsets }: Group, wanted: Offset): number {
  for (let low = 0, high = offsets.length - 1; low <= high;) {
    const middle = (low + high) >>> 1;
    const order = comparePartitions(offsets[middle] as Offset, wanted);
    if (order === 0) return middle;
    if (order < 0) low = middle + 1;
    else high = middle - 1;
  }
  return -1;
}

function* storedOffsets(folder: CloneFolder): Generator<readonly [groupId: string, isShare: boolean, offset: Offset]> {
  const names = new Map(folder.earlier?.topics.map(({ id, name }) => [id, name]));
  for (const node of folder.nodes.brokers) {
    for (const batch of folder.batchesOf(node, GROUPS_TOPIC))
      for (const { groupId, topic, partition, value } of offsetRecordsIn(batch))
        if (value !== null)
          yield [groupId, false, { topic, partition, offset: value.offset, metadata: value.metadata }];
    for (const batch of folder.batchesOf(node, SHARE_STATE_TOPIC))
      for (const {
        key: { groupId, topicId, partition },
        value,
      } of shareStatesIn(batch))
        if (value !== null)
          yield [
            groupId,
            true,
            { topic: names.get(topicId) ?? '', partition, offset: value.startOffset, metadata: '' },
          ];
  }
}
