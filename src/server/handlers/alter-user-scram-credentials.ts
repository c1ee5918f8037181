/** AlterUserScramCredentials v0: sets and deletes SCRAM credentials (KIP-554), in effect for the next authentication. */
import type { ControllerRequests } from '../../metadata/index.ts';
import { AlterUserScramCredentials } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function alterUserScramCredentials({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(AlterUserScramCredentials, { versions: [0, 0] }, (request) =>
    cluster.request('alterUserScramCredentials', request),
  );
}
