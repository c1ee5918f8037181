/** AddRaftVoter v0-1 (KIP-853): refused, because configs determine the voters. */
import type { BrokerConfig } from '../../config/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import { AddRaftVoter } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';
import { voterChangeRefusal } from '../voter-change-refusal.ts';

export function addRaftVoter({
  image,
  config,
}: {
  readonly image: () => MetadataImage;
  readonly config: () => BrokerConfig;
}): Route {
  return route(AddRaftVoter, { versions: [0, 1] }, (request) => {
    const [listener = ''] = config().get('controller.listener.names');
    const isReachable = request.listeners.some(({ name }) => name.toUpperCase() === listener.toUpperCase());
    return voterChangeRefusal(image(), request, isReachable ? undefined : `the voter has no listener ${listener}`);
  });
}
