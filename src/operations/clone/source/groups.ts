import {
  allSucceeded,
  asValue,
  committedOffsets,
  isKafkaError,
  listGroups,
  missingCoordinators,
  sharePartitions,
  type Client,
  type CommittedOffset,
} from '../../../client/index.ts';
import type { Omissions } from '../omissions.ts';
import { selected } from '../selection.ts';

export interface Group {
  readonly id: string;
  readonly isShare: boolean;
  /** Sorted. A share group has start offsets, which are -1 until a member has fetched. */
  readonly offsets: readonly CommittedOffset[];
}

const OFFSETS = 'the offsets of the groups';

/** @param requireStable whether the call waits for offsets that open transactions have committed */
export async function readGroups(
  client: Client,
  patterns: readonly string[],
  requireStable: boolean,
  omissions: Omissions,
): Promise<Group[]> {
  const listed = await allGroups(client).catch(asValue);
  if (isKafkaError(listed)) {
    omissions.refuse(listed, 'all groups');
    return [];
  }
  const ids = selected([...listed.keys()], patterns, 'group');
  const others = ids.filter((id) => listed.get(id) !== 'share');
  const committed = others.length === 0 ? [] : await committedOffsets(client, others, { requireStable });
  const groups: Group[] = [];
  for (const { groupId: id, offsets, error } of committed)
    if (error === undefined) groups.push({ id, isShare: false, offsets });
    else omissions.refuse(error, OFFSETS, id);
  for (const id of ids.filter((each) => listed.get(each) === 'share')) {
    const starts = await sharePartitions(client, id).then(allSucceeded).catch(asValue);
    if (isKafkaError(starts)) omissions.refuse(starts, OFFSETS, id);
    else {
      const offsets = starts.map(({ topic, partition, offset }) => ({
        topic,
        partition,
        offset,
        leaderEpoch: -1,
        metadata: '',
      }));
      groups.push({ id, isShare: true, offsets });
    }
  }
  return groups;
}

/** The types of the groups by id. One list can lack a group whose coordinator moves meanwhile, so it joins at least two. */
async function allGroups(client: Client): Promise<Map<string, string>> {
  const types = new Map<string, string>();
  const deadline = client.deadline();
  for (let lists = 1; ; lists++) {
    const gap = await missingCoordinators(client, 'group');
    for (const { groupId, type } of await listGroups(client)) types.set(groupId, type);
    if (gap === undefined && lists > 1) return types;
    if (!(await deadline.backOff()) && gap !== undefined) throw gap;
  }
}
