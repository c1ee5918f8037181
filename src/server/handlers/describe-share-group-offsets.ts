/** DescribeShareGroupOffsets v0-1: the start offsets of share groups. v1 has the lag (KIP-1226). */
import { awaitInSlices, type Clock } from '../../base/index.ts';
import { DescribeShareGroupOffsets } from '../../wire/messages/index.ts';
import { askGroup, shareRoute, type ShareServices } from '../coordinators/share-access.ts';
import type { Route } from '../route.ts';

export function describeShareGroupOffsets({ share, groups, clock }: ShareServices & { readonly clock: Clock }): Route {
  return shareRoute(
    DescribeShareGroupOffsets,
    { versions: [0, 1], share },
    async (request, context, { groupState }) => ({
      groups: await awaitInSlices(clock, request.groups, (group) =>
        groupState.describeOffsets(askGroup(groups, context), group),
      ),
    }),
  );
}
