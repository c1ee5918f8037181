/** RemoveRaftVoter v0 (KIP-853): refused, because configs determine the voters. */
import type { MetadataImage } from '../../metadata/index.ts';
import { RemoveRaftVoter } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';
import { voterChangeRefusal } from '../voter-change-refusal.ts';

export function removeRaftVoter({ image }: { readonly image: () => MetadataImage }): Route {
  return route(RemoveRaftVoter, { versions: [0, 0] }, (request) => voterChangeRefusal(image(), request));
}
