/** DescribeShareGroupOffsets v0-1: the start offsets of share groups. v1 has the lag (KIP-1226). */
import { DescribeShareGroupOffsets } from '../../wire/messages/index.ts';
import { askGroup, shareRoute, type ShareServices } from '../coordinators/share-access.ts';
import type { Route } from '../route.ts';

export function describeShareGroupOffsets({ share, groups }: ShareServices): Route {
  return shareRoute(DescribeShareGroupOffsets, share, async (request, context, { groupState }) => ({
    groups: await Promise.all(
      request.groups.map((group) => groupState.describeOffsets(askGroup(groups, context), group)),
    ),
  }));
}
