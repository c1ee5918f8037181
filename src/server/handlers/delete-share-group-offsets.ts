/** DeleteShareGroupOffsets v0: deletes the state of an empty share group for whole topics. */
import { DeleteShareGroupOffsets } from '../../wire/messages/index.ts';
import { askGroup, shareRoute, type ShareServices } from '../coordinators/share-access.ts';
import type { Route } from '../route.ts';

export function deleteShareGroupOffsets({ share, groups }: ShareServices): Route {
  return shareRoute(DeleteShareGroupOffsets, { versions: [0, 0], share }, (request, context, { groupState }) =>
    groupState.deleteOffsets(askGroup(groups, context), request),
  );
}
