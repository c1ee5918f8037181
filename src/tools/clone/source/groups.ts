import {
  committedOffsets,
  listGroups,
  missingCoordinators,
  type Client,
  type CommittedOffset,
} from '../../../client/index.ts';
import type { Omissions } from '../omissions.ts';
import { selected } from '../selection.ts';

export interface Group {
  readonly id: string;
  readonly offsets: readonly CommittedOffset[];
}

/** @param requireStable whether the call waits for offsets that open transactions have committed */
export async function readGroups(
  client: Client,
  patterns: readonly string[],
  requireStable: boolean,
  omissions: Omissions,
): Promise<Group[]> {
  const listed = await allGroups(client);
  const ids = new Set(selected([...listed.keys()], patterns, 'group'));
  for (const id of ids)
    if (listed.get(id) === 'share' && ids.delete(id)) omissions.miss('the progress of share groups', id);
  const groups = ids.size === 0 ? [] : await committedOffsets(client, [...ids], { requireStable });
  return groups.flatMap(({ groupId: id, offsets, error }) => {
    if (error !== undefined) omissions.deny(error, 'the offsets of the groups', id);
    return error === undefined ? { id, offsets } : [];
  });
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
