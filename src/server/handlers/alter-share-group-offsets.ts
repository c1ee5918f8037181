/** AlterShareGroupOffsets v0: sets the start offsets of an empty share group, and forgets its delivery counts. */
import { AlterShareGroupOffsets } from '../../wire/messages/index.ts';
import { askGroup, shareRoute, type ShareServices } from '../coordinators/share-access.ts';
import type { Route } from '../route.ts';

export function alterShareGroupOffsets({ share, groups }: ShareServices): Route {
  return shareRoute(AlterShareGroupOffsets, { versions: [0, 0], share }, (request, context, { groupState }) =>
    groupState.alterOffsets(askGroup(groups, context), request),
  );
}
